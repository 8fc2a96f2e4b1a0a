import type { CoreV1Event } from "@kubernetes/client-node";
import type { KubeClient } from "../kube/client.ts";
import { resources } from "../kube/objects.ts";

/** Returns whether an object may have a Warning event. It returns false only if the object is known to have none. */
export type MayBeWarned = (
  object: { readonly namespace: string; readonly kind: string; readonly name: string },
  signal: AbortSignal,
) => Promise<boolean>;

/** How long one response is shared by all clusters in the namespace. */
const freshMillis = 5_000;
const eventsAtMost = 200;

interface Look {
  readonly at: number;
  /** The objects with a Warning event, as `Kind/name`. Undefined if the list was truncated or could not be read. */
  readonly warned: Promise<ReadonlySet<string> | undefined>;
}

/**
 * Lists once per namespace which objects have a Warning event. Most pending objects are only slow and have none, and
 * the API server scans all events of the namespace for every query about a single object.
 * @param now returns monotonic time in milliseconds.
 */
export function createWarnedObjects(client: KubeClient, now: () => number): MayBeWarned {
  /** The entries by namespace, oldest first. */
  const looks = new Map<string, Look>();
  const ask = async (namespace: string, signal: AbortSignal) => {
    const query = { namespace, fieldSelector: "type=Warning", limit: eventsAtMost };
    const { items, metadata } = await client.list<CoreV1Event>(resources.events, query, { signal });
    return metadata.continue ? undefined : new Set(items.map(({ involvedObject: of }) => `${of.kind}/${of.name}`));
  };
  return async ({ namespace, kind, name }, signal) => {
    for (const [each, { at }] of looks) {
      if (now() - at < freshMillis) break;
      looks.delete(each);
    }
    const look = looks.get(namespace) ?? { at: now(), warned: ask(namespace, signal).catch(() => undefined) };
    looks.set(namespace, look);
    return (await look.warned)?.has(`${kind}/${name}`) ?? true;
  };
}
