import type { MemberTarget } from "../jobs/client.ts";
import type { JobId } from "../jobs/job-id.ts";
import type { Answer } from "../known-or-unknown.ts";
import type { JarSubmission } from "./staged-entries.ts";
import type { CopyReport, ImportReport, PreparationReport } from "./staging-reports.ts";
import type { JarRemoval } from "./stored-jars.ts";

/** A job's own snapshot, or an exported one. */
export type SnapshotLocation = { readonly jobId: JobId; readonly dataMapIndex: number } | { readonly exported: string };

export interface SqlSubmission {
  readonly name: string;
  readonly statement: string;
  /** Letters, digits, `-` and `/` that identify this submission. The job list reports it as `Job.marker`. */
  readonly marker: string;
  readonly guarantee: PreparationReport["guarantee"];
  readonly splitBrainProtection: boolean;
  readonly snapshotIntervalMillis: number;
  readonly snapshot: string | undefined;
}

/**
 * Submits, cancels and inspects the jobs that the operator manages. Like `EngineJobs`, no method throws, and an unknown
 * result does not mean that the request had no effect.
 */
export interface JobDeployer {
  /** Lets the standby preparation pod with this key run its program, with these additional arguments. */
  begin(target: MemberTarget, key: string, args: readonly string[], signal: AbortSignal): Promise<Answer<"Done">>;
  /** A known `undefined` means that there is no report, because none was written or it has expired. */
  preparation(target: MemberTarget, key: string, signal: AbortSignal): Promise<Answer<PreparationReport | undefined>>;
  copy(target: MemberTarget, key: string, signal: AbortSignal): Promise<Answer<CopyReport | undefined>>;
  imported(target: MemberTarget, key: string, signal: AbortSignal): Promise<Answer<ImportReport | undefined>>;
  /** Removes a helper's entries from the staging map, and the jar that it uploaded unless that was submitted. */
  discard(target: MemberTarget, key: string, signal: AbortSignal): Promise<Answer<"Done">>;
  /** Reads the stamp of the JetJob with this name. */
  stamp(target: MemberTarget, name: string, signal: AbortSignal): Promise<Answer<string | undefined>>;
  /** Replaces that stamp, or removes it if `stamp` is undefined. */
  writeStamp(
    target: MemberTarget,
    name: string,
    stamp: string | undefined,
    signal: AbortSignal,
  ): Promise<Answer<"Done">>;
  /** Removes jars that `kubectl jet submit` has stored. */
  removeJars(target: MemberTarget, removal: JarRemoval, signal: AbortSignal): Promise<Answer<"Done">>;
  /** Lists the vertices that have state in a snapshot. */
  statefulVertices(target: MemberTarget, of: SnapshotLocation, signal: AbortSignal): Promise<Answer<readonly string[]>>;
  /**
   * Sends the submission exactly once. Never call it twice with one ID: the engine rejects the second request, and then
   * deletes the record and the jar of the job that is running.
   */
  submitJar(target: MemberTarget, submission: JarSubmission, signal: AbortSignal): Promise<Answer<"Done">>;
  submitSql(target: MemberTarget, submission: SqlSubmission, signal: AbortSignal): Promise<Answer<"Done">>;
  /** Requests that a RUNNING job be suspended without a final snapshot. */
  suspendForcefully(target: MemberTarget, id: JobId, signal: AbortSignal): Promise<Answer<"Asked">>;
  /** Requests that a job be canceled, in any status. The engine then deletes its snapshots. */
  cancel(target: MemberTarget, id: JobId, signal: AbortSignal): Promise<Answer<"Asked">>;
  /**
   * Returns whether a job that is listed as ended still holds its name. The master frees the name a moment later, and
   * rejects a submission until then. Never call it for another job, because it asks by requesting a suspension.
   */
  holdsName(target: MemberTarget, endedJob: JobId, signal: AbortSignal): Promise<Answer<boolean>>;
  /** Deletes an exported snapshot and its entry in the engine's list. It succeeds if neither exists. */
  deleteSnapshot(target: MemberTarget, name: string, signal: AbortSignal): Promise<Answer<"Done">>;
}
