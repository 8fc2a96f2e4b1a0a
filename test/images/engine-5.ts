import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { ensurePackages } from "../cluster/prerequisites.ts";
import { run } from "../cluster/run.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey, copyProgram, type ImageConfig } from "./image-writer.ts";
import { javaBaseLayer, javaBaseLayerKey, javaHome } from "./java-root.ts";
import { machineJdk, olderEngineJdk } from "./jdk.ts";
import { mavenArtifact } from "./maven.ts";

/** The only 5.x distribution on Maven Central. Later versions are available only as jars. */
const distribution = "5.5.0";
const home = "/opt/hazelcast";

/** Reproduces the public image `hazelcast/hazelcast:<version>` on the rig's small Java runtime. */
export async function platformRecipe(version: "5.5.0" | "5.7.0"): Promise<Recipe> {
  const jdk = version === "5.7.0" ? machineJdk : await olderEngineJdk();
  return {
    reference: `docker.io/hazelcast/hazelcast:${version}`,
    key: contentKey([version, await javaBaseLayerKey(jdk)], [import.meta.filename]),
    async build(root, work, progress) {
      const addEngine = async () => {
        await unpackDistribution(join(root, home), work, progress);
        if (version !== distribution) await replaceEngine(join(root, home), version, progress);
        await addCurl(root, progress);
        addUser(root);
      };
      const [base] = await Promise.all([javaBaseLayer(progress, jdk), addEngine()]);
      return { base, config: imageConfig };
    },
  };
}

/**
 * Matches the public image, except for the location of Java. That includes the non-numeric user, which `runAsNonRoot`
 * cannot verify.
 */
const imageConfig: ImageConfig = {
  Cmd: ["hz", "start"],
  WorkingDir: home,
  User: "hazelcast",
  ExposedPorts: { "5701/tcp": {} },
  Env: [
    `JAVA_HOME=${javaHome}`,
    `HZ_HOME=${home}`,
    `CLASSPATH_DEFAULT=${home}/*`,
    "JAVA_OPTS_DEFAULT=-Djava.net.preferIPv4Stack=true -XX:MaxRAMPercentage=80.0 -XX:MaxGCPauseMillis=5",
    "PROMETHEUS_PORT=",
    `PROMETHEUS_CONFIG=${home}/config/jmx_agent_config.yaml`,
    "CLASSPATH=",
    "JAVA_OPTS=",
    "HAZELCAST_CONFIG=config/hazelcast-docker.xml",
    "LANG=C.UTF-8",
    `PATH=${home}/bin:${javaHome}/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
  ],
};

/** Unpacks the official slim distribution to `target`. */
async function unpackDistribution(target: string, work: string, progress: Progress): Promise<void> {
  const zip = await mavenArtifact(`com.hazelcast:hazelcast-distribution:${distribution}:zip:slim`, progress);
  const unpacked = join(work, "distribution");
  mkdirSync(unpacked);
  await run(["jar", "xf", zip], { cwd: unpacked });
  mkdirSync(join(target, ".."), { recursive: true });
  renameSync(join(unpacked, `hazelcast-${distribution}-slim`), target);
  // jar does not preserve file modes.
  for (const name of readdirSync(join(target, "bin"))) chmodSync(join(target, "bin", name), 0o755);
}

/** The public image includes curl, and the engine's command-line tools do not work without it. */
async function addCurl(root: string, progress: Progress): Promise<void> {
  await ensurePackages(progress, { curl: "/usr/bin/curl" });
  // Repeat the symlinks of the base layer, because directories in their place would hide its content.
  for (const name of ["bin", "lib", "lib64"]) symlinkSync(`usr/${name}`, join(root, name));
  for (const name of ["bin", "lib", "lib64"]) mkdirSync(join(root, "usr", name), { recursive: true });
  await copyProgram("/usr/bin/curl", root, "usr/bin/curl");
}

/** The public image has a system user named `hazelcast`, whose ID is not the one that members run as. */
function addUser(root: string): void {
  mkdirSync(join(root, "etc"), { recursive: true });
  writeFileSync(join(root, "etc/passwd"), `root:x:0:0:root:/:/bin/sh\nhazelcast:x:100:101::${home}:/bin/sh\n`);
  writeFileSync(join(root, "etc/group"), "root:x:0:\nhazelcast:x:101:\n");
}

async function replaceEngine(target: string, version: string, progress: Progress): Promise<void> {
  for (const artifact of ["hazelcast", "hazelcast-sql"]) {
    const jar = await mavenArtifact(`com.hazelcast:${artifact}:${version}`, progress);
    rmSync(join(target, "lib", `${artifact}-${distribution}.jar`));
    copyFileSync(jar, join(target, "lib", `${artifact}-${version}.jar`));
  }
  // The Jackson inside Hazelcast 5.7 needs this library, for example to write json-flat records to Kafka.
  const annotations = await mavenArtifact("com.fasterxml.jackson.core:jackson-annotations:2.21", progress);
  copyFileSync(annotations, join(target, "lib", basename(annotations)));
  // The XML files refer to the schema of their version, and the engine rejects the schema of any other version.
  const [older, newer] = [distribution, version].map((full) => full.split(".").slice(0, 2).join("."));
  const config = join(target, "config");
  for (const file of readdirSync(config, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".xml"),
  )) {
    const text = readFileSync(join(config, file), "utf8");
    writeFileSync(join(config, file), text.replaceAll(`-${older}.xsd`, `-${newer}.xsd`));
  }
}
