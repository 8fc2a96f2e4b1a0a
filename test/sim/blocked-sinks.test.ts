/** Each case must reach its goal while a sink is still away. Afterward the sink returns, and everything must converge. */

import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { noFaults } from "./faults.ts";
import { checkConvergence, outcomeOf } from "./jetjob/convergence.ts";
import { JobWorld, type JobWorldOptions } from "./jetjob/job-world.ts";
import {
  deleteJetJob,
  deploy,
  discardJetJob,
  type JobAction,
  onCluster,
  perform,
  submitByHand,
  suspend,
  suspendByHand,
  upgrade,
} from "./jetjob/user-actions.ts";
import type { Job } from "./model/jobs.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { beginStorm, endStorm } from "./storm.ts";
import { edit, isStopped, restart } from "./user-actions.ts";

interface Case {
  /** `a` and `b` are JetJobs, and `plain` is not. */
  readonly job: "a" | "plain";
  readonly sink?: Job["sinkOutage"];
  /** A number is a pause in seconds. */
  readonly acts: readonly (JobAction | number)[];
  readonly goal: (world: JobWorld) => boolean;
}

const spec: JetClusterSpecInput = {
  replicas: 3,
  jobs: { allowJetJobs: true, quorumRefresh: "Automatic" },
  losslessRestart: { mode: "Archive", archive: { storage: { size: "10Gi" }, keep: 1 } },
};

const upgradeA = upgrade("a", "healthy");
const stop = onCluster(edit({ suspend: true }));
const shrink = onCluster(edit({ replicas: 1 }));
const endsAs = (outcome: string) => (world: JobWorld) => outcomeOf(world.jetJob("a")) === outcome;
const isUpgraded = (name: string) => (world: JobWorld) =>
  world.jetJob(name)?.status?.revision === 2 && outcomeOf(world.jetJob(name)) === "Ready";
const hasFinished =
  (kind: string) =>
  ({ base }: JobWorld) =>
    base.ledger?.lastOperation?.kind === kind;
const hasOneMember = (world: JobWorld) => hasFinished("Shrink")(world) && world.base.ledger?.formedSize === 1;
const hasStopped = ({ base }: JobWorld) => isStopped(base);
const hangingUpgrade = [suspendByHand("a"), upgrade("a", "healthy", { mode: "FromScratch" }), 30];

const cases = {
  "an upgrade": { job: "a", acts: [150, upgradeA], goal: isUpgraded("a") },
  "an upgrade right after the outage began": { job: "a", acts: [upgradeA], goal: isUpgraded("a") },
  "an upgrade after a graceful request": { job: "a", acts: [suspendByHand("a"), upgradeA], goal: isUpgraded("a") },
  "a suspension": { job: "a", acts: [suspend("a")], goal: endsAs("Suspended") },
  "a deletion": { job: "a", acts: [suspendByHand("a"), deleteJetJob("a")], goal: endsAs("Gone") },
  "a deletion with Cancel": { job: "a", acts: [suspendByHand("a"), discardJetJob("a")], goal: endsAs("Gone") },
  "the upgrade of another job": {
    job: "a",
    sink: "Unstoppable",
    acts: [...hangingUpgrade, upgrade("b", "healthy")],
    goal: isUpgraded("b"),
  },
  "a stop during a hanging upgrade": {
    job: "a",
    sink: "Unstoppable",
    acts: [150, upgradeA, 30, stop],
    goal: hasStopped,
  },
  "a stop": { job: "plain", acts: [150, stop], goal: hasStopped },
  "a rolling update": { job: "plain", acts: [150, onCluster(restart())], goal: hasFinished("Roll") },
  "a scale-down": { job: "plain", acts: [150, shrink], goal: hasOneMember },
  "a scale-down right after the outage began": { job: "plain", acts: [shrink], goal: hasOneMember },
  "a scale-down after a graceful request": { job: "plain", acts: [suspendByHand("plain"), shrink], goal: hasOneMember },
} satisfies Record<string, Case>;

async function reaches(world: JobWorld, goal: Case["goal"]): Promise<boolean> {
  for (let seconds = 0; seconds < 540 && !goal(world); seconds += 2) await world.base.timeline.advance(2_000);
  return goal(world);
}

/** @returns what went wrong, if anything */
async function run({ job, sink = "Retrying", acts, goal }: Case, options: Partial<JobWorldOptions>) {
  const world = new JobWorld({ seed: firstSeed, spec, faults: noFaults, ...options });
  const { base } = world;
  const findJob = () => base.engine.largest?.jobs.named(job);
  base.startOperator();
  beginStorm(base);
  for (const name of ["a", "b"]) perform(world, deploy(name));
  await reaches(world, endsAs("Ready"));
  perform(world, submitByHand("plain"));
  await base.timeline.advance(60_000);
  findJob()!.sinkOutage = sink;
  for (const act of acts) {
    if (typeof act === "number") await base.timeline.advance(act * 1_000);
    else perform(world, act);
  }
  if (!(await reaches(world, goal))) return `held up:\n${base.trace.slice(-25).join("\n")}`;
  base.engine.largest?.jobs.endSinkOutages(base.engine.largest.members.length);
  endStorm(base);
  perform(world, onCluster(edit({ suspend: false })));
  await checkConvergence(world);
  if (base.violation) return JSON.stringify(base.violation);
  return job === "plain" && findJob()?.status !== "RUNNING" ? `the job is ${findJob()?.status}` : undefined;
}

const onTime = <T>(jobs: readonly T[]) => jobs.map((job) => ({ ...job, snapshotDelay: undefined }));

const jobPlannerIgnoresDelays: Partial<JobWorldOptions> = {
  planJob:
    (plan) =>
    ({ engine, ...rest }) =>
      plan({ ...rest, engine: engine.known ? { ...engine, jobs: onTime(engine.jobs) } : engine }),
};
const clusterPlannerIgnoresDelays: Partial<JobWorldOptions> = {
  plan:
    (plan) =>
    ({ jobs, ...rest }) =>
      plan({ ...rest, jobs: jobs?.known ? { ...jobs, jobs: onTime(jobs.jobs) } : jobs }),
};

describe("a blocked sink", { timeout: testTimeoutMillis }, () => {
  test.each(Object.entries(cases))("does not hold up %s", async (_, each) => {
    for (let seed = firstSeed; seed < firstSeed + (isFullRun ? 20 : 1); seed++) {
      expect(await run(each, { seed }), `seed ${seed}`).toBeUndefined();
    }
  });

  test.each([
    ["an upgrade", jobPlannerIgnoresDelays],
    ["the upgrade of another job", jobPlannerIgnoresDelays],
    ["a scale-down", clusterPlannerIgnoresDelays],
  ] as const)("holds up %s if a mutant ignores it", async (name, mutant) => {
    expect(await run(cases[name], mutant)).toMatch(/^held up/);
  });
});
