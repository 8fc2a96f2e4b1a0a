/** Checks the jobs of the target cluster during a restore, and waits for the master to load the restored jobs. */

import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Job } from "../../engine/jobs/client.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import type { ClusterMaps, RawEntry } from "../../engine/maps/client.ts";
import { liveJobs, type OpenCluster } from "../cluster/connection.ts";
import { decodeExecutionRecords, decodeJobIds } from "../cluster/decode-job-records.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import { executionRecordsMap, recordsMap } from "../cluster/select-archive-contents.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import type { VerifiedGeneration } from "../volume/verified-generations.ts";

import type { LoadOptions } from "./load-options.ts";

const emptyClusterRemedy = "restore into a cluster that no job has been submitted to";
const restoreAgainRemedy =
  "set suspend to true and then to false to restart from the archive; the job's progress since then is lost";

/**
 * Checks that the cluster has no jobs or job records, except for unchanged ones that an earlier restore of this archive
 * left behind.
 * @throws ArchiveRefusedError
 */
export async function requireOnlyArchivedJobs(cluster: OpenCluster, options: LoadOptions): Promise<void> {
  const { jobs } = options.generation.manifest;
  const archivedIds = new Set(jobs.map(({ id }) => id));
  for (const job of await liveJobs(cluster)) requireSuspendedArchivedJob(job, archivedIds);
  for (const id of decodeJobIds(await readAllEntries(cluster.maps, recordsMap))) {
    if (!archivedIds.has(id))
      throw new ArchiveRefusedError("OtherJobs", `the cluster already has a record of job ${id}`, emptyClusterRemedy);
  }
  const existing = decodeExecutionRecords(await readAllEntries(cluster.maps, executionRecordsMap));
  if (existing.size === 0) return;
  const archived = decodeExecutionRecords(await readArchivedEntries(options.generation, executionRecordsMap));
  for (const [id, { snapshot }] of existing) {
    const before = archived.get(id);
    if (!before)
      throw new ArchiveRefusedError(
        "OtherJobs",
        `the cluster already has an execution record of job ${id}`,
        emptyClusterRemedy,
      );
    if (snapshot?.id === before.snapshot?.id) continue;
    const observed = `job ${id} has snapshot ${snapshot?.id ?? "none"} here and ${before.snapshot?.id ?? "none"} in the archive`;
    throw new ArchiveRefusedError("JobWentOn", observed, restoreAgainRemedy);
  }
}

/**
 * Checks that the cluster has no jobs at all, whatever their names. The archive's jobs must be submitted only after the
 * restore.
 * @throws ArchiveRefusedError
 */
export async function requireNoJobs(cluster: OpenCluster): Promise<void> {
  for (const job of await liveJobs(cluster)) requireSuspendedArchivedJob(job, new Set());
}

function requireSuspendedArchivedJob({ id, name, status, light }: Job, archivedIds: ReadonlySet<JobId>): void {
  if (light || !archivedIds.has(id)) {
    throw new ArchiveRefusedError(
      "OtherJobs",
      `the cluster already has job ${name ?? id}, which is ${status}`,
      emptyClusterRemedy,
    );
  }
  if (status !== "SUSPENDED") {
    throw new ArchiveRefusedError("JobWentOn", `job ${name ?? id} is ${status}, not SUSPENDED`, restoreAgainRemedy);
  }
}

export async function readAllEntries(maps: ClusterMaps, name: string): Promise<RawEntry[]> {
  const reader = maps.reader(name);
  const entries: RawEntry[] = [];
  if ((await maps.size(name)) === 0) return entries;
  for (let partition = 0; partition < maps.partitionCount; partition++) {
    for await (const batch of reader.partition(partition)) entries.push(...batch);
  }
  return entries;
}

/**
 * Reads all archived entries of a small map into memory.
 * @throws ArchiveError
 */
export async function readArchivedEntries(generation: VerifiedGeneration, name: string): Promise<RawEntry[]> {
  const { directory, manifest, digests } = generation;
  const entries: RawEntry[] = [];
  for (const map of manifest.maps.filter((each) => each.name === name)) {
    for (const file of map.files) {
      const expected = { nonce: manifest.generation.nonce, map: name, ...file };
      for await (const batch of readMapFile(join(directory, file.path), expected, digests)) entries.push(...batch);
    }
  }
  return entries;
}

const jobLoadTimeoutMillis = 60_000;
const pollMillis = 250;

/**
 * Waits until the master lists exactly these jobs, all of them suspended. The master scans for records only every few
 * seconds, so it is notified of each job first.
 * @throws ArchiveRefusedError if it lists another job, or does not list these within a minute
 */
export async function waitForRestoredJobs(cluster: OpenCluster, ids: readonly JobId[]): Promise<void> {
  const deadline = performance.now() + jobLoadTimeoutMillis;
  if (ids.length > 0) await cluster.maps.joinJobs(ids);
  for (;;) {
    const listed = await tryListJobs(cluster);
    const waiting = listed ? notSuspended(listed, ids) : ids;
    if (listed && waiting.length === 0) return;
    if (performance.now() > deadline) {
      const observed = `${waiting.length} of ${ids.length} jobs are not SUSPENDED, the first is ${waiting[0]}`;
      throw new ArchiveRefusedError("NotTakenOver", observed, "check the master's log, and repeat the restore");
    }
    await pause(pollMillis, undefined, { signal: cluster.signal });
  }
}

/**
 * Returns undefined if all members are present but no job list is returned, as happens right after the master dies.
 * @throws the same errors as `ClusterMaps.readView` if members are missing
 */
async function tryListJobs(cluster: OpenCluster): Promise<readonly Job[] | undefined> {
  try {
    return await liveJobs(cluster);
  } catch {
    await cluster.maps.readView();
    return undefined;
  }
}

/**
 * Returns the given jobs that are not listed as SUSPENDED.
 * @throws ArchiveRefusedError if any other job is listed
 */
function notSuspended(listed: readonly Job[], ids: readonly JobId[]): JobId[] {
  const other = listed.find(({ id }) => !ids.includes(id));
  if (other)
    throw new ArchiveRefusedError(
      "OtherJobs",
      `the cluster already has job ${other.name ?? other.id}`,
      emptyClusterRemedy,
    );
  const suspended = new Set(listed.filter(({ status }) => status === "SUSPENDED").map(({ id }) => id));
  return ids.filter((id) => !suspended.has(id));
}
