/** Requests each operation and measures it. Both sides run exactly this code, and differ only in their `Side`. */

import { setTimeout as pause } from "node:timers/promises";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { inParallel } from "../../../src/archive/async/parallel.ts";
import type { JobId } from "../../../src/engine/jobs/job-id.ts";
import { newestEngine } from "../../../test/e2e/support/members/engines.ts";
import { signalMembers } from "../../../test/e2e/support/members/member-processes.ts";
import { poll } from "../job-upgrade/engine-control.ts";
import { type Member, pollMillis } from "./engine-watcher.ts";
import { moveMemberToSpareNode, powerOffSpareNode, powerOnSpareNode } from "./lost-node.ts";
import { type Pod, usualSize } from "./measured-cluster.ts";
import { readPauses, withClient } from "./output-gap.ts";
import { readLogLines } from "./pod-logs.ts";
import type { Measurement } from "./report.ts";
import type { Operation } from "./settings.ts";
import type { Side, SideContext } from "./side.ts";
import { divideOperation } from "./steps.ts";
import { verifyContent } from "./workloads.ts";
import { withWritingClient } from "./writing-client.ts";

export interface Chain extends SideContext {
  readonly side: Side;
  /** The first JetJob, as it was created. */
  readonly job: JetJob;
}

interface SteadyState {
  readonly members: readonly Member[];
  readonly jobIds: readonly JobId[];
}

const largerSize = 5;
const manyJobs = 20;
/** Each deployment starts a JVM. */
const concurrentDeployments = 3;

/** The engine restarts jobs 10 s after a member has joined, to run them on it. That gap belongs to the operation. */
const rescaleMillis = 11_000;
/** If partitions are still migrating by then, it tries again every 2 s. */
const rescaleRetryMillis = 2_500;
const addsMembers: readonly Operation[] = ["scale-up", "rolling-update", "member-killed"];
/** These keep clients out for as long as the jobs pause, so they run without the writing client. */
const stopsCluster: readonly Operation[] = ["engine-upgrade", "stop-start", "stop-start-20-jobs"];

/** @throws Error if the operation does not finish, or if state or results were lost */
export async function measureOperation(
  chain: Chain,
  operation: Operation,
): Promise<Omit<Measurement, "round" | "side" | "workload">> {
  const { side, engine, job, signal } = chain;
  if (operation === "stop-start-20-jobs") await deployMoreJobs(chain);
  if (operation === "node-lost") await moveMemberToSpareNode(chain);
  await using cleanup = new AsyncDisposableStack();
  const before = await waitForSteadyState(chain);
  if (operation === "node-lost") {
    cleanup.defer(powerOnSpareNode);
    // The job must run on the member that has just joined.
    await waitForRescale(Date.now(), signal);
    await waitForSteadyState(chain);
  }
  const run = async () => {
    const from = Date.now();
    await perform(chain, operation, before);
    const result = { jobIds: await engine.waitForJobs("RUNNING"), span: { from, to: Date.now() } };
    // The client keeps writing, because only one side's operation may last until this restart.
    if (addsMembers.includes(operation)) await waitForRescale(from, signal);
    return result;
  };
  const { jobIds, span, ...client } = await (stopsCluster.includes(operation) ? run() : withWritingClient(chain, run));
  const requestedAt = span.from;
  await engine.waitForSnapshots(jobIds.slice(0, 1), Date.now());
  await engine.waitForState(jobIds[0] ?? "");
  const { gap, pausedMillis } = await readPauses(chain, { from: requestedAt, to: Date.now() });
  if (stopsCluster.includes(operation))
    await withClient(chain, (reader) => verifyContent(reader, chain.cluster.workload, signal));
  const timesLogged = (text: string) =>
    readLogLines(requestedAt).filter(({ message }) => message.includes(text)).length;
  // A killed member is restarted by Kubernetes and the engine, so neither side makes a call that would begin a step.
  const recovery =
    operation === "member-killed" || operation === "node-lost" ? [{ at: requestedAt, begins: "recover" as const }] : [];
  const timeline = [...recovery, ...(await side.readTimeline(requestedAt))];
  return {
    operation,
    requestedAt,
    durationMillis: span.to - span.from,
    gapMillis: gap.to - gap.from,
    pausedMillis,
    ...client,
    restarts: timesLogged(`Start executing job '${job.metadata.name}'`),
    fullCollections: timesLogged("requested a full garbage collection"),
    steps: divideOperation(timeline, span, gap),
    timeline,
  };
}

function waitForRescale(requestedAt: number, signal: AbortSignal): Promise<void> {
  const joinedAt =
    readLogLines(requestedAt).findLast(({ message }) => message.includes("Members {size:"))?.at ?? Date.now();
  return pause(Math.max(joinedAt + rescaleMillis - Date.now(), rescaleRetryMillis), undefined, { signal });
}

async function perform(chain: Chain, operation: Operation, before: SteadyState): Promise<void> {
  const { cluster, side, job } = chain;
  const { members, jobIds } = before;
  const [jobId = ""] = jobIds;
  switch (operation) {
    case "engine-upgrade":
      await cluster.edit({ version: newestEngine });
      return side.upgradeEngine(members, job, jobId);
    case "rolling-update":
      await cluster.edit({ env: [{ name: "BENCHMARK_TEMPLATE", value: String(Date.now()) }] });
      return side.rollOutTemplate(members);
    case "member-killed":
      return side.recover(killMember(members));
    case "node-lost":
      return powerOffSpareNode(chain);
    case "scale-up":
    case "scale-down":
      await cluster.edit({ replicas: operation === "scale-up" ? largerSize : usualSize });
      return side.scale(members);
    case "job-upgrade":
      return side.upgradeJob(await cluster.applyJob(1), jobId);
    case "stop-start":
    case "stop-start-20-jobs":
      return side.stopAndStart(members);
  }
}

/** The master is spared, because its loss takes longer, and which pod has it differs between rounds. */
function killMember(members: readonly Member[]): Member {
  const victim = members.findLast(({ isMaster }) => !isMaster);
  if (!victim || !signalMembers([victim.pod], "SIGKILL")) throw new Error("found no member process to kill");
  return victim;
}

function deployMoreJobs({ cluster, side, signal }: Chain): Promise<void> {
  const numbers = Array.from({ length: manyJobs }, (_, index) => index + 1).slice(cluster.jobVersions.size);
  const tasks = numbers.map((number) => async () => side.deploy(await cluster.applyJob(number)));
  return inParallel(tasks, concurrentDeployments, signal);
}

/** The baseline does not need ready pods. It waits for them too, so that both sides begin with equally old JVMs. */
async function waitForSteadyState({ cluster, engine, side, signal }: Chain): Promise<SteadyState> {
  const size = cluster.requested().spec.replicas;
  await side.waitUntilIdle();
  await poll(`exactly ${size} pods, all of them ready`, { everyMillis: pollMillis.long, signal }, async () => {
    const pods = engine.memberPods();
    return (pods.length === size && pods.every(isReady)) || undefined;
  });
  const members = await engine.waitForMembers(size);
  const jobIds = await engine.waitForJobs("RUNNING");
  await engine.waitForSnapshots(jobIds, 0);
  await engine.waitForState(jobIds[0] ?? "");
  return { members, jobIds };
}

function isReady({ status }: Pod): boolean {
  return status.conditions?.some((each) => each.type === "Ready" && each.status === "True") ?? false;
}
