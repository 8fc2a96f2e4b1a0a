/** Turns the saved state of one job into an exported snapshot. No job is started or changed. */

import { join } from "node:path";
import type { Task } from "../../api/archive/task.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { findSnapshotSummary, readRegisteredSummary, registerExportedSnapshot } from "../cluster/exported-snapshots.ts";
import { exportedSnapshotMap } from "../cluster/select-archive-contents.ts";
import { isArchivedJournal } from "../format/journal-encoding.ts";
import type { ArchivedMap } from "../format/manifest.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import { loadMap } from "../restore/load-map.ts";
import { findByName, listJobs } from "./list-contents.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { RestorablePart } from "./restorable-part.ts";

const journalWarning =
  "If the job reads an event journal, its state has positions in the journal of the backed-up cluster. It misses events if they are not valid here.";

export async function jobPart(
  copy: LocalCopy,
  { name, target }: Pick<Task<"restore-one">, "name" | "target">,
): Promise<RestorablePart & { readonly summary: Buffer }> {
  const { state } = findByName(copy.manifest, "job", await listJobs(copy), name);
  // A job that is still on its initial snapshot has none either, so the transactions of a third job are never restored.
  if (!state)
    throw new Error(
      `the job "${name}" has no complete snapshot in this backup; a job takes snapshots only with a processing guarantee`,
    );
  await copy.fetch([state]);
  const summary = await readSummary(copy, state);
  const targetMap = exportedSnapshotMap(target);
  // A job may depend on a listed snapshot, so that one is only ever written over with the same entries.
  const removeUnlisted = async (maps: ClusterMaps) => {
    if (!(await readRegisteredSummary(maps, target)) && (await maps.size(targetMap)) > 0) await maps.remove(targetMap);
  };
  return {
    collections: [state],
    targetMap,
    summary,
    async check(maps) {
      const listed = await readRegisteredSummary(maps, target);
      if (listed && !listed.equals(summary))
        throw new Error(`the snapshot ${target} already holds another state; choose another name with --as`);
      return copy.manifest.maps.some(isArchivedJournal) ? [journalWarning] : [];
    },
    async write(maps, options) {
      await removeUnlisted(maps);
      await loadMap(maps, state, options, { name: targetMap });
      await registerExportedSnapshot(maps, target, summary);
      return [];
    },
    cleanUp: removeUnlisted,
  };
}

async function readSummary({ directory, manifest, digests }: LocalCopy, { name, files }: ArchivedMap): Promise<Buffer> {
  for (const file of files) {
    const expected = { ...file, nonce: manifest.generation.nonce, map: name };
    for await (using entries of readMapFile(join(directory, file.path), expected, digests)) {
      const summary = findSnapshotSummary(entries);
      if (summary) return summary;
    }
  }
  throw new Error("the job's snapshot lacks the entry that marks it as complete; choose another backup");
}
