/**
 * Matches the characters in JSON text that the YAML parser rejects or changes. It matches an escaped backslash too, so
 * that the letters after it are not mistaken for an escape sequence.
 */
const unsafeInYaml = /\\\\|\\ud[89a-f][\da-f]{2}|[\u007f-\u009f\u2028\u2029\ufffe\uffff]/g;

/**
 * Serializes a request body as JSON that is also valid YAML, because the API server parses the body of a server-side
 * apply as YAML. That parser rejects or changes some characters that JSON allows, and they can reach status through the
 * names and errors of users' jobs. These characters are escaped. Half of a surrogate pair has no valid escape, so it
 * becomes the replacement character, as it does in the API server's JSON parser.
 */
export function serializeRequestBody(body: unknown): string {
  return JSON.stringify(body).replace(unsafeInYaml, escapeMatch);
}

/** Matches what Go's JSON encoder writes differently from JavaScript's, and an escaped backslash as above. */
const differentInGo = /\\\\|\\ud[89a-f][\da-f]{2}|[<>&\u2028\u2029]/g;

/**
 * Serializes a JSON patch with exactly the escapes that Go uses. The API server evaluates a `test` of a string by
 * comparing the encoded texts, so one escape more or fewer makes the test fail although the values are equal.
 */
export function serializeJsonPatch(operations: unknown): string {
  return JSON.stringify(operations).replace(differentInGo, escapeMatch);
}

function escapeMatch(match: string): string {
  if (match === "\\\\") return match;
  return match.length > 1 ? "\ufffd" : `\\u${match.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
