/** Checks that every JetJob comes to rest after the faults have ended, and that it leaves nothing behind. */

import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import {
  isSnapshotCopyOf,
  jetJobResource,
  jobChildNames,
  jobLabel,
} from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { sameJson } from "../../../src/lib/same-json.ts";
import { byOperator } from "../invariants/invariant.ts";
import type { Commit, StoredObject } from "../model/api-server.ts";
import { finishedConditionType } from "../model/job-controller.ts";
import type { Job } from "../model/jobs.ts";
import { isReady } from "./invariants.ts";
import { droppedVertices, type JobHistory } from "./job-history.ts";
import type { JobWorld } from "./job-world.ts";
import { canBePrepared, mayFailToStart, mustBeHeld, requestedProgram, verticesOf } from "./programs.ts";
import { followRemedies } from "./remedies.ts";

/** The cluster reports a job that hangs only after 30 minutes. */
const convergenceTimeoutMillis = 45 * 60_000;
const checkIntervalMillis = 15_000;
const restMillis = 60_000;

export async function checkConvergence(world: JobWorld): Promise<void> {
  const { base } = world;
  const end = base.timeline.now + convergenceTimeoutMillis;
  let lastWrite = { at: base.timeline.now, what: "" };
  base.api.listen((commit) => {
    if (!byOperator(commit) || refreshesLastSnapshot(commit)) return;
    lastWrite = { at: base.timeline.now, what: `${commit.resource.plural}/${commit.object.metadata.name}` };
  });
  for (let restingSince = base.timeline.now; !base.violation;) {
    await base.timeline.advance(checkIntervalMillis);
    const { now } = base.timeline;
    followRemedies(world);
    const problem =
      clusterProblem(world) ?? [...world.histories.values()].map((each) => jobProblem(world, each)).find(Boolean);
    restingSince = problem === undefined ? Math.max(restingSince, lastWrite.at) : now;
    if (now - restingSince >= restMillis) return;
    if (now > end) base.violated("converges", problem ?? `the operator keeps writing ${lastWrite.what}`);
  }
}

/** The status of a running job shows a newer snapshot every five minutes. */
function refreshesLastSnapshot({ resource, before, object }: Commit): boolean {
  const rest = (of: StoredObject | undefined) => ({ ...of?.status, lastSnapshot: null });
  return resource === jetJobResource && sameJson(rest(before), rest(object));
}

function clusterProblem({ base }: JobWorld): string | undefined {
  const { ledger, cluster, api, truth, lastStep } = base;
  if (ledger?.jobLock) return `${ledger.jobLock.name} keeps the lock: ${JSON.stringify(lastStep).slice(0, 600)}`;
  const backups = api.list(resources.jobs).filter(({ metadata }) => metadata.name.includes("-backup-"));
  if (backups.some((job) => !finishedConditionType(job))) return "a backup is running";
  const isSteady = !ledger?.operation && truth.settled() && !cluster?.spec.suspend;
  return isSteady && lastStep?.kind === "done"
    ? undefined
    : `the cluster is not steady: ${JSON.stringify(lastStep).slice(0, 600)}`;
}

function jobProblem(world: JobWorld, history: JobHistory): string | undefined {
  const jetJob = world.jetJob(history.name);
  const problem = jetJob
    ? (stateProblem(world, history, jetJob) ?? leftoverProblem(world, jetJob))
    : deletionProblem(world, history);
  return (
    problem && `${history.name}: ${problem}; ${jetJob?.status?.phase} ${JSON.stringify(jetJob?.status?.blockedBy)}`
  );
}

/** Returns Ready, Gone, Suspended, or the reason for which the JetJob is blocked. */
export function outcomeOf(jetJob: JetJob | undefined): string | undefined {
  if (!jetJob) return "Gone";
  return isReady(jetJob) ? "Ready" : (jetJob.status?.blockedBy?.[0]?.check ?? jetJob.status?.phase);
}

function stateProblem({ base, foreignJobs }: JobWorld, history: JobHistory, jetJob: JetJob): string | undefined {
  const { spec, metadata, status } = jetJob;
  if (metadata.deletionTimestamp !== undefined) return "the deletion does not finish";
  if (status?.observedGeneration !== metadata.generation) return "the status is out of date";
  const job = base.engine.largest?.jobs.named(history.jobName);
  const program = requestedProgram(spec);
  const isRunning = job?.status === "RUNNING";
  const isJustified: Record<string, boolean> = {
    Ready: !spec.suspend && isRunning && job.deployment?.program === program,
    Suspended: spec.suspend && (job === undefined || job.status === "SUSPENDED"),
    RolledBack: isRunning && deservesRollback(history, program),
    StateWouldBeDropped: wouldDropState(history, job),
    FindingNotAccepted: isRunning && mustBeHeld(spec, history.jobs),
    NameInUse: job !== undefined && (foreignJobs.has(job.id) || history.wasLedgerDeleted),
  };
  return isJustified[outcomeOf(jetJob) ?? ""] ? undefined : `${program} is requested, and the job is ${job?.status}`;
}

