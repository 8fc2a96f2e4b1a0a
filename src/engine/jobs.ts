import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "./addresses.ts";
import { type Answer, excerpt, known, unknown } from "./answer.ts";
import { mapInBatches } from "./batches.ts";
import {
  type ExecutionRecord,
  type JobConfig,
  protectionChange,
  readExecutionRecord,
  readJobConfig,
} from "./job-data.ts";
import { type JobId, parseJobId } from "./job-id.ts";
import { type JobList, type JobsAndMembers, listJobs, listJobsAndMembers } from "./job-list.ts";
import { readJobMetrics } from "./job-metrics.ts";
import { type Conversation, type ConversationLimits, converse } from "./protocol/connection.ts";
import { longData, partitionOf, readerOf } from "./protocol/data.ts";
import { EngineError, MalformedError, NoAnswerError } from "./protocol/errors.ts";
import { createKeptConversations } from "./protocol/kept-conversations.ts";
import { mapKeys, mapSize } from "./protocol/map-messages.ts";
import {
  clusterMetadata,
  jobConfig,
  jobMetrics,
  mapGet,
  resumeJob,
  suspendJob,
  updateJobConfig,
} from "./protocol/messages.ts";
import type { ClusterState } from "./rest.ts";
import { isPlatform } from "./server-version.ts";
import { type SnapshotCheck, SnapshotWatch, spanOf } from "./snapshot-check.ts";
import { clusterStateOf } from "./states.ts";

export type { Job, JobList, JobStatus } from "./job-list.ts";

/**
 * The member to query, and the name of the cluster that it must belong to. A member of another cluster rejects the
 * connection.
 */
export interface Asked {
  readonly address: MemberAddress;
  readonly clusterName: string;
}

/**
 * A job's configuration and execution record. They are separate results, because one may be readable while the other is
 * not.
 */
export interface JobDetails {
  readonly config: Answer<JobConfig>;
  /**
   * A known `undefined` means that the engine has no record of this job, because the job has ended or its record was
   * lost.
   */
  readonly record: Answer<ExecutionRecord | undefined>;
}

interface ClusterMetadata {
  readonly clusterId: string;
  readonly state: ClusterState;
  readonly memberVersion: string;
}

/**
 * Reads and controls the jobs of a cluster through the engine's client protocol. Any member can be queried, because it
 * forwards requests to the master or to the partition owner. No method throws or exceeds its deadline. Each call opens
 * one short-lived connection, and no state is kept between calls. Suspend and resume are asynchronous: their effect
 * appears in a later list.
 */
export interface EngineJobs {
  /**
   * Lists all jobs that the cluster knows, including ended jobs that the engine still retains. A single empty list
   * proves nothing, because right after the master dies the engine may return no jobs without an error. Compare two
   * lists with the same `clusterId` and `master`.
   */
  list(asked: Asked, signal: AbortSignal): Promise<Answer<JobList>>;
  /** Reads the configuration and execution record of several jobs over one connection. */
  details(asked: Asked, ids: readonly JobId[], signal: AbortSignal): Promise<Answer<ReadonlyMap<JobId, JobDetails>>>;
  /** Counts the stored snapshot entries of each job, summed over the two maps that its snapshots alternate between. */
  storedEntries(asked: Asked, ids: readonly JobId[], signal: AbortSignal): Promise<Answer<ReadonlyMap<JobId, number>>>;
  /** Lists the names of the exported snapshots. A job can be submitted with one until it is deleted. */
  exportedSnapshots(asked: Asked, signal: AbortSignal): Promise<Answer<readonly string[]>>;
  /**
   * Requests that a RUNNING job take a terminal snapshot and suspend. The engine rejects the request in any other
   * status.
   */
  suspend(asked: Asked, id: JobId, signal: AbortSignal): Promise<Answer<"Asked">>;
  /**
   * Requests that a SUSPENDED job resume. In any other status, the engine accepts the request and does nothing. A
   * resume that is sent while the suspension is still in progress is therefore lost, so wait for SUSPENDED first.
   */
  resume(asked: Asked, id: JobId, signal: AbortSignal): Promise<Answer<"Asked">>;
  /**
   * Turns the split-brain protection of a SUSPENDED job on or off, and returns the resulting configuration. Turning it
   * off and on again recomputes the job's quorum from the current number of members. Available from 5.3.
   */
  setProtection(asked: Asked, id: JobId, protection: "On" | "Off", signal: AbortSignal): Promise<Answer<JobConfig>>;
  metadata(asked: Asked, signal: AbortSignal): Promise<Answer<ClusterMetadata>>;
  /**
   * Watches the snapshots of a RUNNING job. For the snapshots between two metric samples, it compares the number of
   * emitted entries with the number of stored entries. This takes about one snapshot interval more than the number of
   * snapshots, plus two of the engine's metrics cycles (5 s each by default), and keeps one connection open for that
   * time. The result applies only to the snapshots that it names.
   */
  checkSnapshot(asked: Asked, id: JobId, watch: Watch, signal: AbortSignal): Promise<Answer<SnapshotCheck>>;
}

