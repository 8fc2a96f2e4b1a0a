import type { KubeClient } from "../client/client.ts";
import { type Clock, sleep, systemClock } from "../clock.ts";
import { NotFoundError, TransportError } from "../errors.ts";
import { type KubeObject, resources } from "../resource-types.ts";
import type { EventRecord } from "./deduplicate-and-throttle.ts";
import { createEventSeries, type SeriesDecision } from "./deduplicate-and-throttle.ts";

/** Records Kubernetes events for an object. Events are best effort, so recording never blocks and never throws. */
export interface EventRecorder {
  record(event: EventRecord): void;
  /** Waits until all queued events are written or dropped, or until the signal aborts. Never throws. */
  drain(signal: AbortSignal): Promise<void>;
}

export interface EventRecorderOptions {
  readonly client: KubeClient;
  /** The program's name, used as `source.component` and `reportingComponent` of the events. */
  readonly component: string;
  /** The name of this process, such as its pod name. */
  readonly instance: string;
  readonly clock?: Clock | undefined;
  /** Called for each event that is dropped. */
  readonly onDropped?: ((event: EventRecord, why: string) => void) | undefined;
}

interface RecorderContext {
  readonly options: EventRecorderOptions;
  readonly clock: Clock;
  /** Returns a unique suffix for an event name. */
  readonly unique: () => string;
}

type PlannedWrite = Exclude<SeriesDecision, { kind: "drop" }>;

const maxQueuedEvents = 1_000;
/** As in client-go, an unreachable API server is retried for two minutes. */
const maxAttempts = 12;
const retryMillis = 10_000;
/** The API server rejects longer messages. */
const messageLimit = 1_024;

export function createEventRecorder(options: EventRecorderOptions): EventRecorder {
  const clock = options.clock ?? systemClock;
  const parts = { options, clock, unique: createSuffixGenerator(clock) };
  const decide = createEventSeries(clock);
  const queue: EventRecord[] = [];
  let writing: Promise<void> | undefined;
  const dropped = (event: EventRecord, why: string) => options.onDropped?.(event, why);
  const writeAll = async () => {
    // Yield first, so that this function cannot finish before its promise is assigned to `writing`. That could
    // otherwise happen if every queued event is dropped, because dropping awaits nothing.
    await null;
    for (let event = queue.shift(); event; event = queue.shift()) {
      const decision = decide(event);
      if (decision.kind === "drop") {
        dropped(event, "too many events for this object");
        continue;
      }
      await writeWithRetries(parts, event, decision).catch((error: unknown) => dropped(event, String(error)));
    }
    writing = undefined;
  };
  return {
    record(event) {
      if (queue.length >= maxQueuedEvents) return dropped(event, "the queue is full");
      queue.push(event);
      writing ??= writeAll();
    },
    async drain(signal) {
      if (!writing || signal.aborted) return;
      const aborted = new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
      await Promise.race([writing, aborted]);
    },
  };
}

/** @throws the API server's error, or the last TransportError. */
async function writeWithRetries(parts: RecorderContext, event: EventRecord, planned: PlannedWrite): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      const { metadata } = await send(parts, event, planned);
      planned.series.written(metadata.name);
      return;
    } catch (error) {
      if (!(error instanceof TransportError) || attempt >= maxAttempts) throw error;
      await sleep(parts.clock, retryMillis);
    }
  }
}

async function send(parts: RecorderContext, event: EventRecord, planned: PlannedWrite): Promise<KubeObject> {
  const { client, component } = parts.options;
  const namespace = event.involved.metadata.namespace ?? "default";
  const write = { fieldManager: component };
  if (planned.kind === "count") {
    try {
      const ref = { resource: resources.events, namespace, name: planned.name };
      return await client.jsonPatch<KubeObject>(ref, incrementCountPatch(parts.clock, planned), write);
    } catch (error) {
      if (!(error instanceof NotFoundError)) throw error;
      planned.series.forgotten();
    }
  }
  const body = newEvent(parts, event, planned);
  return client.create<KubeObject>({ resource: resources.events, namespace, name: body.metadata.name }, body, write);
}

function incrementCountPatch(clock: Clock, { series, message }: PlannedWrite) {
  return [
    { op: "replace" as const, path: "/count", value: series.count },
    { op: "replace" as const, path: "/lastTimestamp", value: timestamp(clock) },
    { op: "replace" as const, path: "/message", value: message.slice(0, messageLimit) },
  ];
}

function newEvent({ options, clock, unique }: RecorderContext, event: EventRecord, { series, message }: PlannedWrite) {
  const { involved } = event;
  const { name, uid, resourceVersion } = involved.metadata;
  const namespace = involved.metadata.namespace ?? "default";
  const now = timestamp(clock);
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: { name: `${name.slice(0, 200)}.${unique()}`, namespace },
    involvedObject: {
      apiVersion: involved.apiVersion,
      kind: involved.kind,
      name,
      namespace: involved.metadata.namespace,
      uid,
      resourceVersion,
    },
    type: event.type,
    reason: event.reason,
    ...(event.action !== undefined && { action: event.action }),
    message: message.slice(0, messageLimit),
    source: { component: options.component },
    reportingComponent: options.component,
    reportingInstance: options.instance,
    firstTimestamp: now,
    lastTimestamp: now,
    count: series.count,
  };
}

/**
 * Generates event name suffixes. The time distinguishes processes, and the counter distinguishes events within one
 * millisecond.
 */
function createSuffixGenerator(clock: Clock): () => string {
  let written = Math.floor(clock.random() * 0xffff);
  return () => {
    written += 1;
    return `${clock.wall().toString(16)}${written.toString(16)}`;
  };
}

/** Formats the current time in whole seconds, as metav1.Time requires. */
function timestamp(clock: Clock): string {
  return new Date(clock.wall()).toISOString().replace(/\.\d+Z$/, "Z");
}
