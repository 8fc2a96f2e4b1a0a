/** Runs a user's history against the real controllers, and checks the manual's promises throughout. */

import type { JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { noFaults } from "../../faults.ts";
import { createRandom } from "../../model/random.ts";
import { fillSmallVolume, smallVolumeSpec } from "../../small-volume-workloads.ts";
import { outcomeOf } from "../convergence.ts";
import { JobWorld, type JobWorldOptions } from "../job-world.ts";
import type { Language } from "../programs.ts";
import { followStatus } from "./follow-status.ts";
import { Promises } from "./promises.ts";
import { randomPromotion } from "./promotions.ts";
import { applyAgain, randomSteps, type Step } from "./steps.ts";
import { jobName, User } from "./user.ts";

export interface History {
  readonly seed: number;
  readonly steps: readonly Step[];
  /** Replaces the first step, which applies the usual manifests. */
  readonly first?: Step;
  readonly language?: Language;
  /** The interval at which a GitOps tool applies the manifests. */
  readonly gitOpsSeconds?: number | undefined;
  /** Lets a default backup begin each minute, so that backups meet the other steps. */
  readonly hasFrequentBackups?: boolean;
}

export type Mutation = Pick<JobWorldOptions, "only" | "plan" | "planJob" | "program">;

const spec: JetClusterSpecInput = { ...smallVolumeSpec, jobs: { allowJetJobs: true } };

export function randomHistory(seed: number): History {
  const random = createRandom(seed * 104_729 + 7);
  const language = random.pick(["jar", "jar", "sql"] as const);
  const gitOpsSeconds = random.chance(0.3) ? random.between(20, 300) : undefined;
  const hasFrequentBackups = random.chance(0.2);
  const steps = randomSteps(random);
  if (random.chance(0.3)) steps.splice(random.between(0, steps.length), 0, ...randomPromotion(random));
  return { seed, language, gitOpsSeconds, hasFrequentBackups, steps };
}

export async function runHistory(history: History, mutation: Mutation = {}): Promise<JobWorld> {
  const world = new JobWorld({ seed: history.seed, spec, faults: noFaults, ...mutation });
  const { base } = world;
  const user = new User(world, spec, history.language ?? "jar");
  const promises = new Promises(user);
  fillSmallVolume.act(base);
  base.cronJobController.followsDefaultSchedule = history.hasFrequentBackups ?? false;
  base.startOperator();
  if (history.gitOpsSeconds) user.startGitOps(history.gitOpsSeconds * 1_000);
  for (const { message, act, seconds } of [history.first ?? applyAgain, ...history.steps]) {
    if (base.violation) return world;
    base.note(`person ${message}`);
    act(user);
    if (seconds !== undefined) await base.timeline.advance(seconds * 1_000);
    else if (await comeToRest(user)) promises.checkAtRest();
  }
  await getRunning(user, promises);
  return world;
}

const pollMillis = 5_000;
const restMillis = 15_000;
const timeoutMillis = 15 * 60_000;

/** @returns whether nothing has been in progress for a while. A job that keeps failing never gets there. */
async function comeToRest(user: User): Promise<boolean> {
  const { base } = user.world;
  const { timeline } = base;
  const deadline = timeline.now + timeoutMillis;
  for (let busyAt = timeline.now; timeline.now < deadline && !base.violation;) {
    await timeline.advance(pollMillis);
    if (isInProgress(user)) busyAt = timeline.now;
    else if (timeline.now - busyAt >= restMillis) return true;
  }
  return false;
}

function isInProgress({ world: { base }, jetJob }: User): boolean {
  if (!base.cluster && base.pods.length > 0) return true;
  if (base.cluster && base.lastStep?.kind !== "done" && base.lastStep?.kind !== "blocked") return true;
  const { cluster } = base;
  if (cluster?.metadata.deletionTimestamp !== undefined && cluster.spec.deletion?.timeoutSeconds) return true;
  if (!jetJob) return false;
  const { observedGeneration, conditions = [], blockedBy } = jetJob.status ?? {};
  // A job that has failed is Stalled also while it waits for its next attempt.
  if (blockedBy?.[0]?.check === "ViewSettling") return true;
  const isReconciling = conditions.some(({ type, status }) => type === "Reconciling" && status === "True");
  const awaitsCluster = base.lastStep?.kind === "blocked" && outcomeOf(jetJob)?.startsWith("Cluster");
  return observedGeneration !== jetJob.metadata.generation || (isReconciling && !awaitsCluster);
}

const maxRounds = 12;

/** The user applies the manifests until both objects exist, and from then on only follows the status. */
async function getRunning(user: User, promises: Promises): Promise<void> {
  const { base } = user.world;
  const isRunning = () =>
    outcomeOf(user.jetJob) === "Ready" && base.engine.largest?.jobs.named(jobName)?.status === "RUNNING";
  base.note("person wants the job to run");
  user.editManifest("JetCluster", { suspend: false });
  user.apply();
  for (let round = 0, idleRounds = 0; round < maxRounds && idleRounds < 3 && !base.violation; round++) {
    if (await comeToRest(user)) promises.checkAtRest();
    if (isRunning()) return;
    if (!user.jetJob || !base.cluster) user.apply();
    else if (!followStatus(user)) idleRounds++;
  }
  const blockers = [user.jetJob?.status?.blockedBy, base.cluster?.status?.blockedBy];
  promises.report("endsRunning", `no printed command gets the job running: ${JSON.stringify(blockers)}`);
}
