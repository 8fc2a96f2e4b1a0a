import { expect, test } from "vitest";
import type { CollectionKind } from "../../../src/engine/metrics/heap-client.ts";
import { eventually } from "./eventually.ts";
import { heapClient, signal } from "./measure-members.ts";
import { clusterName, startCluster } from "./members.ts";

test("a concurrent cycle removes old garbage that a young collection leaves, without a full collection", async () => {
  const javaOptions = [
    "-XX:+UseG1GC",
    "-Xms900m",
    "-XX:MetaspaceSize=200m",
    "-XX:MaxTenuringThreshold=0",
    "-XX:TieredStopAtLevel=1",
  ];
  await using cluster = await startCluster({ version: "5.7.0", size: 1, heap: "900m", javaOptions });
  const member = cluster.members[0]!;
  const target = { address: member.address, clusterName };
  const megabytesAfter = async (kind: CollectionKind) => {
    const answer = await heapClient.sampleWithoutGarbage(target, signal, kind);
    return (answer.known && answer.value ? answer.value.usedBytes : Number.NaN) / 1e6;
  };
  const fullCollections = async () => {
    const answer = await heapClient.sample(target, signal);
    return answer.known && answer.value?.agent ? answer.value.fullCollections : undefined;
  };
  await eventually(fullCollections, (count) => count === 0);
  await member.command("fill kept 10000 10000");
  await member.command("fill cleared 10000 10000");
  expect(await megabytesAfter("young")).toBeGreaterThan(200);
  await member.command("clear cleared");
  expect(await megabytesAfter("young")).toBeGreaterThan(200);
  expect(await megabytesAfter("concurrent")).toSatisfy((megabytes: number) => megabytes > 100 && megabytes < 180);
  expect(await fullCollections()).toBe(0);
  expect(await megabytesAfter("full")).toBeGreaterThan(100);
  expect(await fullCollections()).toBe(1);
});
