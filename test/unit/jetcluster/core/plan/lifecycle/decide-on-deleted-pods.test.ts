import { expect, test } from "vitest";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { terminationInstruction } from "../../../../../../src/jetcluster/core/plan/lifecycle/decide-on-deleted-pods.ts";
import { archiveMode } from "../../archive-fixture.ts";
import { type Case, formedLedger, now, observe } from "../../observation-fixture.ts";

const since = new Date(now).toISOString();
const rolling = { ledger: formedLedger(3, { changing: { since, at: since, replicas: 3, to: 3, rollout: true } }) };

const pending = { address: undefined, ready: false, startedAt: undefined, createdAt: now - 600_000 };

/** Returns the instructions for the first `count` pods, which were deleted this long ago and have been held since. */
function instructions(size: number, count: number, elapsedSeconds: number, more: Case): string {
  const deleted = { terminating: true, graceMillis: 660_000, deletionDeadline: now + 1_000 * (660 - elapsedSeconds) };
  const pod = Object.fromEntries(Array.from({ length: count }, (_, ordinal) => [ordinal, deleted]));
  const context = clusterContext(
    observe({
      size,
      spec: { ...archiveMode, replicas: size },
      ledger: formedLedger(size),
      ...more,
      pod: { ...pod, ...more.pod },
    }),
  );
  const pods = context.pods.filter(({ terminating }) => terminating);
  const held = elapsedSeconds === 0 ? [] : pods.map(({ uid }) => uid);
  return pods.map((each) => terminationInstruction(context, each, held)).join(" ");
}

test.each<[string, number, number, number, Case, string]>([
  ["the only pod", 1, 1, 0, {}, "hold"],
  ["a minority", 5, 2, 0, {}, "allow allow"],
  ["a majority", 3, 2, 0, {}, "hold hold"],
  ["one of two members beside an absent pod", 3, 1, 0, { pod: { 2: pending }, subclusters: [[0, 1]] }, "hold"],
  ["one of four members beside an absent pod", 5, 1, 0, { pod: { 4: pending }, subclusters: [[0, 1, 2, 3]] }, "allow"],
  ["a pod during a rolling update, which others may follow", 3, 1, 0, rolling, "allow"],
  ["all pods, when no save has begun", 3, 3, 200, {}, "leave hold hold"],
  [
    "two of the last three of five, when no save has begun",
    5,
    2,
    200,
    { pod: { 3: pending, 4: pending }, subclusters: [[0, 1, 2]] },
    "hold hold",
  ],
  ["a majority, when only the time for a handover is left", 3, 2, 500, {}, "allow allow"],
  ["the only pod in the mode Disabled", 1, 1, 0, { spec: { losslessRestart: { mode: "Disabled" } } }, "leave"],
])("the deletion of %s", (_, size, count, elapsedSeconds, more, expected) => {
  expect(instructions(size, count, elapsedSeconds, more)).toBe(expected);
});
