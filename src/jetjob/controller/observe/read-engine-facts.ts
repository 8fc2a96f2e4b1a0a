/** Turns the responses of a cluster's members into the facts that the planner needs about one JetJob. */

import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import type { MemberTarget, JobDetails as RawDetails } from "../../../engine/jobs/client.ts";
import type { Job } from "../../../engine/jobs/list-jobs.ts";
import { findSinkRetry } from "../../../engine/jobs/sink-retries.ts";
import { type Answer, known } from "../../../engine/known-or-unknown.ts";
import { hasEnded } from "../../../hazelcast/job-status.ts";
import { hasUnfinishedSnapshot, snapshotsOverdueSince } from "../../../hazelcast/overdue-snapshots.ts";
import { workingSize } from "../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import { stagingKey } from "../../core/desired/helper-inputs.ts";
import { readJobStamp } from "../../core/ledger/job-stamp.ts";
import { hasUsedCluster, type JobLedger, knowsJob } from "../../core/ledger/ledger.ts";
import { snapshotToCheck } from "../../core/model/job-context.ts";
import type { ClusterFacts, EngineFacts, EngineJob } from "../../core/model/observation.ts";
import type { JobEngineClients } from "../dependencies.ts";
import type { NamedJobs } from "./list-cluster-jobs.ts";

/**
 * `Routine` asks one member. `BeforeEffect` also asks every other member, and reads what only an effect depends on. An
 * effect is executed only if it was planned from such an observation.
 */
export type Depth = "Routine" | "BeforeEffect";

export interface EngineRequest {
  readonly jetJob: JetJob;
  readonly ledger: JobLedger | undefined;
  readonly cluster: ClusterFacts;
  readonly targets: readonly MemberTarget[];
  readonly listed: NamedJobs;
  readonly depth: Depth;
  readonly now: number;
  readonly signal: AbortSignal;
}

export async function readEngineFacts(engine: JobEngineClients, request: EngineRequest): Promise<EngineFacts> {
  const { jetJob, cluster, listed, depth, signal } = request;
  const jobs = listed.jobs.map((job) => engineJob(job, listed.details, request.now));
  const needed = neededReads(request, jobs);
  const [snapshots, reports, imported, isNameTaken, stamp] = await Promise.all([
    needed.snapshots ? engine.jobs.exportedSnapshots(listed.target, signal) : known(undefined),
    readReports(engine, request, jobs, needed),
    readImportReport(engine, request, needed),
    readNameTaken(engine, request, jobs),
    needsStamp(request, jobs) ? engine.deployer.stamp(listed.target, jetJob.metadata.name, signal) : known(undefined),
  ]);
  if (!stamp.known) return { known: false, reason: `the JetJob's stamp cannot be read: ${stamp.reason}` };
  if (!snapshots.known) return { known: false, reason: `the exported snapshots cannot be listed: ${snapshots.reason}` };
  if (!reports.known) return { known: false, reason: `the helpers' reports cannot be read: ${reports.reason}` };
  if (!imported.known) return { known: false, reason: `the helpers' reports cannot be read: ${imported.reason}` };
  // The members are asked last, so that "safe" covers the copy that a report has announced.
  const problem =
    listProblem(request, jobs) ?? (depth === "BeforeEffect" ? await memberProblem(engine, request) : undefined);
  const { clusterId, stableSince } = listed;
  return {
    known: true,
    clusterId,
    stableSince,
    problem,
    isMajority: clusterId === cluster.clusterId && 2 * listed.members.length > (cluster.size ?? 0),
    jobs,
    snapshots: snapshots.value,
    stamp: readJobStamp(stamp.value),
    ...reports.value,
    imported: imported.value,
    isNameTaken,
  };
}

interface NeededReads {
  readonly snapshots: boolean;
  /** The preparation's report, and the vertices that it is checked against. */
  readonly preparation: boolean;
  readonly copy: boolean;
}

