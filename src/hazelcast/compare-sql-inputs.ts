/** Compares what two revisions of an SQL job read. Options, such as a password or a broker's address, do not affect its state. */

import { truncateText } from "../lib/truncate-text-and-format-time.ts";
import type { Definition, Token } from "./sql-definitions.ts";
import {
  isWord,
  kafkaSettings,
  namesIn,
  parseDefinitions,
  queryOf,
  splitName,
  tablesReadBy,
} from "./sql-definitions.ts";

interface Sql {
  readonly statement: string;
  readonly mappings?: readonly string[] | undefined;
}

/** Describes the Kafka mappings that point to another topic, for which the saved offsets are useless. */
export function changedTopics(before: Sql, after: Sql): string[] {
  const definitions = parseDefinitions(before.mappings ?? []);
  return commonTables(before, after)
    .filter(([old, next]) => old.kind === "MAPPING" && next.kind === "MAPPING" && kafkaSettings(old, definitions))
    .flatMap(([old, next]) => describe(`the topic of the mapping ${old.name}`, externalName(old), externalName(next)));
}

/** Describes the changes of the views and columns that the statement uses. */
export function changedDefinitions(before: Sql, after: Sql): string[] {
  const tables = commonTables(before, after);
  const queries = [...queryOf(before.statement), ...tables.flatMap(([old]) => (old.kind === "VIEW" ? old.body : []))];
  const names = new Set(namesIn(queries));
  // Neither COUNT(*) nor a multiplication selects columns.
  const usesAll = queries.some(
    (token, at) => isWord(token, "*") && ["SELECT", ",", "."].some((word) => isWord(queries[at - 1], word)),
  );
  return tables.flatMap(([old, next]) => {
    if (old.kind !== next.kind)
      return describe(old.name, `a ${old.kind.toLowerCase()}`, `a ${next.kind.toLowerCase()}`);
    if (old.kind === "VIEW") return describe(`the view ${old.name}`, ...differingParts(old.body, next.body));
    const nextColumns = columnsOf(next);
    return [...columnsOf(old)]
      .filter(([name]) => usesAll || names.has(name))
      .flatMap(([name, type]) => describe(`the column ${old.name}.${name}`, type, nextColumns.get(name) ?? type));
  });
}

function describe(subject: string, from: string, to: string): string[] {
  return from === to ? [] : [`${subject} changes from ${truncateText(from, 120)} to ${truncateText(to, 120)}`];
}

function commonTables(before: Sql, after: Sql): [Definition, Definition][] {
  const read = ({ statement, mappings = [] }: Sql) => tablesReadBy(statement, parseDefinitions(mappings));
  const tables = new Map(read(after).map((table) => [table.name, table]));
  return read(before).flatMap((old): [Definition, Definition][] => {
    const next = tables.get(old.name);
    return next ? [[old, next]] : [];
  });
}

function externalName({ name, body }: Definition): string {
  return isWord(body[0], "EXTERNAL") ? splitName(body.slice(2)).name : name;
}

/** Returns each column's type and external name. A mapping without a column list has none that are known. */
function columnsOf({ body }: Definition): Map<string, string> {
  const list = isWord(body[0], "EXTERNAL") ? splitName(body.slice(2)).body : body;
  if (!isWord(list[0], "(")) return new Map();
  const columns: Token[][] = [[]];
  let depth = 0;
  for (const token of list.slice(1)) {
    depth += Number(isWord(token, "(")) - Number(isWord(token, ")"));
    if (depth < 0) break;
    if (depth === 0 && isWord(token, ",")) columns.push([]);
    else columns.at(-1)?.push(token);
  }
  const format = (type: Token | undefined, rest: Token[]) =>
    [type?.text.toUpperCase().replace(/^INT$/, "INTEGER"), ...rest.map(spelling)].join(" ");
  return new Map(columns.map(([name, type, ...rest]) => [name?.text ?? "", format(type, rest)]));
}

/** Names are case-sensitive, so only the case of these keywords and functions is ignored. */
const keyword =
  /^(SELECT|FROM|WHERE|AS|AND|OR|NOT|IS|NULL|JOIN|ON|GROUP|BY|TABLE|DESCRIPTOR|IMPOSE_ORDER|TUMBLE|HOP|INTERVAL|CAST|COUNT|SUM)$/i;

function spelling({ kind, text }: Token): string {
  if (kind === "literal") return `'${text}'`;
  return kind === "code" && keyword.test(text) ? text.toUpperCase() : text;
}

/** Returns the parts between the common beginning and the common end, with one token of context. */
function differingParts(before: readonly Token[], after: readonly Token[]): [string, string] {
  const old = before.map(spelling);
  const next = after.map(spelling);
  const shorter = Math.min(old.length, next.length);
  let start = 0;
  while (start < shorter && old[start] === next[start]) start++;
  let end = 0;
  while (start + end < shorter && old.at(-1 - end) === next.at(-1 - end)) end++;
  const part = (words: string[]) => words.slice(Math.max(0, start - 1), words.length - end + 1).join(" ");
  return [part(old), part(next)];
}
