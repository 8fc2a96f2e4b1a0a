import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../cluster/run.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey } from "./image-writer.ts";
import { javaBaseLayer, javaBaseLayerKey, javaHome } from "./java-root.ts";
import { copyMavenDependencies } from "./maven.ts";

const home = "/opt/kafka";
const ownFile = (name: string) => join(import.meta.dirname, "kafka", name);

/** Kafka requires a cluster ID of 16 bytes in Base64. The value has no meaning. */
const clusterId = "amV0LW9wZXJhdG9yLWUyZQ";

const start = [
  `java -Xmx64m kafka.tools.StorageTool format --ignore-formatted -t ${clusterId} -c ${home}/server.properties`,
  `exec java -Xmx256m kafka.Kafka ${home}/server.properties`,
].join(" && ");

/** A single Kafka broker in KRaft mode. The image also contains the program `Traffic`, which writes and reads topics. */
export async function kafkaBrokerRecipe(): Promise<Recipe> {
  const files = ["pom.xml", "server.properties", "Traffic.java"].map(ownFile);
  return {
    reference: "jet.local/kafka:1",
    key: contentKey([await javaBaseLayerKey()], [import.meta.filename, ...files]),
    async build(root, _work, progress) {
      const target = join(root, home);
      await copyMavenDependencies(ownFile("pom.xml"), join(target, "lib"));
      copyFileSync(ownFile("server.properties"), join(target, "server.properties"));
      const classes = ["-cp", join(target, "lib/*"), "-d", join(target, "classes")];
      await run(["javac", "-proc:none", ...classes, ownFile("Traffic.java")]);
      const Env = [
        `PATH=${javaHome}/bin:/usr/bin`,
        `CLASSPATH=${home}/classes:${home}/lib/*`,
        "JDK_JAVA_OPTIONS=-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
      ];
      return { base: await javaBaseLayer(progress), config: { Cmd: ["sh", "-c", start], User: "65534:65534", Env } };
    },
  };
}
