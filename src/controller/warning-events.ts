import type { CoreV1Event } from "@kubernetes/client-node";
import type { Observation, WarningEvent } from "../core/evidence/observation.ts";
import type { KubeClient } from "../kube/client.ts";
import { ApiError, TransportError } from "../kube/errors.ts";
import { resources } from "../kube/objects.ts";
import { isAnyPending, type PendingObjects, type UnstartedPod } from "./pending-objects.ts";
import type { MayBeWarned } from "./warned-objects.ts";

/**
 * Reads the Kubernetes events that explain why a pod is not created, a volume is not mounted or a PVC is not bound.
 * Events are read rarely, and only after an object has been pending for a while, so there are no requests in steady
 * state.
 */
export interface WarningEventSource {
  /** @returns the relevant events. The result is empty if the operator is not permitted to read events. */
  observe(key: string, wanting: PendingObjects, signal: AbortSignal): Promise<EventFacts>;
  /** Returns the milliseconds until `observe` would read events, or 0 if nothing is pending. */
  untilDue(key: string): number;
  forget(key: string): void;
}

type EventFacts = Pick<Observation, "troubles" | "bindLater">;

/** A pod is normally created, and a volume bound, within this time. */
const patienceMillis = 10_000;
const everyMillis = 20_000;
/** Only a few objects are queried, because pods and PVCs from one template fail for the same reason. */
const askedAtMost = 3;
/** A repeated event keeps its name, so even an unhealthy cluster has only a few. */
const eventsAtMost = 200;
const messageLimit = 500;

interface Look extends EventFacts {
  readonly since: number;
  readonly askedAt: number | undefined;
}

/** @param now returns monotonic time in milliseconds. */
export function createWarningEventSource(
  client: KubeClient,
  now: () => number,
  mayBeWarned: MayBeWarned = async () => true,
): WarningEventSource {
  const looks = new Map<string, Look>();
  return {
    async observe(key, wanting, signal) {
      if (!isAnyPending(wanting)) {
        looks.delete(key);
        return { troubles: [], bindLater: [] };
      }
      const at = now();
      const last = looks.get(key) ?? { since: at, askedAt: undefined, troubles: [], bindLater: [] };
      // Skip the grace period for a killed member. The event was recorded before it exited, and its replacement may be
      // ready soon.
      const isLate = wanting.ended.length > 0 || Math.max(wanting.saidFor, at - last.since) >= patienceMillis;
      const isDue = isLate && at - (last.askedAt ?? -everyMillis) >= everyMillis && !onlyBindsLater(wanting, last);
      const look = isDue ? { ...last, askedAt: at, ...(await ask(client, mayBeWarned, wanting, signal)) } : last;
      looks.set(key, look);
      const { bindLater } = look;
      return { troubles: look.troubles.filter((trouble) => isStillWanting(trouble, wanting)), bindLater };
    },
    untilDue(key) {
      const look = looks.get(key);
      if (!look) return 0;
      return Math.max(
        0,
        (look.askedAt === undefined ? look.since + patienceMillis : look.askedAt + everyMillis) - now(),
      );
    },
    forget: (key) => void looks.delete(key),
  };
}

function isStillWanting(
  { object, uid }: WarningEvent,
  { pods, unstarted, ended, claims, job }: PendingObjects,
): boolean {
  if (uid !== undefined) return [...unstarted, ...ended, ...(job ? [job] : [])].some((each) => each.uid === uid);
  const names = [...pods.map((name) => `Pod/${name}`), ...claims.map((name) => `PersistentVolumeClaim/${name}`)];
  return names.includes(object);
}

function onlyBindsLater(
  { pods, unstarted, ended, claims, unusedClaim, job }: PendingObjects,
  { bindLater }: Look,
): boolean {
  const others = [pods, unstarted, ended].some((each) => each.length > 0) || job !== undefined;
  return !others && claims.every((claim) => claim === unusedClaim && bindLater.includes(claim));
}

