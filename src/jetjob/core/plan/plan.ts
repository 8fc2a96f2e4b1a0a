import { inspect } from "../../../api/common/obstacle.ts";
import { jobChildNames, jobFinalizer } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { recoverLedger } from "../ledger/recover-ledger.ts";
import { type JobContext, jobContext } from "../model/job-context.ts";
import type { JobObservation } from "../model/observation.ts";
import { requestedRevision } from "../model/requested-revision.ts";
import { suspendOrResumeBetweenMembers } from "./between-members.ts";
import { clusterAcceptsJobs, clusterAvailable, jobsMayStart } from "./checks/cluster-available.ts";
import { failedInLoss } from "./checks/repair-from-copy.ts";
import { suspendedSnapshotComplete } from "./checks/snapshots-complete.ts";
import { recordStartFromDecision } from "./checks/start-from-is-new.ts";
import { clearRejection, deleteUnusedCopy, deleteUnusedHelper } from "./clean-up.ts";
import { planDeletion } from "./deletion.ts";
import { findLoss, handleMissingJob, hasNewStartFrom, planAfterFailedStart } from "./handle-missing-job.ts";
import { identifyOtherJob, otherJobName, recordSubmittedJob } from "./identify-job.ts";
import { claimInheritedProgram, recordNewJetJob, withPausedOutput } from "./inherited-state.ts";
import {
  beginSeek,
  recordSeekResult,
  recordSkippedRecords,
  recordSupersededSeek,
  recordTopicsOfSkippedRecords,
  restartForSkippedRecords,
  withWaitingSeek,
} from "./kafka-requests.ts";
import { handleSnapshotRequest } from "./named-snapshots.ts";
import { recognizeStampedJob } from "./recognize-job.ts";
import { recordRestore } from "./record-restore.ts";
import { recordReplayAcceptance } from "./replay.ts";
import { recordDeletionPolicy } from "./retention.ts";
import { recordDroppedRow } from "./retrying-sink.ts";
import { beginRollout, recordRestartRequest } from "./rollout/begin.ts";
import { continueRollout } from "./rollout/continue-rollout.ts";
import { releaseLock } from "./rollout/lock.ts";
import { startStandbyPreparation } from "./rollout/standby-preparation.ts";
import { recordAppliedStartFrom } from "./rollout/verify.ts";
import { startCleanOrKeepRecord } from "./start-clean.ts";
import { classRemedy } from "./step/class-remedies.ts";
import { badRecordRemedies, unknownTransactionRemedy } from "./step/kafka-remedies.ts";
import { jobLogsCommand } from "./step/kubectl-commands.ts";
import { act, done, type JobBlocker, type JobStep, waitFor, waitsForUser } from "./step/step.ts";
import {
  awaitLateVerification,
  recordLateVerification,
  suspendOnMajority,
  suspendOrResume,
} from "./suspend-and-resume.ts";

/**
 * Decides the next step for a JetJob: one effect, a reason to wait, or nothing. The function is pure and total, so the
 * same observation always gives the same step.
 */
export function planJob(observation: JobObservation): JobStep {
  const { jetJob, ledger: reading, now } = observation;
  const { deletionTimestamp, finalizers } = jetJob.metadata;
  const ledger = reading.kind === "ledger" ? reading.ledger : recoverLedger(jetJob, now);
  const unusable = ledgerUsable(observation);
  if (deletionTimestamp !== undefined && (reading.kind !== "tooNew" || jetJob.spec.deletionPolicy === "Orphan")) {
    return finishBeforeOrphaning(observation) ?? planDeletion(observation, ledger);
  }
  if (unusable) return waitFor(unusable);
  const arrival = recordNewJetJob({ jetJob, ledger });
  if (arrival) return arrival;
  if (!finalizers?.includes(jobFinalizer)) return act({ kind: "AddFinalizer" }, "adding the finalizer");
  // This also creates a retained ledger, because removing its owner later needs another permission on OpenShift.
  const policy = recordDeletionPolicy({ jetJob, ledger }, jetJob.spec.deletionPolicy);
  if (policy) return policy;
  if (reading.kind === "absent") return act({ kind: "WriteLedger", ledger }, "creating the ledger");
  const request = recordRequests({ jetJob, ledger, now });
  if (request) return request;
  const name = observation.unownedConfigMap;
  if (name !== undefined) return act({ kind: "AdoptConfigMap", name }, `adopting the ConfigMap ${name}`);
  const refused = clusterAcceptsJobs(observation);
  const first =
    deleteUnusedHelper(observation, ledger) ??
    (refused ? waitFor(refused) : startStandbyPreparation(observation, ledger));
  if (first) return first;
  const blocker = clusterAvailable(observation);
  const context = jobContext(observation, ledger);
  const step = context && (blocker ? planWithoutCluster(context) : planWithCluster(context));
  if (step) return withWaitingSeek(context, withPausedOutput(context, step));
  return blocker ? waitFor(blocker) : done;
}

