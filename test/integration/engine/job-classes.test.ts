/** Restarts jobs whose JAR has plain records and classes, on members with and without the agent's patch. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { run } from "../../cluster/run.ts";
import { cachedPath } from "../../images/image-cache.ts";
import { contentKey } from "../../images/image-writer.ts";
import { engineClassPath, enginesToTest, fastStartOptions, startCluster, type TestCluster } from "./members.ts";

const source = join(import.meta.dirname, "job-classes/OwnClasses.java");
/** Jet 4 has no Compact serialization. */
const versions = [...new Set(enginesToTest().map((version) => (version === "4.5.4" ? "5.7.0" : version)))];

describe.each(versions)("on %s", (version) => {
  const start = async (option: string) =>
    startCluster({ version, size: 1, partitions: 7, javaOptions: [...(await fastStartOptions(version)), option] });

  async function results({ members }: TestCluster, ...scenarios: string[]): Promise<string[]> {
    const engine = await engineClassPath(version);
    const built = await cachedPath(`own-classes-${version}`, contentKey([], [source]), "", async (target, work) => {
      const classes = join(work, "classes");
      await run(["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", engine, "-d", classes, source]);
      mkdirSync(target);
      await run(["jar", "cf", join(target, "job.jar"), "-C", classes, "."]);
    });
    const java = ["java", ...(await fastStartOptions(version)), "-Dhazelcast.logging.type=none"];
    const program = ["-cp", `${engine}:${built}/job.jar`, "OwnClasses", members[0]!.address.host];
    return (await run([...java, ...program, ...scenarios], { timeoutMillis: 240_000 })).trim().split("\n");
  }

  test("keys, state and map values stay exact, and fifty restarts leak no class loader", async () => {
    // Java's own serialization caches hold classes softly.
    await using cluster = await start("-XX:SoftRefLRUPolicyMSPerMB=0");
    expect(await results(cluster, "lookup=10", "key=4", "batch=3")).toEqual(["exact", "exact", "exact"]);
    const liveLoaders = async () => {
      const histogram = await run(["jcmd", String(cluster.members[0]!.pid), "GC.class_histogram"]);
      return Number(/: +(\d+) +\d+ +\S+\.JetClassLoader$/m.exec(histogram)?.[1] ?? 0);
    };
    const before = await liveLoaders();
    expect(await results(cluster, "state=51")).toEqual(["exact"]);
    // The engine's threads keep the loader of the job that started them, or that they ran last.
    await expect.poll(liveLoaders, { timeout: 60_000, interval: 1_000 }).toBeLessThanOrEqual(before + 9);
  });

  test("without the patch, the second restart loses the count, and only the first batch run works", async () => {
    await using cluster = await start("-Djetoperator.patchJobClasses=false");
    expect(await results(cluster, "key=3", "batch=1", "batch=1")).toEqual([
      "wrong",
      "exact",
      expect.stringContaining("OwnClasses$Price cannot be cast to class OwnClasses$Price"),
    ]);
  });
});
