import type { CoreV1Event } from "@kubernetes/client-node";
import type { KubeClient } from "../../../kube/client/client.ts";
import { ApiError, TransportError } from "../../../kube/errors.ts";
import { resources } from "../../../kube/objects.ts";
import type { Observation, WarningEvent } from "../../core/model/observation.ts";
import { isAnyPending, type PendingObjects, type UnstartedPod } from "./pending-objects.ts";
import type { WarningIndex } from "./warning-index.ts";

/**
 * Reads the Kubernetes events that explain why a pod is not created, a volume is not mounted or a PVC is not bound.
 * Events are read rarely, and only after an object has been pending for a while, so there are no requests in steady
 * state.
 */
export interface WarningEventSource {
  /** @returns the relevant events. The result is empty if the operator is not permitted to read events. */
  observe(key: string, pending: PendingObjects, signal: AbortSignal): Promise<EventFacts>;
  /** Returns the milliseconds until `observe` would read events, or 0 if nothing is pending. */
  untilDue(key: string): number;
  forget(key: string): void;
}

type EventFacts = Pick<Observation, "troubles" | "bindLater">;

/** A pod is normally created, and a volume bound, within this time. */
const pendingGraceMillis = 10_000;
const readIntervalMillis = 20_000;
/** Only a few objects are queried, because pods and PVCs from one template fail for the same reason. */
const maxObjectsQueried = 3;
/** A repeated event keeps its name, so even an unhealthy cluster has only a few. */
const maxEvents = 200;
const messageLimit = 500;

interface CachedEvents extends EventFacts {
  readonly since: number;
  readonly askedAt: number | undefined;
}

/** @param now returns monotonic time in milliseconds. */
export function createWarningEventSource(
  client: KubeClient,
  now: () => number,
  mayHaveWarning: WarningIndex = async () => true,
): WarningEventSource {
  const cache = new Map<string, CachedEvents>();
  return {
    async observe(key, pending, signal) {
      if (!isAnyPending(pending)) {
        cache.delete(key);
        return { troubles: [], bindLater: [] };
      }
      const at = now();
      const last = cache.get(key) ?? { since: at, askedAt: undefined, troubles: [], bindLater: [] };
      // Skip the grace period for a killed member. The event was recorded before it exited, and its replacement may be
      // ready soon.
      const isLate = pending.ended.length > 0 || Math.max(pending.saidFor, at - last.since) >= pendingGraceMillis;
      const isDue =
        isLate &&
        at - (last.askedAt ?? -readIntervalMillis) >= readIntervalMillis &&
        !onlyWaitsForFirstConsumer(pending, last);
      const entry = isDue
        ? { ...last, askedAt: at, ...(await readEventFacts(client, mayHaveWarning, pending, signal)) }
        : last;
      cache.set(key, entry);
      const { bindLater } = entry;
      return { troubles: entry.troubles.filter((trouble) => isStillPending(trouble, pending)), bindLater };
    },
    untilDue(key) {
      const entry = cache.get(key);
      if (!entry) return 0;
      return Math.max(
        0,
        (entry.askedAt === undefined ? entry.since + pendingGraceMillis : entry.askedAt + readIntervalMillis) - now(),
      );
    },
    forget: (key) => void cache.delete(key),
  };
}

function isStillPending(
  { object, uid }: WarningEvent,
  { pods, unstarted, ended, claims, job }: PendingObjects,
): boolean {
  if (uid !== undefined) return [...unstarted, ...ended, ...(job ? [job] : [])].some((each) => each.uid === uid);
  const names = [...pods.map((name) => `Pod/${name}`), ...claims.map((name) => `PersistentVolumeClaim/${name}`)];
  return names.includes(object);
}

function onlyWaitsForFirstConsumer(
  { pods, unstarted, ended, claims, unusedClaim, job }: PendingObjects,
  { bindLater }: CachedEvents,
): boolean {
  const others = [pods, unstarted, ended].some((each) => each.length > 0) || job !== undefined;
  return !others && claims.every((claim) => claim === unusedClaim && bindLater.includes(claim));
}

