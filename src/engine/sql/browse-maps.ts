/** Reads maps without creating them. The official client creates every map that it opens, and has no way to read only some entries. */

import type { Message } from "../protocol/message.ts";
import { distributedObjects, fetchEntries, firstPointers, mapService, mapSize } from "../protocol/messages/maps.ts";
import type { RawEntry } from "../protocol/serialized-entries.ts";

/** Sends the requests together, and returns their results in the same order. */
export type SendAll = <T>(messages: readonly Message<T>[]) => Promise<T[]>;

/** One request at a time would take 271 round trips through the API server for a small map. */
const parallelRequests = 16;
const maxEntriesPerRequest = 32;

/** The maps of the engine and of the operator, whose names begin with two underscores, are left out. */
export async function listMapNames(send: SendAll): Promise<string[]> {
  const [objects = []] = await send([distributedObjects]);
  return objects
    .flatMap(({ service, name }) => (service === mapService && !name.startsWith("__") ? [name] : []))
    .sort();
}

export async function readMapSizes(send: SendAll, names: readonly string[]): Promise<number[]> {
  const sizes: number[] = [];
  for (let at = 0; at < names.length; at += parallelRequests)
    sizes.push(...(await send(names.slice(at, at + parallelRequests).map(mapSize))));
  return sizes;
}

/** Yields up to `limit` entries in no particular order. */
export async function* sampleEntries(
  send: SendAll,
  name: string,
  partitionCount: number,
  limit: number,
): AsyncGenerator<RawEntry> {
  const unread = Array.from({ length: partitionCount }, (_, partition) => ({ partition, pointers: firstPointers }));
  for (let missing = limit; missing > 0 && unread.length > 0;) {
    const positions = unread.splice(0, parallelRequests);
    const count = Math.min(maxEntriesPerRequest, Math.ceil(missing / parallelRequests));
    const batches = await send(
      positions.map(({ partition, pointers }) => fetchEntries(name, partition, pointers, count)),
    );
    for (const [index, { partition }] of positions.entries()) {
      const pointers = batches[index]?.next;
      if (pointers) unread.push({ partition, pointers });
    }
    const entries = batches.flatMap((batch) => [...batch.entries]).slice(0, missing);
    missing -= entries.length;
    yield* entries;
  }
}
