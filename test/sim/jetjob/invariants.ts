/** The rules for JetJobs. They read the models and the committed output, and never a JetJob's ledger. */

import { findCondition } from "../../../src/api/common/condition-and-blocker-entries.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { partialLoss, totalLoss } from "../../../src/jetcluster/core/ledger/loss-record.ts";
import { observationWindowMillis } from "../invariants/ground-truth.ts";
import type { Deployment, JobState } from "../model/deployment.ts";
import type { LedgerView } from "../stored-cluster.ts";
import type { Command } from "./engine-clients.ts";
import { backupOf, isImported, readLookup } from "./imports.ts";
import { droppedVertices, type JobHistory } from "./job-history.ts";
import type { JobWorld } from "./job-world.ts";
import { canBePrepared, mayFailToStart, mustBeHeld, requestedProgram, risksOf, verticesOf } from "./programs.ts";

/** A snapshot has committed the results of the input from one state to another. */
interface Output {
  readonly deployment: Deployment;
  readonly from: JobState;
}

/** Each hook returns a description of the violation, or undefined if there is none. */
export interface JobInvariant {
  /** Called for each JetJob after every event. */
  readonly holds?: (world: JobWorld, history: JobHistory) => string | undefined;
  /** Called when the JetJob controller sends a command, and when the JetCluster controller resumes a job. */
  readonly sent?: (world: JobWorld, history: JobHistory, command: Command) => string | undefined;
  readonly copyCreated?: (world: JobWorld, history: JobHistory) => string | undefined;
  /** Called before output is committed. */
  readonly output?: (world: JobWorld, history: JobHistory, output: Output) => string | undefined;
  /** Called when an operator has written the JetJob. */
  readonly reported?: (world: JobWorld, history: JobHistory) => string | undefined;
  /** Called when the operator begins to scale, roll or stop the cluster while a JetJob holds the lock. */
  readonly operationBegun?: (world: JobWorld, history: JobHistory, before: LedgerView) => string | undefined;
}

/** The longest lag of a cache, with the time that a reconcile takes. */
const cacheLagMillis = 15_000 + observationWindowMillis;

const oneVersion: JobInvariant = {
  holds({ base }, { jobName }) {
    if (base.engine.subclusters.length < 2) return undefined;
    const running = base.engine.subclusters
      .flatMap(({ jobs }) => jobs.named(jobName) ?? [])
      .filter(({ status }) => status === "RUNNING");
    const ids = new Set(running.map(({ id }) => id));
    return ids.size > 1 ? `${[...ids].join(" and ")} run together` : undefined;
  },
};

const sentOnce: JobInvariant = {
  sent({ submissions }, _, command) {
    if (command.kind !== "Submit") return undefined;
    const id = command.jobId ?? command.key;
    return submissions.has(id) ? `${id} is sent for the second time` : undefined;
  },
};

/** Returns whether the spec has asked for this program to start from something other than the last state. */
function isRequestedStart(history: JobHistory, deployment: Deployment): boolean {
  return history.startsFromScratch(deployment) || history.startAppliedBy(deployment) >= 0;
}

const exactlyOnce: JobInvariant = {
  output({ base }, history, { deployment, from }) {
    const { position } = history.committed;
    if (from.position === position || isRequestedStart(history, deployment)) return undefined;
    // With nothing left of the earlier job, the same manifest starts from a copy again.
    if (position === 0 && isImported(deployment.initialSnapshot)) return undefined;
    if (history.mayGoBack) return base.excuse("stateSetBack");
    if (history.wasLedgerDeletedBeforeFirstReport && from.position === 0) return base.excuse("submissionForgotten");
    return `${deployment.program} continues at record ${from.position}, but the output ends at record ${position}`;
  },
};

const stateKept: JobInvariant = {
  output(_, { requests }, { deployment: { program, vertices }, from }) {
    const dropped = from.vertices.filter((vertex) => !vertices.includes(vertex));
    const isAllowed = requests.some(({ spec }) => droppedVertices(from, vertices, spec).length === 0);
    return dropped.length === 0 || isAllowed ? undefined : `${program} has dropped the state of ${dropped.join(", ")}`;
  },
  reported({ base }, { jetJob, wasStateRemovedByHand, recordsLostAt, jobs }) {
    const loss = jetJob.status?.blockedBy?.find(({ check }) => check === "StateLost" || check === "SnapshotDamaged");
    if (!loss || wasStateRemovedByHand) return undefined;
    // A job without a snapshot of its own depends on the copy that its predecessor has left.
    const holder = jobs.findLast(({ hasCommitted }) => hasCommitted);
    if (recordsLostAt >= ((holder ?? jobs[0])?.acceptedAt ?? 0)) return base.excuse("recordsLost");
    return `neither a fault nor the user explains that ${loss.observed}`;
  },
};

