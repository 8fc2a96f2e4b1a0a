/** Forces edits of an SQL job's definitions through, and compares the outcome with the operator's verdict. */

import { afterAll, expect, test } from "vitest";
import { changedDefinitions, changedTopics } from "../../../src/hazelcast/compare-sql-inputs.ts";
import { engineJobs, signal } from "../launcher/deployments.ts";
import { cancelIntoSnapshot, startKafkaRig } from "./kafka-rig.ts";

const statement = "SINK INTO counts SELECT window_end, COUNT(*) FROM windows GROUP BY id, window_end";
const definitions = (topic: string) => [
  `CREATE OR REPLACE MAPPING input EXTERNAL NAME ${topic} (id INT, ts BIGINT, note INT) TYPE Kafka OPTIONS ` +
    "('keyFormat'='int', 'valueFormat'='json-flat', 'bootstrap.servers'='localhost:9092', 'auto.offset.reset'='earliest')",
  "CREATE OR REPLACE VIEW ordered AS SELECT id, ts FROM TABLE(IMPOSE_ORDER(TABLE input, DESCRIPTOR(ts), 0))",
  "CREATE OR REPLACE VIEW windows AS SELECT id, window_end FROM TABLE(TUMBLE(TABLE ordered, DESCRIPTOR(ts), 60))",
  "CREATE OR REPLACE MAPPING counts TYPE IMap OPTIONS ('keyFormat'='bigint', 'valueFormat'='bigint')",
];
const { rig, stop } = await startKafkaRig({ size: 1 });
let topics = 0;

afterAll(stop);

/** Runs until the window with this end is written or the job fails, and returns the counts of all windows. */
async function runUntil(end: number, mappings: readonly string[], snapshot: { from?: string; to?: string }) {
  const start = snapshot.from ? `, 'initialSnapshotName'='${snapshot.from}'` : "";
  await rig.command("clear counts");
  for (const mapping of mappings) await rig.command(`sql ${mapping}`);
  await rig.command(
    `sql CREATE JOB counting OPTIONS ('processingGuarantee'='exactlyOnce', 'suspendOnFailure'='true'${start}) AS ${statement}`,
  );
  const { id } = (await rig.list()).find(({ endedAt }) => endedAt === undefined)!;
  const hasEnded = async () =>
    (await rig.command("show counts")).includes(`${end}=`) || (await rig.find(id))?.status === "SUSPENDED";
  await expect.poll(hasEnded, { timeout: 60_000 }).toBe(true);
  await engineJobs.suspend(rig.target, id, signal);
  await rig.waitFor(id, "SUSPENDED");
  await (snapshot.to ? cancelIntoSnapshot(rig, id, snapshot.to) : rig.cancel(id));
  return [...(await rig.command("show counts")).matchAll(/=(\d+)/g)].map(([, count]) => Number(count));
}

test.each([
  { from: "localhost", to: "127.0.0.1", size: 60, isHarmless: true },
  { from: "note INT", to: "note INT, more VARCHAR", size: 60, isHarmless: true },
  { from: "note INT", to: "note VARCHAR", size: 60, isHarmless: true },
  { from: "(ts), 60", to: "(ts), 25", size: 25, isHarmless: false },
  { from: "id INT", to: "id VARCHAR", size: 60, isHarmless: false },
  { from: "NAME ", to: "NAME other_", size: 60, isHarmless: false },
])("$from to $to is harmless: $isHarmless", async ({ from, to, size, isHarmless }) => {
  const topic = `numbers${topics++}`;
  const before = { statement, mappings: definitions(topic) };
  const after = { statement, mappings: before.mappings.map((text) => text.replace(from, to)) };
  const write = (name: string, count: number) => rig.command(`kafka write ${name} ${count} {"id":1,"ts":#}`);
  for (const name of [topic, `other_${topic}`]) await rig.command(`kafka create ${name} 1`);
  await write(topic, 170);
  await runUntil(120, before.mappings, { to: topic });
  await write(topic, 200);
  await write(`other_${topic}`, 370);
  const counts = await runUntil(300, after.mappings, { from: topic });
  expect(counts.length > 0 && counts.every((count) => count === size), counts.join()).toBe(isHarmless);
  expect([...changedDefinitions(before, after), ...changedTopics(before, after)]).toHaveLength(isHarmless ? 0 : 1);
});
