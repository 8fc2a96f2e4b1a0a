/** The rules for JetJobs. They read the models and the committed output, and never a JetJob's ledger. */

import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { observationWindowMillis } from "../invariants/ground-truth.ts";
import type { Deployment, JobState } from "../model/deployment.ts";
import type { Command } from "./engine-clients.ts";
import { droppedVertices, type JobHistory } from "./job-history.ts";
import type { JobWorld } from "./job-world.ts";
import { canBePrepared, mayFailToStart, requestedProgram, verticesOf } from "./programs.ts";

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
  readonly output?: (history: JobHistory, output: Output) => string | undefined;
  /** Called when an operator has written the JetJob. */
  readonly reported?: (world: JobWorld, history: JobHistory) => string | undefined;
  /** Called when the operator begins to scale, roll or stop the cluster while a JetJob holds the lock. */
  readonly operationBegun?: (world: JobWorld, history: JobHistory) => string | undefined;
}

/** The longest lag of a cache, with the time that a reconcile takes. */
const cacheLagMillis = 15_000 + observationWindowMillis;

const oneVersion: JobInvariant = {
  holds({ base }, { name }) {
    if (base.engine.subclusters.length < 2) return undefined;
    const running = base.engine.subclusters
      .flatMap(({ jobs }) => jobs.named(name) ?? [])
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
  output(history, { deployment, from }) {
    const { position } = history.committed;
    if (from.position === position || history.mayGoBack || isRequestedStart(history, deployment)) return undefined;
    // The job was gone before the operator had seen it, and the only record of its submission was deleted.
    if (history.wasLedgerDeletedBeforeFirstReport && from.position === 0) return undefined;
    return `${deployment.program} continues at record ${from.position}, but the output ends at record ${position}`;
  },
};

const stateKept: JobInvariant = {
  output({ requests }, { deployment: { program, vertices }, from }) {
    const dropped = from.vertices.filter((vertex) => !vertices.includes(vertex));
    const isAllowed = requests.some(({ spec }) => droppedVertices(from, vertices, spec).length === 0);
    return dropped.length === 0 || isAllowed ? undefined : `${program} has dropped the state of ${dropped.join(", ")}`;
  },
  reported({ base: { engine } }, { jetJob, wasStateRemovedByHand, wasLedgerDeleted }) {
    const loss = jetJob.status?.blockedBy?.find(({ check }) => check === "StateLost" || check === "SnapshotDamaged");
    const hasCause = wasStateRemovedByHand || wasLedgerDeleted || engine.losses.length > 0 || engine.startedAnew;
    return loss && !hasCause ? `neither a fault nor the user explains that ${loss.observed}` : undefined;
  },
};

function requireOneView({ base, wholeAt }: JobWorld, what: string): string | undefined {
  return base.truth.recently(wholeAt) ? undefined : `${what} without one view of all members`;
}

const oneView: JobInvariant = {
  sent: (world, _, { kind }) => requireOneView(world, kind),
  copyCreated: (world) => requireOneView(world, "a copy"),
};

const runningJobUntouched: JobInvariant = {
  sent(world, { jetJob, requests, wasLedgerDeleted, committed, restartedJobs }, command) {
    if (command.kind === "Submit" || command.kind === "DeleteSnapshot" || command.kind === "Resume") return undefined;
    if (restartedJobs.has(command.jobId)) return undefined;
    const program = world.deploymentOf(command.jobId)?.program;
    const first = requests.findIndex((each) => each.program === program);
    if (program === undefined || first < 0 || mayFailToStart(program)) return undefined;
    // A job that faults keep from taking its first snapshot in time is rolled back.
    if (jetJob.metadata.deletionTimestamp !== undefined || wasLedgerDeleted || world.base.options.faults.size > 0)
      return undefined;
    const hasReason = requests.slice(first).some(({ spec, state, program: next }) => {
      // The running job may have changed the state's vertices since the request.
      const keepsState = [state, committed].some((each) => droppedVertices(each, verticesOf(next), spec).length === 0);
      const fits = spec.upgrade.mode === "FromScratch" || keepsState;
      return spec.suspend || spec.startFrom !== undefined || (next !== program && canBePrepared(next) && fits);
    });
    return hasReason ? undefined : `${command.kind} of ${program}, which no usable revision replaces`;
  },
};

const rollbackIsFinal: JobInvariant = {
  holds({ base }, { jobs, restartedJobs, wasLedgerDeleted }) {
    const [failed, stable, last] = jobs.slice(-3);
    if (
      !failed ||
      !last ||
      restartedJobs.has(failed.id) ||
      wasLedgerDeleted ||
      base.engine.losses.length > 0 ||
      base.engine.startedAnew
    )
      return undefined;
    const runsAgain =
      failed.generation === last.generation && failed.program === last.program && stable?.program !== last.program;
    // A slow program can become the stable revision, and the next revision is then rolled back to it.
    return runsAgain && !last.isRollback && mayFailToStart(last.program)
      ? `${last.program} runs again without a change of the spec`
      : undefined;
  },
};

const lockRespected: JobInvariant = {
  sent({ base }, { jetJob, lockedAt }, { kind }) {
    const needsLock = kind === "Submit" || (kind === "Cancel" && jetJob.metadata.deletionTimestamp === undefined);
    return needsLock && !base.truth.recently(lockedAt) ? `${kind} without the cluster's lock` : undefined;
  },
  // Repairs never wait for the lock, so only a cluster that no fault has touched counts.
  operationBegun: ({ base: { options, timeline, truth, engine }, wholeAt }, { name }) =>
    options.faults.size === 0 &&
    wholeAt === timeline.now &&
    !engine.startedAnew &&
    engine.losses.length === 0 &&
    timeline.now - truth.membersChangedAt > 60_000
      ? `an operation begins while ${name} holds the lock`
      : undefined,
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
  holds: ({ base }, { accurateAt }) =>
    base.timeline.now - accurateAt > statusLagMillis
      ? "Ready stays True, but the requested program does not run"
      : undefined,
};

const onlyOwnJob: JobInvariant = {
  sent({ foreignJobs }, { requests }, command) {
    const isForeign = command.kind !== "DeleteSnapshot" && foreignJobs.has(command.jobId ?? "");
    return isForeign && !requests.some(({ spec }) => spec.adopt) ? `${command.kind} of someone else's job` : undefined;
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
  onlyOwnJob,
};

export type JobInvariantName = keyof typeof jobInvariants;
