/** Fills the map of the benchmarks, and checks what a restore has made of it. */

import { crc32 } from "node:zlib";
import { decodeExpiring } from "../../src/archive/format/expiring-entry-encoding.ts";
import {
  type ClusterMaps,
  type EntriesByExpiry,
  openClusterMaps,
  type RawEntry,
} from "../../src/engine/maps/client.ts";
import { clusterName } from "../../test/integration/engine/members.ts";
import { parsePositiveInteger } from "./arguments.ts";
import { batchSource } from "./entries.ts";

export interface Workload {
  readonly entries: number;
  readonly valueBytes: number;
  readonly expires: boolean;
}

export type Filled = Workload & { readonly filledAt: number };

/** @throws RangeError */
export function parseWorkload(text: string): Workload {
  const [, entries, valueBytes, ttl] = /^(\d+)x(\d+)(\+ttl)?$/.exec(text) ?? [];
  if (!entries || !valueBytes)
    throw new RangeError(`--workloads has "${text}": must be ENTRIESxBYTES or ENTRIESxBYTES+ttl`);
  return {
    entries: parsePositiveInteger("workloads", entries),
    valueBytes: parsePositiveInteger("workloads", valueBytes),
    expires: ttl !== undefined,
  };
}

const map = "bench";
/** The engine stores times in whole seconds, and an entry passes through two members. */
const roundingMillis = 3_000;
const hourMillis = 3_600_000;
/** Lifetimes differ by whole hours, so an entry with another one's lifetime stands out. */
const lifetimeOf = (key: Buffer) => hourMillis * (2 + (key.readUInt32BE(key.length - 4) % 50));

export async function withMaps<T>(hosts: readonly string[], use: (maps: ClusterMaps) => Promise<T>): Promise<T> {
  const members = hosts.map((host) => ({ host, port: 5701 }));
  const maps = await openClusterMaps({ clusterName, members, signal: new AbortController().signal });
  return use(maps).finally(() => maps.close());
}

export function fill(hosts: readonly string[], { entries, valueBytes, expires }: Workload): Promise<void> {
  return withMaps(hosts, async (maps) => {
    await maps.createProxy(map);
    const [writer, expiry] = [maps.writer(map), maps.expiry(map)];
    for (const batch of batchSource({ valueBytes })(0, entries)) {
      if (!expires) await writer.add(batch);
      else
        await expiry.put(
          batch.map((each) => ({ ...each, expiry: { ttlMillis: lifetimeOf(each.key), maxIdleMillis: 0 } })),
        );
    }
    await writer.finish();
  });
}

/**
 * Sums the checksums of all entries, and checks the remaining time to live of each. Those come from the agent, as in a
 * save, so it also asks the engine itself for the first 20 of each batch.
 * @throws if an entry has the wrong lifetime
 */
export function readContent(
  hosts: readonly string[],
  { expires, filledAt }: Pick<Filled, "expires" | "filledAt"> = { expires: false, filledAt: 0 },
): Promise<number> {
  const requireLifetimes = ({ permanent, expiring, expired }: EntriesByExpiry) => {
    const isRight = (entry: RawEntry) => {
      const used = lifetimeOf(entry.key) - decodeExpiring(map, entry).expiry.ttlMillis;
      return used > -roundingMillis && used < Date.now() - filledAt + roundingMillis;
    };
    if (expired + (expires ? permanent : expiring).length > 0 || ![...expiring].every(isRight))
      throw new Error("an entry has the wrong lifetime");
  };
  return withMaps(hosts, async (maps) => {
    const [reader, expiry] = [maps.reader(map), maps.expiry(map, { isRunning: true })];
    let sum = 0;
    for (let partition = 0; partition < maps.partitionCount; partition++) {
      for await (const batch of reader.partition(partition)) {
        const all = [...batch];
        // A sum beyond 53 bits would be rounded, and then depend on the order of the entries.
        for (const { key, value } of all) sum = (sum + crc32(value, crc32(key))) % 2 ** 52;
        requireLifetimes(
          await expiry.entries(
            partition,
            all.slice(0, 20).map(({ key }) => key),
          ),
        );
      }
      for await (using batch of expiry.partition(partition)) requireLifetimes(batch);
    }
    return sum;
  });
}

/** @param saved the result of `readContent` for the saved map, whose entries do not expire */
export async function requireContent(hosts: readonly string[], saved: number): Promise<void> {
  if ((await readContent(hosts)) !== saved) throw new Error("the restored map differs from the saved one");
}