async function ask(
  client: KubeClient,
  mayBeWarned: MayBeWarned,
  wanting: PendingObjects,
  signal: AbortSignal,
): Promise<EventFacts> {
  const troubles: WarningEvent[] = [];
  const bindLater: string[] = [];
  const { namespace } = wanting;
  const all = (about: About) => eventsOf(client, namespace, about, signal);
  const ifWarned = async (about: About) => ((await mayBeWarned({ namespace, ...about }, signal)) ? all(about) : []);
  try {
    if (wanting.pods.length > 0) {
      const events = await ifWarned({ kind: "StatefulSet", name: wanting.statefulSet });
      troubles.push(...wanting.pods.flatMap((pod) => whyNotMade(pod, events)));
    }
    for (const pod of wanting.unstarted.slice(0, askedAtMost)) {
      const events = await ifWarned({ kind: "Pod", name: pod.name, uid: pod.uid });
      troubles.push(...whyNotMounted(pod, events));
    }
    for (const pod of wanting.ended.slice(0, askedAtMost)) {
      const events = await all({ kind: "Pod", name: pod.name, uid: pod.uid });
      troubles.push(...whyKilled(pod, events));
    }
    if (wanting.job) {
      const events = await ifWarned({ kind: "Job", ...wanting.job });
      troubles.push(...whyNoPod(wanting.job, events));
    }
    for (const claim of wanting.claims.slice(0, askedAtMost)) {
      // Read all events of a PVC that status reports as unavailable, because a Normal event clears that report.
      const events = await (claim === wanting.refusedClaim ? all : ifWarned)({
        kind: "PersistentVolumeClaim",
        name: claim,
      });
      const last = events[0];
      if (last?.reason === "WaitForFirstConsumer") bindLater.push(claim);
      if (last?.type === "Warning") troubles.push({ object: `PersistentVolumeClaim/${claim}`, says: told(last) });
    }
  } catch (error) {
    // Events are only an explanation, so neither a missing permission nor a busy API server may fail the reconcile.
    if (!(error instanceof ApiError || error instanceof TransportError)) throw error;
  }
  return { troubles, bindLater };
}

/** Selects the events of one object. For a pod it includes the UID, because its predecessor had the same name. */
interface About {
  readonly kind: string;
  readonly name: string;
  readonly uid?: string;
}

/** Lists the events of an object, newest first. */
async function eventsOf(
  client: KubeClient,
  namespace: string,
  about: About,
  signal: AbortSignal,
): Promise<CoreV1Event[]> {
  const fieldSelector = Object.entries(about)
    .map(([field, value]) => `involvedObject.${field}=${value}`)
    .join();
  const query = { namespace, fieldSelector, limit: eventsAtMost };
  const { items } = await client.list<CoreV1Event>(resources.events, query, { signal });
  return [...items].sort((a, b) => timeOf(b) - timeOf(a));
}

/**
 * Returns the StatefulSet controller's last event about this pod or its PVC, if it is a Warning. A later success clears
 * it.
 */
function whyNotMade(pod: string, events: readonly CoreV1Event[]): WarningEvent[] {
  const last = events.find(({ message }) => / Pod (\S+) in StatefulSet /.exec(message ?? "")?.[1] === pod);
  return last?.type === "Warning" ? [{ object: `Pod/${pod}`, says: told(last) }] : [];
}

/**
 * Returns the Job controller's last event, if it is a Warning. The pod name differs with each attempt, so it is removed
 * to keep the message stable.
 */
function whyNoPod({ name, uid }: UnstartedPod, [last]: readonly CoreV1Event[]): WarningEvent[] {
  return last?.type === "Warning"
    ? [{ object: `Job/${name}`, uid, says: told(last).replace(/pods "[^"]*" is /, "") }]
    : [];
}

/** The event reasons that the kubelet and the attach/detach controller use for volume failures. */
const mountFailures: readonly (string | undefined)[] = ["FailedAttachVolume", "FailedMount", "FailedMapVolume"];

/**
 * Returns the newest mount failure for each reason. A volume that is in use elsewhere is reported only once, while the
 * resulting timeout is reported repeatedly. A later Normal event clears the failures, unless it is Scheduled.
 */
function whyNotMounted({ name, uid }: UnstartedPod, events: readonly CoreV1Event[]): WarningEvent[] {
  const good = events.findIndex(({ type, reason }) => type === "Normal" && reason !== "Scheduled");
  const failures = (good < 0 ? events : events.slice(0, good)).filter(({ reason }) => mountFailures.includes(reason));
  const newest = mountFailures.flatMap((kind) => failures.find(({ reason }) => reason === kind) ?? []);
  return newest.length === 0 ? [] : [{ object: `Pod/${name}`, uid, says: newest.map(told).join("; ") }];
}

/** Returns the kubelet's message about a failed probe, which is not in any field of the pod. */
function whyKilled({ name, uid }: UnstartedPod, events: readonly CoreV1Event[]): WarningEvent[] {
  const last = events.find(({ reason, message }) => reason === "Killing" && / failed \w+ probe/.test(message ?? ""));
  return last ? [{ object: `Pod/${name}`, uid, says: last.message?.slice(0, messageLimit) ?? "" }] : [];
}

function told({ reason, message }: CoreV1Event): string {
  const cause = (message ?? "").replace(/^.* failed error: /s, "");
  return `${reason}: ${cause.slice(0, messageLimit)}`;
}

function timeOf({ lastTimestamp, eventTime, metadata }: CoreV1Event): number {
  return Date.parse(String(lastTimestamp ?? eventTime ?? metadata.creationTimestamp));
}
