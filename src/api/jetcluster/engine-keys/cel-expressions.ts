/**
 * Helpers that refer to engine keys in CEL, the API server's rule language. A CEL identifier cannot contain `-` or be a
 * reserved word.
 */

const reservedWords = new Set(["import", "namespace", "package", "in", "as", "if", "for", "var", "function", "return"]);

/** Escapes a key as a CEL identifier, in the same way as the API server. */
export function celIdentifier(key: string): string {
  return reservedWords.has(key) ? `__${key}__` : key.replaceAll("__", "__underscores__").replaceAll("-", "__dash__");
}

/** Formats the `fieldPath` of a rule: the location of the error, relative to the field that has the rule. */
export function fieldPath(path: readonly string[]): string {
  return path.map((key) => (/^[a-zA-Z]+$/.test(key) ? `.${key}` : `['${key}']`)).join("");
}

/** Returns a CEL field selection such as `object.a.b`. */
export const celSelect = (object: string, path: readonly string[]) => [object, ...path.map(celIdentifier)].join(".");

/** Returns a CEL expression that is true if `object` has the field at `path` and all of its parents. */
export function celHasPath(object: string, path: readonly string[]): string {
  return path.map((_, index) => `has(${celSelect(object, path.slice(0, index + 1))})`).join(" && ");
}

/**
 * Returns the names under which an untyped object may have the key. A value taken from an optional has the engine's
 * original key names, and any other value has the escaped names (observed on Kubernetes 1.34).
 */
export const celSpellings = (key: string) => [...new Set([key, celIdentifier(key)])];

/** Returns a CEL expression for the value of the key, or for null if the key is absent. */
export function celKeyValue(object: string, key: string): string {
  const name = celIdentifier(key);
  const otherwise = name === key ? "null" : `${object}[?'${key}'].orValue(null)`;
  return `(has(${object}.${name}) ? ${object}.${name} : ${otherwise})`;
}
