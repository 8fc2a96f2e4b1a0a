/** Upgrades Kafka jobs on a member that measures their lag and on one that does not, and compares what stays in their heaps. */

import { afterAll, expect, test } from "vitest";
import { run } from "../../cluster/run.ts";
import { Deployments, engineJobs, signal } from "../launcher/deployments.ts";
import { cancelIntoSnapshot, frugalJavaOptions, startKafkaRig } from "./kafka-rig.ts";
import { kafkaJobsClassPath } from "./local-kafka.ts";

const jobCount = 10;
const upgradesPerJob = 3;
const polling = { timeout: 180_000, interval: 8_000 };
const { rig: measured, stop } = await startKafkaRig({ size: 1, javaOptions: frugalJavaOptions });

afterAll(stop);

async function liveInstances({ cluster }: Deployments) {
  const histogram = await run(["jcmd", String(cluster.members[0]!.pid), "GC.class_histogram"]);
  const count = (name: string) => Number(new RegExp(`: +(\\d+) +\\d+ +\\S+\\.${name}$`, "m").exec(histogram)?.[1] ?? 0);
  return { consumers: count("KafkaConsumer"), threads: count("KafkaSourceLag"), classLoaders: count("JetClassLoader") };
}

async function upgradeJobs(rig: Deployments, consumersPerJob: number): Promise<void> {
  let snapshots = Array.from({ length: jobCount }, () => "");
  for (let revision = 0; revision <= upgradesPerJob; revision++) {
    const ids: string[] = [];
    for (const name of snapshots) ids.push(await rig.command(`kafka read orders 0 0 snapshot=${name}`));
    for (const id of ids) await rig.waitFor(id, "RUNNING");
    await expect.poll(() => liveInstances(rig), polling).toMatchObject({ consumers: consumersPerJob * jobCount });
    expect((await liveInstances(rig)).classLoaders).toBeGreaterThanOrEqual(jobCount);
    for (const id of ids) await engineJobs.suspend(rig.target, id, signal);
    for (const id of ids) await cancelIntoSnapshot(rig, id, id);
    await expect.poll(() => liveInstances(rig), polling).toMatchObject({ consumers: 0, threads: 0 });
    snapshots = ids;
  }
}

test("thirty upgrades leave no consumer, and no more class loaders than without the measurement", {
  timeout: 1_200_000,
}, async () => {
  await using control = await Deployments.start({
    version: "5.7.0",
    size: 1,
    partitions: 7,
    network: "127.0.2",
    classPath: await kafkaJobsClassPath(),
    javaOptions: [...frugalJavaOptions, "-Djetoperator.kafkaLag=false"],
  });
  await measured.command("kafka create orders 2");
  await measured.command("kafka write orders 100 text");
  await Promise.all([upgradeJobs(measured, 2), upgradeJobs(control, 1)]);
  const { classLoaders } = await liveInstances(control);
  expect(classLoaders).toBeLessThan(jobCount);
  await expect
    .poll(async () => (await liveInstances(measured)).classLoaders, polling)
    .toBeLessThanOrEqual(classLoaders);
});