/** While no job runs, a revision that fails its preparation or its checks is rolled back too. */
function deservesRollback(history: JobHistory, program: string): boolean {
  if (mayFailToStart(program) || !canBePrepared(program) || wouldDropState(history, undefined)) return true;
  if (mustBeHeld(history.jetJob.spec, history.jobs)) return true;
  return history.jobs.some((job) => job.program === program && job.missedFirstSnapshot);
}

/** Without a snapshot of the running job, the state is in a copy that any earlier program may have written. */
function wouldDropState({ jetJob: { spec }, requests }: JobHistory, job: Job | undefined): boolean {
  const current = spec.startFrom?.snapshot === undefined && job?.snapshot ? job.deployment?.program : undefined;
  if (current !== undefined && job?.status !== "RUNNING") return false;
  const writers = current === undefined ? requests.map(({ program }) => program) : [current];
  const vertices = verticesOf(requestedProgram(spec));
  return writers.some(
    (writer) => droppedVertices({ position: 0, vertices: verticesOf(writer) }, vertices, spec).length > 0,
  );
}

function leftoverProblem(world: JobWorld, jetJob: JetJob): string | undefined {
  const { name } = jetJob.metadata;
  if (jetJob.status?.rollout) return undefined;
  const helpers = childrenOf(world, name, resources.jobs);
  // The preparations of the newest job and of a rolled-back one stay for their logs.
  const helper =
    helpers.find(({ metadata }) => metadata.labels?.[jobLabel.task] === "copy") ?? helpers[isReady(jetJob) ? 1 : 2];
  if (helper) return `the helper ${helper.metadata.name} is left`;
  const copies = copiesOf(world, name);
  return isReady(jetJob) && copies.length > 1 ? `the copies ${copies.join(", ")} are left` : undefined;
}

/** Retained state consists of the ledger, the copies and a job that does not run. */
function retentionProblem(world: JobWorld, { name, jobName, wasLedgerDeleted }: JobHistory): string | undefined {
  const job = world.base.engine.largest?.jobs.named(jobName);
  const isOwn = job && !world.foreignJobs.has(job.id) && !wasLedgerDeleted;
  if (isOwn && job.status !== "SUSPENDED" && !world.resumedByHand.has(job.id))
    return `its retained job ${job.id} is ${job.status}`;
  const [helper] = [resources.jobs, resources.pods].flatMap((kind) => childrenOf(world, name, kind));
  return helper && `${helper.metadata.name} is left`;
}

function deletionProblem(world: JobWorld, history: JobHistory): string | undefined {
  const { name, jobName, wasLedgerDeleted, jetJob } = history;
  const hasLedger = world.base.api.get(resources.configMaps, jobChildNames(name).ledger) !== undefined;
  if (hasLedger && jetJob.spec.deletionPolicy !== "Cancel") return retentionProblem(world, history);
  const job = world.base.engine.largest?.jobs.named(jobName);
  // A restore brings back what the archive holds, and the record of a job can have been in the deleted ledger.
  if (job && !world.foreignJobs.has(job.id) && !wasLedgerDeleted && !world.wasRestored)
    return `its job ${job.id} is left`;
  const children = [resources.jobs, resources.pods, resources.configMaps].flatMap((kind) =>
    childrenOf(world, name, kind),
  );
  const left = [...children.map(({ metadata }) => metadata.name), ...copiesOf(world, name)];
  return left.length > 0 ? `${left.join(", ")} are left` : undefined;
}

function childrenOf({ base }: JobWorld, name: string, resource: Commit["resource"]): StoredObject[] {
  return base.api.list(resource).filter(({ metadata }) => metadata.labels?.[jobLabel.job] === name);
}

/** Returns no copies if the operator cannot know them all, because it has lost its ledger or they were restored. */
function copiesOf({ base, histories, wasRestored }: JobWorld, name: string): string[] {
  if (wasRestored || histories.get(name)?.wasLedgerDeleted) return [];
  return (base.engine.largest?.maps.exportedSnapshots ?? []).filter(
    (each) => each === name || isSnapshotCopyOf(name, each),
  );
}
