import { port } from "../api/names.ts";
import type { ArchiveWork } from "../core/evidence/archive.ts";
import { type ProgressFacts, readProgress } from "../core/evidence/archive-progress.ts";
import { type AddressPolicy, podAddressPolicy } from "../engine/addresses.ts";
import { exchange, type HttpLimits } from "../engine/http-exchange.ts";

/**
 * Polls the pod of the save or restore Job for its progress. A response is cached for ten seconds, which also limits
 * how often progress is written to status. Without such a Job, no request is sent and no connection stays open.
 */
export interface ProgressSource {
  /**
   * Returns the current progress. Never throws.
   * @returns undefined if there is no Job to poll, or if a Job that has just started does not respond yet.
   */
  observe(key: string, work: ArchiveWork | undefined, signal: AbortSignal): Promise<ProgressFacts | undefined>;
  forget(key: string): void;
}

export interface ProgressOptions {
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  /** The addresses that may be polled. The default allows pod addresses and rejects loopback. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<HttpLimits>;
  readonly port?: number;
}

const standsMillis = 10_000;
/**
 * The cache lifetime while the Job reports no progress yet. It can be short, because such a response does not change
 * status.
 */
const idleMillis = 1_000;
/**
 * How long a pod may be unresponsive before that is reported. It may not be up yet, or may have exited before its
 * status shows it.
 */
const patienceMillis = 30_000;

const defaultLimits: HttpLimits = {
  connectMillis: 2_000,
  totalMillis: 4_000,
  bodyBytes: 4 * 1024,
  headerBytes: 4 * 1024,
};

interface Look {
  readonly uid: string;
  readonly phase: ArchiveWork["phase"];
  readonly at: number;
  /** The progress to report. During a short outage, this is the previous response. */
  readonly facts: ProgressFacts | undefined;
  readonly silentSince: number | undefined;
}

export function createProgressSource(options: ProgressOptions): ProgressSource {
  const looks = new Map<string, Look>();
  const ask = asker(options);
  return {
    async observe(key, work, signal) {
      const host = work && hostOf(work);
      if (!work || host === undefined) {
        looks.delete(key);
        return undefined;
      }
      const at = options.now();
      const last = looks.get(key);
      const before = last?.uid === work.uid ? last : undefined;
      // A phase change bypasses the cache, because a pod that has become ready responds even if it did not before.
      if (before?.phase === work.phase && at - before.at < standsFor(before)) return before.facts;
      const look = lookOf(work, at, await ask(host, signal), before);
      looks.set(key, look);
      return look.facts;
    },
    forget: (key) => void looks.delete(key),
  };
}

function lookOf({ uid, phase }: ArchiveWork, at: number, answer: ProgressFacts, before: Look | undefined): Look {
  const silentSince = answer.known ? undefined : (before?.silentSince ?? at);
  const isShort = silentSince !== undefined && at - silentSince < patienceMillis;
  return { uid, phase, at, silentSince, facts: isShort ? before?.facts : answer };
}

function standsFor({ facts, silentSince }: Look): number {
  return silentSince === undefined && facts?.known && !facts.progress ? idleMillis : standsMillis;
}

/** Returns the address to poll. A finished Job is not polled, because its termination message has the full result. */
function hostOf({ address, phase, deleting }: ArchiveWork): string | undefined {
  return deleting || phase === "Succeeded" || phase === "Failed" ? undefined : address;
}

function asker({ addresses = podAddressPolicy(), limits, port: asked = port.archiveHealth }: ProgressOptions) {
  const bounds = { ...defaultLimits, ...limits };
  return async (host: string, signal: AbortSignal): Promise<ProgressFacts> => {
    const address = { host, port: asked };
    const refusal = addresses.refusal(address);
    if (refusal) return { known: false, reason: `Refused: ${refusal} is never asked` };
    const reply = await exchange(address, { method: "GET", path: "/progress" }, bounds, signal);
    if (!reply.known) return reply;
    const { status, body } = reply.value;
    if (status !== 200) return { known: false, reason: `Malformed: status ${status}` };
    return readProgress(Buffer.from(body).toString("utf8"));
  };
}
