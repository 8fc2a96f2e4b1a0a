/**
 * Finds the Kafka mappings from which an SQL job can skip records. A snapshot has no offset for a partition that the job
 * has never read from, so after each restart such a partition begins where `auto.offset.reset` says: by default, at its end.
 */

interface Token {
  readonly kind: "literal" | "quotedName" | "code";
  readonly text: string;
}

interface Definition {
  readonly kind: "MAPPING" | "VIEW" | "CONNECTION";
  readonly name: string;
  /** The tokens after the name. */
  readonly body: readonly Token[];
}

/** Returns the names of these mappings. Only the given definitions are known, not the others in the cluster's catalog. */
export function mappingsThatSkipRecords(statement: string, mappings: readonly string[]): string[] {
  const definitions = mappings.flatMap((text) => parseDefinition(tokenize(text)) ?? []);
  const tables = new Map(definitions.filter(({ kind }) => kind !== "CONNECTION").map((each) => [each.name, each]));
  // The statement begins with SINK INTO or INSERT INTO and its target.
  const used = new Set(namesIn(splitName(tokenize(statement).slice(2)).body));
  // The iteration includes the names that it adds.
  for (const name of used) {
    const table = tables.get(name);
    if (table?.kind === "VIEW") for (const inner of namesIn(table.body)) used.add(inner);
  }
  return [...tables.values()]
    .filter((table) => table.kind === "MAPPING" && used.has(table.name) && startsAtEnd(table, definitions))
    .map(({ name }) => name);
}

function startsAtEnd(mapping: Definition, definitions: readonly Definition[]): boolean {
  const clause = mapping.body.findIndex(
    (token, at) => isWord(token, "DATA") && isWord(mapping.body[at + 1], "CONNECTION"),
  );
  const connectionName = clause < 0 ? undefined : splitName(mapping.body.slice(clause + 2)).name;
  const connection = definitions.findLast(({ kind, name }) => kind === "CONNECTION" && name === connectionName);
  // The mapping's options come first, because they override those of its data connection.
  const tokens = [...mapping.body, ...(connection?.body ?? [])];
  const isKafka = tokens.some((token, at) => isWord(token, "TYPE") && tokens[at + 1]?.text.toUpperCase() === "KAFKA");
  const reset = tokens.find((_, at) => tokens[at - 2]?.text === "auto.offset.reset" && tokens[at - 1]?.text === "=");
  return isKafka && (reset?.text.trim() ?? "latest") === "latest";
}

function parseDefinition(tokens: readonly Token[]): Definition | undefined {
  // CREATE OR REPLACE comes first.
  const at = isWord(tokens[3], "EXTERNAL") || isWord(tokens[3], "DATA") ? 4 : 3;
  const kind = (["MAPPING", "VIEW", "CONNECTION"] as const).find((word) => isWord(tokens[at], word));
  return kind && { kind, ...splitName(tokens.slice(at + 1)) };
}

/** Splits off the leading name, without its catalog and schema. */
function splitName(tokens: readonly Token[]): Pick<Definition, "name" | "body"> {
  let at = 0;
  while (isWord(tokens[at + 1], ".")) at += 2;
  return { name: tokens[at]?.text ?? "", body: tokens.slice(at + 1) };
}

function namesIn(tokens: readonly Token[]): string[] {
  return tokens.filter(({ kind }) => kind !== "literal").map(({ text }) => text);
}

function isWord(token: Token | undefined, word: string): boolean {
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
