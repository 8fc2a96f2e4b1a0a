import type { CoreV1Event } from "@kubernetes/client-node";
import type { KubeClient } from "../kube/client.ts";
import { resources } from "../kube/objects.ts";

/** May the object have a Warning? False only where it is known to have none. */
export type MayBeWarned = (
  object: { readonly namespace: string; readonly kind: string; readonly name: string },
  signal: AbortSignal,
) => Promise<boolean>;

/** One answer serves all clusters of the namespace for so long. */
const freshMillis = 5_000;
const eventsAtMost = 200;

interface Look {
  readonly at: number;
  /** As `Kind/name`. Undefined: more than were read, or none could be. */
  readonly warned: Promise<ReadonlySet<string> | undefined>;
}

/**
 * Most of what is pending only takes its time. The API server reads all events of a namespace for each question about one object, so it
 * is asked once which objects have any Warning.
 * @param now milliseconds of a clock that only goes forward
 */
export function createWarnedObjects(client: KubeClient, now: () => number): MayBeWarned {
  /** The oldest first. */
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
