/** Plans a start from an archive: it starts empty members, runs the restore Job and resumes the Jet jobs. */

import { formatCount } from "../../../../lib/format-numbers.ts";
import type { PlannedTask } from "../../desired/archive/fields-from-spec.ts";
import { type Archive, archiveName } from "../../ledger/archive-record-schema.ts";
import type { StartOperation } from "../../ledger/operation.ts";
import {
  abandonRestoreAsLost,
  beginReleasing,
  beginRestore,
  enterLoading,
  finishLoading,
  finishLoadingSnapshots,
  recordDisturbedRestore,
  withSkipped,
} from "../../ledger/start-transitions.ts";
import { finishOperation } from "../../ledger/transitions.ts";
import { describeDisturbedRestore, describeDroppedData } from "../../messages/describe-dropped-data.ts";
import { listBackupsCommand } from "../../messages/kubectl-commands.ts";
import { formatProgress } from "../../model/archive/archive-job-progress.ts";
import type { ArchiveJobFacts, ArchiveRun } from "../../model/archive/archive-pvc-and-job-types.ts";
import { archivedJobs } from "../../model/archive/build-archive-record.ts";
import { findArchiveJob } from "../../model/archive/find-archive-job.ts";
import { startsFromLastStop } from "../../model/archive/newer-copy-search.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import { jobById, nameAndId, unfinishedJobs } from "../../model/jobs/job-status-queries.ts";
import { isResumeLeftToJetJob } from "../../model/jobs/managed-jobs.ts";
import { currentIdentity } from "../../model/membership/current-cluster-identity.ts";
import { observationTime } from "../../model/observation.ts";
import { isOtherMinorVersion } from "../../model/spec/compare-minor-versions.ts";
import {
  consumeExistingAcceptance,
  requiredAcceptValue,
  userAccepted,
} from "../../model/spec/risk-acceptance-annotation.ts";
import { archiveVolumeExists, lostArchiveRemedy, volumeFree } from "../checks/archive/archive-volume-usable.ts";
import { loweredQuorum } from "../checks/archive/enough-members-for-archived-jobs.ts";
import { orRestorableMajority } from "../checks/archive/restore-into-majority.ts";
import { checkRestoredJobs } from "../checks/archive/restored-jobs-match-archive.ts";
import { connectedMemberCount, healthyBeforeProbes, majorityAlone } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown, noJobs } from "../checks/job-status-and-quorum.ts";
import { needsManualResubmission } from "../checks/upgrade/minor-version-compatible.ts";
import { resumeNextJob } from "../jobs/suspend-and-resume-for-operation.ts";
import { askBeforeStoreWrites, protectsStores } from "../loss/ask-before-store-writes.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import { sizeToStart } from "./defer-scale-up.ts";
import { handleRejectedData } from "./handle-unrestorable-data.ts";
import { deleteArchiveJob, memberHosts, runArchiveJob, runningCluster, startArchiveJob } from "./manage-archive-job.ts";

/**
 * Starts a stopped cluster whose state is in an archive. The members start empty, at any size that the jobs can run
 * with, and the archive is then restored into them.
 */
export function startFromArchive(context: LedgerContext, archive: Archive): Step {
  const size = sizeToStart(context, archive);
  const busy = deleteArchiveJob(context, "releasing the archive's volume");
  if (busy) return busy;
  const asSnapshots = isOtherMinorVersion(context, archive);
  const blocker = firstBlocker(context, [archiveVolumeExists, volumeFree]);
  if (blocker) return waitOrBlocked(blocker);
  const lowered = asSnapshots ? undefined : loweredQuorum(context, archive, size);
  const accepted = asSnapshots ? { asSnapshots, accepted: resubmitAcceptance(context) } : lowered;
  // A recreated StatefulSet has the template of the spec, but its ledger has the version that is recorded on the PVC.
  const { version } = context.engine;
  const known = { ...context.ledger, version, ...(asSnapshots && { submitAgain: version }) };
  const next = beginRestore(known, size, { archive, ...accepted }, observationTime(context));
  const fewer = lowered ? `; the quorum of its jobs is lowered to at most ${lowered.mostQuorum}, as accepted` : "";
  const without =
    asSnapshots && needsManualResubmission(context, archive)
      ? "; its jobs must be submitted again, each from its saved state"
      : "";
  const message = `starting ${size} members, to restore ${archiveName(archive)} into them${fewer}${without}`;
  return planEffect(context, { kind: "Scale", from: 0, to: size, ledger: next }, message);
}

