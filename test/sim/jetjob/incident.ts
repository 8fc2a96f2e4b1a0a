/** Sets up a cluster with the running JetJob `a` and a backup, for tests that then cause one incident. */

import type { JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { noFaults } from "../faults.ts";
import { firstSeed } from "../settings.ts";
import { outcomeOf } from "./convergence.ts";
import { JobWorld, type JobWorldOptions } from "./job-world.ts";
import { deploy, perform } from "./user-actions.ts";

export const incidentSpec: JobWorldOptions["spec"] = {
  replicas: 3,
  jobs: { allowJetJobs: true },
  losslessRestart: { mode: "Archive", archive: { storage: { size: "10Gi" }, keep: 1 } },
  backup: { schedule: "* * * * *", keep: 2, autoRestore: { maxAgeSeconds: 3_600 } },
};

export async function beforeIncident(
  options: Partial<JobWorldOptions> = {},
  job: Partial<JetJobSpecInput> = {},
): Promise<JobWorld> {
  const world = new JobWorld({ seed: firstSeed, spec: incidentSpec, faults: noFaults, ...options });
  world.base.statefulSetController.namesNodes = true;
  world.base.startOperator();
  perform(world, deploy("a", "jar", job));
  await within(
    world,
    300,
    () => outcomeOf(world.jetJob("a")) === "Ready" && world.base.ledger?.archive?.live?.jobs === 1,
  );
  return world;
}

/** @throws Error with the end of the trace if an invariant is violated or the time runs out */
export async function within({ base }: JobWorld, seconds: number, holds: () => unknown): Promise<void> {
  const deadline = base.timeline.now + seconds * 1_000;
  while (!holds() && !base.violation && base.timeline.now < deadline) await base.timeline.advance(100);
  if (base.violation || !holds())
    throw new Error(`${base.violation?.invariant ?? `not within ${seconds} s`}:\n${base.trace.slice(-25).join("\n")}`);
}
