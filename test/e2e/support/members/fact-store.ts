import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { run } from "../../../cluster/run.ts";
import { cachedPath } from "../../../images/image-cache.ts";
import { contentKey } from "../../../images/image-writer.ts";
import { mavenArtifact } from "../../../images/maven.ts";
import type { EngineClient } from "../clients/clients.ts";
import type { TestedCluster } from "./jet-clusters.ts";

/** A user-defined MapStore (java/shop) that lets a client inspect the environment of the members. */
const source = join(import.meta.dirname, "java/shop/FactStore.java");

export const factStoreClasses = { name: "store", configMap: { name: "store" } };

/** Returns the value for `config.hazelcast.map`. */
export const factMap = (properties: Readonly<Record<string, string>> = {}) => ({
  facts: { "map-store": { enabled: true, "class-name": "shop.FactStore", properties } },
});

export async function createFactStore(cluster: TestedCluster): Promise<void> {
  const engine = await mavenArtifact("com.hazelcast.jet:hazelcast-jet:4.5.4", console.log);
  const jar = await cachedPath("fact-store", contentKey([], [source]), ".jar", async (target, work) => {
    const classes = join(work, "classes");
    await run(["javac", "--release", "11", "-proc:none", "-cp", engine, "-d", classes, source]);
    await run(["jar", "--create", "--file", target, "-C", classes, "."]);
  });
  await cluster.kubectl("create", "configmap", "store", `--from-file=store.jar=${jar}`);
}

/** Reads a fact through the MapStore. It uses a new key each time, so that some member loads the value now. */
export function readMemberFact(
  client: EngineClient,
  kind: "property" | "variable" | "file" | "resource" | "partitions",
  name = "",
) {
  return client.get("facts", `${kind} ${name} ${randomUUID()}`);
}
