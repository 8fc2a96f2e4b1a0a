/** Reads the jobs of a quiesced cluster, and checks that their records and snapshots were copied completely. */

import type { Job, JobDetails } from "../../engine/jobs/client.ts";
import type { ExecutionRecord, JobConfig } from "../../engine/jobs/job-config-and-record-codec.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import type { Answer } from "../../engine/known-or-unknown.ts";
import { liveJobs, type OpenCluster, unwrap } from "../cluster/connection.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import {
  executionRecordsMap,
  exportedSnapshotMap,
  isExportedSnapshot,
  type OmittedItem,
  recordsMap,
  snapshotMap,
} from "../cluster/select-archive-contents.ts";
import type { ArchivedJob } from "../format/manifest.ts";

/** A job and its status when the save first observed it. */
export interface RecordedJob {
  readonly id: JobId;
  /** The engine's job status, such as RUNNING or SUSPENDED. */
  readonly status: string;
}

export interface SavedJob {
  readonly archived: ArchivedJob;
  readonly record: ExecutionRecord;
  /** The job is not suspended and was declared as stuck. See src/archive/save/save-stuck-jobs.ts. */
  readonly busy: boolean;
}

const resubmitRemedy = "if it fails again, cancel the job, whose state is lost, and submit it again";
const noJobChangesRemedy = "do not submit or resume jobs during a stop";

/**
 * Returns the cluster's jobs. Each of them must have been recorded earlier and must be suspended.
 * @param busy the stuck jobs, which need not be suspended
 * @param leftOut the jobs that are not saved
 * @throws ArchiveRefusedError
 */
export async function readJobsToSave(
  cluster: OpenCluster,
  recordedJobs: readonly RecordedJob[],
  busy: readonly JobId[],
  leftOut: ReadonlySet<JobId> = new Set(),
): Promise<SavedJob[]> {
  const listed = (await liveJobs(cluster)).filter(({ id, light }) => !light && !leftOut.has(id));
  for (const { id, name, status } of listed) {
    if (status === "SUSPENDED" || busy.includes(id)) continue;
    throw new ArchiveRefusedError(
      "JobNotSuspended",
      `job ${name ?? id} is ${status}, not SUSPENDED`,
      noJobChangesRemedy,
    );
  }
  const before = new Map(recordedJobs.map(({ id, status }) => [id, status]));
  const details = await fetchJobDetails(
    cluster,
    listed.map(({ id }) => id),
  );
  return listed.map((job) => {
    const { config, record } = details.get(job.id) ?? {};
    if (!config || !record) throw new Error(`job ${job.id}: no details`);
    const known = unwrap(record, `record of job ${job.id}`);
    const isProtected = hasSplitBrainProtection(config, known, job.id);
    return toSavedJob(job, { record: known, isProtected, statusBefore: before.get(job.id) });
  });
}

async function fetchJobDetails(
  { access, jobs, signal }: OpenCluster,
  ids: readonly JobId[],
): Promise<ReadonlyMap<JobId, JobDetails>> {
  const [address] = access.members;
  if (!address) return new Map();
  const target = { address, clusterName: access.clusterName };
  return unwrap(await jobs.details(target, ids, signal), "details of the jobs");
}

/** Returns the current execution records of the jobs. Jobs that have ended are omitted. */
export async function fetchExecutionRecords(
  cluster: OpenCluster,
  ids: readonly JobId[],
): Promise<ReadonlyMap<JobId, ExecutionRecord>> {
  const details = await fetchJobDetails(cluster, ids);
  return new Map(
    [...details].flatMap(([id, { record }]) => {
      const found = unwrap(record, `record of job ${id}`);
      return found ? [[id, found]] : [];
    }),
  );
}

/**
 * Determines whether a job has split-brain protection. Only members can read a job configuration that a custom
 * serializer wrote (`override-java-serialization`). In that case the execution record decides, because an unprotected
 * job has no quorum.
 */
function hasSplitBrainProtection(config: Answer<JobConfig>, record: ExecutionRecord | undefined, id: JobId): boolean {
  if (!config.known && config.why === "Malformed") return (record?.quorumSize ?? 0) > 0;
  return unwrap(config, `configuration of job ${id}`).splitBrainProtection;
}

interface JobObservation {
  readonly record: ExecutionRecord | undefined;
  readonly isProtected: boolean;
  readonly statusBefore: string | undefined;
}