function planWithoutCluster(context: JobContext): JobStep | undefined {
  return suspendOnMajority(context) ?? suspendOrResumeBetweenMembers(context) ?? reportWithoutCluster(context);
}

function recordRequests(requested: Pick<JobContext, "jetJob" | "ledger" | "now">): JobStep | undefined {
  return recordRestartRequest(requested) ?? recordSkippedRecords(requested) ?? recordReplayAcceptance(requested);
}

/** The rules for an available cluster, in order. They first find out what exists, and then compare it with the spec. */
function planWithCluster(context: JobContext): JobStep {
  const { rollout } = context.ledger;
  const found =
    recordSubmittedJob(context) ??
    recognizeStampedJob(context) ??
    identifyOtherJob(context) ??
    startCleanOrKeepRecord(context) ??
    claimInheritedProgram(context) ??
    recordRestore(context) ??
    recordSeekResult(context) ??
    recordSupersededSeek(context) ??
    recordTopicsOfSkippedRecords(context) ??
    recordDroppedRow(context) ??
    handleSnapshotRequest(context) ??
    handleMissingJob(context) ??
    recordAppliedStartFrom(context) ??
    recordStartFromDecision(context);
  if (found) return (found.kind === "wait" && rollout && releaseLock({ ...context, rollout })) || found;
  const hold = jobsMayStart(context);
  if (hold) return planOnHold(context, hold);
  const change = rollout
    ? continueRollout({ ...context, rollout })
    : (recordLateVerification(context) ?? clearRejection(context) ?? beginRollout(context));
  if (change?.kind === "effect") return change;
  // A rollout that waits in its first step may do so for days, so the job that is running is looked after meanwhile.
  const isJobInUse =
    !rollout || rollout.step === "Verifying" || (rollout.step === "Preparing" && rollout.kind !== "Rollback");
  if (change && (!isJobInUse || awaitsReplacement(context, change))) return change;
  const upkeep =
    restartForSkippedRecords(context) ?? beginSeek(context) ?? suspendOrResume(context) ?? reportDamage(context);
  if (upkeep?.kind === "effect") return upkeep;
  return (
    deleteUnusedCopy(context) ?? change ?? upkeep ?? reportRollback(context) ?? awaitLateVerification(context) ?? done
  );
}

/** The user may have resumed the job with the engine's own tools, and `spec.suspend` must then still stop it. */
function planOnHold(context: JobContext, hold: JobBlocker): JobStep {
  const { jetJob, ledger } = context;
  const { rollout } = ledger;
  const release = rollout && releaseLock({ ...context, rollout });
  if (release) return release;
  if (!jetJob.spec.suspend) return reportWithoutCluster(context) ?? waitFor(hold);
  return suspendOrResume(context) ?? (rollout ? waitFor(hold) : done);
}

/**
 * A job that was blocked is not resumed just before its replacement, because it would have to be forced again. Nor is
 * one whose successor starts from a snapshot, because the successor would repeat that output, or one that was stopped
 * for a correction, because the old program would process the whole backlog.
 */
function awaitsReplacement({ active, ledger: { rollout, job } }: JobContext, step: JobStep): boolean {
  if (rollout?.step === "Preparing" && !rollout.failure && active?.status === "SUSPENDED" && !waitsForUser(step)) {
    // A rollout that has returned to this step may have suspended the job itself.
    const wasStopped = rollout.stepStartedAt === rollout.startedAt && job?.verified && active.error === undefined;
    if (wasStopped || rollout.start.kind === "Snapshot") return true;
  }
  const isNext = step.kind === "wait" && (step.for.check === "WaitingForLock" || step.for.check === "Copying");
  return isNext && active?.snapshotDelay !== undefined;
}

/**
 * A job that is orphaned while it is being replaced would stay suspended or canceled, so the replacement is finished
 * first. Any obstacle releases the JetJob instead, because `Orphan` is also the way out of a deletion that hangs.
 */
function finishBeforeOrphaning(observation: JobObservation): JobStep | undefined {
  const { jetJob, ledger: reading, rejectedRequests } = observation;
  if (jetJob.spec.deletionPolicy !== "Orphan" || reading.kind !== "ledger" || rejectedRequests.length > 0)
    return undefined;
  const { rollout } = reading.ledger;
  const holdsLock = rollout?.lock !== undefined && observation.cluster?.lock?.token === rollout.lock.token;
  const blocker = clusterAcceptsJobs(observation) ?? clusterAvailable(observation);
  const context = jobContext(observation, reading.ledger);
  return holdsLock && rollout.step !== "Preparing" && context && !blocker ? planWithCluster(context) : undefined;
}

