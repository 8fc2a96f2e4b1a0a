import type { MemberTarget } from "../../../engine/jobs/client.ts";
import { detectBlockedJobs } from "../../../engine/jobs/detect-blocked-jobs.ts";
import { hasEnded, knownJobs } from "../../../hazelcast/job-status.ts";
import type { EngineFacts } from "../../core/model/observation.ts";
import type { JobControllerDependencies } from "../dependencies.ts";
import type { JobState } from "../per-job-state.ts";

interface WatchRequest {
  readonly state: JobState;
  readonly target: MemberTarget;
  readonly signal: AbortSignal;
}

/** Adds to the unfinished job whether its snapshot is late or blocked. */
export async function withSnapshotDelay(
  { engine, clock }: JobControllerDependencies,
  { state, target, signal }: WatchRequest,
  facts: EngineFacts,
): Promise<EngineFacts> {
  const active = knownJobs(facts).find((job) => !hasEnded(job));
  if (!facts.known || !active?.details) return facts;
  const { id, status } = active;
  const { takesSnapshots, snapshotIntervalMillis, recordedAt, snapshot } = active.details;
  const intervalMillis = takesSnapshots ? snapshotIntervalMillis : undefined;
  const isOverdue = active.details.snapshotsOverdueSince !== undefined;
  const watched = { id, status, isOverdue, intervalMillis, recordedAt, snapshot: snapshot?.stats };
  state.blockedJobWatches ??= new Map();
  const delays = await detectBlockedJobs(state.blockedJobWatches, [watched], {
    now: clock.monotonic(),
    readStoredEntries: (ids) => engine.jobs.storedEntries(target, ids, signal),
  });
  if (delays.size === 0) return facts;
  return { ...facts, jobs: facts.jobs.map((job) => ({ ...job, snapshotDelay: delays.get(job.id) })) };
}
