import { expect, test } from "vitest";
import { memoizeParser } from "../../../src/lib/memoize-parser.ts";

const newParser = () => memoizeParser((text) => ({ texts: [text] }));

test("an equal text gives the same result, which no caller can change", () => {
  const parse = newParser();
  const first = parse("a");
  expect(parse("b")).toEqual({ texts: ["b"] });
  expect(parse("a")).toBe(first);
  expect(() => first.texts.pop()).toThrow(TypeError);
});

test("many or long texts are not kept", () => {
  const parse = newParser();
  const first = parse("a");
  for (let index = 0; index < 200; index++) parse(String(index).padEnd(1_000));
  expect(parse("a")).not.toBe(first);
  const long = "x".repeat(200_000);
  expect(parse(long)).not.toBe(parse(long));
});
