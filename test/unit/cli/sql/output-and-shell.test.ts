import { PassThrough } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { createRowFormatter, type RowFormat } from "../../../../src/cli/sql/format-rows.ts";
import { printRows } from "../../../../src/cli/sql/print-rows.ts";
import { errorPrefix } from "../../../../src/cli/sql/run-on-cluster.ts";
import { runShell } from "../../../../src/cli/sql/sql-shell.ts";
import type { Terminal } from "../../../../src/cli/terminal-output-formatting.ts";
import type { Value } from "../../../../src/engine/sql/describe-value.ts";
import { cluster } from "../cluster-fixture.ts";
import { apiServer, sendError } from "../fake-api-server.ts";

const terminal = { columns: 80, colors: false } as Terminal;
const text = (content: string): Value => ({ kind: "text", text: content });
const literal = (content: string): Value => ({ kind: "literal", text: content });
const format = (name: RowFormat, columns: string[], ...rows: Value[][]) =>
  createRowFormatter(name, columns, terminal)(rows);

describe("rows", () => {
  test("a table aligns wide characters, and keeps its widths for later rows", () => {
    const table = createRowFormatter("table", ["k", "v"], terminal);
    expect(table([[text("東京"), { kind: "null", text: "null" }]])).toBe("k     v\n東京  NULL\n");
    expect(table([[text(""), text("NULL")]])).toBe('""    "NULL"\n');
  });

  test("CSV disarms formulas but not negative numbers, and tells NULL from an empty text", () => {
    const values: Value[] = [
      text("-1+1"),
      text("\t@a"),
      literal("-1"),
      text('a,"b"\nc'),
      text(""),
      { kind: "null", text: "null" },
    ];
    expect(format("csv", ["=a"], ...values.map((value) => [value]))).toBe(
      `'=a\n'-1+1\n"'\t@a"\n-1\n"a,""b""\nc"\n""\n\n`,
    );
  });

  test("JSON keeps all digits and all columns, on one line", () => {
    const row: Value[] = [literal("9007199254740993"), { kind: "json", text: '[\r\n\t"a b"]' }, text("1")];
    expect(format("json", ["a", "a", "a_2"], row)).toBe('{"a":9007199254740993,"a_3":["a b"],"a_2":"1"}\n');
  });

  test("no format prints a control character of a value or a column name, and JSON changes no text", async () => {
    const unit = fc.oneof(fc.constantFrom(...'\x1b\x9b\x07\r\n\u202e"\\'), fc.string({ unit: "binary" }));
    const property = fc.property(fc.string({ unit }), (content) => {
      const print = (name: RowFormat) => format(name, [content], [text(content)]);
      expect(print("table") + print("csv") + print("json")).not.toMatch(/[^\P{Cc}\t\r\n]|\r(?!\n)|\u202e/u);
      expect(print("table").split("\n")).toHaveLength(3);
      expect(Object.entries(JSON.parse(print("json")))).toEqual([[content, content]]);
    });
    await fc.assert(property, { seed: 20_261_228 });
  });

  test("are read no faster than they are printed, and those before an error are printed", async () => {
    let read = 0;
    let printed = "";
    const drained = Promise.withResolvers<void>();
    function* rows() {
      while (read < 2_100) yield [literal(String(++read))];
      throw new Error("member left");
    }
    const print = (part: string) => {
      printed += part;
      return drained.promise;
    };
    const result = printRows({ columns: ["n"], rows: rows() }, { format: "csv", terminal: { ...terminal, print } });
    await nextTurn();
    expect(read).toBeLessThan(1_000);
    drained.resolve();
    await expect(result).rejects.toThrow("member left");
    expect(printed.trim().split("\n")).toHaveLength(2_101);
  });
});

const up = "\x1b[A";

