import { expect, test } from "vitest";
import { findAnomalies, formatAnomalies } from "../../consistency/checker.ts";
import type { Operation, OperationKind } from "../../consistency/operations.ts";

/** Parses steps such as `offer:a`. A step that ends with `!` has failed, and one that ends with `?` is pending. */
function parse(steps: string, sentAt = 0): Operation[] {
  return steps.split(" ").map((step) => {
    const [kind, key] = step.replace(/[!?]/, "").split(":");
    const sent = { client: "c", kind: kind as OperationKind, structure: "s", sentAt, ...(key && { key }) };
    if (step.endsWith("?")) return { ...sent, outcome: "Pending" };
    return { ...sent, endedAt: sentAt + 1, outcome: step.endsWith("!") ? "Failed" : "Acknowledged" };
  });
}

test.each([
  ["insert:k", "1 insert", "nothing", "1 insert"],
  ["insert:k!", "nothing", "nothing", "1 phantom"],
  ["insert:k update:k", "1 update", "1 update", "nothing"],
  ["insert:k update:k!", "1 insert", "nothing", "nothing"],
  ["insert:k update:k?", "1 insert", "nothing", "nothing"],
  ["insert:k delete:k", "nothing", "1 delete", "1 delete"],
  ["insert:k delete:k!", "nothing", "nothing", "1 insert"],
  ["insert:other?", "nothing", "1 phantom", "1 phantom"],
])("after %s, finds %s if the key is absent, %s if it is inserted, and %s if it is updated", (steps, ...expected) => {
  const states: Record<string, string>[] = [{}, { k: "inserted" }, { k: "updated" }];
  const found = states.map((s) => findAnomalies({ operations: parse(steps), maps: { s }, queues: {} }));
  expect(found.map(formatAnomalies)).toEqual(expected);
});

test.each([
  ["offer:a offer:b poll:a", ["b"], "nothing"],
  ["offer:a offer:b", [], "2 offers"],
  ["offer:a! offer:b! offer:c? poll:c", ["a"], "nothing"],
  ["offer:a poll", [], "1 offer"],
  ["offer:a poll!", ["a"], "nothing"],
  ["offer:a offer:b poll! poll?", [], "nothing"],
  ["offer:a offer:b poll!", [], "1 offer"],
  ["offer:a poll:a", ["a"], "1 poll"],
  ["offer:a offer:b poll:a poll:a", [], "1 offer, 1 poll"],
  ["offer:a", ["a", "a"], "1 phantom"],
  ["poll:a", ["b"], "2 phantoms"],
])("after %s, with %j in the queue, finds %s", (steps, s, expected) => {
  expect(formatAnomalies(findAnomalies({ operations: parse(steps), maps: {}, queues: { s } }))).toBe(expected);
});

test("a failed poll excuses neither an item of another queue nor one that was offered much later", () => {
  const elsewhere = parse("poll?").map((poll) => ({ ...poll, structure: "other" }));
  const operations = [...parse("poll!"), ...elsewhere, ...parse("offer:a", 600_000)];
  expect(findAnomalies({ operations, maps: {}, queues: {} })).toEqual([
    { kind: "offer", structure: "s", key: "a", at: 600_001 },
  ]);
});

test("a later audit finds only new anomalies", () => {
  const audit = (steps: string) => ({ operations: parse(steps), maps: {}, queues: { s: ["b"] } });
  const earlier = "offer:a offer:b poll:b";
  const known = findAnomalies(audit(earlier));
  expect(formatAnomalies(known)).toBe("1 offer, 1 poll");
  expect(findAnomalies(audit(`${earlier} offer:c poll!`), known)).toEqual([]);
  expect(findAnomalies(audit(`${earlier} offer:c`), known)).toMatchObject([{ kind: "offer", key: "c" }]);
});
