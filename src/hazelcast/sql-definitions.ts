/** Reads the mappings and views of an SQL job just far enough to know which of them its statement uses. */

export interface Token {
  readonly kind: "literal" | "quotedName" | "code";
  readonly text: string;
}

export interface Definition {
  readonly kind: "MAPPING" | "VIEW" | "CONNECTION";
  readonly name: string;
  /** The tokens after the name. */
  readonly body: readonly Token[];
}

export function parseDefinitions(mappings: readonly string[]): Definition[] {
  return mappings.flatMap((text) => parseDefinition(tokenize(text)) ?? []);
}

/** Returns the mappings and views that the statement reads, directly or through views. */
export function tablesReadBy(statement: string, definitions: readonly Definition[]): Definition[] {
  const tables = new Map(definitions.filter(({ kind }) => kind !== "CONNECTION").map((each) => [each.name, each]));
  const used = new Set(namesIn(queryOf(statement)));
  // The iteration includes the names that it adds.
  for (const name of used) {
    const table = tables.get(name);
    if (table?.kind === "VIEW") for (const inner of namesIn(table.body)) used.add(inner);
  }
  return [...tables.values()].filter(({ name }) => used.has(name));
}

/** Returns what follows SINK INTO or INSERT INTO and its target. */
export function queryOf(statement: string): readonly Token[] {
  return splitName(tokenize(statement).slice(2)).body;
}

/** Returns the tokens of a Kafka mapping and of its data connection, or undefined for another kind of mapping. */
export function kafkaSettings(mapping: Definition, definitions: readonly Definition[]): Token[] | undefined {
  const clause = mapping.body.findIndex(
    (token, at) => isWord(token, "DATA") && isWord(mapping.body[at + 1], "CONNECTION"),
  );
  const connectionName = clause < 0 ? undefined : splitName(mapping.body.slice(clause + 2)).name;
  const connection = definitions.findLast(({ kind, name }) => kind === "CONNECTION" && name === connectionName);
  // The mapping's options come first, because they override those of its data connection.
  const tokens = [...mapping.body, ...(connection?.body ?? [])];
  const isKafka = tokens.some((token, at) => isWord(token, "TYPE") && tokens[at + 1]?.text.toUpperCase() === "KAFKA");
  return isKafka ? tokens : undefined;
}

function parseDefinition(tokens: readonly Token[]): Definition | undefined {
  // CREATE OR REPLACE comes first.
  const at = isWord(tokens[3], "EXTERNAL") || isWord(tokens[3], "DATA") ? 4 : 3;
  const kind = (["MAPPING", "VIEW", "CONNECTION"] as const).find((word) => isWord(tokens[at], word));
  return kind && { kind, ...splitName(tokens.slice(at + 1)) };
}

/** Splits off the leading name, without its catalog and schema. */
export function splitName(tokens: readonly Token[]): Pick<Definition, "name" | "body"> {
  let at = 0;
  while (isWord(tokens[at + 1], ".")) at += 2;
  return { name: tokens[at]?.text ?? "", body: tokens.slice(at + 1) };
}

export function namesIn(tokens: readonly Token[]): string[] {
  return tokens.filter(({ kind }) => kind !== "literal").map(({ text }) => text);
}

export function isWord(token: Token | undefined, word: string): boolean {
  return token?.kind === "code" && token.text.toUpperCase() === word;
}

const tokenPattern = /(?:'[^']*')+|(?:"[^"]*")+|(?:--|\/\/)[^\r\n]*|\/\*.*?(?:\*\/|$)|[\p{L}\p{N}_$]+|\S/gsu;

function tokenize(sql: string): Token[] {
  return (sql.match(tokenPattern) ?? []).flatMap((text): Token | [] => {
    if (text.startsWith("'")) return { kind: "literal", text: text.slice(1, -1) };
    if (text.startsWith('"')) return { kind: "quotedName", text: text.slice(1, -1).replaceAll('""', '"') };
    return /^(--|\/\/|\/\*)/.test(text) ? [] : { kind: "code", text };
  });
}
