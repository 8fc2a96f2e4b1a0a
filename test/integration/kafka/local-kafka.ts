/** Runs a Kafka broker beside the test's members, in the test's own network namespace. */

import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { unzipSync, zipSync } from "fflate";
import { run } from "../../cluster/run.ts";
import { cachedPath } from "../../images/image-cache.ts";
import { contentKey } from "../../images/image-writer.ts";
import { copyMavenDependencies, mavenArtifact } from "../../images/maven.ts";
import { sqlJar } from "../archive/shop-classes.ts";
import { engineClassPath } from "../engine/members.ts";

const brokerFile = (name: string) => join(import.meta.dirname, "../../images/kafka", name);

export const kafkaConnector = () =>
  mavenArtifact("com.hazelcast.jet:hazelcast-jet-kafka:5.6.0:jar:jar-with-dependencies", console.log);

export function brokerLibraries(): Promise<string> {
  const pom = brokerFile("pom.xml");
  return cachedPath("kafka-libraries", contentKey([], [pom]), "", (target) => copyMavenDependencies(pom, target));
}

/** What a 5.7.0 member needs for its `kafka` command. */
export async function kafkaJobsClassPath(): Promise<string[]> {
  const source = join(import.meta.dirname, "java/KafkaJobs.java");
  const libraries = [
    await kafkaConnector(),
    await sqlJar("5.7.0"),
    await mavenArtifact("com.fasterxml.jackson.core:jackson-annotations:2.21", console.log),
    join(await brokerLibraries(), "slf4j-api-1.7.36.jar"),
  ];
  const classes = await cachedPath("kafka-jobs", contentKey([], [source]), "", async (target) => {
    await run([
      "javac",
      "-proc:none",
      "-cp",
      [await engineClassPath("5.7.0"), ...libraries].join(":"),
      "-d",
      target,
      source,
    ]);
  });
  return [...libraries, classes];
}

/** Builds a JAR from one class in java/. */
export function kafkaProgramJar(mainClass: string): Promise<string> {
  const source = join(import.meta.dirname, `java/${mainClass}.java`);
  return cachedPath(`kafka-program-${mainClass}`, contentKey([], [source]), ".jar", async (target, work) => {
    const classes = join(work, "classes");
    const classPath = `${await engineClassPath("5.7.0")}:${await kafkaConnector()}`;
    await run(["javac", "-proc:none", "-cp", classPath, "-d", classes, source]);
    await run(["jar", "--create", "--file", target, "--main-class", mainClass, "-C", classes, "."]);
  });
}

/** Adds the connector and its client to a program, under other package names. These have the same length, so class files stay valid. */
export async function withRelocatedConnector(programJar: string): Promise<string> {
  const relocate = (text: string) =>
    text
      .replace(/org(.)apache\1kafka/g, "org$1shaded$1kafka")
      .replace(/com(.)hazelcast\1jet\1kafka/g, "own$1hazelcast$1jet$1kafka");
  const connector = await kafkaConnector();
  return await cachedPath("kafka-relocated", contentKey([connector], [programJar]), ".jar", async (target) => {
    const files = {
      ...unzipSync(readFileSync(connector), { filter: ({ name }) => relocate(name) !== name }),
      ...unzipSync(readFileSync(programJar)),
    };
    const relocated = Object.entries(files)
      .filter(([name]) => !name.endsWith("/"))
      .map(([name, bytes]) => [relocate(name), Buffer.from(relocate(Buffer.from(bytes).toString("latin1")), "latin1")]);
    writeFileSync(target, zipSync(Object.fromEntries(relocated), { level: 1 }));
  });
}

/** It does not wait for the broker, because Kafka's clients do. */
export async function startLocalKafka(ownSettings: readonly string[] = []) {
  const directory = mkdtempSync(join(tmpdir(), "jet-kafka-"));
  const config = join(directory, "server.properties");
  const settings = [readFileSync(brokerFile("server.properties"), "utf8"), ...ownSettings].join("\n");
  writeFileSync(config, settings.replaceAll("//kafka:", "//localhost:").replace("/tmp/kafka", join(directory, "log")));
  const options = [
    "-Xmx256m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-cp",
    join(await brokerLibraries(), "*"),
  ];
  await run(["java", ...options, "kafka.tools.StorageTool", "format", "-t", "amV0LW9wZXJhdG9yLWUyZQ", "-c", config]);
  const broker = spawn("setpriv", ["--pdeathsig=KILL", "java", ...options, "kafka.Kafka", config], { stdio: "ignore" });
  return {
    freeze: () => broker.kill("SIGSTOP"),
    thaw: () => broker.kill("SIGCONT"),
    [Symbol.dispose]() {
      broker.kill("SIGKILL");
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
