/**
 * Finds the rare expiring entries that the sample of a large map misses. The agent names them, so the map is still read
 * in bulk. Reading all of it entry by entry could make a save miss its deadline.
 */

import { crc32 } from "node:zlib";
import type { EntriesByExpiry, OwnedEntries, RawEntry } from "../../../engine/maps/client.ts";
import type { MapExpiry } from "../../../engine/maps/expiring-entries.ts";

interface SeparationOptions {
  readonly partition: number;
  readonly expiry: MapExpiry;
  readonly isRunning: boolean;
  /** Called if the partition's owner does not name the keys. Its entries then count as permanent. */
  onUnknown(): void;
}

const keyHeaderBytes = 8;

export async function* separateExpiring(
  batches: AsyncIterable<OwnedEntries>,
  options: SeparationOptions,
): AsyncGenerator<EntriesByExpiry, void, void> {
  const { partition, expiry, isRunning, onUnknown } = options;
  const findKeys = async () => {
    const checksums = await expiry.expiringKeys(partition);
    if (!checksums) onUnknown();
    return checksums ?? [];
  };
  let before = await findKeys();
  for await (const batch of batches) {
    // In a running cluster, an entry can get its time to live just before the batch is read, or expire just after.
    yield await separate(batch, new Set(isRunning ? [...before, ...(await findKeys())] : before), options);
    if (isRunning) before = await findKeys();
  }
}

async function separate(
  batch: OwnedEntries,
  checksums: ReadonlySet<number>,
  { partition, expiry }: SeparationOptions,
): Promise<EntriesByExpiry> {
  const dispose = () => batch[Symbol.dispose]();
  if (checksums.size === 0) return { permanent: batch, expiring: [], expired: 0, [Symbol.dispose]: dispose };
  const others: RawEntry[] = [];
  const keys: Buffer[] = [];
  for (const entry of batch) {
    if (checksums.has(crc32(entry.key.subarray(keyHeaderBytes)))) keys.push(entry.key);
    else others.push(entry);
  }
  const read = await expiry.entries(partition, keys);
  return {
    expiring: read.expiring,
    expired: read.expired,
    permanent: keys.length === 0 ? batch : [...others, ...read.permanent],
    [Symbol.dispose]() {
      read[Symbol.dispose]();
      dispose();
    },
  };
}
