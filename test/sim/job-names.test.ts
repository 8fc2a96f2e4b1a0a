import { describe, expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { faultKinds } from "./faults.ts";
import { calmJobLane, runJobSchedule } from "./jetjob/lanes.ts";
import { deploy, submitByHand, upgrade, whenReady } from "./jetjob/user-actions.ts";
import { type JobWorkload, jobWorkloadNamed } from "./jetjob/workloads.ts";
import { createRandom } from "./model/random.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { isSteady } from "./user-actions.ts";

const jobName = "Fraud Scores";

/** Gives the job of a story, which begins by deploying the JetJob `a`, another name in the engine. */
function renamed(story: string): JobWorkload {
  const workload = jobWorkloadNamed(story);
  return { ...workload, acts: [deploy("a", "jar", { jobName }), ...workload.acts.slice(1)] };
}

const adoption: JobWorkload = {
  ...jobWorkloadNamed("adoption"),
  acts: [
    { ...submitByHand(jobName), when: ({ base }) => isSteady(base) },
    { ...deploy("a", "jar", { jobName, adopt: true }), pause: [20_000, 20_000] },
    whenReady("a", upgrade("a", "healthy")),
  ],
};
const stories = [
  "upgrade",
  "rollback",
  "start from a copy",
  "deleted ledger",
  "deletion",
  "stop during an upgrade",
  "engine upgrade",
];
const workloads = [adoption, ...stories.map(renamed)];

describe("a JetJob whose job has another name", { timeout: testTimeoutMillis }, () => {
  test("ends as it would with its own name", async () => {
    await expectLaneToPass(new Counters(), "job names", () => calmJobLane(firstSeed, workloads));
  });

  test.each(workloads)("keeps all invariants among faults: $name", async (workload) => {
    for (let seed = firstSeed; seed < firstSeed + (isFullRun ? 25 : 1); seed++) {
      const random = createRandom(seed);
      const faults = new Set(faultKinds.filter(() => random.chance(0.15)));
      expect((await runJobSchedule(workload, { seed, faults })).base.violation, `seed ${seed}`).toBeUndefined();
    }
  });
});
