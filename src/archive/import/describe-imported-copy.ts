/** Collects what the operator checks and reports about the copy of a job. */

import { join } from "node:path";
import * as z from "zod";
import type { Task } from "../../api/archive/task.ts";
import { parseStoredJson } from "../../api/common/parse-stored-json.ts";
import { jobStampsMap } from "../../engine/deploy/job-stamps.ts";
import { objectReader, serializeString } from "../../engine/protocol/hazelcast-serialization.ts";
import { type ImportedCopy, stateWriterSchema } from "../../hazelcast/imported-copy.ts";
import { isArchivedJournal } from "../format/journal-encoding.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import { findByName, listMaps } from "../partial/list-contents.ts";
import type { LocalCopy } from "../partial/local-copy.ts";

export async function describeImportedCopy(
  copy: LocalCopy,
  { id, digest }: Pick<ImportedCopy, "id" | "digest">,
  task: Task<"import">,
): Promise<ImportedCopy> {
  const { manifest } = copy;
  const { cluster, live, createdAt } = manifest;
  const jobs = manifest.jobs.map((job) => ({ ...job, name: job.name ?? job.id }));
  const job = findByName(manifest, "job", jobs, task.job);
  const stamped = task.writes === "State" ? parseStoredJson(stamp, await readStamp(copy, task.job))?.job : undefined;
  return {
    ...{ id, digest, clusterUid: cluster.uid },
    copiedAt: live?.since ?? createdAt,
    snapshotAt: job.snapshotAt ?? createdAt,
    wasRunning: live !== undefined && job.statusBefore !== "SUSPENDED",
    hasJournals: manifest.maps.some(isArchivedJournal),
    maps: task.maps.map(({ name }) => ({
      name,
      entries: findByName(manifest, "map", listMaps(manifest), name).entries,
    })),
    ...(stamped?.id === job.id && { writer: stamped.revision }),
  };
}

/** These fields are the same in every version of a JetJob's stamp. */
const stamp = z.object({ job: z.object({ id: z.string(), revision: stateWriterSchema }) });

/** The entries are streamed, because the map also holds uploaded JARs. */
async function readStamp(copy: LocalCopy, jobName: string): Promise<string | undefined> {
  const stamps = copy.manifest.maps.filter(({ name }) => name === jobStampsMap);
  const wanted = serializeString(`job:${jobName}`);
  await copy.fetch(stamps);
  for (const file of stamps.flatMap(({ files }) => files)) {
    const expected = { ...file, nonce: copy.manifest.generation.nonce, map: jobStampsMap };
    for await (using entries of readMapFile(join(copy.directory, file.path), expected, copy.digests)) {
      for (const { key, value } of entries) if (key.equals(wanted)) return objectReader(value).textObject();
    }
  }
  return undefined;
}