/** A routine observation omits the reads that cannot change what the planner waits for. */
function neededReads({ ledger, cluster, depth }: EngineRequest, jobs: readonly EngineJob[]): NeededReads {
  if (depth === "BeforeEffect") return { snapshots: true, preparation: true, copy: true };
  const none = { snapshots: false, preparation: false, copy: false };
  if (cluster.unavailable?.kind === "Busy") return none;
  const step = ledger?.rollout?.step;
  const hasNoJob = jobs.every(hasEnded);
  if (!hasNoJob && (step === "Copying" || step === "Verifying")) return { ...none, copy: true };
  return { snapshots: hasNoJob || step !== undefined || ledger?.saved !== undefined, preparation: true, copy: true };
}

function needsStamp({ ledger, cluster, depth }: EngineRequest, jobs: readonly EngineJob[]): boolean {
  if (!ledger || (depth === "Routine" && cluster.unavailable)) return false;
  const active = jobs.find((job) => !hasEnded(job));
  if (!active && ledger.awaitsState) return true;
  return active ? !knowsJob(ledger, active) : !hasUsedCluster(ledger) && (depth === "BeforeEffect" || !ledger.rollout);
}

/** Without an answer the name counts as free, because the engine itself rejects a second job of that name. */
async function readNameTaken({ deployer }: JobEngineClients, request: EngineRequest, jobs: readonly EngineJob[]) {
  const { ledger, listed, depth, signal } = request;
  const last = jobs.toSorted((a, b) => a.submittedAt - b.submittedAt).at(-1);
  if (depth === "Routine" || !ledger?.rollout || !last || !jobs.every(hasEnded)) return false;
  // The master logs the question as an error. A job that completed by itself has freed its name during the preparation.
  if (last.status === "COMPLETED" || ledger.rollout.step === "Verifying") return false;
  const answer = await deployer.holdsName(listed.target, last.id, signal);
  return answer.known && answer.value;
}

function engineJob(job: Job, details: RawDetails | undefined, now: number): EngineJob {
  const { id, status, marker, submittedAt, endedAt, failure } = job;
  const wasCanceled = job.userCancelled ?? /CancellationException|CancellationByUser/.test(failure ?? "");
  const facts = { id, status, marker, submittedAt, endedAt, wasCanceled };
  if (hasEnded(job)) return { ...facts, error: failure, details: undefined };
  const unreadable = { ...facts, error: undefined, details: undefined };
  if (!details?.config.known || !details.record.known) return unreadable;
  const config = details.config.value;
  const record = details.record.value;
  // The job was resumed or canceled after the list. It must not be taken for a suspended job that has no snapshot.
  if (status === "SUSPENDED" && !record?.suspension) return unreadable;
  return {
    ...facts,
    error: status === "SUSPENDED" && record?.suspension?.by === "Engine" ? record.suspension.cause : undefined,
    details: {
      takesSnapshots: config.guarantee !== "NONE",
      snapshotIntervalMillis: config.snapshotIntervalMillis,
      settings: { guarantee: config.guarantee, splitBrainProtection: config.splitBrainProtection },
      snapshot: record?.snapshot,
      recordedAt: record?.timestamp ?? 0,
      hasUnfinishedSnapshot: hasUnfinishedSnapshot(record),
      snapshotsOverdueSince: snapshotsOverdueSince(job, config, record, now),
      kafka: details.kafka,
      retry: status === "RUNNING" || status === "COMPLETING" ? findSinkRetry(details.kafka) : undefined,
    },
  };
}