async function readEventFacts(
  client: KubeClient,
  mayHaveWarning: WarningIndex,
  pending: PendingObjects,
  signal: AbortSignal,
): Promise<EventFacts> {
  const troubles: WarningEvent[] = [];
  const bindLater: string[] = [];
  const { namespace } = pending;
  const listAll = (involved: InvolvedObject) => listObjectEvents(client, namespace, involved, signal);
  const listIfWarned = async (involved: InvolvedObject) =>
    (await mayHaveWarning({ namespace, ...involved }, signal)) ? listAll(involved) : [];
  try {
    if (pending.pods.length > 0) {
      const events = await listIfWarned({ kind: "StatefulSet", name: pending.statefulSet });
      troubles.push(...pending.pods.flatMap((pod) => podCreationWarnings(pod, events)));
    }
    for (const pod of pending.unstarted.slice(0, maxObjectsQueried)) {
      const events = await listIfWarned({ kind: "Pod", name: pod.name, uid: pod.uid });
      troubles.push(...mountWarnings(pod, events));
    }
    for (const pod of pending.ended.slice(0, maxObjectsQueried)) {
      const events = await listAll({ kind: "Pod", name: pod.name, uid: pod.uid });
      troubles.push(...probeKillWarnings(pod, events));
    }
    if (pending.job) {
      const events = await listIfWarned({ kind: "Job", ...pending.job });
      troubles.push(...jobPodCreationWarnings(pending.job, events));
    }
    for (const claim of pending.claims.slice(0, maxObjectsQueried)) {
      // Read all events of a PVC that status reports as unavailable, because a Normal event clears that report.
      const events = await (claim === pending.refusedClaim ? listAll : listIfWarned)({
        kind: "PersistentVolumeClaim",
        name: claim,
      });
      const last = events[0];
      if (last?.reason === "WaitForFirstConsumer") bindLater.push(claim);
      if (last?.type === "Warning")
        troubles.push({ object: `PersistentVolumeClaim/${claim}`, says: formatEventMessage(last) });
    }
  } catch (error) {
    // Events are only an explanation, so neither a missing permission nor a busy API server may fail the reconcile.
    if (!(error instanceof ApiError || error instanceof TransportError)) throw error;
  }
  return { troubles, bindLater };
}

/** Selects the events of one object. For a pod it includes the UID, because its predecessor had the same name. */
interface InvolvedObject {
  readonly kind: string;
  readonly name: string;
  readonly uid?: string;
}

/** Lists the events of an object, newest first. */
async function listObjectEvents(
  client: KubeClient,
  namespace: string,
  involved: InvolvedObject,
  signal: AbortSignal,
): Promise<CoreV1Event[]> {
  const fieldSelector = Object.entries(involved)
    .map(([field, value]) => `involvedObject.${field}=${value}`)
    .join();
  const query = { namespace, fieldSelector, limit: maxEvents };
  const { items } = await client.list<CoreV1Event>(resources.events, query, { signal });
  return [...items].sort((a, b) => eventTimeMillis(b) - eventTimeMillis(a));
}

/**
 * Returns the StatefulSet controller's last event about this pod or its PVC, if it is a Warning. A later success clears
 * it.
 */
function podCreationWarnings(pod: string, events: readonly CoreV1Event[]): WarningEvent[] {
  const last = events.find(({ message }) => / Pod (\S+) in StatefulSet /.exec(message ?? "")?.[1] === pod);
  return last?.type === "Warning" ? [{ object: `Pod/${pod}`, says: formatEventMessage(last) }] : [];
}

/**
 * Returns the Job controller's last event, if it is a Warning. The pod name differs with each attempt, so it is removed
 * to keep the message stable.
 */
function jobPodCreationWarnings({ name, uid }: UnstartedPod, [last]: readonly CoreV1Event[]): WarningEvent[] {
  return last?.type === "Warning"
    ? [{ object: `Job/${name}`, uid, says: formatEventMessage(last).replace(/pods "[^"]*" is /, "") }]
    : [];
}

/** The event reasons that the kubelet and the attach/detach controller use for volume failures. */
const mountFailureReasons: readonly (string | undefined)[] = ["FailedAttachVolume", "FailedMount", "FailedMapVolume"];

/**
 * Returns the newest mount failure for each reason. A volume that is in use elsewhere is reported only once, while the
 * resulting timeout is reported repeatedly. A later Normal event clears the failures, unless it is Scheduled.
 */
function mountWarnings({ name, uid }: UnstartedPod, events: readonly CoreV1Event[]): WarningEvent[] {
  const lastSuccessIndex = events.findIndex(({ type, reason }) => type === "Normal" && reason !== "Scheduled");
  const failures = (lastSuccessIndex < 0 ? events : events.slice(0, lastSuccessIndex)).filter(({ reason }) =>
    mountFailureReasons.includes(reason),
  );
  const newest = mountFailureReasons.flatMap((kind) => failures.find(({ reason }) => reason === kind) ?? []);
  return newest.length === 0 ? [] : [{ object: `Pod/${name}`, uid, says: newest.map(formatEventMessage).join("; ") }];
}

/** Returns the kubelet's message about a failed probe, which is not in any field of the pod. */
function probeKillWarnings({ name, uid }: UnstartedPod, events: readonly CoreV1Event[]): WarningEvent[] {
  const last = events.find(({ reason, message }) => reason === "Killing" && / failed \w+ probe/.test(message ?? ""));
  return last ? [{ object: `Pod/${name}`, uid, says: last.message?.slice(0, messageLimit) ?? "" }] : [];
}

function formatEventMessage({ reason, message }: CoreV1Event): string {
  const cause = (message ?? "").replace(/^.* failed error: /s, "");
  return `${reason}: ${cause.slice(0, messageLimit)}`;
}

function eventTimeMillis({ lastTimestamp, eventTime, metadata }: CoreV1Event): number {
  return Date.parse(String(lastTimestamp ?? eventTime ?? metadata.creationTimestamp));
}
