/** Compares the memory check with the live heap of real members, for data that only just passes it. */

import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { MemoryUsage } from "../../../src/api/jetcluster/memory-status.ts";
import { maxHeapShare } from "../../../src/hazelcast/heap-capacity.ts";
import { estimateMemoryUsage } from "../../../src/jetcluster/core/model/memory/estimate-memory-usage.ts";
import { afterMemberLoss, neededHeapBytes } from "../../../src/jetcluster/core/model/memory/predict-heap-use.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { eventually } from "./eventually.ts";
import { heapClient, heapTargets, measureBeforeUpdate, signal } from "./measure-members.ts";
import { enginesToTest, startCluster, type TestCluster } from "./members.ts";

const observation = observe({ size: 3 });

interface Workload {
  readonly name: string;
  readonly collector: "Serial" | "G1";
  readonly commands: readonly string[];
  readonly map: string;
  readonly entries: number;
}

const filled = (map: string, entries: number, bytes: number) => ({
  commands: [`fill ${map} ${entries} ${bytes}`],
  map,
  entries,
});

const workloads: readonly Workload[] = [
  { name: "small entries", collector: "Serial", ...filled("data", 990_000, 16) },
  { name: "large entries", collector: "Serial", ...filled("data", 8_300, 20_000) },
  { name: "large entries", collector: "G1", ...filled("data", 8_300, 20_000) },
  { name: "entries in OBJECT format", collector: "G1", ...filled("objects", 8_300, 20_000) },
  {
    name: "a map with two indexes",
    collector: "Serial",
    commands: ["index data SORTED __key", "index data HASH __key", "fill data 400000 16"],
    map: "data",
    entries: 400_000,
  },
  {
    name: "job state",
    collector: "G1",
    commands: ["submit counter EXACTLY_ONCE false true 3000 25000 2000"],
    map: "out",
    entries: 25_000,
  },
];

function shareWithoutOneMember(usage: MemoryUsage): number {
  const target = afterMemberLoss(usage);
  return neededHeapBytes(observation, usage, target) / target.heapBytes;
}

async function predict(cluster: TestCluster) {
  const sampled = await Promise.all(
    heapTargets(cluster.members).map(async ({ name, target }) => {
      const answer = await heapClient.sample(target, signal);
      if (!answer.known || !answer.value) throw new Error(`no sample: ${JSON.stringify(answer)}`);
      return { name, sample: answer.value, uncountedBytes: 0 };
    }),
  );
  return {
    fromStatistics: shareWithoutOneMember(estimateMemoryUsage(sampled)),
    predicted: shareWithoutOneMember(await measureBeforeUpdate(cluster.members)),
  };
}

describe.each(enginesToTest())("when one of three %s members leaves", (version) => {
  test.each(workloads)(
    "the predicted heap use for $name under the $collector collector is close, and nothing is lost",
    async ({ name, collector, commands, map, entries }) => {
      const javaOptions = [
        `-XX:+Use${collector}GC`,
        "-XX:TieredStopAtLevel=1",
        "-XX:+ExitOnOutOfMemoryError",
        "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
      ];
      const maps = { objects: { "in-memory-format": "OBJECT" } };
      await using cluster = await startCluster({ version, size: 3, heap: "256m", javaOptions, maps });
      const [first, second, third] = cluster.members;
      for (const command of commands) await first!.command(command);
      await eventually(
        () => first!.command(`size ${map}`),
        (size) => Number(size) === entries,
      );
      // A job needs two snapshot intervals, and the metrics one more second.
      await sleep(map === "out" ? 8_000 : 2_000);
      const { fromStatistics, predicted } = await predict(cluster);

      await third!.command("leave");
      await eventually(
        () => first!.command("safe"),
        (safe) => safe === "true",
      );
      await eventually(
        () => first!.command("jobs"),
        (jobs) => map !== "out" || jobs.includes(" RUNNING"),
      );
      // A job's heap use peaks during its snapshots.
      const shares: number[] = [];
      for (let round = 0; round < (map === "out" ? 30 : 1); round++) {
        for (const member of [first!, second!]) shares.push(Number(await member.command("liveHeapShare")));
        await sleep(200);
      }
      const actual = Math.max(...shares);
      console.log(`${name}, ${collector}: ${JSON.stringify({ fromStatistics, predicted, actual })}`);

      expect(Number(await first!.command(`size ${map}`))).toBe(entries);
      expect(predicted).toBeLessThanOrEqual(maxHeapShare);
      expect(actual).toBeGreaterThan(0.5);
      expect(actual).toBeLessThanOrEqual(maxHeapShare + 0.03);
    },
    600_000,
  );
});
