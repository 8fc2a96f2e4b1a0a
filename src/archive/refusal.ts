import type { JobId } from "../engine/job-id.ts";

/** Why a save or a restore did not begin, or stopped: something about the cluster that trying again at once cannot change. */
export class ArchiveRefusedError extends Error {
  /** One word, by which docs/troubleshooting.md explains it. */
  readonly reason: RefusalReason;
  readonly remedy: string;
  /** The job that it is about, where it is about one. */
  readonly job: JobId | undefined;

  constructor(reason: RefusalReason, observed: string, remedy: string, job?: JobId) {
    super(`${observed}; ${remedy}`);
    this.name = "ArchiveRefusedError";
    this.reason = reason;
    this.remedy = remedy;
    this.job = job;
  }
}

export type RefusalReason =
  | "ClusterState"
  | "ClusterChanged"
  | "ContentChanged"
  | "ClientsConnected"
  | "JobNotSuspended"
  | "JobNotNoted"
  | "JobRecordsIncomplete"
  | "SnapshotIncomplete"
  | "SameCluster"
  | "OtherCluster"
  | "NoMembers"
  | "EngineVersion"
  | "MapStoreAdded"
  | "OtherJobs"
  | "JobWentOn"
  | "NotTakenOver"
  | "NotAllWritten"
  | "TooSmall"
  | "DataNotRestorable"
  | "UnwrittenEntries";
