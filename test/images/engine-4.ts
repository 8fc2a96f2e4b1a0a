import { chmodSync, copyFileSync, cpSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { run } from "../cluster/run.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey, type ImageConfig } from "./image-writer.ts";
import { javaBaseLayer, javaBaseLayerKey, javaHome } from "./java-root.ts";
import { olderEngineJdk } from "./jdk.ts";
import { mavenArtifact } from "./maven.ts";

const version = "4.5.4";
const home = "/opt/hazelcast-jet";
/** Scripts and configuration that mirror the distribution, which is not available on Maven Central. */
const ownFiles = join(import.meta.dirname, "jet-4");
const engine = `com.hazelcast.jet:hazelcast-jet:${version}`;

/** The other libraries in the distribution's lib/, in the versions from the engine's parent POM. */
const libraries = [
  "org.apache.logging.log4j:log4j-api:2.17.0",
  "org.apache.logging.log4j:log4j-core:2.17.0",
  "org.apache.logging.log4j:log4j-slf4j-impl:2.17.0",
  "org.slf4j:slf4j-api:1.7.32",
  "io.prometheus.jmx:jmx_prometheus_javaagent:0.16.1",
  "javax.cache:cache-api:1.1.1",
];

/** Reproduces the public image `hazelcast/hazelcast-jet:4.5.4-slim` on the rig's small Java runtime. */
export async function jetRecipe(): Promise<Recipe> {
  const files = readdirSync(ownFiles, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  const jdk = await olderEngineJdk();
  return {
    reference: `docker.io/hazelcast/hazelcast-jet:${version}`,
    key: contentKey([await javaBaseLayerKey(jdk)], [import.meta.filename, ...files]),
    async build(root, work, progress) {
      await layOut(join(root, home), work, progress);
      return { base: await javaBaseLayer(progress, jdk), config: imageConfig };
    },
  };
}

async function layOut(target: string, work: string, progress: Progress): Promise<void> {
  cpSync(ownFiles, target, { recursive: true });
  for (const name of readdirSync(join(target, "bin"))) chmodSync(join(target, "bin", name), 0o755);
  const lib = join(target, "lib");
  mkdirSync(lib);
  for (const artifact of [engine, ...libraries]) {
    const [, name, artifactVersion] = artifact.split(":");
    copyFileSync(await mavenArtifact(artifact, progress), join(lib, `${name}-${artifactVersion}.jar`));
  }
  writeFileSync(join(lib, "hazelcast-download.properties"), "hazelcastDownloadId=docker\n");
  // The distribution also takes these two files from the engine's jar.
  const defaults = ["hazelcast-jet-default.yaml", "hazelcast-jet-client-default.yaml"];
  await run(["jar", "xf", await mavenArtifact(engine, progress), ...defaults], { cwd: work });
  renameSync(join(work, "hazelcast-jet-default.yaml"), join(target, "config/hazelcast-jet.yaml"));
  renameSync(join(work, "hazelcast-jet-client-default.yaml"), join(target, "config/hazelcast-client.yaml"));
}

const start = [
  "set -euo pipefail",
  // biome-ignore lint/suspicious/noTemplateCurlyInString: for bash
  'export CLASSPATH="${CLASSPATH:+$CLASSPATH:}$CLASSPATH_DEFAULT"',
  // biome-ignore lint/suspicious/noTemplateCurlyInString: for bash
  'export JAVA_OPTS="$JAVA_OPTS_DEFAULT${JAVA_OPTS:+ $JAVA_OPTS}"',
  "jet-start",
].join(" && ");

/** Matches the public image, except for the location of Java. It sets no user, so it runs as root. */
const imageConfig: ImageConfig = {
  Cmd: ["bash", "-c", start],
  ExposedPorts: { "5701/tcp": {} },
  Env: [
    `JAVA_HOME=${javaHome}`,
    `JET_HOME=${home}`,
    "CLASSPATH_DEFAULT=",
    "CLASSPATH=",
    "JAVA_OPTS_DEFAULT=-Djava.net.preferIPv4Stack=true -XX:MaxRAMPercentage=80.0",
    "JAVA_OPTS=",
    "JET_MODULES=",
    "LOGGING_LEVEL=info",
    "PROMETHEUS_PORT=",
    "LANG=C.UTF-8",
    `PATH=${home}/bin:${javaHome}/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
  ],
};
