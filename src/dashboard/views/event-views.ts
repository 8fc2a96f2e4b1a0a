import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { type KubeEvent, lastSeenTime, occurrenceCount } from "../../views/kubernetes-events.ts";
import type { EventView } from "../api-types.ts";
import type { Presenter } from "./presenter.ts";

const maxEvents = 100;

/**
 * Matches the `Kind/name` of a cluster and its children. Events are matched by name, so that those of deleted pods are
 * included. A prefix is not enough, because `orders-eu` may be another cluster.
 */
export function clusterEventPattern(name: string): RegExp {
  const children = `(Pod|Job|CronJob|PersistentVolumeClaim)/(data-)?${name}-(\\d+|(archive|backup|manual)(-[a-z0-9]+){0,2})`;
  return new RegExp(`^((JetCluster|StatefulSet|Service)/${name}|${children})$`);
}

/** Matches the `Kind/name` of a JetJob and its helpers. */
export function jetJobEventPattern(name: string): RegExp {
  return new RegExp(`^(JetJob/${name}|(Pod|Job)/${name}-(prepare|copy)-\\d+(-[a-z0-9]+)?)$`);
}

export const involvedObject = ({ involvedObject }: KubeEvent) => `${involvedObject?.kind}/${involvedObject?.name}`;

/** Events outlive their object by an hour. Those of its children differ from earlier ones only in their time. */
export function isOfPredecessor(event: KubeEvent, { kind, metadata }: JetJob): boolean {
  const { uid = metadata.uid } = event.involvedObject?.kind === kind ? event.involvedObject : {};
  return uid !== metadata.uid || Date.parse(lastSeenTime(event)) < Date.parse(metadata.creationTimestamp ?? "");
}

/** Returns the most recent events, newest first. */
export function eventViews(events: readonly KubeEvent[], { mask }: Presenter): EventView[] {
  const time = (event: KubeEvent) => Date.parse(lastSeenTime(event)) || 0;
  // Times have whole seconds. Within a second, the name decides, because it ends with a finer timestamp.
  const newestFirst = events.toSorted((a, b) => time(b) - time(a) || b.metadata.name.localeCompare(a.metadata.name));
  return newestFirst.slice(0, maxEvents).map((event) => ({
    id: event.metadata.name,
    at: lastSeenTime(event),
    type: event.type === "Warning" ? "Warning" : "Normal",
    reason: event.reason ?? "",
    message: mask(event.message ?? ""),
    count: occurrenceCount(event),
    object: involvedObject(event),
  }));
}
