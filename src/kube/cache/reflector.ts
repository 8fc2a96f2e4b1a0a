import type { KubeClient } from "../client/client.ts";
import type { WatchEvent } from "../client/watch.ts";
import { type Clock, sleep, systemClock } from "../clock.ts";
import { createDeadline } from "../deadline.ts";
import { ApiError, apiError, GoneError, IdleStreamError, type Status, TransportError } from "../errors.ts";
import { apiVersionOf, type KubeObject, type Resource } from "../resource-types.ts";
import { createBackoff } from "./backoff.ts";
import { isVersionAtLeast } from "./expectations.ts";
import { shareEqualParts } from "./structure-sharing.ts";

/** Receives the objects that a reflector sees. Its methods must not throw. */
export interface ReflectorSink {
  replace(objects: KubeObject[], resourceVersion: string): void;
  /**
   * Returns the stored object if it has the same version. Reusing it keeps a relist from holding every object twice.
   */
  known?(object: KubeObject): KubeObject | undefined;
  put(object: KubeObject): void;
  remove(object: KubeObject): void;
  /** Reports that all changes up to this version have been seen. */
  progressed(resourceVersion: string): void;
}

/** Hooks for metrics and logs. `namespace` is undefined for a watch across all namespaces. */
export interface ReflectorObserver {
  listed?(resource: string, objects: number): void;
  watchStarted?(resource: string, namespace?: string): void;
  watchEnded?(resource: string, why: string): void;
  /** A watch delivered no data for `silenceMillis` and is reopened immediately. This is not a failure. */
  watchIdle?(resource: string, namespace?: string): void;
  /** A list or watch failed and will be retried after `retryMillis`. */
  failed?(resource: string, error: unknown, retryMillis: number, namespace?: string): void;
}

/** Removes fields that are never read. It mutates the object. */
export type DropFields = (object: KubeObject) => void;

export interface ReflectorOptions {
  readonly client: KubeClient;
  readonly resource: Resource;
  /**
   * Removes further fields, in addition to managed fields and kubectl's last-applied annotation. It runs as each object
   * arrives, because a list holds many objects at once.
   */
  readonly drop?: DropFields | undefined;
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly sink: ReflectorSink;
  readonly observer?: ReflectorObserver | undefined;
  readonly clock?: Clock | undefined;
  /**
   * A watch is reopened after this long without data, because its connection may be dead. The server sends a bookmark
   * about every 60 s, but may send none while the resource does not change.
   */
  readonly silenceMillis?: number | undefined;
}

const defaultSilenceMillis = 100_000;
/** As in client-go, each watch ends after 5 to 10 minutes, so that connections are rebalanced across API servers. */
const watchSeconds = { least: 300, spread: 300 };
/** If the server has not ended the watch this long after the requested timeout, the connection is considered dead. */
const graceMillis = 5_000;
/**
 * The delays before a failed list or watch is retried. client-go's maximum is 30 s. With only a dozen watches, a
 * shorter maximum adds no real load on the API server and recovers sooner.
 */
const backoffLimits = { firstMillis: 800, maxMillis: 10_000 };
/** A watch that lasted this long was healthy and resets the backoff. */
const healthyWatchMillis = 30_000;
const minWatchMillis = 1_000;
/**
 * A page is in memory three times while it is parsed. A ConfigMap can have up to 1 MiB, which is a hundred times as much
 * as most other objects.
 */
const pageSize = ({ kind }: Resource) => (kind === "ConfigMap" ? 6 : 250);

/**
 * After this many consecutive rejections of a watch from the same version, the reflector relists. Otherwise it would
 * never see later changes.
 */
const maxRejectedWatches = 5;

interface WatchPosition {
  /** The resourceVersion to watch from. If it is undefined, the reflector lists first. */
  version: string | undefined;
}

/**
 * Lists one resource, watches it from that version, and resumes where a broken watch ended. It relists only if it
 * cannot resume from that version. Every list is a consistent read, so it is never older than the last write of this
 * process or its predecessor, whichever API server responds. It runs until the signal aborts.
 */
export async function reflect(options: ReflectorOptions, signal: AbortSignal): Promise<void> {
  const clock = options.clock ?? systemClock;
  const backoff = createBackoff(clock, backoffLimits);
  const position: WatchPosition = { version: undefined };
  const rejections = { from: "", times: 0 };
  while (!signal.aborted) {
    const began = clock.monotonic();
    try {
      position.version ??= await listAll(options, signal);
      await watchFrom(options, clock, position, position.version, signal);
      if (clock.monotonic() - began >= healthyWatchMillis) backoff.reset();
    } catch (error) {
      if (signal.aborted) return;
      dropUnusablePosition(position, rejections, error);
      if (clock.monotonic() - began >= healthyWatchMillis) backoff.reset();
      const retryMillis = backoff.next();
      options.observer?.failed?.(options.resource.plural, error, retryMillis, options.namespace);
      await sleep(clock, retryMillis, signal).catch(() => undefined);
    }
  }
}

/** Makes the reflector list again if its version has expired, or if watches from that version keep being rejected. */
function dropUnusablePosition(
  position: WatchPosition,
  rejections: { from: string; times: number },
  error: unknown,
): void {
  if (error instanceof ApiError && position.version !== undefined) {
    rejections.times = rejections.from === position.version ? rejections.times + 1 : 1;
    rejections.from = position.version;
  }
  if (needsRelist(error) || rejections.times >= maxRejectedWatches) {
    position.version = undefined;
    rejections.times = 0;
  }
}

