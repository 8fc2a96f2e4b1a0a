import { isSecretName, redacted, withoutSecrets } from "../text/secrets.ts";

const limits = { text: 8_192, depth: 6, entries: 100 };

/** Masks the secrets in a text and truncates it to 8 KB. */
export function redactText(text: string): string {
  const short = text.length > limits.text ? `${text.slice(0, limits.text)}… (${text.length} characters)` : text;
  return withoutSecrets(short);
}

/**
 * Plain data that is safe to log: secrets replaced, errors with their causes, long and deep values cut, cycles ended.
 */
export function redact(value: unknown, depth = 0): unknown {
  if (typeof value === "string") return redactText(value);
  if (typeof value === "bigint") return value.toString();
  if (typeof value !== "object" || value === null) return value;
  if (depth >= limits.depth) return "[deeper]";
  if (value instanceof Error) return errorFields(value, depth);
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? "[invalid date]" : value.toISOString();
  if (Array.isArray(value)) return value.slice(0, limits.entries).map((item) => redact(item, depth + 1));
  return Object.fromEntries(
    Object.entries(value)
      .slice(0, limits.entries)
      .map(([name, inner]) => [name, isSecretName(name) && inner ? redacted : redact(inner, depth + 1)]),
  );
}

/** No stack for the errors that say what they are; `cause` tells what was underneath. */
function errorFields(error: Error, depth: number): Record<string, unknown> {
  const own = Object.fromEntries(
    Object.entries(error).filter(([name]) => !["name", "message", "stack"].includes(name)),
  );
  return {
    name: error.name,
    message: redactText(error.message),
    ...(isUnexpected(error) && { stack: redactText(error.stack ?? "") }),
    ...(error.cause !== undefined && { cause: redact(error.cause, depth + 1) }),
    ...(redact(own, depth + 1) as Record<string, unknown>),
  };
}

/** Faults of the program rather than of the world: only for these does the stack help. */
function isUnexpected(error: Error): boolean {
  return ["Error", "TypeError", "ReferenceError", "RangeError", "SyntaxError", "AssertionError"].includes(error.name);
}
