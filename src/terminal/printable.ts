/** A user's name, which may hold anything: what a terminal would obey is shown as JSON writes it. */
export function printableName(name: string): string {
  return /^[^\p{C}\p{Z}]([^\p{C}\u2028\u2029]*[^\p{C}\p{Z}])?$/u.test(name) ? name : escaped(JSON.stringify(name));
}

/** A sentence with users' text in it, on one line: what a terminal would obey is escaped. */
export function printableText(text: string): string {
  return escaped(text.replace(/\s+/g, " ").trim());
}

/** One line of a log, tabs included. */
export function printableLine(line: string): string {
  return line.replace(/[^\P{C}\t]|[\u2028\u2029]/gu, escapeOf);
}

/** JSON for programs that a terminal may show as well: the same value, with more of it escaped than JSON asks for. */
export function printableJson(value: unknown): string {
  const text = JSON.stringify(value, undefined, 2);
  return text.replace(/[^\P{C}\n]|[\u2028\u2029]/gu, (character) =>
    character.replace(/[\s\S]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`),
  );
}

function escaped(text: string): string {
  return text.replace(/[\p{C}\u2028\u2029]/gu, escapeOf);
}

function escapeOf(character: string): string {
  return `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
}