const resubmitAcceptance = (context: ClusterContext) =>
  userAccepted(context, "submit-again") ? requiredAcceptValue(context, "submit-again") : undefined;

/** @param hosts the addresses of the members, or of the pods that are about to become members */
function restoreTask(
  context: LedgerContext,
  { generation, nonce, digest, chosenAt }: Archive,
  operation: StartOperation,
  hosts: string[],
): PlannedTask<"restore"> {
  const { to, mostQuorum, asSnapshots, skipsUnrestorable } = operation;
  return {
    kind: "restore",
    ...{ generation, nonce, digest, chosenAt, mostQuorum, asSnapshots, skipsUnrestorable },
    ...runningCluster(context, hosts),
    ...(to > hosts.length && { size: to }),
    isLastStop: startsFromLastStop(context.ledger),
    protectsStores: protectsStores(context, operation),
  };
}

const restoreRun = ({ nonce }: Archive): ArchiveRun => ({ kind: "restore", nonce });

/**
 * Starts the restore pod while the members are joining, so that it mounts the volume and opens the archive
 * meanwhile. Every member's pod must have its address, so the restore pod cannot take the room that a member needs.
 */
export function startStandbyRestore(context: LedgerContext, operation: StartOperation): Step | undefined {
  const { archive } = context.ledger;
  if (!archive || operation.archive === undefined || operation.step !== "Joining" || context.archive?.work)
    return undefined;
  const placed = context.pods.filter(({ address, terminating }) => address !== undefined && !terminating);
  if (placed.length !== operation.to) return undefined;
  const hosts = context.pods.flatMap(({ address }) => address ?? []).sort();
  const task = { ...restoreTask(context, archive, operation, hosts), isStandby: true };
  return startArchiveJob(
    context,
    { run: restoreRun(archive), task },
    "starting the restore pod, which opens the archive while the members join",
  );
}

/**
 * Plans the next step of a restore. The caller has checked that all members form one view.
 * @param archive the archive that the ledger names
 */
export function continueRestore(context: LedgerContext, operation: StartOperation, archive: Archive): Step {
  const blocker = firstBlocker(context, [orRestorableMajority(healthyBeforeProbes), jobsKnown]);
  if (blocker) return waitOrBlocked(blocker);
  switch (operation.step) {
    case "Joining":
    case "Activating":
      return beginLoading(context, archive);
    case "Loading":
      return runRestoreJob(context, operation, archive);
    case "Loaded":
      return beginResumingJobs(context, operation, archive);
    case "Releasing":
      if (haveMembersChanged(context) && noJobResumedYet(context, operation, archive))
        return restoreIntoMembers(context);
      if (isAnotherCluster(context)) return recordLossAfterRestore(context, archive);
      return resumeNextJob(context) ?? finishRestore(context, operation, archive);
  }
}

function beginLoading(context: LedgerContext, archive: Archive): Step {
  const foreign = firstBlocker(context, [noJobs]);
  if (foreign) return waitOrBlocked(foreign);
  return restoreIntoMembers(context, `all members are connected and empty: restoring ${archiveName(archive)}`);
}

/**
 * Records the members that the archive is restored into. A member that joins later is empty, and it may replace one
 * that held the only copy of some data.
 */