/** Limits on how long a job's snapshots are watched. The watch ends when the first limit is reached. */
export interface Watch {
  /** Stop after this many consecutive snapshots were compared, or earlier if entries were lost. */
  readonly snapshots: number;
  /** Stop after this time, and return what has been compared so far. */
  readonly watchMillis: number;
}

export interface EngineJobsOptions {
  /** Defaults to the policy for pod addresses, which rejects loopback. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<ConversationLimits>;
}

const defaultLimits: ConversationLimits = {
  connectMillis: 3_000,
  totalMillis: 10_000,
  // The engine retains a thousand ended jobs and, from 5.0, reports each failure with its full stack trace. The job
  // list therefore gets twice this limit, which allows 32 kB per job.
  receivedBytes: 16 * 1024 * 1024,
};

/** The engine's map of exported snapshots, keyed by name. */
export const exportedSnapshotsList = "__jet.exportedSnapshotsCache";

/** Enough to read the metrics of a large job once per second. */
const watchBytes = 64 * 1024 * 1024;

export function createEngineJobs(options: EngineJobsOptions = {}): EngineJobs {
  const limits = { ...defaultLimits, ...options.limits };
  const ask = asker(options.addresses ?? podAddressPolicy(), limits);
  return {
    list: (asked, signal) => ask(asked, signal, listJobs, { receivedBytes: 2 * limits.receivedBytes }),
    details: (asked, ids, signal) => ask(asked, signal, (talk) => detailsOf(talk, ids)),
    storedEntries: (asked, ids, signal) =>
      ask(
        asked,
        signal,
        async (talk) => new Map(await mapInBatches(ids, async (id) => [id, await storedOf(talk, id)])),
      ),
    exportedSnapshots: (asked, signal) =>
      ask(asked, signal, async (talk) =>
        (await talk.ask(mapKeys(exportedSnapshotsList))).flatMap((key) => readerOf(key).textObject() ?? []),
      ),
    suspend: (asked, id, signal) =>
      ask(asked, signal, async (talk) => {
        await talk.ask(suspendJob(parseJobId(id), isPlatform(talk.peer.serverVersion)));
        return "Asked" as const;
      }),
    resume: (asked, id, signal) =>
      ask(asked, signal, async (talk) => {
        await talk.ask(resumeJob(parseJobId(id)));
        return "Asked" as const;
      }),
    setProtection: (asked, id, protection, signal) =>
      ask(asked, signal, async (talk) =>
        readJobConfig(await talk.ask(updateJobConfig(parseJobId(id), protectionChange(protection === "On")))),
      ),
    metadata: (asked, signal) => ask(asked, signal, metadataOf),
    checkSnapshot: (asked, id, { snapshots, watchMillis }, signal) => {
      const until = performance.now() + watchMillis;
      const watch = (talk: Conversation) => checkSnapshot(talk, parseJobId(id), snapshots, until);
      return ask(asked, signal, watch, { totalMillis: watchMillis + limits.totalMillis, receivedBytes: watchBytes });
    },
  };
}

/**
 * The requests that are sent repeatedly to a cluster in steady state. They are sent one at a time over a pooled
 * connection.
 */
export interface JobsAtRest extends Pick<EngineJobs, "details"> {
  /**
   * The `clusterId` in the result dates from when the connection was opened. Members that join another cluster get new
   * UUIDs.
   */
  list(asked: Asked, signal: AbortSignal): Promise<Answer<JobsAndMembers>>;
  hangUp(address: MemberAddress): void;
}

/**
 * A short deadline, because a pooled connection may have died unnoticed and the retry on a new connection must still be
 * on time.
 */
const atRestMillis = 2_000;

export function createJobsAtRest(options: EngineJobsOptions = {}): JobsAtRest {
  const kept = createKeptConversations();
  const limits = { ...defaultLimits, totalMillis: atRestMillis, ...options.limits };
  const addresses = options.addresses ?? podAddressPolicy();
  // Check an address only before connecting to it, because the check costs as much as a request.
  const refusal = (address: MemberAddress) => (kept.has(address) ? undefined : addresses.refusal(address));
  const ask = asker({ refusal }, limits, kept.converse);
  return {
    list: (asked, signal) => ask(asked, signal, listJobsAndMembers),
    details: (asked, ids, signal) => ask(asked, signal, (talk) => detailsOf(talk, ids)),
    hangUp: kept.hangUp,
  };
}

export type Asker = <T>(
  asked: Asked,
  signal: AbortSignal,
  talk: (with_: Conversation) => Promise<T>,
  bounds?: Partial<ConversationLimits>,
) => Promise<Answer<T>>;

/**
 * Creates a function that sends requests to a member, by default over a new connection, and returns failures as unknown
 * results.
 */
export function asker(addresses: AddressPolicy, limits: ConversationLimits, hold = converse): Asker {
  return async (asked, signal, talk, bounds = {}) => {
    const refusal = addresses.refusal(asked.address);
    if (refusal) return unknown("Refused", `${refusal} is never asked`);
    return settle(() => hold({ ...asked, limits: { ...limits, ...bounds }, signal }, talk));
  };
}

/**
 * Runs a request and converts its expected failures to unknown results. Any other error indicates a bug and is
 * rethrown.
 */
export async function settle<T>(question: () => Promise<T>): Promise<Answer<T>> {
  try {
    return known(await question());
  } catch (error) {
    if (error instanceof NoAnswerError) return unknown("NoAnswer", error.message);
    if (error instanceof MalformedError) return unknown("Malformed", error.message);
    if (error instanceof EngineError) {
      return { ...unknown("Refused", `${error.kind}: ${excerpt(error.message)}`), exception: error.kind };
    }
    throw error;
  }
}

async function detailsOf(talk: Conversation, ids: readonly JobId[]): Promise<ReadonlyMap<JobId, JobDetails>> {
  return new Map(await mapInBatches(ids, async (id) => [id, await detailsOfOne(talk, parseJobId(id))] as const));
}

async function detailsOfOne(talk: Conversation, id: bigint): Promise<JobDetails> {
  const [config, record] = await Promise.all([
    settle(async () => readJobConfig(await talk.ask(jobConfig(id, isPlatform(talk.peer.serverVersion))))),
    settle(() => recordOf(talk, id)),
  ]);
  return { config, record };
}

/**
 * Reads the record directly from the engine's internal map. Using a proxy would create that proxy, which a PASSIVE
 * cluster forbids.
 */
async function recordOf(talk: Conversation, id: bigint): Promise<ExecutionRecord | undefined> {
  const key = longData(id);
  const data = await talk.ask(mapGet("__jet.executionRecords", key, partitionOf(key, talk.peer.partitionCount)));
  return data && readExecutionRecord(data);
}

async function storedOf(talk: Conversation, id: JobId): Promise<number> {
  const sizes = [0, 1].map((index) => talk.ask(mapSize(`__jet.snapshot.${id}.${index}`)));
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
}

async function metadataOf(talk: Conversation): Promise<ClusterMetadata> {
  const { state, memberVersion } = await talk.ask(clusterMetadata);
  return { clusterId: talk.peer.clusterId, state: clusterStateOf(state), memberVersion };
}

/**
 * The minimum interval between reads of the execution record. A long watch reads less often, at most `maxRecordPolls`
 * times, because infrequent snapshots need few reads.
 */
const recordMillis = 200;
const looks = 400;
const metricsEvery = 5;

/**
 * Polls the execution record often enough to see every snapshot. Polls the metrics less often, because they change only
 * every few seconds.
 */
async function checkSnapshot(talk: Conversation, id: bigint, snapshots: number, until: number): Promise<SnapshotCheck> {
  let found: SnapshotCheck | undefined;
  const watch = new SnapshotWatch();
  const pauseMillis = Math.max(recordMillis, (until - performance.now()) / looks);
  for (let round = 0; performance.now() < until; round++) {
    if (round % metricsEvery === 0) watch.sawMetrics(readJobMetrics(await talk.ask(jobMetrics(id))));
    const stats = (await recordOf(talk, id))?.snapshot?.stats;
    if (stats) watch.sawSnapshot(stats);
    found = watch.result() ?? found;
    if (found && (spanOf(found) >= snapshots || found.stored !== found.emitted)) return found;
    await talk.pause(pauseMillis);
  }
  if (found) return found;
  throw new NoAnswerError("no snapshot between two counts in the time given");
}
