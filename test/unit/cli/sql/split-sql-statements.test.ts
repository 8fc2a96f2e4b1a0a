import { Readable } from "node:stream";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readSqlFile, scanSql, splitSqlStatements } from "../../../../src/cli/sql/split-sql-statements.ts";
import type { Terminal } from "../../../../src/cli/terminal-output-formatting.ts";

const seed = 20_261_228;
const split = (text: string) => splitSqlStatements({ source: "job.sql", text });
const read = (bytes: Buffer) =>
  readSqlFile("-", { input: (): AsyncIterable<Uint8Array> => Readable.from([bytes]) } as Terminal);

describe("splitSqlStatements", () => {
  it("reports lines and tokens, and drops empty statements and the comments around a statement", () => {
    const [first, second, ...others] = split(
      `-- it's a title;\n;;\nSELECT 'a'';\\' /* ; */ "b;" ; // end;\n\nSHOW JOBS -- last`,
    );
    expect(first).toMatchObject({ text: `SELECT 'a'';\\' /* ; */ "b;"`, line: 3 });
    expect(first?.tokens.map(({ text }) => text)).toEqual(["SELECT", "'a'';\\'", '"b;"']);
    expect(second).toMatchObject({ text: "SHOW JOBS", line: 5, tokens: [{ offset: 0 }, { offset: 5 }] });
    expect(others).toEqual([]);
  });

  it.each([
    ["SELECT 1;\nSELECT\n'a;", "job.sql, line 3: the string literal"],
    ['SELECT "a', "job.sql, line 1: the quoted name"],
    ["SELECT 1;\n/*/", "job.sql, line 2: the comment"],
    ["-- nothing\n;", "job.sql contains no SQL statement"],
  ])("refuses %j", (text, message) => {
    expect(() => split(text)).toThrow(message);
  });

  const anyText = fc.string({ unit: fc.constantFrom(...";'\"-/*\\\n aé😀") });

  it("returns the statements that were joined, whatever their literals, names and comments contain", async () => {
    const quoted = (quote: string) => anyText.map((text) => quote + text.replaceAll(quote, quote + quote) + quote);
    const token = fc.oneof(fc.constantFrom("SELECT", "größe", "gro\u0308sse", "-", "/", "*"), quoted("'"), quoted('"'));
    const gap = fc.oneof(
      fc.constantFrom(" ", "\n"),
      anyText.map((text) => ` --${text.replaceAll("\n", "")}\n`),
      anyText.map((text) => ` /*${text.replaceAll("*/", "* /")}*/`),
    );
    const statements = fc.array(fc.array(token, { minLength: 1 }), { minLength: 1 });
    const property = fc.property(statements, gap, (written, between) => {
      const found = split(written.map((tokens) => between + tokens.join(between) + between).join(";"));
      expect(found.map(({ text }) => text)).toEqual(written.map((tokens) => tokens.join(between)));
      expect(found.map(({ tokens }) => tokens.map(({ text }) => text))).toEqual(written);
    });
    await fc.assert(property, { seed });
  });

  it("finds statements in any text that cannot be split further", async () => {
    const property = fc.property(fc.array(anyText), (parts) => {
      for (const statement of scanSql(parts.join(";")).complete)
        expect(split(statement.text)).toEqual([{ ...statement, line: 1 }]);
    });
    await fc.assert(property, { seed });
  });

  it.each(["''", "/* ", "é", "--"])("scans a mebibyte of %j", (part) => {
    expect(scanSql(`SELECT 1;${part.repeat(2 ** 20 / part.length)}`).complete).toHaveLength(1);
  });
});

describe("readSqlFile", () => {
  it.each(["utf8", "utf16le"] as const)(
    "reads %s with a byte order mark and Windows line endings",
    async (encoding) => {
      const { statements } = await read(Buffer.from("\ufeff-- title\r\nSELECT\r\n'é';\r\n", encoding));
      expect(statements).toMatchObject([{ text: "SELECT\n'é'", line: 2 }]);
    },
  );

  it("refuses another encoding and oversized input", async () => {
    await expect(read(Buffer.from("\nSELECT 'é'", "latin1"))).rejects.toThrow("line 2: the text is not valid UTF-8");
    await expect(read(Buffer.alloc(2 ** 20 + 1, " "))).rejects.toThrow("limit of 1 MiB");
  });
});