function restoreIntoMembers(context: LedgerContext, message = "restoring again: members were replaced"): Step {
  const next = enterLoading(context.ledger, currentIdentity(context), observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}

function haveMembersChanged(context: LedgerContext): boolean {
  const { members = [] } = context.ledger;
  return currentIdentity(context).members.join() !== [...members].sort().join();
}

/**
 * Whether no job has been resumed yet, so that restoring again rolls nothing back. Jobs are resumed in order, so
 * checking the first one is enough. A suspended job without auto-scaling may have been resumed already, because the
 * engine suspends such a job again when members are lost.
 */
function noJobResumedYet(context: LedgerContext, { jobs = [] }: StartOperation, archive: Archive): boolean {
  // JetJobs can keep jobs out of that order, and their specs may have changed since, so then every job is checked.
  const isResumed = ({ id }: { id: string }) => (jobById(context, id)?.status ?? "SUSPENDED") !== "SUSPENDED";
  if (context.cluster.spec.jobs.allowJetJobs && jobs.some(isResumed)) return false;
  const first = jobs.find(({ id }) => !isResumeLeftToJetJob(context, id)) ?? jobs[0];
  // A job that was submitted in the meantime prevents a restore, and it may already have used the maps.
  const isAsRestored = ({ id, status }: JobFacts) =>
    status === "SUSPENDED" && archive.jobs.some((job) => job.id === id);
  if (!first) return unfinishedJobs(context).every(isAsRestored);
  const facts = jobById(context, first.id);
  // The first job's record was lost with members. The restored state of the other jobs may be lost too, and none of
  // them was resumed before the first.
  if (!facts) {
    // If the cluster ID has changed, nothing is left that shows whether a job was resumed.
    if (isAnotherCluster(context)) return false;
    return !jobs.some(isResumed);
  }
  return facts.status === "SUSPENDED" && !facts.suspension && facts.autoScaling === true;
}

function isAnotherCluster(context: LedgerContext): boolean {
  const { clusterId: filled } = context.ledger;
  const { clusterId } = currentIdentity(context);
  return clusterId !== undefined && filled !== undefined && clusterId !== filled;
}

/**
 * Records the loss of all members. Restoring the archive again would repeat what the jobs have done since, so the user
 * must accept that.
 */
function recordLossAfterRestore(context: LedgerContext, archive: Archive): Step {
  const loss = { ...currentIdentity(context), jobs: archive.jobs.map(nameAndId) };
  const next = {
    ...abandonRestoreAsLost(context.ledger, loss, observationTime(context)),
    ...consumeExistingAcceptance(context),
  };
  const message = `every member was replaced: the data restored from ${archiveName(archive)} is lost, and jobs may already have resumed from it`;
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}

/**
 * Runs the restore Job. This is idempotent: after any crash the Job writes the same entries again, even if the cluster
 * has restarted in the meantime.
 */
function runRestoreJob(context: LedgerContext, operation: StartOperation, archive: Archive): Step {
  if (haveMembersChanged(context))
    return deleteArchiveJob(context, "restoring again: members were replaced") ?? restoreIntoMembers(context);
  const run = restoreRun(archive);
  const task = restoreTask(context, archive, operation, memberHosts(context));
  const work = findArchiveJob(context, run);
  const missing = work?.address === undefined && work?.phase !== "Succeeded" && archiveVolumeExists(context);
  if (missing) return waitOrBlocked(missing);
  if (work?.isStandby && work.phase === "Ready") {
    const request = { name: work.name, uid: work.uid, nonce: archive.nonce, members: memberHosts(context) };
    return planEffect(context, { kind: "BeginRestore", ...request }, "asking the restore pod to begin");
  }
  if (work?.refusal === "DataNotRestorable") return handleRejectedData(context, { operation, work });
  if (work?.refusal === "NotAllWritten" && context.ledger.restoreDisturbedAt === undefined) {
    const ledger = recordDisturbedRestore(context.ledger, observationTime(context));
    return planEffect(context, { kind: "WriteLedger", ledger }, "clients may have written during the start");
  }
  const question = task.protectsStores && askBeforeStoreWrites(context, operation, work);
  if (question) return question;
  return runArchiveJob(
    context,
    { run, task },
    {
      message: "starting the Job that restores the archive",
      progress: restoreInProgress(context),
      outcome: (job) => (job.phase === "Succeeded" ? recordRestoreResult(context, operation, archive, job) : undefined),
      failure: ({ problem, refusal }) =>
        refusal === "NewerCopyExists" ? chooseCopy(context, problem, archive) : restoreFailed(problem, archive),
      // A standby pod may only have waited too long for the members.
      retriesAtOnce: ({ isStandby }) => isStandby === true,
    },
  );
}

/** Records what a successful Job has restored, or restores again if the members do not show it. */
function recordRestoreResult(
  context: LedgerContext,
  operation: StartOperation,
  archive: Archive,
  work: ArchiveJobFacts,
): Step {
  const restored = operation.asSnapshots ? withoutJobs(archive) : withJobs(context, work, archive);
  // Only the Job's result lists what it skipped.
  const lacksResult = !work.result && (operation.asSnapshots || operation.skipsUnrestorable);
  const mismatch = restored && !lacksResult ? checkRestoredJobs(context, restored) : restoreResultLost;
  if (mismatch) return deleteArchiveJob(context, `restoring again: ${mismatch.observed}`) ?? waitFor(mismatch);
  const next = operation.asSnapshots
    ? finishLoadingSnapshots(context.ledger, work.result?.withoutState ?? [], observationTime(context))
    : finishLoading(context.ledger, restored ?? archive, observationTime(context));
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: withSkipped(next, work.result?.dropped) },
    `${archiveName(archive)} of ${archive.at} is ${work.result?.dropped ? "partially" : "fully"} restored; jobs are still suspended`,
  );
}

