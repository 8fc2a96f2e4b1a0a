import { expect, test } from "vitest";
import { rulesetFor } from "../../cluster/network-split.ts";

const dropRules = (sides: readonly (readonly string[])[]) =>
  rulesetFor(sides, 5701)
    .split("\n")
    .filter((line) => line.includes("drop"))
    .map((line) => line.trim());

test("drops packets between two sides, whichever side opened the connection", () => {
  expect(dropRules([["10.0.0.1"], ["10.0.0.2", "10.0.0.3"]])).toEqual([
    "ip saddr { 10.0.0.1 } ip daddr { 10.0.0.2, 10.0.0.3 } tcp dport { 5701, 7 } drop",
    "ip saddr { 10.0.0.1 } ip daddr { 10.0.0.2, 10.0.0.3 } tcp sport { 5701, 7 } drop",
    "ip saddr { 10.0.0.2, 10.0.0.3 } ip daddr { 10.0.0.1 } tcp dport { 5701, 7 } drop",
    "ip saddr { 10.0.0.2, 10.0.0.3 } ip daddr { 10.0.0.1 } tcp sport { 5701, 7 } drop",
  ]);
});

test("isolates three sides from each other, and creates no rule for an empty side", () => {
  expect(dropRules([["10.0.0.1"], ["10.0.0.2"], ["10.0.0.3"]])).toHaveLength(12);
  expect(dropRules([["10.0.0.1"], []])).toEqual([]);
});

test("first deletes the table of any previous split", () => {
  expect(rulesetFor([["10.0.0.1"], ["10.0.0.2"]], 5701)).toMatch(
    /^table ip split\ndelete table ip split\ntable ip split \{/,
  );
});
