import type { Clock } from "../clock.ts";
import type { KubeObject } from "../resource-types.ts";

/** What to do with an event: drop it, create a new Event, or increment the count of an existing one. */
export type SeriesDecision =
  | { readonly kind: "drop" }
  | { readonly kind: "create"; readonly message: string; readonly series: Series }
  | { readonly kind: "count"; readonly message: string; readonly series: Series; readonly name: string };

interface Series {
  /** The number of occurrences, including this one. */
  readonly count: number;
  /** Records the name of the written Event, so that the next occurrence increments its count. */
  written(name: string): void;
  /** Resets the series because the Event no longer exists. The API server keeps events for an hour. */
  forgotten(): void;
}

/**
 * These limits keep all events of a rolling update of 30 members, including the events for each job. client-go's limits
 * (a burst of 25, then one event every 5 minutes, and 10 similar messages) would drop most of them.
 */
const burst = 100;
const refillMillis = 30_000;
const maxSimilarMessages = 40;
const similarWindowMillis = 600_000;
const maxTrackedEntries = 4_096;

interface Bucket {
  tokens: number;
  at: number;
}

interface SimilarMessages {
  readonly messages: Set<string>;
  at: number;
}

interface EventCount {
  count: number;
  name: string | undefined;
}

/**
 * Keeps a busy object from flooding users and the API server with events, as client-go does. An object may emit a burst
 * of 100 events and then one every 30 seconds. A repeated event increments a count. More than 40 messages with one
 * reason within 10 minutes are combined into one event.
 */
export function createEventSeries(clock: Clock): (event: EventRecord) => SeriesDecision {
  const buckets = new Map<string, Bucket>();
  const similar = new Map<string, SimilarMessages>();
  const counted = new Map<string, EventCount>();
  const combine = (key: string, message: string): boolean => {
    const now = clock.monotonic();
    const before = similar.get(key);
    const current = before && now - before.at < similarWindowMillis ? before : { messages: new Set<string>(), at: now };
    current.at = now;
    if (current.messages.size <= maxSimilarMessages) current.messages.add(message);
    setWithEviction(similar, key, current);
    return current.messages.size > maxSimilarMessages;
  };
  return (event) => {
    const objectId = `${event.involved.kind}/${event.involved.metadata.namespace}/${event.involved.metadata.name}/${event.involved.metadata.uid}`;
    if (!takeToken(buckets, objectId, clock.monotonic())) return { kind: "drop" };
    const reason = `${objectId} ${event.type} ${event.reason}`;
    const combined = combine(reason, event.message);
    const message = combined ? `(combined from similar events): ${event.message}` : event.message;
    const key = combined ? reason : `${reason} ${event.message}`;
    const entry = counted.get(key) ?? { count: 0, name: undefined };
    entry.count += 1;
    setWithEviction(counted, key, entry);
    const series = toSeries(entry);
    return entry.name ? { kind: "count", message, series, name: entry.name } : { kind: "create", message, series };
  };
}

function toSeries(entry: EventCount): Series {
  return {
    get count() {
      return entry.count;
    },
    written(name) {
      entry.name = name;
    },
    forgotten() {
      entry.name = undefined;
      entry.count = 1;
    },
  };
}

function takeToken(buckets: Map<string, Bucket>, key: string, now: number): boolean {
  const bucket = buckets.get(key) ?? { tokens: burst, at: now };
  const refilled = Math.min(burst, bucket.tokens + (now - bucket.at) / refillMillis);
  const allowed = refilled >= 1;
  setWithEviction(buckets, key, { tokens: allowed ? refilled - 1 : refilled, at: now });
  return allowed;
}

/** Stores a value and evicts the least recently used entry if the map is full. */
function setWithEviction<V>(map: Map<string, V>, key: string, value: V): void {
  map.delete(key);
  map.set(key, value);
  if (map.size <= maxTrackedEntries) return;
  const [oldest] = map.keys();
  if (oldest !== undefined) map.delete(oldest);
}

export interface EventRecord {
  readonly involved: KubeObject;
  readonly type: "Normal" | "Warning";
  /** A machine-readable reason in CamelCase. */
  readonly reason: string;
  /** The action that was taken, in the program's own terms. */
  readonly action?: string;
  readonly message: string;
}
