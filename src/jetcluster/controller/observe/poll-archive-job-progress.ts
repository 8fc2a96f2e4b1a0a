import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { type AddressPolicy, podAddressPolicy } from "../../../engine/allowed-address-policy.ts";
import { exchange, type HttpLimits } from "../../../engine/rest/send-one-http-request.ts";
import { type ProgressFacts, readProgress } from "../../core/model/archive/archive-job-progress.ts";
import type { ArchiveJobFacts } from "../../core/model/archive/archive-pvc-and-job-types.ts";
import { isUpload } from "../../core/model/archive/find-archive-job.ts";
import { archiveProgressTiming } from "../timing.ts";

/**
 * Polls the pod of the save or restore Job for its progress. A response is cached for ten seconds, which also limits
 * how often progress is written to status. Without such a Job, no request is sent and no connection stays open.
 */
export interface ProgressSource {
  /**
   * Returns the current progress. Never throws.
   * @returns undefined if there is no Job to poll, or if a Job that has just started does not respond yet.
   */
  observe(
    state: ProgressState,
    work: ArchiveJobFacts | undefined,
    signal: AbortSignal,
  ): Promise<ProgressFacts | undefined>;
}

export interface ProgressState {
  /** Present while there is a Job to poll. */
  archiveProgress?: CachedProgress | undefined;
}

export interface ProgressOptions {
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  /** The addresses that may be polled. The default allows pod addresses and rejects loopback. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<HttpLimits>;
  readonly port?: number;
}

const defaultLimits: HttpLimits = {
  connectMillis: 2_000,
  totalMillis: 4_000,
  bodyBytes: 4 * 1024,
  headerBytes: 4 * 1024,
};

interface CachedProgress {
  readonly uid: string;
  readonly phase: ArchiveJobFacts["phase"];
  readonly at: number;
  /** The progress to report. During a short outage, this is the previous response. */
  readonly facts: ProgressFacts | undefined;
  readonly unresponsiveSince: number | undefined;
}

export function createProgressSource(options: ProgressOptions): ProgressSource {
  const fetchProgress = createProgressFetcher(options);
  return {
    async observe(state, work, signal) {
      const host = work && !isUpload(work) ? hostToPoll(work) : undefined;
      if (!work || host === undefined) {
        state.archiveProgress = undefined;
        return undefined;
      }
      const at = options.now();
      const last = state.archiveProgress;
      const before = last?.uid === work.uid ? last : undefined;
      // A phase change bypasses the cache, because a pod that has become ready responds even if it did not before.
      if (before?.phase === work.phase && at - before.at < cacheTtl(before)) return before.facts;
      const entry = newCacheEntry(work, at, await fetchProgress(host, signal), before);
      state.archiveProgress = entry;
      return entry.facts;
    },
  };
}

function newCacheEntry(
  { uid, phase }: ArchiveJobFacts,
  at: number,
  response: ProgressFacts,
  before: CachedProgress | undefined,
): CachedProgress {
  const unresponsiveSince = response.known ? undefined : (before?.unresponsiveSince ?? at);
  const isWithinGrace =
    unresponsiveSince !== undefined && at - unresponsiveSince < archiveProgressTiming.unresponsiveGraceMillis;
  return { uid, phase, at, unresponsiveSince, facts: isWithinGrace ? before?.facts : response };
}

function cacheTtl({ facts, unresponsiveSince }: CachedProgress): number {
  return unresponsiveSince === undefined && facts?.known && !facts.progress
    ? archiveProgressTiming.notStartedTtlMillis
    : archiveProgressTiming.cacheTtlMillis;
}

/** Returns the address to poll. A finished Job is not polled, because its termination message has the full result. */
function hostToPoll({ address, phase, deleting }: ArchiveJobFacts): string | undefined {
  return deleting || phase === "Succeeded" || phase === "Failed" ? undefined : address;
}

function createProgressFetcher({
  addresses = podAddressPolicy(),
  limits,
  port: progressPort = port.archiveHealth,
}: ProgressOptions) {
  const bounds = { ...defaultLimits, ...limits };
  return async (host: string, signal: AbortSignal): Promise<ProgressFacts> => {
    const address = { host, port: progressPort };
    const refusal = addresses.refusal(address);
    if (refusal) return { known: false, reason: `Refused: requests to ${refusal} are not allowed` };
    const reply = await exchange(address, { method: "GET", path: "/progress" }, bounds, signal);
    if (!reply.known) return reply;
    const { status, body } = reply.value;
    if (status !== 200) return { known: false, reason: `Malformed: status ${status}` };
    return readProgress(Buffer.from(body).toString("utf8"));
  };
}