test.each([
  ["joins lines", ["SELECT ';\r", "exit\r", "'; SHOW\r", "JOBS;\r"], ["SELECT ';\nexit\n'", "SHOW\nJOBS"]],
  ["skips the rest of a paste after an error", ["A;\rFAIL;\rB;\r", "C;\r"], ["A", "FAIL", "C"]],
  ["discards its input on Ctrl-C", ["DELETE\r", "FROM", "\x03", "A;\r"], ["A"]],
  ["cancels a query on Ctrl-C", ["STREAM;\r", "\x03", "A;\r"], ["STREAM", "A"]],
  ["runs nothing incomplete at the end", ["DELETE FROM a\r"], []],
  [
    "recalls a whole statement with its line breaks",
    ["A -- note\r", "'b\r", "c';\r", up, "\r", up, "\r"],
    Array(3).fill("A -- note\n'b\nc'"),
  ],
  ["recalls an older statement for editing", ["A\r", "B;\r", "C;\r", up, up, "\x7f", " D;\r"], ["A\nB", "C", "A\nB D"]],
  ["has commands", ["\\maps\r", "\\oops\r", "\\maps my map;\r", "exit\r", "A;\r"], ["all maps", "my map"]],
])("the shell %s", async (_, keys, expected) => {
  const input = new PassThrough();
  const ran = [] as string[];
  const shell = runShell({
    input,
    output: new PassThrough().resume(),
    showMaps: async (map) => void ran.push(map ?? "all maps"),
    async runStatements(statements, signal) {
      ran.push(...statements.map((statement) => statement.text));
      if (ran.at(-1) === "FAIL") throw new Error("invalid");
      if (ran.at(-1) === "STREAM") await new Promise((_resolve, reject) => signal.addEventListener("abort", reject));
    },
  });
  for (const each of keys) await nextTurn(input.write(each));
  input.end();
  await shell;
  expect(ran).toEqual(expected);
});

describe("the commands", async () => {
  const api = await apiServer();
  afterAll(() => api.stop());

  test.each([
    ["sql orders A -o xml", "expected table, csv or json"],
    ["sql orders report.sql", "use -f report.sql"],
    ["sql orders A -f a.sql", "not both"],
    ["sql orders", "standard input contains no SQL statement"],
    ["maps orders counts --limit=0", "from 1 to 1000000"],
  ])("refuse %s", async (line, message) => {
    expect(await api.plugin(...line.split(" "))).toMatchObject({ code: 2, errors: expect.stringContaining(message) });
  });

  test.each([
    [{ "jet-operator.io/gate": "closed" }, /accepts no clients/],
    [{}, /orders-2: .* pods\/portforward in namespace shop/],
  ])("use only a ready member of an open cluster, and name a missing permission: %j", async (selector, message) => {
    const metadata = {
      name: "orders",
      namespace: "shop",
      resourceVersion: "1",
      labels: { "jet-operator.io/cluster": "orders" },
    };
    const pod = (name: string, status: string, more = {}) => ({
      metadata: { ...metadata, name, ...more },
      status: { conditions: [{ type: "Ready", status }] },
    });
    const pods = [
      pod("orders-0", "True", { deletionTimestamp: "2026-01-01T12:00:00Z" }),
      pod("orders-1", "False"),
      pod("orders-2", "True"),
    ];
    Object.assign(api.objects, {
      jetclusters: [cluster("orders")],
      services: [{ metadata, spec: { selector } }],
      pods,
    });
    api.instead = ({ url }, response) => {
      if (url?.includes("portforward")) sendError(response, 403, "Forbidden", "forbidden");
      return response.headersSent;
    };
    expect(await api.plugin("maps", "orders")).toMatchObject({ code: 1, errors: expect.stringMatching(message) });
  });

  test.each(["jetclusters", "portforward"])(
    "end on Ctrl-C while the request for %s has no response",
    async (path) => {
      const metadata = {
        name: "orders",
        namespace: "shop",
        resourceVersion: "1",
        labels: { "jet-operator.io/cluster": "orders" },
      };
      Object.assign(api.objects, {
        jetclusters: [cluster("orders")],
        services: [{ metadata, spec: { selector: {} } }],
        pods: [{ metadata, status: { conditions: [{ type: "Ready", status: "True" }] } }],
      });
      api.instead = ({ url }) => {
        if (!url?.includes(path)) return false;
        process.listeners("SIGINT").at(-1)?.("SIGINT");
        return true;
      };
      expect(await api.plugin("sql", "orders", "SELECT 1")).toMatchObject({ code: 130 });
    },
    10_000,
  );
});

test.each([
  [{ line: 1, index: 0, total: 1 }, ""],
  [{ line: 3, index: 0, total: 1 }, "statement 1, which begins at line 3: "],
  [{ line: 4, index: 1, total: 2 }, "statement 2, which begins at line 4: "],
  [{ source: "a.sql", line: 4, index: 1, total: 2 }, "a.sql, statement at line 4: "],
])("the error of the statement at %j begins with %j", (place, prefix) => {
  expect(errorPrefix(place)).toBe(prefix);
});
