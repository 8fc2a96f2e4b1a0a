/** Finds the definitions of a script that a statement needs. It compares names, so it may find too many but never too few. */

import { type SqlStatement, unquote } from "../sql/split-sql-statements.ts";

/** A mapping, view, type or data connection, whose text can be run repeatedly. */
export interface Definition extends SqlStatement {
  readonly name: string;
}

/** Returns them in the script's order, including those that other definitions need. */
export function usedDefinitions(statement: SqlStatement, definitions: readonly Definition[]): Definition[] {
  const names = new Set(statement.tokens.filter(({ text }) => !text.startsWith("'")).map(({ text }) => unquote(text)));
  // The loop also visits the names that it adds. An option can name a type, so the literals of a definition count too.
  for (const name of names) {
    const tokens = definitions.filter((each) => each.name === name).flatMap((each) => each.tokens);
    for (const { text } of tokens) names.add(unquote(text));
  }
  return definitions.filter(({ name }) => names.has(name));
}
