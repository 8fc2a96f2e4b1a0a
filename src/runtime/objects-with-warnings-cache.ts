import type { CoreV1Event } from "@kubernetes/client-node";
import type { KubeClient } from "../kube/client/client.ts";
import { resources } from "../kube/resource-types.ts";

/** Returns whether an object may have a Warning event. It returns false only if the object is known to have none. */
export type WarningIndex = (
  object: { readonly namespace: string; readonly kind: string; readonly name: string },
  signal: AbortSignal,
) => Promise<boolean>;

/** How long one response is shared by all clusters in the namespace. */
const indexTtlMillis = 5_000;
const maxEvents = 200;

interface IndexEntry {
  readonly at: number;
  /** The objects with a Warning event, as `Kind/name`. Undefined if the list was truncated or could not be read. */
  readonly warned: Promise<ReadonlySet<string> | undefined>;
}

/**
 * Lists once per namespace which objects have a Warning event. Most pending objects are only slow and have none, and
 * the API server scans all events of the namespace for every query about a single object.
 * @param now returns monotonic time in milliseconds.
 */
export function createWarningIndex(client: KubeClient, now: () => number): WarningIndex {
  /** The entries by namespace, oldest first. */
  const entries = new Map<string, IndexEntry>();
  const listWarnedObjects = async (namespace: string, signal: AbortSignal) => {
    const query = { namespace, fieldSelector: "type=Warning", limit: maxEvents };
    const { items, metadata } = await client.list<CoreV1Event>(resources.events, query, { signal });
    return metadata.continue
      ? undefined
      : new Set(items.map(({ involvedObject: { kind, name } }) => `${kind}/${name}`));
  };
  return async ({ namespace, kind, name }, signal) => {
    for (const [each, { at }] of entries) {
      if (now() - at < indexTtlMillis) break;
      entries.delete(each);
    }
    const entry = entries.get(namespace) ?? {
      at: now(),
      warned: listWarnedObjects(namespace, signal).catch(() => undefined),
    };
    entries.set(namespace, entry);
    return (await entry.warned)?.has(`${kind}/${name}`) ?? true;
  };
}
