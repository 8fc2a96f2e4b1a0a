import stringWidth from "string-width";
import { expect, test } from "vitest";
import { printableJson, printableName, printableText } from "../../../src/terminal/escape-control-characters.ts";
import { table } from "../../../src/terminal/table.ts";
import { wrap } from "../../../src/terminal/word-wrap.ts";

test("sizes columns to their content, and leaves no trailing spaces", () => {
  expect(
    table([
      ["A", "B"],
      ["long", ""],
      ["x", "y"],
    ]),
  ).toBe("A     B\nlong\nx     y\n");
});

test("wraps the widest column in a narrow terminal", () => {
  const text = table([["one", "words that wrap below", "z"]], 20);
  expect(text).toBe("one  words that    z\n     wrap below\n");
});

test("breaks a word that is longer than its column, without losing characters", () => {
  const word = "x".repeat(10_000);
  const lines = table([["a", word]], 80)
    .trimEnd()
    .split("\n");
  expect(Math.max(...lines.map((line) => stringWidth(line)))).toBe(80);
  expect(lines.join("").replaceAll(/[^x]/g, "")).toBe(word);
});

test("counts color codes as zero columns and wide characters as two", () => {
  const red = { text: "no", paint: (text: string) => `\u001b[31m${text}\u001b[39m` };
  expect(
    table([
      [red, "b"],
      ["注文", "b"],
    ]),
  ).toBe("\u001b[31mno\u001b[39m    b\n注文  b\n");
});

test.each([
  ["a name", "orders of today", "orders of today"],
  ["a command to the terminal", "a\u001b[2J", '"a\\u001b[2J"'],
  ["text written backwards", "a\u202eb", '"a\\u{202e}b"'],
  ["blanks at the end", "a ", '"a "'],
])("prints %s unambiguously", (_, name, shown) => {
  expect(printableName(name)).toBe(shown);
});

test("counts an emoji as two columns", () => {
  expect(wrap("🚀✅ go", 5)).toEqual(["🚀✅", "go"]);
});

test("prints text on a single line", () => {
  expect(printableText("a\n\tb\u0007 ")).toBe("a b\\u{7}");
});

test("escapes control characters in JSON without changing its value", () => {
  const value = { a: "\u009b\u{e0001}\u001b\n", b: ["é注"] };
  const text = printableJson(value);
  expect(text).not.toMatch(/[^\P{C}\n]/u);
  expect(JSON.parse(text)).toEqual(value);
});
