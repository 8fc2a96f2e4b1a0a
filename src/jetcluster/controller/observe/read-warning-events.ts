import type { KubeClient } from "../../../kube/client/client.ts";
import { ApiError, TransportError } from "../../../kube/errors.ts";
import type { WarningIndex } from "../../../runtime/objects-with-warnings-cache.ts";
import {
  type InvolvedObject,
  jobPodCreationWarning,
  latestWarning,
  listObjectEvents,
  mountWarning,
  podCreationWarning,
  probeKillWarning,
} from "../../../runtime/read-warning-events.ts";
import type { Observation, WarningEvent } from "../../core/model/observation.ts";
import { isAnyPending, type PendingObjects } from "./find-pending-pods-and-pvcs.ts";

/**
 * Reads the Kubernetes events that explain why a pod is not created, a volume is not mounted or a PVC is not bound.
 * Events are read rarely, and only after an object has been pending for a while, so there are no requests in steady
 * state.
 */
export interface WarningEventSource {
  /** @returns the relevant events. The result is empty if the operator is not permitted to read events. */
  observe(state: WarningEventState, pending: PendingObjects, signal: AbortSignal): Promise<EventFacts>;
  /** Returns the milliseconds until `observe` would read events, or 0 if nothing is pending. */
  millisUntilRead(state: WarningEventState): number;
}

export interface WarningEventState {
  /** Present while an object of the cluster is pending. */
  warningEvents?: CachedEvents | undefined;
}

type EventFacts = Pick<Observation, "warningEvents" | "claimsAwaitingPod">;

/** A pod is normally created, and a volume bound, within this time. */
const pendingGraceMillis = 10_000;
const readIntervalMillis = 20_000;
/** Only a few objects are queried, because pods and PVCs from one template fail for the same reason. */
const maxObjectsQueried = 3;

interface CachedEvents extends EventFacts {
  readonly since: number;
  readonly readAt: number | undefined;
}

/** @param now returns monotonic time in milliseconds. */
export function createWarningEventSource(
  client: KubeClient,
  now: () => number,
  mayHaveWarning: WarningIndex = async () => true,
): WarningEventSource {
  return {
    async observe(state, pending, signal) {
      if (!isAnyPending(pending)) {
        state.warningEvents = undefined;
        return { warningEvents: [], claimsAwaitingPod: [] };
      }
      const at = now();
      const last = state.warningEvents ?? { since: at, readAt: undefined, warningEvents: [], claimsAwaitingPod: [] };
      // Skip the grace period for a killed member. The event was recorded before it exited, and its replacement may be
      // ready soon.
      const isLate =
        pending.ended.length > 0 || Math.max(pending.blockedForMillis, at - last.since) >= pendingGraceMillis;
      const isDue =
        isLate &&
        at - (last.readAt ?? -readIntervalMillis) >= readIntervalMillis &&
        !onlyWaitsForFirstConsumer(pending, last);
      const entry = isDue
        ? { ...last, readAt: at, ...(await readEventFacts(client, mayHaveWarning, pending, signal)) }
        : last;
      state.warningEvents = entry;
      const { claimsAwaitingPod } = entry;
      return {
        warningEvents: entry.warningEvents.filter((warning) => isStillPending(warning, pending)),
        claimsAwaitingPod,
      };
    },
    millisUntilRead({ warningEvents: entry }) {
      if (!entry) return 0;
      return Math.max(
        0,
        (entry.readAt === undefined ? entry.since + pendingGraceMillis : entry.readAt + readIntervalMillis) - now(),
      );
    },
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
  { claimsAwaitingPod }: CachedEvents,
): boolean {
  const others = [pods, unstarted, ended].some((each) => each.length > 0) || job !== undefined;
  return !others && claims.every((claim) => claim === unusedClaim && claimsAwaitingPod.includes(claim));
}

async function readEventFacts(
  client: KubeClient,
  mayHaveWarning: WarningIndex,
  pending: PendingObjects,
  signal: AbortSignal,
): Promise<EventFacts> {
  const warnings: WarningEvent[] = [];
  const report = (subject: Pick<WarningEvent, "object" | "uid">, message: string | undefined) => {
    if (message !== undefined) warnings.push({ ...subject, message });
  };
  const claimsAwaitingPod: string[] = [];
  const { namespace } = pending;
  const listAll = (involved: InvolvedObject) => listObjectEvents(client, namespace, involved, signal);
  const listIfWarned = async (involved: InvolvedObject) =>
    (await mayHaveWarning({ namespace, ...involved }, signal)) ? listAll(involved) : [];
  try {
    if (pending.pods.length > 0) {
      const events = await listIfWarned({ kind: "StatefulSet", name: pending.statefulSet });
      for (const pod of pending.pods) report({ object: `Pod/${pod}` }, podCreationWarning(pod, events));
    }
    for (const pod of pending.unstarted.slice(0, maxObjectsQueried)) {
      const events = await listIfWarned({ kind: "Pod", name: pod.name, uid: pod.uid });
      report({ object: `Pod/${pod.name}`, uid: pod.uid }, mountWarning(events));
    }
    for (const pod of pending.ended.slice(0, maxObjectsQueried)) {
      const events = await listAll({ kind: "Pod", name: pod.name, uid: pod.uid });
      report({ object: `Pod/${pod.name}`, uid: pod.uid }, probeKillWarning(events));
    }
    if (pending.job) {
      const events = await listIfWarned({ kind: "Job", ...pending.job });
      report({ object: `Job/${pending.job.name}`, uid: pending.job.uid }, jobPodCreationWarning(events));
    }
    for (const claim of pending.claims.slice(0, maxObjectsQueried)) {
      // Always read the events of a PVC that status reports as unavailable, even if it has no warning, because an event
      // of type Normal clears that report.
      const events = await (claim === pending.unprovisionedClaim ? listAll : listIfWarned)({
        kind: "PersistentVolumeClaim",
        name: claim,
      });
      if (events[0]?.reason === "WaitForFirstConsumer") claimsAwaitingPod.push(claim);
      report({ object: `PersistentVolumeClaim/${claim}` }, latestWarning(events));
    }
  } catch (error) {
    // Events are only an explanation, so neither a missing permission nor a busy API server may fail the reconcile.
    if (!(error instanceof ApiError || error instanceof TransportError)) throw error;
  }
  return { warningEvents: warnings, claimsAwaitingPod };
}
