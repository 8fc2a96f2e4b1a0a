import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import type { DesiredContext } from "../../../jetcluster/core/desired/desired-state-inputs.ts";
import type { Imported } from "../ledger/rollout-record.ts";
import type { Program } from "../model/program.ts";

/** What every helper pod of a JetJob is built from. */
export interface HelperContext {
  readonly job: JetJob;
  /** The job's cluster. Its `engine` is the version that the members run. */
  readonly cluster: DesiredContext;
  /** The Hazelcast cluster name that the members use. */
  readonly clusterName: string;
}

/** Runs the program without starting a job, and leaves the result in the cluster's staging map. */
export interface PrepareTask {
  readonly task: "prepare";
  readonly attempt: number;
  /** For a rollback, `jar.sha256` is the checksum of the jar that the revision ran with. */
  readonly program: Program;
  /** The pod connects to the members, but waits for the effect `BeginPreparation` before it runs the program. */
  readonly isStandby?: true;
  readonly uploadLimit?: UploadLimit | undefined;
}

export interface UploadLimit {
  /** The heap that the upload may take in one member. */
  readonly roomBytes: number;
  /** The share of a map's entries that each member holds, including partition backups. */
  readonly share: number;
}

/** Waits until the job is suspended, and copies its last snapshot to an exported snapshot. */
export interface CopyTask {
  readonly task: "copy";
  readonly attempt: number;
  readonly jobId: string;
  /** The name of the exported snapshot. */
  readonly snapshot: string;
  /** With `Latest`, the pod does not wait for a suspension. */
  readonly from?: "Latest";
}

/** Suspends a job that hangs in its termination, provided that its last snapshot is still this one. */
export interface ForceTask {
  readonly task: "force";
  readonly jobId: string;
  readonly snapshotId: number | undefined;
}

/** `import` writes the job's state from a copy to an exported snapshot and checks the maps. `load` writes the maps. */
export interface ImportTask {
  readonly task: "import" | "load";
  readonly attempt: number;
  readonly imported: Imported;
  readonly clusterId: string;
}

export type HelperRequest = PrepareTask | CopyTask | ForceTask | ImportTask;

/** The key under which a helper reports in the staging map. The UID separates JetJobs that had the same name. */
export function stagingKey({ metadata }: JetJob, attempt: number): string {
  return `${metadata.uid}/${attempt}`;
}
