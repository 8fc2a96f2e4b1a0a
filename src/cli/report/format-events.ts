import type { KubeObject } from "../../kube/resource-types.ts";

interface Event extends KubeObject {
  readonly involvedObject?: { readonly kind?: string; readonly name?: string };
  readonly type?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly count?: number;
  readonly series?: { readonly count?: number; readonly lastObservedTime?: string };
  readonly eventTime?: string | null;
  readonly lastTimestamp?: string | null;
}

/**
 * Formats the events of the named objects, their children and their pods, oldest first. Events are matched by object
 * name, so that those of deleted pods are included.
 */
export function formatEvents(events: readonly KubeObject[], names: readonly string[]): string {
  const own = events
    .filter((event) => names.some((name) => concerns(event, name)))
    .map((event: Event) => ({ event, at: lastSeenTime(event) }));
  return own
    .sort((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0))
    .map(({ event, at }) => formatEvent(event, at))
    .join("");
}

function concerns({ involvedObject: { name = "" } = {} }: Event, owner: string): boolean {
  const own = [owner, `data-${owner}`];
  return own.some((each) => name === each || name.startsWith(`${each}-`));
}

function lastSeenTime({ series, lastTimestamp, eventTime, metadata }: Event): string {
  return series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "";
}

function formatEvent({ involvedObject, type, reason, message, count, series }: Event, at: string): string {
  const times = series?.count ?? count ?? 1;
  const object = `${involvedObject?.kind}/${involvedObject?.name}`;
  return `${at}\t${type}\t${reason}\t${object}\t${times > 1 ? `${times} times: ` : ""}${message?.replace(/\s+/g, " ")}\n`;
}
