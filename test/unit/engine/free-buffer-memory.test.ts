import { expect, test } from "vitest";
import { releaseMemory } from "../../../src/engine/free-buffer-memory.ts";

test("releasing a large buffer empties it and all its views", () => {
  const buffer = Buffer.alloc(100_000, 1);
  const view = buffer.subarray(10, 20);
  releaseMemory(buffer.subarray(50));
  expect([buffer.length, view.length, view[0]]).toEqual([0, 0, undefined]);
  expect(() => buffer.subarray(1)).toThrow(TypeError);
});

test("a small buffer that shares pooled memory is not released", () => {
  const one = Buffer.from("one");
  const other = Buffer.from("other");
  expect(one.buffer).toBe(other.buffer);
  releaseMemory(one);
  expect([one, other].map(String)).toEqual(["one", "other"]);
});