function withoutJobs({ live: _, ...archive }: Archive): Archive {
  return { ...archive, jobs: [] };
}

/**
 * Completes the archive record of a backup with the jobs that the members now list. Before the restore only their
 * number was known.
 * @returns undefined if the restore pod was lost with its node before it reported which jobs had been running. All jobs
 * would otherwise count as suspended by the user, and none would be resumed.
 */
function withJobs(context: ClusterContext, { result }: ArchiveJobFacts, archive: Archive): Archive | undefined {
  const { live } = archive;
  if (!live) return archive;
  if (!result) return undefined;
  // Sort jobs with auto-scaling first. `noJobResumedYet` checks only the first job, and a suspended job without
  // auto-scaling does not show whether it was resumed earlier.
  const listed = unfinishedJobs(context)
    // The restore may have raised a quorum, but the next restore starts from the one in the backup.
    .map((job) => ({ ...job, quorum: Math.min(job.quorum ?? 0, live.quorum) }))
    .sort((a, b) => Number(b.autoScaling === true) - Number(a.autoScaling === true));
  const { rested } = result;
  const ran = rested ? listed.map(({ id }) => id).filter((id) => !rested.includes(id)) : (result.ran ?? []);
  return { ...archive, live, jobs: archivedJobs(listed, { ran, waiting: live.waiting }) };
}

const restoreResultLost: Blocker = {
  check: "RestoreIncomplete",
  observed: "the restore pod is gone, and its result with it",
  needed: "the result of the restore",
  remedies: [{ action: "wait: the operator restores the archive again" }],
};

function restoreInProgress({ archiveProgress }: ClusterContext): Blocker {
  const progress = formatProgress(archiveProgress);
  return {
    check: "Restoring",
    observed: `restoring jobs and maps${progress === undefined ? "" : `: ${progress}`}`,
    needed: "the whole archive restored into the cluster",
    remedies: [
      {
        action:
          "wait: the duration depends on the size of all job state and maps, and on the speed of the volume and the members",
      },
    ],
  };
}