async function readReports(
  { deployer }: JobEngineClients,
  request: EngineRequest,
  jobs: readonly EngineJob[],
  needed: NeededReads,
) {
  const { jetJob, ledger, listed, signal } = request;
  const none = { preparation: undefined, copy: undefined, statefulVertices: [] };
  const rollout = ledger?.rollout;
  if (!ledger || !rollout) {
    const suspect = suspectSnapshot(request, jobs);
    const answer = suspect && (await deployer.statefulVertices(listed.target, suspect, signal));
    const isIncomplete = answer?.known === false && answer.exception === "IncompleteSnapshot";
    return known({ ...none, ...(isIncomplete && { isSnapshotIncomplete: true }) });
  }
  const { target } = listed;
  const copyAttempt = needed.copy && rollout.step === "Copying" ? rollout.copy : undefined;
  const [preparation, copy] = await Promise.all([
    needed.preparation
      ? deployer.preparation(target, stagingKey(jetJob, rollout.preparation), signal)
      : known(undefined),
    copyAttempt === undefined ? known(undefined) : deployer.copy(target, stagingKey(jetJob, copyAttempt), signal),
  ]);
  if (!preparation.known) return preparation;
  if (!copy.known) return copy;
  const isChecked = (rollout.step === "Preparing" && preparation.value) || copy.value?.kind === "Copied";
  const snapshot =
    needed.preparation &&
    isChecked &&
    snapshotToCheck(
      ledger,
      jobs.find((job) => !hasEnded(job)),
    );
  const vertices: Answer<readonly string[]> = snapshot
    ? await deployer.statefulVertices(target, snapshot, signal)
    : known([]);
  const reports = { ...none, preparation: preparation.value, copy: copy.value };
  if (vertices.known) return known({ ...reports, statefulVertices: vertices.value });
  // A damaged snapshot stays damaged, so it must not keep the planner from acting on a new `startFrom`.
  return vertices.exception === "IncompleteSnapshot" ? known({ ...reports, isSnapshotIncomplete: true }) : vertices;
}

async function readImportReport({ deployer }: JobEngineClients, request: EngineRequest, needed: NeededReads) {
  const { jetJob, ledger, listed, signal } = request;
  const helper = ledger?.rollout?.import;
  if (!needed.preparation || !helper || helper.members) return known(undefined);
  return await deployer.imported(listed.target, stagingKey(jetJob, helper.attempt), signal);
}

/** The engine checks a snapshot only when it starts the job, so a backup is the first to notice damage to a suspended one. */
function suspectSnapshot({ jetJob, cluster }: EngineRequest, jobs: readonly EngineJob[]) {
  if (!cluster.backupFoundDamage || cluster.unavailable || !jetJob.spec.suspend) return undefined;
  const job = jobs.find(({ status }) => status === "SUSPENDED");
  return job?.details?.snapshot && { jobId: job.id, dataMapIndex: job.details.snapshot.dataMapIndex };
}

function listProblem({ listed, cluster }: EngineRequest, jobs: readonly EngineJob[]): string | undefined {
  const { members, clusterId, isConfirmed } = listed;
  if (members.length !== cluster.size && members.length !== workingSize(cluster))
    return `${members.length} of ${cluster.size} members are connected`;
  // Only the cluster's planner can tell whether state was lost with the members, so it must have seen them first.
  const isRecorded = clusterId === cluster.clusterId && members.every((uuid) => cluster.members.includes(uuid));
  if (!isRecorded && cluster.unavailable?.kind !== "StateLost")
    return "members have been replaced, and the cluster has not been checked since";
  if (!isConfirmed) return "the list of jobs has not been confirmed yet";
  const unreadable = jobs.find((job) => !hasEnded(job) && !job.details);
  return unreadable && `the record of job ${unreadable.id} could not be read`;
}

async function memberProblem({ rest }: JobEngineClients, { targets: pods, cluster, listed, signal }: EngineRequest) {
  const connected = listed.members.length;
  // The next attempt of a crashed member has no jobs until it joins, and must not hold up a job that is half replaced.
  const targets = pods.filter(
    ({ address }) => pods.length === connected || !cluster.crashedMembers?.includes(address.host),
  );
  if (targets.length < connected) return `${targets.length} of ${cluster.size} member pods are running`;
  if (targets.length > connected) return `${targets.length} member pods are running, and ${connected} are connected`;
  const answers = await Promise.all(targets.map(({ address }) => rest.health(address, signal)));
  const problems = answers.map((answer) => {
    if (!answer.known) return `a member does not respond (${answer.reason})`;
    const { clusterSize, clusterState, nodeState, clusterSafe, migrationQueueSize } = answer.value;
    if (clusterSize !== connected) return `a member is connected to ${clusterSize} of ${cluster.size} members`;
    if (clusterState !== "ACTIVE") return `the cluster state is ${clusterState}`;
    if (nodeState !== "ACTIVE") return `a member is ${nodeState}`;
    return clusterSafe && migrationQueueSize === 0 ? undefined : "not all partition backups are in place";
  });
  return problems.find((problem) => problem !== undefined);
}
