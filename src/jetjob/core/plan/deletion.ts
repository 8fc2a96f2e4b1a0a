import { jobFinalizer } from "../../../api/jetjob/labels-annotations-and-names.ts";
import type { Millis } from "../../../lib/millis.ts";
import { hasUsedCluster, isJobOf, type JobLedger, knowsJob } from "../ledger/ledger.ts";
import { type JobContext, jobContext } from "../model/job-context.ts";
import type { JobObservation } from "../model/observation.ts";
import { clusterAcceptsJobs, clusterAvailable } from "./checks/cluster-available.ts";
import { deleteUnusedHelper } from "./clean-up.ts";
import { recordDeletionPolicy, retainState } from "./retention.ts";
import { awaitCopyPodTermination } from "./rollout/prepare.ts";
import { awaitArrival, pendingSubmission } from "./rollout/submit.ts";
import { act, done, inProgress, type JobStep, waitFor } from "./step/step.ts";
import { cancelJob } from "./stop-job.ts";

/**
 * Cancels the job and deletes its snapshot copies, or retains them, and then removes the finalizer. A cancellation
 * records no progress in the ledger, because the garbage collector may already have deleted it.
 */
export function planDeletion(observation: JobObservation, ledger: JobLedger): JobStep {
  const { metadata, spec } = observation.jetJob;
  if (!metadata.finalizers?.includes(jobFinalizer)) return done;
  const needsNoCluster = spec.deletionPolicy === "Orphan" || !hasUsedCluster(ledger);
  const isForcedOut = needsNoCluster && observation.rejectedRequests.length > 0;
  const policy = observation.ledger.kind === "ledger" && recordDeletionPolicy({ ...observation, ledger });
  if (policy && !isForcedOut) return policy;
  const release = act({ kind: "RemoveFinalizer" }, "removing the finalizer");
  if (needsNoCluster || clusterAcceptsJobs(observation)) return release;
  const blocker = clusterAvailable(observation);
  const context = jobContext(observation, ledger);
  if (blocker || !context) return blocker ? waitFor(blocker) : done;
  if (spec.deletionPolicy === "Retain") return observation.ledger.kind === "foreign" ? release : retainState(context);
  return (
    awaitClusterDeletion(context) ??
    cancelOwnJob(context) ??
    deleteUnusedHelper(context, {}) ??
    deleteCopy(context) ??
    act({ kind: "RemoveFinalizer", removesStamp: true }, "removing the stamp and the finalizer")
  );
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
  const copying = helpers.find(({ task, succeeded }) => task === "copy" && !succeeded);
  if (copying) return awaitCopyPodTermination(copying);
  const carriedOver = cluster.awaitingResubmission.filter(({ name }) => name === jetJob.metadata.name);
  const copies = [...(ledger.copies ?? []), ...carriedOver].map((copy) => copy.name);
  const own = [...copies, ...(ledger.namedSnapshots ?? []), ledger.snapshotRequest?.copy?.snapshot];
  const name = engine.snapshots?.find((snapshot) => own.includes(snapshot));
  return name === undefined ? undefined : act({ kind: "DeleteSnapshot", name }, `deleting the snapshot copy ${name}`);
}
