import type { Client } from "hazelcast-client";

type HazelcastClient = Awaited<ReturnType<typeof Client.newHazelcastClient>>;

const items = Array.from({ length: 100 }, (_, index) => `item ${index}`);
const name = "everything";
/** The time to live of each map entry, in seconds. */
const ttlSeconds = { brief: 2, long: 3_600 };

/** Populates one data structure of every kind, and a map whose entries have a time to live. */
export async function populateDataStructures(client: HazelcastClient): Promise<null> {
  await (await client.getQueue<string>(name)).addAll(items);
  await (await client.getList<string>(name)).addAll([...items, "item 0"]);
  await (await client.getSet<string>(name)).addAll(items);
  const multimap = await client.getMultiMap<string, string>(name);
  for (const item of items) await multimap.put(`key ${item.length}`, item);
  await (await client.getReplicatedMap<string, string>(name)).putAll(items.map((item) => [item, `value of ${item}`]));
  await (await client.getRingbuffer<string>(name)).addAll(items);
  const topic = await client.getReliableTopic<string>(name);
  for (const item of items) await topic.publish(item);
  const map = await client.getMap<string, string>(name);
  for (const [key, seconds] of Object.entries(ttlSeconds)) await map.set(key, `value of ${key}`, 1_000 * seconds);
  return null;
}

/**
 * Reads the current contents of all these data structures for comparison. For the map, it returns the remaining time to
 * live of each entry, in seconds.
 */
export async function readDataStructures(client: HazelcastClient) {
  const multimap = await client.getMultiMap<string, string>(name);
  const ringbuffer = await client.getRingbuffer<string>(name);
  const newest = (await ringbuffer.tailSequence()).toNumber();
  const map = await client.getMap<string, string>(name);
  const left = (await map.keySet()).map(async (key) => {
    const { expirationTime } = await map.getEntryView(key);
    return [key, Math.round((expirationTime.toNumber() - Date.now()) / 1_000)] as const;
  });
  return {
    contents: {
      queue: await (await client.getQueue<string>(name)).toArray(),
      list: await (await client.getList<string>(name)).toArray(),
      set: (await (await client.getSet<string>(name)).toArray()).sort(),
      multimap: (await multimap.entrySet()).map(([key, value]) => `${key}: ${value}`).sort(),
      replicatedMap: (await (await client.getReplicatedMap<string, string>(name)).entrySet()).sort(),
      ringbuffer: await Promise.all(Array.from({ length: newest + 1 }, (_, sequence) => ringbuffer.readOne(sequence))),
      topic: (await (await client.getRingbuffer(`_hz_rb_${name}`)).size()).toNumber(),
    },
    secondsLeft: Object.fromEntries(await Promise.all(left)),
  };
}

export type DataStructureContents = Awaited<ReturnType<typeof readDataStructures>>;
