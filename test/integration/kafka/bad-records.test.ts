/** An SQL job fails on a record, and continues from its snapshot once its mapping has the option that the status names. */

import { afterAll, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createJobLoadClient } from "../../../src/engine/metrics/job-load-client.ts";
import { nextJobFlow } from "../../../src/hazelcast/job-flow.ts";
import { skipBadRecordsOption } from "../../../src/jetjob/core/plan/suspend-and-resume.ts";
import { naming } from "../../naming.ts";
import { knownValue, signal } from "../launcher/deployments.ts";
import { cancelIntoSnapshot, startKafkaRig } from "./kafka-rig.ts";

const polling = { timeout: 60_000, interval: 500 };
const { rig, stop } = await startKafkaRig({ size: 1 });

afterAll(stop);

async function createMapping(topic: string, mappingOptions: readonly string[]): Promise<void> {
  const source = [
    "'keyFormat'='int', 'valueFormat'='json-flat', 'bootstrap.servers'='localhost:9092', 'auto.offset.reset'='earliest'",
    ...mappingOptions,
  ];
  await rig.command(`sql CREATE OR REPLACE MAPPING ${topic} (__key INT, id INT) TYPE Kafka OPTIONS (${source})`);
}

async function startJob(
  topic: string,
  mappingOptions: readonly string[],
  jobOptions: readonly string[],
): Promise<string> {
  const job = [
    "'processingGuarantee'='exactlyOnce', 'snapshotIntervalMillis'='300', 'suspendOnFailure'='true'",
    ...jobOptions,
  ];
  await createMapping(topic, mappingOptions);
  await rig.command(
    `sql CREATE OR REPLACE MAPPING ${topic}_ids TYPE IMap OPTIONS ('keyFormat'='int', 'valueFormat'='int')`,
  );
  await rig.command(`sql CREATE JOB ${topic} OPTIONS (${job}) AS SINK INTO ${topic}_ids SELECT id, id FROM ${topic}`);
  return (await rig.list()).find(({ name, endedAt }) => name === topic && endedAt === undefined)!.id;
}

test.each([
  ["tombstones", "null"],
  ["malformed", "oops"],
])("a job gets past a record in the topic %s", async (topic, value) => {
  const write = (text: string) => rig.command(`kafka write ${topic} 1 ${text}`);
  const expectIds = (ids: string) => expect.poll(() => rig.command(`show ${topic}_ids`), { timeout: 60_000 }).toBe(ids);
  await rig.command(`kafka create ${topic} 1`);
  await write('{"id":1}');
  const first = await startJob(topic, [], []);
  await expectIds("[1=1]");
  const snapshotId = async () => (await rig.details(first)).record?.snapshot?.id ?? 0;
  await expect.poll(snapshotId, { timeout: 60_000 }).toBeGreaterThan((await snapshotId()) + 1);
  await write(value);
  await write('{"id":2}');
  // The engine changes the status before it records the cause.
  await expect
    .poll(async () => (await rig.find(first))?.suspension, { timeout: 60_000 })
    .toMatchObject({ cause: naming(value, 'in the stage "Kafka[') });

  await cancelIntoSnapshot(rig, first, topic);
  await rig.command(`clear ${topic}_ids`);
  await startJob(topic, [skipBadRecordsOption], [`'initialSnapshotName'='${topic}'`]);
  await expectIds("[2=2]");
});

test("only the records that the engine cannot read are skipped, and they are counted", async () => {
  const readable = [
    Buffer.from('\ufeff{"id":1}'),
    Buffer.from('{"id":2}\0'),
    Buffer.from('{"id":3}', "utf16le"),
    Buffer.from('{"id":4,"text":"a\tb"}'),
  ];
  const nested = `{"id":7,"deep":${"[".repeat(20_000)}`;
  const unreadable = ['{"id":5,"name":"Müller"}', '{"id":6,"id":6}', nested, "", "null", "[]"];
  const values = [...unreadable.map((text) => Buffer.from(text, "latin1")), ...readable];
  await rig.command("kafka create encodings 1");
  await rig.command(`kafka append encodings 0 1 ${values.map((value) => value.toString("base64"))}`);
  const id = await startJob("encodings", [skipBadRecordsOption], []);
  await expect.poll(() => rig.command("sql SELECT this FROM encodings_ids"), polling).toBe("[1, 2, 3, 4]");

  const client = createJobLoadClient({ addresses: podOrLoopbackAddresses() });
  const skipped = async () => {
    const sample = knownValue(await client.sample(rig.target, id, signal));
    return sample && nextJobFlow({ vertices: [], edges: [] }, undefined, sample).skippedRecords;
  };
  await expect.poll(skipped, polling).toBe(unreadable.length);
});

test("a mapping with the option can be written and queried", async () => {
  await rig.command("kafka create replies 1");
  await createMapping("replies", [skipBadRecordsOption]);
  await rig.command("kafka write replies 1 oops");
  expect(await rig.command("sql INSERT INTO replies (__key, id) VALUES (1, 7)")).toBe("[]");
  expect(await rig.command("sql SELECT id FROM replies LIMIT 1")).toBe("[7]");
});