function requireOneView({ base, wholeAt }: JobWorld, what: string): string | undefined {
  return base.truth.recently(wholeAt) || base.truth.wasMajorityAlone()
    ? undefined
    : `${what} without one view of all running members`;
}

const oneView: JobInvariant = {
  sent(world, { requests }, { kind }) {
    const needsOnlyMajority =
      (kind === "Suspend" || kind === "SuspendForcefully") && requests.some(({ spec }) => spec.suspend);
    return needsOnlyMajority && world.base.truth.recently(world.majorityAt) ? undefined : requireOneView(world, kind);
  },
  copyCreated: (world) => requireOneView(world, "a copy"),
};

function stopsProgram({ spec, state, program: next }: JobHistory["requests"][number], program: string): boolean {
  const fits = spec.upgrade.mode === "FromScratch" || droppedVertices(state, verticesOf(next), spec).length === 0;
  const isUsable = canBePrepared(next) && !mustBeHeld(spec, [{ program }]);
  return spec.suspend || spec.startFrom !== undefined || (next !== program && isUsable && fits);
}

const runningJobUntouched: JobInvariant = {
  sent(world, { jetJob, requests, jobs, restartedJobs, committed }, command) {
    if (command.kind === "Submit" || command.kind === "DeleteSnapshot" || command.kind === "Resume") return undefined;
    if (restartedJobs.has(command.jobId)) return undefined;
    const program = world.deploymentOf(command.jobId)?.program;
    const first = requests.findIndex((each) => each.program === program);
    if (program === undefined || first < 0 || jetJob.metadata.deletionTimestamp !== undefined) return undefined;
    world.base.counters.add("checked: runningJobUntouched");
    const later = requests.slice(first);
    if (later.some((request) => stopsProgram(request, program))) return undefined;
    if (command.kind === "Suspend" && later.some(({ spec }) => spec.kafka?.seek)) return undefined;
    if (later.some((request) => stopsProgram({ ...request, state: committed }, program)))
      return world.base.excuse("verticesChanged");
    if (jobs.some(({ id, missedFirstSnapshot }) => id === command.jobId && missedFirstSnapshot))
      return world.base.excuse("firstSnapshotMissed");
    return `${command.kind} of ${program}, which no usable revision replaces`;
  },
};

const rollbackIsFinal: JobInvariant = {
  holds({ base }, { jobs, restartedJobs, recordsLostAt }) {
    const [failed, stable, last] = jobs.slice(-3);
    if (!failed || !last || restartedJobs.has(failed.id)) return undefined;
    const runsAgain =
      failed.generation === last.generation && failed.program === last.program && stable?.program !== last.program;
    // A slow program can become the stable revision, and the next revision is then rolled back to it.
    if (!runsAgain || last.isRollback || !mayFailToStart(last.program)) return undefined;
    return recordsLostAt >= failed.acceptedAt
      ? base.excuse("recordsLost")
      : `${last.program} runs again without a change of the spec`;
  },
};

const lockRespected: JobInvariant = {
  sent({ base }, { jetJob, lockedAt }, { kind }) {
    const needsLock = kind === "Submit" || (kind === "Cancel" && jetJob.metadata.deletionTimestamp === undefined);
    if (needsLock) base.counters.add("checked: lockRespected");
    return needsLock && !base.truth.recently(lockedAt) ? `${kind} without the cluster's lock` : undefined;
  },
  operationBegun({ base }, { name }, before) {
    const troubledAt = Math.max(base.truth.unhealthyAt, base.unansweredAt);
    const isLost = base.engine.startedAnew && (totalLoss(before) ?? partialLoss(before)) !== undefined;
    // The save of deleted pods or of a deleted cluster cannot wait for a rollout, however healthy the members are.
    const areMostPodsDeleted =
      2 * base.pods.filter(({ metadata }) => metadata.deletionTimestamp).length > base.pods.length;
    const isDeleted = base.cluster?.metadata.deletionTimestamp !== undefined;
    if (isLost || areMostPodsDeleted || isDeleted || base.truth.recently(troubledAt + cacheLagMillis))
      return base.excuse("clusterNeedsRepair");
    return `an operation begins while ${name} holds the lock`;
  },
};

const staysSuspended: JobInvariant = {
  sent({ base }, { suspendedAt }, { kind }) {
    const isSuspended = suspendedAt !== undefined && base.timeline.now - suspendedAt > cacheLagMillis;
    return isSuspended && (kind === "Resume" || kind === "Submit") ? `${kind} although spec.suspend is set` : undefined;
  },
};

export function isReady({ status, metadata }: JetJob): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "True" && ready.observedGeneration === metadata.generation;
}

/** Covers a restart of the operator, its poll interval and the delay of a status write. */
const statusLagMillis = 60_000;

