/** An SQL job fails on a record, and continues from its snapshot once its mapping has the option that the status names. */

import { afterAll, expect, test } from "vitest";
import { skipBadRecordsOption } from "../../../src/jetjob/core/plan/suspend-and-resume.ts";
import { naming } from "../../naming.ts";
import { cancelIntoSnapshot, startKafkaRig } from "./kafka-rig.ts";

const { rig, stop } = await startKafkaRig({ size: 1 });

afterAll(stop);

async function startJob(
  topic: string,
  mappingOptions: readonly string[],
  jobOptions: readonly string[],
): Promise<string> {
  const source = [
    "'keyFormat'='int', 'valueFormat'='json-flat', 'bootstrap.servers'='localhost:9092', 'auto.offset.reset'='earliest'",
    ...mappingOptions,
  ];
  const job = [
    "'processingGuarantee'='exactlyOnce', 'snapshotIntervalMillis'='300', 'suspendOnFailure'='true'",
    ...jobOptions,
  ];
  await rig.command(`sql CREATE OR REPLACE MAPPING ${topic} (id INT) TYPE Kafka OPTIONS (${source})`);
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
