/**
 * Handles a job that has ended or is gone. A loss is derived in each reconcile, so it ends by itself when a restore
 * brings the job back.
 */

import { jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { namedSnapshot } from "../../../api/jetjob/snapshot-request.ts";
import { isDamagedSnapshotMessage } from "../../../hazelcast/job-status.ts";
import { restoreJobCommand } from "../../../jetcluster/core/messages/kubectl-commands.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import { type JobContext, timeOf } from "../model/job-context.ts";
import { describeEndOfMain } from "../model/launcher-result.ts";
import { requestedRevision } from "../model/requested-revision.ts";
import { findRepairSource, repairFromCopy } from "./checks/repair-from-copy.ts";
import { withDoubtfulStartFrom } from "./checks/start-from-is-new.ts";
import { nameInUse } from "./identify-job.ts";
import { pendingSubmission } from "./rollout/submit.ts";
import { withoutUnfinishedCopy } from "./rollout/transitions.ts";
import { finished, recoverFromFailedStart, withUsed } from "./rollout/verify.ts";
import { patchSpec } from "./step/kubectl-commands.ts";
import { type JobBlocker, type JobStep, normal, record, waitFor, warning } from "./step/step.ts";

export function handleMissingJob(context: JobContext): JobStep | undefined {
  const { ledger, active, owned } = context;
  const { rollout } = ledger;
  if (active) return undefined;
  const carriedOver = recordCarriedOverState(context);
  if (carriedOver) return carriedOver;
  if (ledger.job && !ledger.job.completed && owned?.status === "COMPLETED") {
    const ended = rollout?.step === "Verifying" ? finished(context) : { rollout: undefined };
    const change = { ...ended, job: { ...ledger.job, completed: true as const }, stable: undefined };
    const copies = withoutUnfinishedCopy(context);
    return record(
      context,
      { ...change, copies },
      `job ${owned.id} has completed${describeEndOfMain(ledger.job.revision)}`,
      normal("Completed"),
    );
  }
  const restart = planAfterFailedStart(context);
  if (restart) return restart;
  const loss = findLoss(context);
  if (!loss) return undefined;
  if (!hasNewStartFrom(context)) return waitFor(loss);
  const saved = { lost: loss.observed };
  const change = { job: undefined, saved, stable: undefined, rollout: undefined, sent: undefined };
  const message = `${loss.observed}, so spec.startFrom applies`;
  return record(context, { ...change, copies: withoutUnfinishedCopy(context) }, message, warning("StateReplaced"));
}

/** A new revision that could not start has lost nothing, because the state is still in the snapshot that it was given. */
export function planAfterFailedStart(context: JobContext): JobStep | undefined {
  const { active, owned } = context;
  const { rollout } = context.ledger;
  if (active || !owned || rollout?.step !== "Verifying") return undefined;
  return recoverFromFailedStart({ ...context, rollout }, owned);
}

/** A `startFrom` that the lost job has applied, or that was rolled back, is not a decision about the loss. */
export function hasNewStartFrom(context: JobContext): boolean {
  const { rollout } = context.ledger;
  const { startFrom, isRejected } = requestedRevision(context.jetJob, context.ledger);
  const wasApplied = rollout?.startFrom === startFrom && (rollout?.step === "Verifying" || pendingSubmission(context));
  return startFrom !== undefined && !isRejected && !wasApplied;
}

/** Returns the blocker if the job's state no longer exists. It needs a confirmed job list from a whole cluster. */
export function findLoss(context: JobContext): JobBlocker | undefined {
  const observed = context.active ? undefined : describeLoss(context);
  if (observed === undefined) return undefined;
  const { jetJob, ledger, cluster } = context;
  const needed = "the job's state, or your decision where to start";
  // The cluster knows of no loss if a user has canceled the job, and its next backup may displace the copy.
  const isCopyKept = cluster.restoreOffer || cluster.repairSource?.jetJobs.includes(jobNameOf(jetJob));
  const repair = isCopyKept && repairFromCopy(context);
  if (repair) return { check: "StateLost", observed, needed, remedies: repair };
  const isRestoreUseless = cluster.copyForRepair && !findRepairSource(context);
  // A new `startFrom` would apply after the restore, and replace the state that the restore has brought back.
  if (cluster.restoreOffer && !isRestoreUseless) {
    const { copy, stateAt, command } = cluster.restoreOffer;
    const remedies = [
      {
        action: `restore the whole cluster from ${copy} of ${stateAt}, which discards what the members hold now`,
        command,
      },
      { action: "acknowledge the loss on the JetCluster, and then decide where the job starts" },
    ];
    return { check: "StateLost", observed, needed, remedies };
  }
  const { source, effect } = bestRemainingStart(context);
  const { name, namespace } = jetJob.metadata;
  const restore = restoreJobCommand({ namespace, name: jetJob.spec.cluster }, "ID", name);
  const mayLackJar = jetJob.spec.jar?.upload !== undefined && !context.owned;
  const startFrom = { ...source, token: String(ledger.epoch) };
  return {
    check: "StateLost",
    observed,
    needed,
    remedies: [
      { action: `if a backup or archive has the job, restore it (${restore})` },
      patchSpec(jetJob, `if none has it, set spec.startFrom so that the job ${effect}`, { startFrom }),
    ],
    ...(mayLackJar && { note: "afterwards, repeat kubectl jet submit, because the uploaded JAR may be lost too" }),
  };
}

function bestRemainingStart(context: JobContext) {
  const { snapshots = [] } = context.engine;
  const restored = newestRestoredSnapshots(context);
  const from = (snapshot: string, described: string) => {
    const others = restored.filter((name) => name !== snapshot);
    const choice = others.length > 0 ? `; name ${others.join(" or ")} instead if that is newer` : "";
    return {
      source: { snapshot },
      effect: `starts from ${described}, and repeats the output since then${choice}`,
    };
  };
  const copy = withoutUnfinishedCopy(context)?.findLast(
    ({ name, discarded }) => !discarded && snapshots.includes(name),
  );
  if (copy) return from(copy.name, `the copy of ${copy.at}`);
  if (restored[0]) return from(restored[0], `the snapshot ${restored[0]}`);
  return { source: { empty: true }, effect: "starts without state" };
}

/**
 * `kubectl jet backup restore --job` labels its snapshot with the copy's ID. Archives and backups are numbered
 * separately, so the names only show the newest of each kind.
 */
function newestRestoredSnapshots({ jetJob, engine: { snapshots = [] } }: JobContext): string[] {
  return ["archive-", "backup-"].flatMap((kind) => {
    const prefix = namedSnapshot(jetJob.metadata.name, kind);
    const numberOf = (name: string) => Number.parseInt(name.slice(prefix.length), 10) || 0;
    return snapshots
      .filter((name) => name.startsWith(prefix))
      .sort((a, b) => numberOf(b) - numberOf(a))
      .slice(0, 1);
  });
}

function describeLoss(context: JobContext): string | undefined {
  const { ledger, owned, engine } = context;
  const { job, saved, rollout } = ledger;
  const pending = pendingSubmission(context);
  if (pending && pending.clusterId !== engine.clusterId) {
    return `revision ${pending.revision.number} was submitted to members that no longer exist, and may have run there`;
  }
  if (saved?.snapshot !== undefined && engine.snapshots?.includes(saved.snapshot) === false) {
    return `the exported snapshot ${saved.snapshot}, which held the job's state, no longer exists`;
  }
  // The user may withdraw the `startFrom` that answered a loss, for example because it named no snapshot.
  const isUndecided = (rollout?.step ?? "Preparing") === "Preparing" && !hasNewStartFrom(context);
  if (saved?.lost !== undefined && isUndecided) return saved.lost;
  if (!job || job.completed || rollout?.step === "Canceling") return undefined;
  if (!owned) return `Hazelcast no longer knows job ${job.id}`;
  const ending = owned.wasCanceled ? "was canceled" : `has ended${owned.error ? ` with ${owned.error}` : ""}`;
  return `job ${job.id} ${ending}, and Hazelcast has deleted its snapshots`;
}

/**
 * A restore into another minor version of the engine brings back no jobs. It leaves each job's state in an exported
 * snapshot with the job's name, from which the job is submitted again.
 */
function recordCarriedOverState(context: JobContext): JobStep | undefined {
  const { ledger, cluster, engine, jetJob } = context;
  const name = jobNameOf(jetJob);
  const awaited = cluster.awaitingResubmission.find((job) => job.name === name);
  const pending = pendingSubmission(context);
  const previous = pending ?? ledger.job;
  if (!awaited || previous?.clusterId === engine.clusterId) return undefined;
  if (!previous) return awaited.hasState ? takeOverSnapshot(context) : undefined;
  if (!awaited.hasState && !pending && hadOwnState(ledger)) return undefined;
  const hasRun = awaited.hasState && (pending !== undefined || ledger.rollout?.step === "Verifying");
  const original = previous.revision.takesSnapshots === false ? undefined : originalSnapshot(context);
  const snapshot = awaited.hasState ? name : original;
  const change = {
    rollout: undefined,
    ...(awaited.hasState && { usedStartFrom: withUsed(ledger, previous.startFrom) }),
    ...(hasRun && finished(context)),
    ...savedIn(context, snapshot),
    ...(awaited.hasState && { stable: previous.revision }),
  };
  const saved = (awaited.hasState ? undefined : stateOfStableRevision(ledger, snapshot)) ?? {
    snapshot,
    revision: previous.revision,
  };
  const message = `the cluster now runs ${cluster.version}, so the job is submitted again`;
  return record(context, { ...change, saved }, message, normal("Resubmitting"));
}

/** A job that never took a snapshot still has the state that it started from. */
function originalSnapshot(context: JobContext): string | undefined {
  const { rollout, job } = context.ledger;
  // The job that a rollback replaces may have started from something other than the stable revision's state.
  if (rollout?.kind === "Rollback" && rollout.start?.kind === "Snapshot") return rollout.start.name;
  const pending = pendingSubmission(context);
  return pending ? pending.snapshot : job?.startedFrom;
}

/** The engine's report of a damaged snapshot shows that a job had state, even if the job was never verified. */
function hadOwnState({ job, lastError }: JobLedger): boolean {
  if (!job || job.revision.takesSnapshots === false) return false;
  const error = job.failure && lastError?.revision === job.revision.number ? lastError.message : undefined;
  return job.verified ?? (error !== undefined && isDamagedSnapshotMessage(error));
}

/**
 * A revision that was to replace the state has done so only once it has taken a snapshot. Until then, a rollback needs
 * the copy of the stable revision's state, so the rollout begins again from that copy.
 */
function stateOfStableRevision({ rollout, stable }: JobLedger, startedFrom: string | undefined): JobLedger["saved"] {
  const fallback = rollout?.kind === "Rollback" ? undefined : rollout?.fallback;
  if (!stable || fallback?.kind !== "Snapshot" || fallback.name === startedFrom) return undefined;
  return { snapshot: fallback.name, revision: stable };
}

/** Handles carried-over state for which the ledger has no job. */
function takeOverSnapshot(context: JobContext): JobStep | undefined {
  const { ledger, jetJob, engine } = context;
  const name = jobNameOf(jetJob);
  const { saved } = ledger;
  const hasOwnState =
    saved &&
    saved.lost === undefined &&
    (saved.snapshot === undefined || (engine.snapshots?.includes(saved.snapshot) ?? true));
  const doubt = saved || jetJob.spec.startFrom?.snapshot === name ? {} : withDoubtfulStartFrom(context);
  const { startFrom } = requestedRevision(jetJob, { ...ledger, ...doubt });
  if (hasOwnState || saved?.snapshot === name || startFrom !== undefined) return undefined;
  if (!saved && !jetJob.spec.adopt) {
    return waitFor(nameInUse(context, "a job of this name awaits resubmission after an engine upgrade"));
  }
  const change = { ...savedIn(context, name), saved: { snapshot: name }, rollout: undefined, stable: undefined };
  return record(context, { ...change, ...doubt }, `continuing from the exported snapshot ${name}`, normal("Adopted"));
}

function savedIn(context: JobContext, snapshot: string | undefined): Partial<JobLedger> {
  const copies = withoutUnfinishedCopy(context) ?? [];
  const name = jobNameOf(context.jetJob);
  const withCarriedOver = [...copies.filter((copy) => copy.name !== name), { name, at: timeOf(context) }];
  return { job: undefined, sent: undefined, copies: snapshot === name ? withCarriedOver : copies };
}
