import type { JobGraph } from "../../hazelcast/job-graph.ts";
import type { KafkaReport } from "../../hazelcast/kafka/kafka-records.ts";
import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "../allowed-address-policy.ts";
import { clusterStateFromOrdinal } from "../cluster-state-from-ordinal.ts";
import { type Answer, excerpt, known, unknown } from "../known-or-unknown.ts";
import { readJobMetrics } from "../metrics/parse-job-metrics.ts";
import { type ProtocolSession, type SessionLimits, withSession } from "../protocol/authenticated-session.ts";
import { EngineError, MalformedError, NoAnswerError } from "../protocol/errors.ts";
import { objectReader, partitionForKey, serializeLong } from "../protocol/hazelcast-serialization.ts";
import {
  clusterMetadata,
  jobConfig,
  jobMetrics,
  mapGet,
  resumeJob,
  terminateJob,
  updateJobConfig,
} from "../protocol/messages/cluster-and-jobs.ts";
import { mapKeys, mapSize } from "../protocol/messages/maps.ts";
import { sessionPool, withSharedSession } from "../protocol/session-pool.ts";
import type { ClusterState } from "../rest/client.ts";
import { mapInBatches } from "../send-requests-in-batches.ts";
import { isPlatform } from "../server-version.ts";
import { comparedSnapshotCount, type SnapshotCheck, SnapshotWatch } from "./detect-lost-snapshot-entries.ts";
import {
  type ExecutionRecord,
  type JobConfig,
  protectionChange,
  readExecutionRecord,
  readJobConfig,
} from "./job-config-and-record-codec.ts";
import { formatJobId, type JobId, parseJobId } from "./job-id.ts";
import { fetchKafkaReport } from "./kafka-report.ts";
import { type JobList, type JobsAndMembers, listJobs, listJobsAndMembers } from "./list-jobs.ts";
import { fetchLostEvents } from "./lost-journal-events.ts";
import { readJobGraph } from "./read-job-graph.ts";

export type { Job, JobList, JobStatus } from "./list-jobs.ts";

/**
 * The member to query, and the name of the cluster that it must belong to. A member of another cluster rejects the
 * connection.
 */
export interface MemberTarget {
  readonly address: MemberAddress;
  readonly clusterName: string;
  /** Lets reads use pooled connections. While members come and go, one of those may have died unnoticed. */
  readonly sharesConnections?: boolean;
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
  /** The events that left a journal before the job read them. Absent if none were reported in the last hour. */
  readonly lostEvents?: number;
  /** Absent if it could not be read. */
  readonly kafka?: KafkaReport;
}

interface ClusterMetadata {
  readonly clusterId: string;
  readonly state: ClusterState;
  readonly memberVersion: string;
}

/**
 * Reads and controls the jobs of a cluster through the engine's client protocol. Any member can be queried, because it
 * forwards requests to the master or to the partition owner. No method throws or exceeds its deadline. Each call opens
 * one short-lived connection, unless the target shares connections. Suspend and resume are asynchronous: their effect
 * appears in a later list.
 */
export interface EngineJobs {
  /**
   * Lists all jobs that the cluster knows, including ended jobs that the engine still retains. A single empty list
   * proves nothing, because right after the master dies the engine may return no jobs without an error. Compare two
   * lists with the same `clusterId` and `master`.
   */
  list(target: MemberTarget, signal: AbortSignal): Promise<Answer<JobList>>;
  /** Reads the configuration and execution record of several jobs over one connection. */
  details(
    target: MemberTarget,
    ids: readonly JobId[],
    signal: AbortSignal,
  ): Promise<Answer<ReadonlyMap<JobId, JobDetails>>>;
  /** Reads the graph of a job, which never changes. It is undefined if the job has ended. */
  graph(target: MemberTarget, id: JobId, signal: AbortSignal): Promise<Answer<JobGraph | undefined>>;
  /** Counts the stored snapshot entries of each job, summed over the two maps that its snapshots alternate between. */
  storedEntries(
    target: MemberTarget,
    ids: readonly JobId[],
    signal: AbortSignal,
  ): Promise<Answer<ReadonlyMap<JobId, number>>>;
  /** Lists the names of the exported snapshots. A job can be submitted with one until it is deleted. */
  exportedSnapshots(target: MemberTarget, signal: AbortSignal): Promise<Answer<readonly string[]>>;
  /**
   * Requests that a RUNNING job take a terminal snapshot and suspend. The engine rejects the request in any other
   * status. With `SuspendForcefully`, the job takes no terminal snapshot.
   */
  suspend(target: MemberTarget, id: JobId, signal: AbortSignal, mode?: "SuspendForcefully"): Promise<Answer<"Asked">>;
  /**
   * Requests that a SUSPENDED job resume. In any other status, the engine accepts the request and does nothing. A
   * resume that is sent while the suspension is still in progress is therefore lost, so wait for SUSPENDED first.
   */
  resume(target: MemberTarget, id: JobId, signal: AbortSignal): Promise<Answer<"Asked">>;
  /**
   * Turns the split-brain protection of a SUSPENDED job on or off, and returns the resulting configuration. Turning it
   * off and on again recomputes the job's quorum from the current number of members. Available from 5.3.
   */
  setProtection(
    target: MemberTarget,
    id: JobId,
    protection: "On" | "Off",
    signal: AbortSignal,
  ): Promise<Answer<JobConfig>>;
  metadata(target: MemberTarget, signal: AbortSignal): Promise<Answer<ClusterMetadata>>;
  /**
   * Watches the snapshots of a RUNNING job. For the snapshots between two metric samples, it compares the number of
   * emitted entries with the number of stored entries. Comparing N snapshots takes about N + 1 snapshot intervals, plus
   * two of the engine's metrics cycles (5 s each by default), and keeps one connection open for that time. The result
   * applies only to the snapshots that it names.
   */
  checkSnapshot(
    target: MemberTarget,
    id: JobId,
    watch: SnapshotWatchLimits,
    signal: AbortSignal,
  ): Promise<Answer<SnapshotCheck>>;
}