const readyIsAccurate: JobInvariant = {
  reported({ base }, { jetJob, ranAt }) {
    const program = requestedProgram(jetJob.spec);
    const idleMillis = base.timeline.now - base.lateness - (ranAt.get(program) ?? 0);
    return isReady(jetJob) && idleMillis > cacheLagMillis
      ? `Ready is written as True, but ${program} does not run`
      : undefined;
  },
  holds({ base }, { accurateAt }) {
    const since = base.timeline.now - statusLagMillis;
    if (accurateAt >= since) return undefined;
    return base.operatorDisturbedAt >= since
      ? base.excuse("operatorDisturbed")
      : "Ready stays True, but the requested program does not run";
  },
};

const abandonedStateIsReported: JobInvariant = {
  holds({ base }, { replacedState, recordsLostAt }) {
    const { cluster, timeline, operatorDisturbedAt } = base;
    if (!replacedState || !cluster || findCondition(cluster, "BackedUp")?.status !== "True") return undefined;
    const { copiedSince, verifiedAt = "" } = cluster.status?.archive ?? {};
    if (Date.parse(copiedSince ?? verifiedAt) >= replacedState.at) return undefined;
    if (timeline.now - replacedState.committedAt < statusLagMillis) return undefined;
    if (recordsLostAt >= replacedState.at) return base.excuse("recordsLost");
    return timeline.now - operatorDisturbedAt < statusLagMillis
      ? base.excuse("operatorDisturbed")
      : "BackedUp is True, but the last copy has the state that spec.startFrom has replaced";
  },
};

const onlyOwnJob: JobInvariant = {
  sent({ foreignJobs }, { requests }, command) {
    const isForeign = command.kind !== "DeleteSnapshot" && foreignJobs.has(command.jobId ?? "");
    return isForeign && !requests.some(({ spec }) => spec.adopt) ? `${command.kind} of someone else's job` : undefined;
  },
};

const findingsAccepted: JobInvariant = {
  holds(_, { jobs, requests }) {
    const risky = jobs.find(({ program }) => risksOf(program).length > 0);
    return risky && !requests.some(({ spec }) => spec.acceptFindings)
      ? `${risky.program} runs, although its finding was never accepted`
      : undefined;
  },
};

const seekAppliesOnce: JobInvariant = {
  holds({ runner }) {
    const repeated = [...runner.seekOrigins.values()].find((origins) => origins.size > 1);
    return repeated && `one seek has moved the job from the snapshots ${[...repeated].join(" and ")}`;
  },
};

const copyAppliedWhole: JobInvariant = {
  sent({ base }, { jetJob }, { kind }) {
    const side = base.engine.largest;
    const isHalfLoaded = kind === "Submit" && side && readLookup(side)?.isWhole === false;
    const annotations = [jetJob, base.cluster].flatMap((object) => Object.values(object?.metadata.annotations ?? {}));
    if (!isHalfLoaded || /keep-state|acknowledge-loss/.test(annotations.join())) return undefined;
    return base.engine.losses.length > 0
      ? base.excuse("recordsLost")
      : "a job is submitted while its map is half loaded";
  },
  output({ base }, history, { deployment, from }) {
    const side = base.engine.largest;
    const start = history.unusedStarts[history.startAppliedBy(deployment)];
    if (!side || !start?.copy?.maps || from.position !== deployment.initialState.position) return undefined;
    base.counters.add("checked: copyAppliedWhole");
    const lookup = readLookup(side);
    if (lookup?.isWhole && lookup.backup === backupOf(from)) return undefined;
    const detail = `the job has the state of backup ${backupOf(from)}, but its map is ${JSON.stringify(lookup)}`;
    return base.engine.losses.length > 0 ? base.excuse("recordsLost") : detail;
  },
};

/** `exactlyOnce` covers a time that is applied again. This covers the first output, which has no predecessor to compare with. */
const replayStartsAtTime: JobInvariant = {
  output({ base }, { requests, jobs, committed, recordsLostAt }, { deployment }) {
    const { program, initialSnapshot, sinceMillis } = deployment;
    if (initialSnapshot !== undefined || committed.program !== undefined) return undefined;
    const asked = requests.filter((each) => each.program === program).map(({ spec }) => spec.startFrom?.time);
    if (asked.length === 0 || asked.includes(undefined) || sinceMillis !== undefined) return undefined;
    if (recordsLostAt >= (jobs[0]?.acceptedAt ?? 0)) return base.excuse("recordsLost");
    return `${program} was to read from ${asked.at(-1)} on, but has started without that time`;
  },
};

export const jobInvariants = {
  oneVersion,
  sentOnce,
  exactlyOnce,
  stateKept,
  oneView,
  runningJobUntouched,
  rollbackIsFinal,
  lockRespected,
  staysSuspended,
  readyIsAccurate,
  abandonedStateIsReported,
  onlyOwnJob,
  findingsAccepted,
  seekAppliesOnce,
  copyAppliedWhole,
  replayStartsAtTime,
};

export type JobInvariantName = keyof typeof jobInvariants;
