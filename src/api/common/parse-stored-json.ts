import type * as z from "zod";

/**
 * Parses JSON that Kubernetes stores as text, for example in an annotation or a pod's log. Such text can be edited or
 * truncated, so the result is undefined if it is absent, is not JSON or does not match the schema.
 */
export function parseStoredJson<Schema extends z.ZodType>(
  schema: Schema,
  text: string | undefined,
): z.output<Schema> | undefined {
  if (text === undefined) return undefined;
  try {
    return schema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}
