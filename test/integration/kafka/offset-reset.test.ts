/** Compares the sources that the launcher reports with those that really miss a record while their job is suspended, on a member without the patch. */

import { afterAll, expect, test } from "vitest";
import { engineJobs, jar, signal } from "../launcher/deployments.ts";
import { frugalJavaOptions, startKafkaRig } from "./kafka-rig.ts";
import { kafkaConnector, kafkaProgramJar } from "./local-kafka.ts";

const { rig, stop } = await startKafkaRig({
  size: 1,
  javaOptions: [...frugalJavaOptions, "-Djetoperator.kafkaPositions=false"],
});
const connections = { connection_unset: [], connection_earliest: ["'auto.offset.reset'='earliest'"] };
const sources = ["unset", "latest", "earliest", "projected", ...Object.keys(connections)].sort();

afterAll(stop);

async function sourcesWithout(value: string): Promise<string[]> {
  const names: string[] = [];
  for (const name of sources) if (!(await rig.command(`show ${name}`)).includes(value)) names.push(name);
  return names;
}

test("the preparation of a JAR names exactly the sources that skip records", { timeout: 600_000 }, async () => {
  await rig.command("kafka create quiet 1");
  for (const [name, own] of Object.entries(connections)) {
    const options = [
      "'bootstrap.servers'='localhost:9092'",
      "'key.deserializer'='org.apache.kafka.common.serialization.IntegerDeserializer'",
      "'value.deserializer'='org.apache.kafka.common.serialization.StringDeserializer'",
      ...own,
    ];
    await rig.command(`sql CREATE DATA CONNECTION ${name} TYPE Kafka NOT SHARED OPTIONS (${options})`);
  }
  const prepared = await rig.prepare({
    spec: {
      jar: { ...jar, arguments: Object.keys(connections) },
      config: { processingGuarantee: "ExactlyOnce", snapshotIntervalSeconds: 1 },
    },
    imageFiles: { [jar.path]: await kafkaProgramJar("OffsetResets") },
    libraries: [await kafkaConnector()],
  });
  const id = await rig.submit(prepared);
  await rig.lastSnapshot(id);
  await engineJobs.suspend(rig.target, id, signal);
  await rig.waitFor(id, "SUSPENDED");
  await rig.command("kafka write quiet 1 during");
  await engineJobs.resume(rig.target, id, signal);
  const writeAgain = () => rig.command("kafka write quiet 1 after").then(() => sourcesWithout("after"));
  await expect.poll(writeAgain, { timeout: 120_000, interval: 1_000 }).toEqual([]);

  const skipping = await sourcesWithout("during");
  expect(skipping).toEqual(["connection_unset", "latest", "unset"]);
  expect(prepared.report.skippingSources).toEqual(skipping);
});

test("the preparation names the sinks whose transactions would expire", { timeout: 300_000 }, async () => {
  const { report } = await rig.prepare({
    spec: { jar, config: { snapshotIntervalSeconds: 120 } },
    imageFiles: { [jar.path]: await kafkaProgramJar("TransactionalSinks") },
    libraries: [await kafkaConnector()],
  });
  expect(report.risks).toEqual([
    ...["unset", "connection"].map((stage) => ({ stage, kind: "KafkaDefaultTimeout" })),
    { stage: "hasty", kind: "KafkaTransactionTimeout" },
  ]);
});
