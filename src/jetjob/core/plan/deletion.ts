import { jobFinalizer, jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import type { Millis } from "../../../lib/millis.ts";
import { hasUsedCluster, isJobOf, type JobLedger, knowsJob, requestedCopy } from "../ledger/ledger.ts";
import { deletionPolicyInEffect } from "../model/deletion-policy.ts";
import { type JobContext, jobContext } from "../model/job-context.ts";
import type { JobObservation } from "../model/observation.ts";
import { clusterAcceptsJobs, clusterAvailable } from "./checks/cluster-available.ts";
import { deleteUnusedHelper } from "./clean-up.ts";
import { recordDeletionPolicy, releaseRetained, retainInStoppedCluster, retainState } from "./retention.ts";
import { awaitCopyPodTermination } from "./rollout/prepare.ts";
import { awaitArrival, pendingSubmission } from "./rollout/submit.ts";
import { act, done, inProgress, type JobStep, offering, waitFor } from "./step/step.ts";
import { cancelJob } from "./stop-job.ts";

/**
 * Cancels the job and deletes its snapshot copies, or retains them, and then removes the finalizer. A cancellation
 * records no progress in the ledger, because the garbage collector may already have deleted it.
 */
export function planDeletion(observation: JobObservation, ledger: JobLedger): JobStep {
  if (!observation.jetJob.metadata.finalizers?.includes(jobFinalizer)) return done;
  const policy = deletionPolicyInEffect(observation);
  // If another JetJob has taken the job over, it is no longer this one's to cancel.
  const isLeft = policy === "Orphan" || observation.cluster?.nameHolder !== undefined;
  const needsNoCluster = isLeft || !hasUsedCluster(ledger) || clusterAcceptsJobs(observation) !== undefined;
  const isForcedOut = needsNoCluster && observation.rejectedRequests.length > 0;
  const ownership = observation.ledger.kind === "ledger" && recordDeletionPolicy({ ...observation, ledger }, policy);
  if (ownership && !isForcedOut) return ownership;
  const release = act({ kind: "RemoveFinalizer" }, "removing the finalizer");
  if (needsNoCluster) return isLeft ? release : releaseUnused(observation, ledger, release);
  if (policy === "Retain" && observation.ledger.kind === "foreign") return release;
  const blocker = clusterAvailable(observation);
  if (blocker)
    return (policy === "Retain" ? retainInStoppedCluster(observation, ledger) : undefined) ?? waitFor(blocker);
  const context = jobContext(observation, ledger);
  if (!context) return done;
  if (policy === "Retain") return offeringCancel(retainState(context));
  return (
    awaitClusterDeletion(context) ??
    cancelOwnJob(context) ??
    deleteUnusedHelper(context, {}) ??
    deleteCopy(context) ??
    act({ kind: "RemoveFinalizer", removesStamp: true }, "removing the stamp and the finalizer")
  );
}

function releaseUnused(observation: JobObservation, ledger: JobLedger, release: JobStep): JobStep {
  if (ledger.retainedIn !== undefined) return releaseRetained(observation);
  return deleteUnusedImport(observation, ledger) ?? release;
}

/** A JetJob that has submitted nothing does not wait for its cluster, but frees the memory of its import if it can. */
function deleteUnusedImport(observation: JobObservation, ledger: JobLedger): JobStep | undefined {
  const context = jobContext(observation, ledger);
  const name = ledger.imported?.snapshot;
  if (!context || name === undefined || hasUsedCluster(ledger) || clusterAvailable(context)) return undefined;
  if (context.active || context.rejectedRequests.length > 0 || !context.engine.snapshots?.includes(name))
    return undefined;
  return (
    deleteUnusedHelper(context, {}) ?? act({ kind: "DeleteSnapshot", name }, `deleting the imported snapshot ${name}`)
  );
}

/** A job can be canceled in states in which it cannot be suspended. */
function offeringCancel(step: JobStep): JobStep {
  return offering(step, { action: "to delete the job with its state, set spec.deletionPolicy to Cancel" });
}

const clusterDeletionMillis: Millis = 5_000;

/**
 * The objects of a manifest or a namespace are deleted one after the other. If the cluster is among them, its archive
 * must contain the job, whichever came first.
 */
function awaitClusterDeletion({ jetJob, now }: JobContext): JobStep | undefined {
  if (now - Date.parse(jetJob.metadata.deletionTimestamp ?? "") >= clusterDeletionMillis) return undefined;
  const needed = `${clusterDeletionMillis / 1_000} s without a deletion of the cluster, which would keep the job`;
  return inProgress("Canceling", "the JetJob has just been deleted", needed);
}

function cancelOwnJob(context: JobContext): JobStep | undefined {
  const { active, ledger, engine } = context;
  if (active && knowsJob(ledger, active)) return cancelJob(context, active);
  const pending = pendingSubmission(context);
  return pending && !engine.jobs.some((job) => isJobOf(pending, job)) ? awaitArrival(context, pending) : undefined;
}

function deleteCopy({ ledger, engine, helpers, cluster, jetJob }: JobContext): JobStep | undefined {
  const copying = helpers.find(({ task, succeeded }) => (task === "copy" || task === "import") && !succeeded);
  if (copying) return awaitCopyPodTermination(copying);
  const carriedOver = cluster.awaitingResubmission.filter(({ name }) => name === jobNameOf(jetJob));
  const copies = [...(ledger.copies ?? []), ...carriedOver].map((copy) => copy.name);
  const own = [...copies, ...(ledger.namedSnapshots ?? []), requestedCopy(ledger)?.snapshot];
  const name = engine.snapshots?.find((snapshot) => own.includes(snapshot));
  return name === undefined ? undefined : act({ kind: "DeleteSnapshot", name }, `deleting the snapshot copy ${name}`);
}
