/** Waits until the cluster and its jobs have recovered from an episode, without helping them. */

import { setTimeout as sleep } from "node:timers/promises";
import { jobCondition } from "../e2e/support/jobs/jet-jobs.ts";
import { readMemberHealth } from "../e2e/support/members/health-sampler.ts";
import { condition } from "../e2e/support/members/jet-clusters.ts";
import type { Environment } from "./environment.ts";
import type { History } from "./history.ts";
import { clusterReportsLoss, jobReportsLoss } from "./statuses.ts";

const recoveryMillis = 600_000;
/** The status can lag behind a fault, so a single good observation is not enough. */
const steadyMillis = 4_000;
/** The wait ends early once the operator has asked for a decision about a loss for this long. */
const decisionMillis = 60_000;

/** @returns what still prevents the recovery when the wait ends, or undefined after a recovery */
export async function waitForRecovery(environment: Environment, history: History): Promise<string | undefined> {
  const began = Date.now();
  let obstructedAt = began;
  let progressingAt = began;
  for (;;) {
    const obstacle = await findObstacle(environment, history).catch(String);
    if (obstacle === undefined) {
      if (Date.now() - obstructedAt >= steadyMillis) return undefined;
    } else {
      obstructedAt = Date.now();
      if (!(await awaitsDecision(environment).catch(() => false))) progressingAt = obstructedAt;
      if (obstructedAt - began > recoveryMillis || obstructedAt - progressingAt > decisionMillis) return obstacle;
    }
    await sleep(1_000);
  }
}

const allJobs = ({ jobs, weight }: Environment) => (weight ? [...jobs, weight.sqlJob] : jobs);

async function findObstacle(environment: Environment, history: History): Promise<string | undefined> {
  return (await findObstacleInStatus(environment)) ?? (await findObstacleInMembers(environment, history));
}

async function findObstacleInStatus(environment: Environment): Promise<string | undefined> {
  const { cluster, absentPods } = environment;
  const replicas = environment.replicas - absentPods;
  const now = await cluster.read();
  const ready = condition(now, "Ready");
  if (ready?.observedGeneration !== now.metadata.generation) return "the operator has not seen the JetCluster's spec";
  if (ready?.status !== (absentPods > 0 ? "False" : "True"))
    return `the JetCluster has Ready=${ready?.status} (${ready?.reason}): ${ready?.message}`;
  if (absentPods > 0 && now.status?.operation) return `the operation ${now.status.operation.kind} has not finished`;
  const updated = now.status?.updatedMembers;
  if (updated !== replicas) return `${updated} of ${replicas} members have the current template`;
  for (const { name, read } of allJobs(environment)) {
    const job = await read();
    const jobReady = jobCondition(job, "Ready");
    if (job.status?.observedGeneration !== job.metadata.generation) return `the operator has not seen ${name}'s spec`;
    if (jobReady?.status !== "True") return `${name} is not Ready (${jobReady?.reason}): ${jobReady?.message}`;
  }
  return undefined;
}

/** The next fault stays within the backups only if they are really in place, whatever the status says. */
async function findObstacleInMembers(environment: Environment, { samples }: History): Promise<string | undefined> {
  const { cluster, absentPods } = environment;
  const replicas = environment.replicas - absentPods;
  const jobs = allJobs(environment);
  const views = samples.at(-1)?.views ?? [];
  if (views.length !== replicas) return `${views.length} of ${replicas} members respond`;
  for (const { pod, runningJobs } of views) {
    if (runningJobs.length !== jobs.length) return `${pod} lists ${runningJobs.length} of ${jobs.length} running jobs`;
    const { safe, size } = await readMemberHealth(cluster, pod);
    if (size !== replicas) return `${pod} sees ${size} of ${replicas} members`;
    if (!safe) return `${pod} lacks partition backups`;
  }
  return undefined;
}

async function awaitsDecision(environment: Environment): Promise<boolean> {
  const [now, ...jetJobs] = await Promise.all([
    environment.cluster.read(),
    ...allJobs(environment).map(({ read }) => read()),
  ]);
  const stalled = [condition(now, "Stalled"), ...jetJobs.map((job) => jobCondition(job, "Stalled"))];
  return jetJobs.some(jobReportsLoss) || (clusterReportsLoss(now) && stalled.some((each) => each?.status === "True"));
}