/** Limits on how long a job's snapshots are watched. The watch ends when the first limit is reached. */
export interface SnapshotWatchLimits {
  /** Stop after this many consecutive snapshots were compared, or earlier if entries were lost. */
  readonly snapshots: number;
  /** Stop after this time, and return what has been compared so far. */
  readonly watchMillis: number;
}

export interface EngineJobsOptions {
  /** Defaults to the policy for pod addresses, which rejects loopback. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<SessionLimits>;
}

export const defaultLimits: SessionLimits = {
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
  const addresses = options.addresses ?? podAddressPolicy();
  const ask = requester(addresses, limits);
  const read = requester(addresses, limits, withSharedSession);
  return {
    list: (target, signal) => ask(target, signal, listJobs, { receivedBytes: 2 * limits.receivedBytes }),
    details: (target, ids, signal) => read(target, signal, (session) => readDetails(session, ids)),
    graph: (target, id, signal) => ask(target, signal, (session) => readJobGraph(session, id)),
    storedEntries: (target, ids, signal) =>
      read(
        target,
        signal,
        async (session) => new Map(await mapInBatches(ids, async (id) => [id, await countStoredEntries(session, id)])),
      ),
    exportedSnapshots: (target, signal) =>
      read(target, signal, async (session) =>
        (await session.request(mapKeys(exportedSnapshotsList))).flatMap((key) => objectReader(key).textObject() ?? []),
      ),
    suspend: (target, id, signal, mode) =>
      ask(target, signal, async (session) => {
        await session.request(terminateJob(parseJobId(id), mode ?? "Suspend", isPlatform(session.peer.serverVersion)));
        return "Asked" as const;
      }),
    resume: (target, id, signal) =>
      ask(target, signal, async (session) => {
        await session.request(resumeJob(parseJobId(id)));
        return "Asked" as const;
      }),
    setProtection: (target, id, protection, signal) =>
      ask(target, signal, async (session) =>
        readJobConfig(await session.request(updateJobConfig(parseJobId(id), protectionChange(protection === "On")))),
      ),
    metadata: (target, signal) => ask(target, signal, readMetadata),
    checkSnapshot: (target, id, { snapshots, watchMillis }, signal) => {
      const until = performance.now() + watchMillis;
      const watch = (session: ProtocolSession) => checkSnapshot(session, parseJobId(id), snapshots, until);
      return ask(target, signal, watch, { totalMillis: watchMillis + limits.totalMillis, receivedBytes: watchBytes });
    },
  };
}

/** The requests that are sent repeatedly to a cluster in steady state, always over pooled connections. */
export interface PooledJobsClient extends Pick<EngineJobs, "details"> {
  /**
   * The `clusterId` in the result dates from when the connection was opened. Members that join another cluster get new
   * UUIDs.
   */
  list(target: MemberTarget, signal: AbortSignal): Promise<Answer<JobsAndMembers>>;
  closeConnection(address: MemberAddress): void;
}

/**
 * A short deadline, because a pooled connection may have died unnoticed and the retry on a new connection must still be
 * on time.
 */
const pooledDeadlineMillis = 2_000;

export function createPooledJobsClient(options: EngineJobsOptions = {}): PooledJobsClient {
  const limits = { ...defaultLimits, totalMillis: pooledDeadlineMillis, ...options.limits };
  const addresses = options.addresses ?? podAddressPolicy();
  // Check an address only before connecting to it, because the check costs as much as a request.
  const refusal = (address: MemberAddress) => (sessionPool.hasIdle(address) ? undefined : addresses.refusal(address));
  const ask = requester({ refusal }, limits, sessionPool.withSession);
  return {
    list: (target, signal) => ask(target, signal, listJobsAndMembers),
    details: (target, ids, signal) => ask(target, signal, (session) => readDetails(session, ids)),
    closeConnection: sessionPool.closeIdle,
  };
}

export type Requester = <T>(
  target: MemberTarget,
  signal: AbortSignal,
  action: (session: ProtocolSession) => Promise<T>,
  limitOverrides?: Partial<SessionLimits>,
) => Promise<Answer<T>>;

/**
 * Creates a function that sends requests to a member, by default over a new connection, and returns failures as unknown
 * results.
 */
export function requester(addresses: AddressPolicy, limits: SessionLimits, runInSession = withSession): Requester {
  return async (target, signal, action, limitOverrides = {}) => {
    const refusal = addresses.refusal(target.address);
    if (refusal) return unknown("Refused", `the operator does not connect to this address: ${refusal}`);
    return toAnswer(() => runInSession({ ...target, limits: { ...limits, ...limitOverrides }, signal }, action));
  };
}

/**
 * Runs a request and converts its expected failures to unknown results. Any other error indicates a bug and is
 * rethrown.
 */
export async function toAnswer<T>(request: () => Promise<T>): Promise<Answer<T>> {
  try {
    return known(await request());
  } catch (error) {
    if (error instanceof NoAnswerError) return unknown("NoAnswer", error.message);
    if (error instanceof MalformedError) return unknown("Malformed", error.message);
    if (error instanceof EngineError) {
      return { ...unknown("Refused", `${error.kind}: ${excerpt(error.message)}`), exception: error.kind };
    }
    throw error;
  }
}

async function readDetails(session: ProtocolSession, ids: readonly JobId[]): Promise<ReadonlyMap<JobId, JobDetails>> {
  return new Map(await mapInBatches(ids, async (id) => [id, await readJobDetails(session, parseJobId(id))] as const));
}

async function readJobDetails(session: ProtocolSession, id: bigint): Promise<JobDetails> {
  const [config, record, lost] = await Promise.all([
    toAnswer(async () => readJobConfig(await session.request(jobConfig(id, isPlatform(session.peer.serverVersion))))),
    toAnswer(() => fetchExecutionRecord(session, id)),
    toAnswer(() => fetchLostEvents(session, formatJobId(id))),
  ]);
  // A source reports a seek before its next snapshot, so the report must not be older than the record.
  const kafka = await toAnswer(() => fetchKafkaReport(session, formatJobId(id)));
  return {
    config,
    record,
    ...(lost.known && lost.value !== undefined && { lostEvents: lost.value }),
    ...(kafka.known && { kafka: kafka.value ?? {} }),
  };
}

/**
 * Reads the record directly from the engine's internal map. Using a proxy would create that proxy, which a PASSIVE
 * cluster forbids.
 */
export async function fetchExecutionRecord(session: ProtocolSession, id: bigint): Promise<ExecutionRecord | undefined> {
  const key = serializeLong(id);
  const data = await session.request(
    mapGet("__jet.executionRecords", key, partitionForKey(key, session.peer.partitionCount)),
  );
  return data && readExecutionRecord(data);
}

async function countStoredEntries(session: ProtocolSession, id: JobId): Promise<number> {
  const sizes = [0, 1].map((index) => session.request(mapSize(`__jet.snapshot.${id}.${index}`)));
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
}

async function readMetadata(session: ProtocolSession): Promise<ClusterMetadata> {
  const { state, memberVersion } = await session.request(clusterMetadata);
  return { clusterId: session.peer.clusterId, state: clusterStateFromOrdinal(state), memberVersion };
}

/**
 * The minimum interval between reads of the execution record. A long watch reads less often, at most `maxRecordPolls`
 * times, because infrequent snapshots need few reads.
 */
const minRecordPollMillis = 200;
const maxRecordPolls = 400;
const recordPollsPerMetricsPoll = 5;

/**
 * Polls the execution record often enough to see every snapshot. Polls the metrics less often, because they change only
 * every few seconds.
 */
async function checkSnapshot(
  session: ProtocolSession,
  id: bigint,
  snapshots: number,
  until: number,
): Promise<SnapshotCheck> {
  let found: SnapshotCheck | undefined;
  const watch = new SnapshotWatch();
  const pauseMillis = Math.max(minRecordPollMillis, (until - performance.now()) / maxRecordPolls);
  for (let round = 0; performance.now() < until; round++) {
    if (round % recordPollsPerMetricsPoll === 0)
      watch.recordMetrics(readJobMetrics(await session.request(jobMetrics(id))));
    const stats = (await fetchExecutionRecord(session, id))?.snapshot?.stats;
    if (stats) watch.recordSnapshot(stats);
    found = watch.result() ?? found;
    if (found && (comparedSnapshotCount(found) >= snapshots || found.stored !== found.emitted)) return found;
    await session.pause(pauseMillis);
  }
  if (found) return found;
  throw new NoAnswerError("timed out: no snapshot between two counts of the job's items");
}
