/**
 * Uses the official Node client to write entries one at a time and read earlier ones back. It exits on the first error.
 * Arguments: the cluster name, `host:port`, `each` or `one` (the members to connect to), and the map name.
 */
import { setTimeout } from "node:timers/promises";
import { Client } from "hazelcast-client";

const [clusterName = "", address = "", routing, mapName = ""] = process.argv.slice(2);
const smartRouting = routing === "each";

const client = await Client.newHazelcastClient({
  clusterName,
  network: { clusterMembers: [address], smartRouting, redoOperation: true },
  connectionStrategy: { connectionRetry: { maxBackoffMillis: 1_000 } },
  properties: {
    // This is longer than a stop and a start take.
    "hazelcast.client.invocation.timeout.millis": 600_000,
    ...(smartRouting && { "hazelcast.discovery.public.ip.enabled": true }),
  },
});
const map = await client.getMap(mapName);
for (let count = 1; ; count += 1) {
  await map.set(String(count), "written");
  const earlier = String(Math.ceil(count / 2));
  if (!(await map.containsKey(earlier))) throw new Error(`entry ${earlier} is lost`);
  console.log(`written ${count}`);
  await setTimeout(100);
}
