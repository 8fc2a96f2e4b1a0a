/**
 * Builds class data sharing archives, from which a JVM maps the engine's classes instead of parsing and verifying them.
 * The cluster tests start hundreds of members, and loading classes takes much of the CPU time of each start.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import { inNetworkNamespace } from "../../../scripts/isolated.ts";
import { run } from "../../cluster/run.ts";
import { cachedPath } from "../image-cache.ts";
import { contentKey } from "../image-writer.ts";

const trainingRun = join(import.meta.dirname, "TrainingRun.java");

/** The files that belong in the cache key of an archive. */
export const classArchiveSources = [import.meta.filename, trainingRun];

export const buildTimeout = { timeoutMillis: 600_000 };

/**
 * Runs a Hazelcast 5 member from `jars`, and lists the classes that it loads.
 * @returns the path of the list, which is in `work`
 */
export async function recordLoadedClasses(
  jars: readonly string[],
  work: string,
  javaCommand: readonly string[] = ["java"],
): Promise<string> {
  const classes = join(work, "training");
  const list = join(work, "classes.txt");
  await run(
    ["javac", "--release", "17", "-proc:none", "-d", classes, "-cp", jars.join(":"), trainingRun],
    buildTimeout,
  );
  const java = [...javaCommand, "-XX:TieredStopAtLevel=1", `-XX:DumpLoadedClassList=${list}`];
  await run(inNetworkNamespace([...java, "-cp", [...jars, classes].join(":"), "TrainingRun"]), buildTimeout);
  return list;
}

export const classArchiveOption = (archive: string) => `-XX:SharedArchiveFile=${archive}`;

/**
 * Returns the JVM options that write an archive. A JVM uses it only if its class path begins with the same jars, and
 * their paths and timestamps are unchanged. Otherwise it loads the classes as usual.
 */
export function dumpOptions(jars: readonly string[], list: string, archive: string): string[] {
  return ["-Xshare:dump", `-XX:SharedClassListFile=${list}`, classArchiveOption(archive), "-cp", jars.join(":")];
}

/** Returns an archive for this machine's Java. It is built on first use and then cached. */
export async function hostClassArchive(engineJar: string): Promise<string> {
  const inputs = [engineJar, String(statSync(engineJar).mtimeMs), await run(["java", "-Xinternalversion"])];
  return cachedPath("class-archive", contentKey(inputs, classArchiveSources), ".jsa", async (target, work) => {
    const list = await recordLoadedClasses([engineJar], work);
    await run(["java", ...dumpOptions([engineJar], list, target)], buildTimeout);
  });
}
