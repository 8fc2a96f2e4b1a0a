/**
 * Reads a multimap key by key. A request for all entries would collect them from all members on one, and would lose the
 * order and the duplicates of a key's list.
 */

import { partitionForKey } from "../../protocol/hazelcast-serialization.ts";
import { multimapKeys, multimapValueCount, multimapValues } from "../../protocol/messages/non-map-structures.ts";
import { mapInBatches } from "../../send-requests-in-batches.ts";
import { negligibleBytes } from "./heap-room.ts";
import {
  type Batches,
  measuredBatch,
  needToSerialize,
  readWhole,
  referenceBytes,
  type StructureSource,
} from "./structure-source.ts";

interface CountedKey {
  readonly key: Buffer;
  readonly partition: number;
  /** The number of its values. */
  readonly count: number;
}

const maxValuesPerBatch = 1_024;
/** The member copies keys and values into a hash set before it builds the response. */
const localItemBytes = 2 * referenceBytes;
/** A key from another member is held twice, in the packet and on its own. This allows for keys of about 100 bytes. */
const remoteKeyBytes = 240;

export async function* readMultimap(source: StructureSource): Batches {
  const { location, channels, channelFor, partitionCount, size } = source;
  const countValues = async ({ value: key }: { readonly value: Buffer }): Promise<CountedKey> => {
    const partition = partitionForKey(key, partitionCount);
    const count = await channelFor(partition).request(multimapValueCount(location.name, key, partition));
    return { key, partition, count };
  };
  // The engine does not count the keys, so every value is assumed to have its own.
  const bytes = size * (localItemBytes + remoteKeyBytes * (1 - 1 / channels.length));
  for await (const keys of readWhole(source, multimapKeys(location.name), { bytes })) {
    const counted = await mapInBatches(Array.from(keys), countValues);
    // Keys with few values come first, so that the size of a value is known before many are requested at once.
    counted.sort((one, other) => one.count - other.count);
    yield* readKeys(source, counted);
  }
}

async function* readKeys(source: StructureSource, keys: readonly CountedKey[]): Batches {
  const { location, channelFor, sizer } = source;
  const readValues = async ({ key, partition }: CountedKey) => {
    const values = await channelFor(partition).request(multimapValues(location.name, key, partition));
    return values.map((value) => ({ key, value }));
  };
  const pending: CountedKey[] = [];
  let pendingValues = 0;
  const readPending = async () => {
    pendingValues = 0;
    return measuredBatch(sizer, (await Promise.all(pending.splice(0).map(readValues))).flat());
  };
  for (const key of keys) {
    if (pendingValues + key.count > sizer.nextCount(maxValuesPerBatch)) yield await readPending();
    if (needToSerialize(sizer, key.count).bytes > negligibleBytes) {
      yield* streamValues(source, key);
      continue;
    }
    pending.push(key);
    pendingValues += key.count;
  }
  yield await readPending();
}

/** The values of one key cannot be requested in parts. */
async function* streamValues(source: StructureSource, { key, partition, count }: CountedKey): Batches {
  const { location, settings, sizer } = source;
  const { binary = "true" } = settings ?? { binary: "unknown" };
  const need = binary === "true" ? { bytes: count * localItemBytes } : needToSerialize(sizer, count);
  for await (const values of readWhole(source, multimapValues(location.name, key, partition), need)) {
    const entries = Array.from(values, ({ value }) => ({ key, value }));
    yield measuredBatch(sizer, entries);
  }
}
