import type { NewerSearchTask } from "../arguments.ts";

export interface CopyOrigin {
  /** The UID of the JetCluster that made the copy. */
  readonly writer: string;
  readonly clusterId: string;
  /** When the copy began, in milliseconds since the epoch. */
  readonly at: number;
  readonly doubtful: boolean;
  /** The bucket has marked it, possibly after the ledger was exported. */
  readonly abandoned: boolean;
  readonly kind: "Archive" | "UploadedBackup" | "LocalBackup";
}

/** Explains why only the user may choose a copy, although it is newer than the recorded one. */
export function whyCopyIsSkipped({ writers, after, clusterId }: NewerSearchTask, copy: CopyOrigin): string | undefined {
  if (!writers.includes(copy.writer)) return `was made by another JetCluster (UID ${copy.writer})`;
  if (copy.doubtful) return "may have been made after a loss";
  if (copy.abandoned) return "was discarded by a restore";
  if (after === undefined) return "may have been made after a loss or during a rollout, or discarded by a restore";
  if (copy.at <= after) return "was discarded by a restore, or made during a change of the cluster";
  // A manual backup of an empty or partly restored cluster stays on the volume, and looks like any other there.
  return copy.kind === "LocalBackup" && copy.clusterId !== clusterId
    ? "is of other members and was not uploaded"
    : undefined;
}
