/** Turns the engine's job list, job configurations and execution records into the job facts of an observation. */

import type { LostRecords } from "../../../api/common/lost-records.ts";
import type { EngineJobs, Job, JobDetails, JobList } from "../../../engine/jobs/client.ts";
import type { ExecutionRecord } from "../../../engine/jobs/job-config-and-record-codec.ts";
import { unknown } from "../../../engine/known-or-unknown.ts";
import { hasEnded } from "../../../hazelcast/job-status.ts";
import { describeFutureRecords, describeLostOutput, summarizeLines } from "../../../hazelcast/kafka/kafka-records.ts";
import { snapshotsOverdueSince } from "../../../hazelcast/overdue-snapshots.ts";
import type {
  JobFacts,
  JobsFacts,
  SnapshotCompleteness,
  SnapshotFacts,
} from "../../core/model/jobs/engine-job-facts.ts";
import type {
  SnapshotCheckRequest,
  SnapshotCluster,
  SnapshotSource,
  SnapshotState,
} from "./check-snapshot-completeness.ts";

export interface JobDetailSources {
  readonly jobs: Pick<EngineJobs, "details">;
  readonly snapshots: SnapshotSource;
  readonly state: SnapshotState;
  /** Returns milliseconds since the epoch. */
  readonly wallClock: () => number;
}

/**
 * Reads the details of the unfinished jobs in a list that a second list has confirmed, and starts the snapshot checks
 * that are due.
 */
export async function readJobFacts(
  { jobs, snapshots, state, wallClock }: JobDetailSources,
  cluster: SnapshotCluster,
  list: JobList,
  signal: AbortSignal,
): Promise<JobsFacts> {
  const kept = list.jobs.filter((job) => !job.light);
  const active = kept.filter((job) => !hasEnded(job));
  const details =
    active.length > 0
      ? await jobs.details(
          cluster.target,
          active.map((job) => job.id),
          signal,
        )
      : undefined;
  if (details && !details.known) return { known: false, reason: details.reason };
  const snapshotRequests = active.map((job) => buildSnapshotRequest(job, details?.value.get(job.id)));
  const found = snapshots.observe(state, cluster, snapshotRequests);
  return {
    known: true,
    clusterId: list.clusterId,
    jobs: kept.map((job) => buildJobFacts(job, details?.value.get(job.id), found.get(job.id), wallClock())),
  };
}

export function unconfirmedJobFacts({ clusterId, jobs }: JobList): JobsFacts {
  const active = jobs.filter((job) => !job.light && !hasEnded(job)).map(({ id, status }) => ({ id, status }));
  const reason = "the list of jobs was read only once so far";
  return { known: false, reason, unconfirmed: { clusterId, jobs: active } };
}

function buildSnapshotRequest({ id, status }: Job, details: JobDetails | undefined): SnapshotCheckRequest {
  const config = knownJobConfig(details);
  return {
    id,
    running: status === "RUNNING",
    keepsState: config && config.guarantee !== "NONE",
    intervalMillis: config?.snapshotIntervalMillis,
    record: details?.record ?? unknown("NoAnswer", "not requested"),
  };
}

function knownJobConfig(details: JobDetails | undefined) {
  return details?.config.known ? details.config.value : undefined;
}

/**
 * Infers job settings from the execution record if the job's configuration is unreadable. Only members can read a
 * configuration written by a user's serializer (`override-java-serialization`). The record reveals two settings: only
 * jobs with split-brain protection need a quorum, and only jobs that keep their state have a snapshot.
 */
function inferSettingsFromRecord({ config, record }: JobDetails): Pick<JobFacts, "protected" | "keepsState"> {
  const isUnreadable = !config.known && config.why === "Malformed";
  if (!isUnreadable || !record.known || !record.value) return { protected: undefined, keepsState: undefined };
  const { quorumSize, snapshot } = record.value;
  return { protected: quorumSize > 0, keepsState: snapshot ? true : undefined };
}

function buildJobFacts(
  job: Job,
  details: JobDetails | undefined,
  completeness: SnapshotCompleteness | undefined,
  now: number,
): JobFacts {
  const config = knownJobConfig(details);
  const record = details?.record.known ? details.record.value : undefined;
  // The execution record was read after the job list, so it may show a suspension that the list does not show yet.
  const suspension = job.suspension ?? record?.suspension;
  const lostRecords = details ? listLostRecords(details) : [];
  const futureRecords = describeFutureRecords(details?.kafka, now);
  return {
    id: job.id,
    name: job.name,
    status: job.status,
    ...(details && !config
      ? inferSettingsFromRecord(details)
      : { protected: config?.splitBrainProtection, keepsState: config && config.guarantee !== "NONE" }),
    quorum: record?.quorumSize,
    suspension: suspension && (suspension.by === "User" ? "" : suspension.cause),
    failure: job.failure,
    ...(job.statement !== undefined && { statement: job.statement }),
    autoScaling: config?.autoScaling,
    snapshotInterval: config?.snapshotIntervalMillis,
    snapshot: lastSnapshotFacts(record),
    submittedAt: job.submittedAt,
    recordedAt: record?.timestamp,
    snapshotsOverdueSince: snapshotsOverdueSince(job, config, record, now),
    ...(lostRecords.length > 0 && { lostRecords }),
    ...(futureRecords !== undefined && { futureRecords }),
    lastActive: undefined,
    completeness: completeness ?? { kind: "Small", chunks: 0 },
  };
}

function listLostRecords({ lostEvents, kafka = {} }: JobDetails): LostRecords[] {
  const { lostInput } = kafka;
  const aborted = describeLostOutput(kafka);
  return [
    ...(lostInput ? [{ reason: "InputLost", extent: summarizeLines(lostInput.lines, 4) } as const] : []),
    ...(aborted ? [{ reason: "OutputLost", extent: aborted } as const] : []),
    ...(lostEvents ? [{ reason: "JournalOverflowed", extent: String(lostEvents) } as const] : []),
  ];
}

function lastSnapshotFacts(record: ExecutionRecord | undefined): SnapshotFacts | undefined {
  const stats = record?.snapshot?.stats;
  return stats && { id: stats.snapshotId, startedAt: stats.startedAt, endedAt: stats.endedAt };
}