function chooseCopy({ cluster }: ClusterContext, problem: string | undefined, archive: Archive): Blocker {
  const { namespace, name } = cluster.metadata;
  return {
    check: "RestoreFailed",
    observed: problem ?? "the volume has a newer copy than the recorded archive",
    needed: `your decision between the newer copy and ${archiveName(archive)} of ${archive.at}, because Kubernetes objects seem to have been restored`,
    remedies: [
      { action: "choose a copy", command: listBackupsCommand(cluster.metadata) },
      { action: `start from it with kubectl jet backup restore ${name} ID -n ${namespace}`, role: "NextStep" },
    ],
    note: "nothing has been restored or deleted",
  };
}

function restoreFailed(message: string | undefined, archive: Archive): Blocker {
  return {
    check: "RestoreFailed",
    observed: message ?? "the restore Job failed",
    needed: `${archiveName(archive)} in the cluster`,
    remedies: [
      { action: "check the Job's log and fix the cause (a corrected spec applies immediately)" },
      {
        action:
          "if clients have written meanwhile, set suspend: true and then false: " +
          "that discards their writes, so stop the clients and copy what you need first",
      },
      lostArchiveRemedy,
    ],
    note: "the operator retries every minute and leaves the archive unchanged",
  };
}

/**
 * Begins to resume the restored jobs. Jobs may be resumed only in a cluster that has more than half of its former
 * members.
 */
function beginResumingJobs(context: LedgerContext, operation: StartOperation, archive: Archive): Step {
  const jobDeletion = deleteArchiveJob(context, "releasing the archive's volume");
  if (jobDeletion) return jobDeletion;
  const mismatch = checkRestoredJobs(context, operation.asSnapshots ? withoutJobs(archive) : archive);
  if (mismatch) return restoreIntoMembers(context, `restoring again: ${mismatch.observed}`);
  if (haveMembersChanged(context)) return restoreIntoMembers(context);
  const busy = hasRestorePodSucceeded(context) ? undefined : volumeFree(context);
  if (busy) return waitFor(busy);
  const next = beginReleasing(context.ledger, currentIdentity(context), observationTime(context));
  const ran = operation.jobs?.length ?? 0;
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: next },
    next.jobsOnHold
      ? "all jobs stay suspended until you accept resume-jobs"
      : `resuming ${formatCount(ran, "job")} that ran before the stop; others stay suspended`,
  );
}

/**
 * Whether the Job that is being deleted can no longer write to the cluster, so that the jobs need not wait for its
 * removal. Its only pod has exited, and a Job with `backoffLimit: 0` never gets a second one.
 */
function hasRestorePodSucceeded({ archive }: ClusterContext): boolean {
  return archive?.work?.phase === "Succeeded";
}

function finishRestore(context: LedgerContext, { to, dropped: skipped }: StartOperation, archive: Archive): Step {
  // Jobs need no ready pods, but clients do, so only the end of the start waits for the probes.
  const blocker = majorityAlone(context);
  if (blocker) return waitOrBlocked(blocker);
  const present = connectedMemberCount(context);
  // A backup may never have had the journal.
  const place = skipped?.some((item) => item.startsWith("event journal/")) ? " from" : ", but still in";
  const notRestored = skipped && `not restored${place} ${archiveName(archive)}: ${skipped.join(", ")}`;
  const notSaved = archive.dropped && describeDroppedData(archive.dropped);
  const lostNow = [notRestored, describeDisturbedRestore(context.ledger.restoreDisturbedAt)].filter(Boolean).join("; ");
  const missing = [lostNow, notSaved].filter(Boolean).join("; ");
  const next = finishOperation(context.ledger, to, observationTime(context), missing === "" ? undefined : missing);
  const effect = { kind: "WriteLedger", ledger: next } as const;
  if (lostNow !== "")
    return planEffect(context, effect, `started ${formatCount(present, "member")}; ${lostNow}`, "DataDropped");
  return planEffect(context, effect, `started: ${present} members, fully restored from ${archiveName(archive)}`);
}
