import { isSecretName, redacted, withoutSecrets } from "../lib/mask-secrets.ts";

const limits = { text: 8_192, depth: 6, entries: 100 };

/** Masks the secrets in a text and truncates it to 8 KB. */
export function redactText(text: string): string {
  // Masking reads beyond the limit, because it may not recognize a secret that is cut off.
  const masked = withoutSecrets(text.slice(0, 2 * limits.text));
  return text.length > limits.text ? `${masked.slice(0, limits.text)}… (${text.length} characters)` : masked;
}

/**
 * Converts a value to plain data that is safe to log. It masks secrets, expands errors with their causes, and truncates
 * long, deep and cyclic values.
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

/**
 * Returns the loggable fields of an error, including its `cause`. The stack is omitted for errors whose class already
 * identifies the problem.
 */
function errorFields(error: Error, depth: number): Record<string, unknown> {
  const customFields = Object.fromEntries(
    Object.entries(error).filter(([name]) => !["name", "message", "stack"].includes(name)),
  );
  return {
    name: error.name,
    message: redactText(error.message),
    ...(isUnexpected(error) && { stack: redactText(error.stack ?? "") }),
    ...(error.cause !== undefined && { cause: redact(error.cause, depth + 1) }),
    ...(redact(customFields, depth + 1) as Record<string, unknown>),
  };
}

/** Whether the error indicates a bug rather than an external failure. A stack trace helps only with bugs. */
function isUnexpected(error: Error): boolean {
  return ["Error", "TypeError", "ReferenceError", "RangeError", "SyntaxError", "AssertionError"].includes(error.name);
}
