import { expect, test } from "vitest";
import { findViolations, type Property } from "../../chaos/checker.ts";
import type { EngineSample, StatusChange } from "../../chaos/history.ts";
import { type Changes, history, results, step, undoneAt } from "./history-fixture.ts";

const report = (more: Partial<StatusChange> = {}) => [{ at: 160, summary: "", reportsLoss: true, ...more }];
const oneKilled = [step("killMember", "m-0")];
const twoKilled = [step("exceedBackups", "m-0", "m-1")];
const split = [step("splitNetwork", "m-0")];
const earlyLost = { data: undoneAt(10) };
const duringLost = { data: undoneAt(130) };
const notReady = { obstacle: "the JetCluster is not Ready" };

/** Returns samples in which the members b and c run the job, and the member a has this view. */
function samples(count: number, members: readonly string[], runningJobs: readonly string[]): EngineSample[] {
  const views = [
    { pod: "m-0", members, runningJobs },
    { pod: "m-1", members: ["b", "c"], runningJobs: ["job"] },
  ];
  return Array.from({ length: count }, (_, index) => ({ at: 130 + index, views }));
}

test.each<[string, Changes]>([
  ["a run without a loss", { steps: oneKilled }],
  ["results that arrive out of order or ahead of the checkpoint", { totals: results(4, 3, 5) }],
  ["faults beyond the backups that lose nothing", { steps: twoKilled }],
  ["a reported loss of writes beyond the backups", { steps: twoKilled, checkpoint: earlyLost, statuses: report() }],
  [
    "a job that reports its lost state and waits for the user",
    { steps: twoKilled, totals: [], checkpoint: notReady, statuses: report({ job: "job" }) },
  ],
  ["a reported loss of a minority's writes", { steps: split, checkpoint: duringLost, statuses: report() }],
  [
    "a reported loss of writes in a split that no fault caused",
    { samples: samples(1, ["a"], []), checkpoint: duringLost, statuses: report() },
  ],
  ["a job that runs only on the majority side", { samples: samples(9, ["a"], []) }],
  ["a member that has not noticed the split yet", { samples: samples(9, ["a", "b", "c"], ["job"]) }],
  ["a job that takes a moment to stop on the minority side", { samples: samples(2, ["a"], ["job"]) }],
])("accepts %s", (_, changes) => {
  expect(findViolations(history(changes))).toEqual([]);
});

test.each<[Property, string, Changes]>([
  ["ExactlyOnce", "a result is missing", { totals: results(4) }],
  ["ExactlyOnce", "the last result never arrives", { totals: results(3) }],
  ["ExactlyOnce", "a result of an earlier episode is repeated", { totals: results(2, 3, 4) }],
  ["ExactlyOnce", "a total is wrong", { totals: results(3, 4).map((each) => ({ ...each, total: 6 })) }],
  ["ExactlyOnce", "a split loses results, even if reported", { steps: split, totals: results(4), statuses: report() }],
  [
    "WritesKept",
    "data appears that no client wrote",
    { checkpoint: { data: { acknowledged: 9, anomalies: [{ kind: "phantom", structure: "map", key: "k" }] } } },
  ],
  ["WritesKept", "a write is lost without a fault", { checkpoint: duringLost }],
  [
    "WritesKept",
    "a write is lost within the backups, even if reported",
    { steps: oneKilled, checkpoint: duringLost, statuses: report() },
  ],
  [
    "WritesKept",
    "a write is lost after two faults of the same member",
    { steps: [...oneKilled, ...oneKilled], checkpoint: duringLost, statuses: report() },
  ],
  [
    "WritesKept",
    "resets cause a split that loses a write, even if reported",
    { steps: [step("resetConnections")], samples: samples(1, ["a"], []), checkpoint: duringLost, statuses: report() },
  ],
  ["WritesKept", "a split loses an earlier write", { steps: split, checkpoint: earlyLost, statuses: report() }],
  ["OneSide", "the job runs on both sides", { steps: split, samples: samples(3, ["a"], ["job"]) }],
  ["Recovered", "the cluster does not become Ready", { checkpoint: notReady }],
  [
    "Recovered",
    "a fault within the backups needs help",
    { steps: oneKilled, checkpoint: notReady, statuses: report() },
  ],
  ["Recovered", "the cluster is stuck without reporting a loss", { steps: twoKilled, checkpoint: notReady }],
  ["Recovered", "an action never finishes", { steps: [{ ...step("drain"), outcome: "Failed" }] }],
  ["LossReported", "writes are lost silently beyond the backups", { steps: twoKilled, checkpoint: earlyLost }],
  ["LossReported", "results are lost silently beyond the backups", { steps: twoKilled, totals: results(4) }],
  [
    "LossReported",
    "a minority's writes are discarded, and the status shows no loss",
    { steps: split, checkpoint: duringLost, statuses: report({ reportsLoss: false }) },
  ],
  [
    "LossReported",
    "the report belongs to an earlier episode",
    { steps: twoKilled, checkpoint: earlyLost, statuses: report({ at: 50 }) },
  ],
  [
    "LossReported",
    "writes are lost, and only a JetJob reports a loss",
    { steps: twoKilled, checkpoint: earlyLost, statuses: report({ job: "job" }) },
  ],
  [
    "LossReported",
    "only another JetJob reports a loss",
    { steps: twoKilled, totals: results(4), statuses: report({ job: "other" }) },
  ],
])("%s is violated when %s", (property, _, changes) => {
  expect(findViolations(history(changes))).toMatchObject([{ property, episode: 1 }]);
});

test("an excused loss stays excused, but does not excuse a loss in the next episode", () => {
  const withNextEpisode = (...times: readonly number[]) => {
    const data = undoneAt(...times);
    const past = history({ steps: split, checkpoint: duringLost, statuses: report() });
    past.episodes.push({ startedAt: 200, steps: [], checkpoint: { at: 280, endedAt: 290, data, outputs: [] } });
    return findViolations(past);
  };
  expect(withNextEpisode()).toEqual([]);
  expect(withNextEpisode(185)).toMatchObject([
    { property: "WritesKept", episode: 2, message: expect.stringContaining("key-185") },
  ]);
});

test("excuses missing ballast only after faults beyond the backups, and only if the loss is reported", () => {
  const violationsWith = (changes: Changes) =>
    findViolations(history({ ...changes, checkpoint: { missingBallast: 7 } })).map(({ property }) => property);
  const steps = [step("killInSequence", "m-0", "m-1")];
  expect(violationsWith({ steps: split, statuses: report() })).toEqual(["WritesKept"]);
  expect(violationsWith({ steps })).toEqual(["LossReported"]);
  expect(violationsWith({ steps, statuses: report() })).toEqual([]);
});
