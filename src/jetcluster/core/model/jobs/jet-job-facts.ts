/** What the cluster's planner knows about the JetJobs that name the cluster. */

import type { JetJob } from "../../../../api/jetjob/jet-job.ts";

export interface JetJobFacts {
  readonly name: string;
  /** `spec.jobName`. */
  readonly jobName?: string;
  readonly uid: string;
  readonly suspend: boolean;
  readonly deleting: boolean;
  /** The spec turns snapshots off, so the user expects the job to restart empty. */
  readonly declinesGuarantee?: true;
  /** The revision is from an operator that gave a stream no guarantee by default, so its next one gets it. */
  readonly predatesDefaultGuarantee?: true;
  /** The engine's ID of the current revision's job. */
  readonly jobId: string | undefined;
  /** The job IDs of the last revisions. A restore can bring one of these jobs back. */
  readonly revisionJobIds: readonly string[];
  readonly lockRequest: { readonly token: string; readonly since: string } | undefined;
  /** The job is to be replaced or canceled, or the JetJob's controller has not read the latest edit yet. */
  readonly mayBeOutdated?: true;
  /** The JetJob has work to do, which waits for the end of the cluster's operation. */
  readonly awaitsOperation?: true;
  /** The job is to be suspended or resumed before the next member leaves. */
  readonly awaitsTurn?: true;
  /** A stage has been dropping all its events as late. */
  readonly dropsAllEvents?: true;
  /** When `spec.startFrom` last set the job's state. */
  readonly stateReplacedAt?: string;
  /** The maps that the JetJob is about to load or has not finished, and the ID of their copy. */
  readonly load?: { readonly maps: readonly string[]; readonly copy: string };
}

export type JetJobsFacts =
  /** `retainedJobIds` has the jobs that deleted JetJobs have left for their successors. */
  | { readonly known: true; readonly jobs: readonly JetJobFacts[]; readonly retainedJobIds?: readonly string[] }
  /**
   * `loading` is true for a short time after the operator has started. After that, the CRD or the permission to read
   * JetJobs is assumed to be missing.
   */
  | { readonly known: false; readonly loading: boolean };

/** Returns the engine's name for the job of a JetJob, or of the holder of the lock. */
export const engineNameOf = ({ name, jobName }: { readonly name: string; readonly jobName?: string | undefined }) =>
  jobName ?? name;

export function jetJobFacts({ metadata, spec, status }: JetJob): JetJobFacts {
  const reason = status?.blockedBy?.[0]?.check ?? "";
  const isCanceled = metadata.deletionTimestamp !== undefined && spec.deletionPolicy === "Cancel";
  const isEdited = status?.revisionPending === true || status?.observedGeneration !== metadata.generation;
  return {
    name: metadata.name,
    ...(spec.jobName !== undefined && { jobName: spec.jobName }),
    uid: metadata.uid,
    suspend:
      spec.suspend || (metadata.deletionTimestamp !== undefined && (spec.deletionPolicy ?? "Retain") === "Retain"),
    deleting: metadata.deletionTimestamp !== undefined,
    ...(spec.config?.processingGuarantee === "None" && { declinesGuarantee: true }),
    jobId: status?.jobId,
    revisionJobIds: (status?.revisions ?? []).map(({ jobId }) => jobId),
    lockRequest: status?.lockRequest,
    ...((metadata.deletionTimestamp === undefined ? isEdited : isCanceled) && { mayBeOutdated: true }),
    ...(["ClusterBusy", "AwaitingTurn", "JobFailed"].includes(reason) && { awaitsOperation: true }),
    ...(reason === "AwaitingTurn" && { awaitsTurn: true }),
    ...(status?.blockedBy?.some(({ check }) => check === "WatermarkInFuture") && { dropsAllEvents: true }),
    ...(status?.stateReplacedAt !== undefined && { stateReplacedAt: status.stateReplacedAt }),
    ...(status?.unfinishedMaps && { load: { maps: status.unfinishedMaps, copy: status.startFrom?.copy ?? "" } }),
  };
}