/** Reports what is certain even though the cluster is not available. It never returns an effect. */
function reportWithoutCluster(context: JobContext): JobStep | undefined {
  const { cluster, engine, ledger, jetJob, active, owned } = context;
  const kind = cluster.unavailable?.kind;
  const mayBeLost = kind === "StateLost" && engine.problem === undefined && !planAfterFailedStart(context);
  const loss = mayBeLost ? (findLoss(context) ?? failedInLoss(context)) : undefined;
  // Once the user has decided about the job, the cluster's own loss is what remains to be resolved.
  if (loss && !hasNewStartFrom(context)) return waitFor(loss);
  // Without protection, a copy of the job may still run on the members that are missing.
  if (jetJob.spec.suspend && jetJob.spec.config?.splitBrainProtection === false && active && engine.problem)
    return undefined;
  const { differs, isRejected } = requestedRevision(jetJob, ledger);
  const isAsRequested = active && active === owned && active.status === (jetJob.spec.suspend ? "SUSPENDED" : "RUNNING");
  const wantsRevision = (differs && !isRejected) || ledger.doubtfulStartFrom !== undefined;
  const hasWork = ledger.rollout !== undefined || (wantsRevision && !jetJob.spec.suspend);
  if (hasWork || !(isAsRequested || (ledger.job?.completed && !active))) return undefined;
  return reportRollback(context) ?? awaitLateVerification(context) ?? done;
}

function reportDamage(context: JobContext): JobStep | undefined {
  const damage = suspendedSnapshotComplete(context);
  return damage && waitFor(damage);
}

function reportRollback({ jetJob, ledger, cluster }: JobContext): JobStep | undefined {
  const { rejected, job } = ledger;
  if (!rejected || jetJob.spec.suspend || !requestedRevision(jetJob, ledger).isRejected) return undefined;
  const risks = ledger.history?.find(({ revision }) => revision.number === rejected.revision)?.revision.risks;
  const skip = job
    ? []
    : badRecordRemedies({ jetJob, ledger, cluster }, { error: rejected.message, details: undefined });
  const correction =
    (jetJob.spec.jar && classRemedy(rejected.message, cluster, risks)) ||
    unknownTransactionRemedy(rejected.message) ||
    "correct the program or the spec";
  const target = job ? `revision ${job.revision.number}` : "the state that it found";
  return waitFor({
    check: "RolledBack",
    observed: `revision ${rejected.revision} was rolled back to ${target}: ${rejected.message}`,
    needed: "a revision that completes its first snapshot",
    remedies: [
      { action: correction },
      ...skip,
      { action: "set the spec back" },
      // The start of the restored revision follows the failure in the log.
      inspect(`${jobLogsCommand(jetJob)} --tail=2000`, "to read the job's log"),
    ],
    note: "the same spec is tried again only after kubectl jet restart",
  });
}

function ledgerUsable({ ledger, jetJob }: JobObservation): JobBlocker | undefined {
  const { namespace, name } = jetJob.metadata;
  const configMap = jobChildNames(name).ledger;
  if (ledger.kind === "tooNew") {
    return {
      check: "LedgerTooNew",
      observed: `a newer operator has written version ${ledger.version} of the ledger in the ConfigMap ${configMap}`,
      needed: "an operator that can read the JetJob's ledger",
      remedies: [{ action: "upgrade the operator again" }],
      note: "the job keeps running meanwhile",
    };
  }
  if (ledger.kind !== "foreign") return undefined;
  if (ledger.jobName !== undefined) return otherJobName(ledger.jobName);
  if (ledger.retainedIn !== undefined) {
    return {
      check: "LedgerNameTaken",
      observed: `a deleted JetJob of this name has kept its state in the cluster ${ledger.retainedIn}`,
      needed: "a name without retained state in another cluster",
      remedies: [
        { action: "use another name" },
        {
          action: `to discard that state, delete this JetJob, run kubectl jet retained delete ${name} -n ${namespace}, and create it again`,
        },
      ],
    };
  }
  return {
    check: "LedgerNameTaken",
    observed: `the ConfigMap ${configMap} exists and belongs to something else`,
    needed: `the name ${configMap} for the JetJob's ledger`,
    remedies: [
      { action: "wait if an earlier JetJob of this name was just deleted" },
      { action: "delete the ConfigMap" },
      { action: "use another name" },
      inspect(`kubectl describe configmap -n ${namespace} ${configMap}`),
    ],
  };
}
