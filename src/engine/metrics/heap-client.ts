import type { CollectionSize, HeapSample } from "../../hazelcast/heap-sample.ts";
import { type AddressPolicy, podAddressPolicy } from "../allowed-address-policy.ts";
import { type MemberTarget, requester } from "../jobs/client.ts";
import type { Answer } from "../known-or-unknown.ts";
import type { ProtocolSession, SessionLimits } from "../protocol/authenticated-session.ts";
import { type CollectedMetrics, collectGarbage, newestMetrics } from "../protocol/messages/member-metrics.ts";
import { parseHeapMetrics } from "./parse-heap-metrics.ts";
import { sampleCollectionSizes } from "./sample-collection-sizes.ts";

export interface HeapClient {
  /** Reads a member's newest metrics. The value is undefined if they do not describe its heap. */
  sample(member: MemberTarget, signal: AbortSignal): Promise<Answer<HeapSample | undefined>>;
  /**
   * Requests a full garbage collection, which pauses the member, and reads the metrics directly after it. This takes
   * up to three of the member's metrics intervals. The value is undefined if the JVM ignored the request.
   */
  sampleWithoutGarbage(member: MemberTarget, signal: AbortSignal): Promise<Answer<HeapSample | undefined>>;
  /** Estimates the longest queues, lists, sets and ringbuffers of the whole cluster, as far as the member responds. */
  collectionSizes(member: MemberTarget, signal: AbortSignal): Promise<readonly CollectionSize[]>;
}

const limits: SessionLimits = { connectMillis: 3_000, totalMillis: 15_000, receivedBytes: 16 * 1024 * 1024 };
const collectionLimits = { totalMillis: 90_000, receivedBytes: 4 * limits.receivedBytes };

export function createHeapClient(addresses: AddressPolicy = podAddressPolicy()): HeapClient {
  const ask = requester(addresses, limits);
  return {
    sample: (member, signal) => ask(member, signal, async (session) => heapOf(await metricsAfter(session))),
    sampleWithoutGarbage: (member, signal) => ask(member, signal, sampleAfterCollection, collectionLimits),
    async collectionSizes(member, signal) {
      const found: CollectionSize[] = [];
      await ask(member, signal, (session) => sampleCollectionSizes(session, found));
      return found;
    },
  };
}

function metricsAfter(session: ProtocolSession, previous?: CollectedMetrics) {
  return session.request(newestMetrics(session.peer.memberUuid, previous?.nextSequence));
}

function heapOf(metrics: CollectedMetrics | undefined): HeapSample | undefined {
  return metrics && parseHeapMetrics(metrics.blob);
}

/** How long before the next metrics the garbage collections begin. It covers the jitter of the member's timer. */
const leadMillis = 400;
const maxCollections = 20;
/** A faster response means that the JVM ignored the request. The count alone does not show that in a busy member. */
const minCollectionMillis = 4;

/**
 * A member reports its heap only at fixed intervals, and a busy one produces a heap's worth of garbage in between. The
 * collection is therefore timed to end when the next metrics are due, and is repeated if it ends earlier.
 */
async function sampleAfterCollection(session: ProtocolSession): Promise<HeapSample | undefined> {
  const first = await metricsAfter(session);
  const second = await metricsAfter(session, first);
  if (first?.collectedAt === undefined || second?.collectedAt === undefined) return undefined;
  // The engine's setting is a whole number of seconds.
  const intervalMillis = 1_000 * Math.max(1, Math.round((second.collectedAt - first.collectedAt) / 1_000));
  const dueAt = performance.now() + intervalMillis;
  await session.pause(intervalMillis - leadMillis);
  const durations: number[] = [];
  do {
    const start = performance.now();
    await session.request(collectGarbage);
    durations.push(performance.now() - start);
  } while (durations.length < maxCollections && performance.now() < dueAt);
  const third = await metricsAfter(session, second);
  // The member updates its count of collections only once per second, so it is read from later metrics.
  const [before, after, later] = [second, third, await metricsAfter(session, third)].map(heapOf);
  if (!before || !after || !later) return undefined;
  // Whether the engine counts a requested collection as a full one depends on the collector and its options.
  const wasCounted = later.allCollections - before.allCollections >= durations.length;
  if (!wasCounted || Math.min(...durations) < minCollectionMillis) return undefined;
  // The later sample is the lower one if the collection began too late.
  return { ...(later.usedBytes < after.usedBytes ? later : after), fullCollections: later.fullCollections };
}
