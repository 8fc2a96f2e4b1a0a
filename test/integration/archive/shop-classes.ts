import { readdirSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../cluster/run.ts";
import { cachedPath } from "../../images/image-cache.ts";
import { contentKey } from "../../images/image-writer.ts";
import { mavenArtifact } from "../../images/maven.ts";

const directory = join(import.meta.dirname, "java/shop");

/** Returns a jar with an application's own classes: a value class, a MapStore and a MapLoader. */
export async function shopJar(): Promise<string> {
  const engine = await mavenArtifact("com.hazelcast.jet:hazelcast-jet:4.5.4", () => undefined);
  const sources = readdirSync(directory).map((name) => join(directory, name));
  return cachedPath("shop-classes", contentKey([], sources), ".jar", async (target, work) => {
    const classes = join(work, "classes");
    await run(["javac", "--release", "11", "-proc:none", "-cp", engine, "-d", classes, ...sources]);
    await run(["jar", "--create", "--file", target, "-C", classes, "."]);
  });
}

/** Returns the engine's SQL module, which members need on their class path to run SQL statements. */
export function sqlJar(version: string): Promise<string> {
  const module = version.startsWith("4.") ? "com.hazelcast.jet:hazelcast-jet-sql" : "com.hazelcast:hazelcast-sql";
  return mavenArtifact(`${module}:${version}`, () => undefined);
}
