/** The maps that `npm run bench -- save --maps=COUNT` adds to each workload. */

import { sideBySide } from "../../src/archive/async/side-by-side.ts";
import { ContentChecksum } from "../../src/archive/format/content-checksum.ts";
import type { ClusterMaps } from "../../src/engine/maps/client.ts";
import { partitionForKey, serializeLong, serializeString } from "../../src/engine/protocol/hazelcast-serialization.ts";
import { withMaps } from "./save-workload.ts";

const entriesPerMap = 10;

const nameOf = (map: number) => `small-${map}`;
const entriesOf = (map: number) =>
  Array.from({ length: entriesPerMap }, (_, index) => ({
    key: serializeLong(BigInt(map * entriesPerMap + index)),
    value: serializeString(`value ${index} of map ${map}`.padEnd(100)),
  }));

async function forEachMap(
  hosts: readonly string[],
  count: number,
  use: (maps: ClusterMaps, map: number) => Promise<void>,
) {
  const numbers = Array.from({ length: count }, (_, map) => map);
  const { signal } = new AbortController();
  await withMaps(hosts, (maps) => sideBySide(numbers, { shareOf: () => 0, run: (map) => use(maps, map) }, signal));
}

export function fillSmallMaps(hosts: readonly string[], count: number): Promise<void> {
  return forEachMap(hosts, count, async (maps, map) => {
    await maps.createProxy(nameOf(map));
    const writer = maps.writer(nameOf(map));
    await writer.add(entriesOf(map));
    await writer.finish();
  });
}

/**
 * Destroys the maps afterwards, so that the next restore has to create them again.
 * @throws if a map lacks one of its entries
 */
export function checkAndRemoveSmallMaps(hosts: readonly string[], count: number): Promise<void> {
  return forEachMap(hosts, count, async (maps, map) => {
    const [expected, found] = [new ContentChecksum(), new ContentChecksum()];
    const entries = entriesOf(map);
    expected.add(entries);
    for (const partition of new Set(entries.map(({ key }) => partitionForKey(key, maps.partitionCount))))
      for await (const batch of maps.reader(nameOf(map)).partition(partition)) found.add(batch);
    if (String(found) !== String(expected))
      throw new Error(`the restored map ${nameOf(map)} differs from the saved one`);
    await maps.remove(nameOf(map));
  });
}
