/** Splits SQL text at the semicolons that are outside string literals, quoted names and comments. Only the engine parses the statements. */

import { printableText } from "../../terminal/escape-control-characters.ts";
import { UsageError } from "../errors.ts";
import { type Input, readInput } from "../read-file-or-stdin.ts";
import type { Terminal } from "../terminal-output-formatting.ts";

interface SqlToken {
  /** A word, a literal or a quoted name with its quotes, or one other character. */
  readonly text: string;
  /** The position in the statement's text. */
  readonly offset: number;
}

export interface SqlStatement {
  /** The statement as written, from its first token to its last, without the semicolon. */
  readonly text: string;
  /** The line of the first token, counted from 1. */
  readonly line: number;
  /** Comments and white space are left out. */
  readonly tokens: readonly SqlToken[];
}

interface ScannedSql {
  /** The statements that end with a semicolon. */
  readonly complete: readonly SqlStatement[];
  /** The statement after the last semicolon. */
  readonly last: SqlStatement | undefined;
  readonly unclosed: { readonly opening: Opening; readonly line: number } | undefined;
}

const delimited = {
  "'": { name: "string literal", closing: "'" },
  '"': { name: "quoted name", closing: '"' },
  "/*": { name: "comment", closing: "*/" },
} as const;
type Opening = keyof typeof delimited;

/** As in the engine, a quote is escaped only by doubling it, comments do not nest, and `//` also begins a comment. */
const tokenPattern =
  /(?<ignored>\s+|(?:--|\/\/)[^\r\n]*|\/\*.*?\*\/)|(?:'[^']*')+|(?:"[^"]*")+|(?<opening>['"]|\/\*)|[\p{L}\p{M}\p{N}_$]+|./gsu;

const maxMebibytes = 1;

/**
 * Reads the statements of a file, or of standard input if the path is `-`.
 * @throws UsageError if the input is unreadable, too large, not text, incomplete or without a statement
 */
export async function readSqlFile(
  path: string,
  terminal: Terminal,
): Promise<{ readonly source: string; readonly statements: readonly SqlStatement[] }> {
  const input = await readInput(path, terminal, maxMebibytes);
  const statements = splitSqlStatements(input);
  warnOfInvisibleCharacters(input.source, statements, terminal);
  return { source: input.source, statements };
}

/** Text from a web page often has no-break spaces, and the engine's error would show what looks like a valid statement. */
export function warnOfInvisibleCharacters(
  source: string,
  statements: readonly SqlStatement[],
  terminal: Terminal,
): void {
  for (const { text, line } of statements) {
    const code = text.replace(tokenPattern, (token) =>
      /^(['"]|--|\/[/*])/.test(token) ? token.replace(/[^\n]/g, "") : token,
    );
    const found = /(?! )[\p{Z}\p{Cf}]/u.exec(code);
    if (!found) continue;
    const name = /[\u00a0\u2007\u202f]/.test(found[0]) ? "a no-break space" : "an invisible character";
    const number = found[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0");
    const where = `${printableText(source)}, line ${line + createLineCounter(code)(found.index) - 1}`;
    terminal.printError(
      `${where}: warning: the statement contains ${name} (U+${number}), which the engine does not read as a space; replace each with an ordinary space\n`,
    );
  }
}

/** Returns the value of a literal or a quoted name, and any other token unchanged. */
export function unquote(text: string): string {
  const quote = text.charAt(0);
  return quote === "'" || quote === '"' ? text.slice(1, -1).replaceAll(quote + quote, quote) : text;
}

/**
 * Returns at least one statement. The last semicolon is optional.
 * @throws UsageError
 */
export function splitSqlStatements({ source, text }: Input): readonly SqlStatement[] {
  const { complete, last, unclosed } = scanSql(text);
  if (unclosed) {
    const { name, closing } = delimited[unclosed.opening];
    throw new UsageError(`${source}, line ${unclosed.line}: the ${name} that begins here has no closing ${closing}`);
  }
  const statements = last ? [...complete, last] : complete;
  if (statements.length === 0) throw new UsageError(`${source} contains no SQL statement`);
  return statements;
}

/** Accepts incomplete text, so that a shell can tell whether to read another line. */
export function scanSql(text: string): ScannedSql {
  const lineAt = createLineCounter(text);
  const complete: SqlStatement[] = [];
  let tokens: SqlToken[] = [];
  let start = 0;
  const current = (): SqlStatement | undefined => {
    const end = tokens.at(-1);
    return end && { text: text.slice(start, start + end.offset + end.text.length), line: lineAt(start), tokens };
  };
  for (const { 0: token, index, groups = {} } of text.matchAll(tokenPattern)) {
    if (groups["ignored"]) continue;
    if (groups["opening"])
      return { complete, last: current(), unclosed: { opening: token as Opening, line: lineAt(index) } };
    if (token === ";") {
      const statement = current();
      if (statement) complete.push(statement);
      tokens = [];
      continue;
    }
    if (tokens.length === 0) start = index;
    tokens.push({ text: token, offset: index - start });
  }
  return { complete, last: current(), unclosed: undefined };
}

/** Positions must be requested in ascending order, which keeps the total time linear. */
function createLineCounter(text: string): (position: number) => number {
  let line = 1;
  let counted = 0;
  return (position) => {
    for (; counted < position; counted++) if (text[counted] === "\n") line++;
    return line;
  };
}