function toSavedJob({ id, name, status }: Job, { record, isProtected, statusBefore }: JobObservation): SavedJob {
  if (statusBefore === undefined) {
    throw new ArchiveRefusedError(
      "JobNotNoted",
      `job ${name ?? id} appeared after the job list was recorded`,
      noJobChangesRemedy,
    );
  }
  if (!record) {
    const observed = `job ${name ?? id} has no execution record, so it would start without state after a restore`;
    throw new ArchiveRefusedError("JobRecordsIncomplete", observed, resubmitRemedy, id);
  }
  const { quorumSize: quorum } = record;
  const named = name === undefined ? {} : { name };
  const archived = { id, ...named, statusBefore, protected: isProtected, quorum };
  return { record, busy: status !== "SUSPENDED", archived };
}

/** Lists the light jobs (jobs without records or snapshots, such as queries), which cannot be archived. */
export async function lightJobs(cluster: OpenCluster): Promise<OmittedItem[]> {
  const light = (await liveJobs(cluster)).filter((job) => job.light);
  const reason = "the engine keeps neither a record nor snapshots of it";
  return light.map(({ id, name }) => ({ name: name ?? id, kind: "light job", reason }));
}

/** Looks up what was copied, by map name. */
export interface CopiedMaps {
  entries(map: string): number;
  /** Returns the keys of one of the engine's job record maps. */
  jobIds(map: string): ReadonlySet<JobId>;
}

/**
 * Checks that the copy has the job record and the execution record of every listed job, and no job record of any other
 * job.
 * @throws ArchiveRefusedError
 */
export function checkJobRecords(jobs: readonly SavedJob[], copied: CopiedMaps): void {
  const records = copied.jobIds(recordsMap);
  const executionRecords = copied.jobIds(executionRecordsMap);
  for (const { archived } of jobs) {
    const { id, name = id } = archived;
    if (!records.has(id) || !executionRecords.has(id)) {
      throw new ArchiveRefusedError(
        "JobRecordsIncomplete",
        `a record of job ${name} is missing in the copy`,
        resubmitRemedy,
        id,
      );
    }
  }
  const listed = new Set(jobs.map(({ archived }) => archived.id));
  const unlisted = [...records].find((id) => !listed.has(id));
  if (unlisted !== undefined) {
    const observed = `the cluster has records of ${records.size} jobs and lists ${jobs.length}`;
    const remedy = "if it fails again, check the members' logs";
    throw new ArchiveRefusedError("JobRecordsIncomplete", observed, remedy, unlisted);
  }
}

/**
 * Returns the jobs whose last snapshot lacks chunks. The engine does not start such jobs.
 * @param needed with `Whole`, a damaged snapshot fails the save. That value is used while the snapshot can still be
 * repaired or the job canceled. With `Any`, the save continues, so that the other jobs are saved.
 * @throws ArchiveRefusedError
 */
export function damagedSnapshots(
  jobs: readonly SavedJob[],
  copied: CopiedMaps,
  needed: "Whole" | "Any",
): OmittedItem[] {
  return jobs.flatMap(({ archived: { id, name = id }, record }) => {
    const reason = describeSnapshotDamage(name, id, record, copied);
    if (reason === undefined) return [];
    if (needed === "Whole") throw new ArchiveRefusedError("SnapshotIncomplete", reason, resubmitRemedy, id);
    return [{ name, kind: "entries of a job's snapshot", reason }];
  });
}

/** Returns the name of the map that holds a job's last snapshot, or undefined if there is no snapshot. */
export function lastSnapshotMap(id: JobId, { snapshot, exportedSnapshotName }: ExecutionRecord): string | undefined {
  if (!snapshot) return undefined;
  return exportedSnapshotName === undefined
    ? snapshotMap(id, snapshot.dataMapIndex)
    : toExportedMapName(exportedSnapshotName);
}

/**
 * Describes the damage to a copied snapshot, if any. A complete snapshot map has one entry for each chunk and one that
 * marks it as complete.
 */
export function describeSnapshotDamage(
  name: string,
  id: JobId,
  record: ExecutionRecord,
  copied: Pick<CopiedMaps, "entries">,
): string | undefined {
  const { snapshot } = record;
  const map = lastSnapshotMap(id, record);
  if (!snapshot?.stats || map === undefined) return undefined;
  const needed = snapshot.stats.chunks + 1;
  const found = copied.entries(map);
  if (found === needed) return undefined;
  return `snapshot ${snapshot.id} of job ${name} has ${needed} entries by its record, and ${found} in the copy`;
}

/** Hazelcast 5.x records the name of the snapshot, and 4.x records the name of its map. */
function toExportedMapName(name: string): string {
  return isExportedSnapshot(name) ? name : exportedSnapshotMap(name);
}