async function listAll(options: ReflectorOptions, signal: AbortSignal): Promise<string> {
  const { client, resource, namespace, labelSelector, sink } = options;
  const objects: KubeObject[] = [];
  let next: string | undefined;
  for (;;) {
    const query = { namespace, labelSelector, limit: pageSize(resource), continue: next };
    const page = await client.list<KubeObject>(resource, query, { signal });
    for (const object of page.items ?? []) objects.push(sink.known?.(object) ?? prepareForCache(object, options));
    next = page.metadata.continue;
    if (next) continue;
    const version = page.metadata.resourceVersion;
    if (!version) throw new TransportError(`list ${resource.plural}`, new Error("the response has no resourceVersion"));
    sink.replace(objects, version);
    options.observer?.listed?.(resource.plural, objects.length);
    return version;
  }
}

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * The last two objects of each reflector, with which the next object shares its equal parts to save memory. Two are
 * kept because the listed Services, and likewise the policies, alternate between two shapes.
 */
const lastReceived = new WeakMap<ReflectorOptions, readonly KubeObject[]>();

/**
 * Prepares a received object for the cache by mutating it. Managed fields are removed because they would take most of
 * the cache's memory.
 */
function prepareForCache(object: KubeObject, options: ReflectorOptions): KubeObject {
  const { resource, drop } = options;
  // List items have no kind of their own, unlike the objects in watch events.
  object.apiVersion ??= apiVersionOf(resource);
  object.kind ??= resource.kind;
  // Avoid `delete`, after which V8 stores the object as a hash table of several times the size.
  const { managedFields: _, ...metadata } = object.metadata as KubeObject["metadata"] & { managedFields?: unknown };
  Object.assign(object, { metadata });
  if (object.metadata.annotations?.[lastApplied] !== undefined) delete object.metadata.annotations[lastApplied];
  drop?.(object);
  const recentObjects = lastReceived.get(options) ?? [];
  for (const other of recentObjects) shareEqualParts(object, other);
  lastReceived.set(options, [...recentObjects.slice(-1), object]);
  return object;
}

async function watchFrom(
  options: ReflectorOptions,
  clock: Clock,
  position: WatchPosition,
  from: string,
  signal: AbortSignal,
): Promise<void> {
  const { client, resource, namespace, labelSelector, observer } = options;
  const timeoutSeconds = Math.round(watchSeconds.least + watchSeconds.spread * clock.random());
  const what = `watch ${resource.plural}`;
  const deadline = createDeadline(clock, timeoutSeconds * 1_000 + graceMillis, what, signal);
  const began = clock.monotonic();
  let events = 0;
  let why = "the server closed the watch";
  const onOpened = () => observer?.watchStarted?.(resource.plural, namespace);
  try {
    const query = { namespace, labelSelector, resourceVersion: from, timeoutSeconds };
    const watch = { signal: deadline.signal, silenceMillis: options.silenceMillis ?? defaultSilenceMillis, onOpened };
    for await (const event of client.stream<KubeObject>(resource, query, watch)) {
      events += 1;
      handleWatchEvent(options, position, event);
    }
    if (events === 0 && clock.monotonic() - began < minWatchMillis) {
      throw new TransportError(what, new Error("closed immediately without an event"));
    }
  } catch (error) {
    why = error instanceof Error ? error.message : String(error);
    // An idle watch looks the same as a dead one. If the server is unreachable, reopening the watch fails.
    if (!(error instanceof TransportError && error.cause instanceof IdleStreamError)) throw error;
    observer?.watchIdle?.(resource.plural, namespace);
  } finally {
    deadline.clear();
    observer?.watchEnded?.(resource.plural, why);
  }
}

function handleWatchEvent(options: ReflectorOptions, position: WatchPosition, event: WatchEvent<KubeObject>): void {
  const { resource, sink } = options;
  if (event.type === "ERROR") {
    const status = event.object as unknown as Status;
    throw apiError(`watch ${resource.plural}`, status.code ?? 500, status);
  }
  const version = event.object?.metadata?.resourceVersion;
  if (!version) throw new TransportError(`watch ${resource.plural}`, new SyntaxError("event has no resourceVersion"));
  // Skip duplicate and outdated events, because the cache already has later changes.
  if (isVersionAtLeast(position.version, version)) return;
  prepareForCache(event.object, options);
  switch (event.type) {
    case "ADDED":
    case "MODIFIED":
      sink.put(event.object);
      break;
    case "DELETED":
      sink.remove(event.object);
      break;
    case "BOOKMARK":
      break;
    default:
      event.type satisfies never;
  }
  position.version = version;
  sink.progressed(version);
}

/** Returns whether the version to resume from has expired or the events from it could not be parsed. */
function needsRelist(error: unknown): boolean {
  if (error instanceof GoneError) return true;
  if (error instanceof ApiError) {
    const causes = error.details?.causes ?? [];
    return error.reason === "Expired" || causes.some((cause) => cause.reason === "ResourceVersionTooLarge");
  }
  const cause = error instanceof TransportError ? error.cause : undefined;
  return cause instanceof SyntaxError || cause instanceof RangeError;
}
