/** `spec.startFrom.copy` is a start from an exported snapshot that a helper first makes from the copy. */

import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { importedSnapshotPrefix } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { detachedSnapshotName } from "../../../hazelcast/detached-snapshots.ts";
import { contentHash } from "../../../lib/hash.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import type { Imported } from "../ledger/rollout-record.ts";
import type { JobContext } from "./job-context.ts";

/** Each value of the field has its own snapshot, so a correction begins a new rollout. */
export function importedSnapshotName({ metadata, spec: { startFrom } }: JetJob): string | undefined {
  if (!startFrom?.copy) return undefined;
  const name = `${importedSnapshotPrefix(metadata.name)}${contentHash(startFrom).slice(0, 8)}`;
  return startFrom.copy.original === "Running" ? detachedSnapshotName(name) : name;
}

export function isImportedSnapshot({ metadata }: JetJob, name: string): boolean {
  return name.startsWith(importedSnapshotPrefix(metadata.name));
}

/** Returns the request that the rollout applies. A rollback can start from the same snapshot, but imports nothing. */
export function importOfRollout({ rollout, imported }: Pick<JobLedger, "rollout" | "imported">): Imported | undefined {
  if (!imported || rollout?.startFrom !== imported.startFrom) return undefined;
  return rollout.start.kind === "Snapshot" && rollout.start.name === imported.snapshot ? imported : undefined;
}

/** Returns the maps that a load under this JetJob's name has left incomplete, and that its ledger cannot know of. */
export function inheritedLoads({ jetJob: { metadata }, ledger, cluster }: JobContext): string[] {
  return (cluster.unfinishedLoads ?? [])
    .filter(({ name, uid }) => name === metadata.name && (uid !== metadata.uid || !ledger.imported))
    .map(({ map }) => map);
}
