/** Starts jobs beside the job whose state they have copied, and from a time, on a member with a real broker. */

import { setTimeout } from "node:timers/promises";
import { afterAll, afterEach, describe, expect, test } from "vitest";
import { detachedSnapshotName } from "../../../src/hazelcast/detached-snapshots.ts";
import { formatJobStamp } from "../../../src/jetjob/core/ledger/job-stamp.ts";
import type { JobLedger } from "../../../src/jetjob/core/ledger/ledger.ts";
import { ledgerOf } from "../../unit/jetjob/core/job-fixture.ts";
import { stable } from "../../unit/jetjob/core/situations.ts";
import { deployer, engineJobs, jar, knownValue, signal } from "../launcher/deployments.ts";
import { frugalJavaOptions, startKafkaRig } from "./kafka-rig.ts";
import { kafkaConnector, kafkaProgramJar } from "./local-kafka.ts";

const polling = { timeout: 60_000, interval: 200 };
const { kafka, rig, stop } = await startKafkaRig({ size: 1, javaOptions: frugalJavaOptions });

afterAll(stop);
afterEach(async () => {
  await rig.command("kafka cancel");
  await rig.command("kafka duty detachedStarts true");
});

const outputOf = (job: string) => rig.command(`kafka results ${job}`);
const release = (job: string) => rig.command(`kafka permit ${job} 1000000`);

/**
 * Runs a job that has committed the records 1 and 2, and holds record 3 in an open transaction. The snapshot is from after
 * record 1, whose transaction had the same ID, because a sink takes turns with two.
 */
async function runOriginal(name: string, snapshot: string): Promise<string> {
  for (const topic of [name, `${name}_in`, `${name}_copy`]) await rig.command(`kafka create ${topic} 1`);
  const id = await rig.command(`kafka stepped ${name} ${name}_in`);
  const reaches = (snapshots: number, records: number) =>
    expect.poll(() => rig.command(`kafka steps ${name}`), polling).toBe(`${snapshots} ${records}`);
  await reaches(1, 0);
  for (const record of [1, 2, 3]) {
    await rig.command(`kafka write ${name}_in 1 ${record}`);
    await reaches(record, record);
    await rig.command(`kafka permit ${name} 1`);
    await reaches(record + 1, record);
    if (record === 2)
      await rig.command(`export __jet.snapshot.${id}.${(await rig.lastSnapshot(id)).dataMapIndex} ${snapshot}`);
  }
  await expect.poll(() => outputOf(name), polling).toBe("1,2");
  return id;
}

describe("the copy of a running job", { timeout: 180_000 }, () => {
  test.each([
    { name: "unprotected", duty: false, snapshot: detachedSnapshotName("a"), output: "1,2,3,3,4" },
    { name: "detached", duty: true, snapshot: detachedSnapshotName("b"), output: "1,2,3,4" },
    { name: "neighbor", duty: true, snapshot: "c", output: "1,2,3,4" },
  ])("leaves it the output $output after a crash: $name", async ({ name, duty, snapshot, output }) => {
    const original = await runOriginal(name, snapshot);
    // Another cluster has no record of the original, so only the snapshot's name tells the copy about it.
    if (name !== "neighbor") await rig.command("clear __jet.exportedSnapshotsCache");
    await rig.command(`kafka duty detachedStarts ${duty}`);
    const copy = `${name}_copy`;
    // The copy crashes between a snapshot of its own and the commit, which it must then repeat.
    await rig.command(`kafka failCommit ${copy}`);
    await release(copy);
    await rig.command(`kafka stepped ${copy} ${name}_in ${snapshot}`);
    await expect.poll(() => outputOf(copy), polling).toBe("2,3");

    await rig.command(`kafka crash ${original}`);
    await expect.poll(() => rig.command(`kafka steps ${name}`), polling).toBe("5 4");
    await release(name);
    await rig.command(`kafka write ${name}_in 1 4`);
    await expect.poll(() => outputOf(name), polling).toContain("4");
    expect(await outputOf(name)).toBe(output);
    await expect.poll(() => outputOf(copy), polling).toBe("2,3,4");
  });
});

interface Payment {
  readonly partition: number;
  /** Relative to the time of the replay, which is in the middle of a window. */
  readonly offsetMillis: number;
  readonly amount: number;
}

const sinceMillis = Math.floor(Date.now() / 1_000) * 1_000 - 600_500;
const payments = (partition: number, ...offsets: number[]): Payment[] =>
  offsets.map((offsetMillis, index) => ({ partition, offsetMillis, amount: 10 ** partition * 2 ** index }));

/** Partition 1 has a delayed record behind its start, and partition 2 has none from the time on. */
const history = [
  ...payments(0, -2_000, -1, 0, 400, 500, 2_000),
  ...payments(1, -300, 100, -1_700, 900),
  ...payments(2, -3_000, -100),
];
/** These close all earlier windows. */
const closing = [0, 1, 2].flatMap((partition) => payments(partition, 60_000));

function write(topic: string, records: readonly Payment[]): Promise<string> {
  const words = records.map(({ partition, offsetMillis, amount }) => {
    const time = sinceMillis + offsetMillis;
    return `${partition}:${time}:${JSON.stringify({ time, amount })}`;
  });
  return rig.command(`kafka stamped ${topic} ${words.join(" ")}`);
}

/** Each partition counts from its first record at or after the time. */
const replayed = history.filter((payment, index) =>
  history.slice(0, index + 1).some((each) => each.partition === payment.partition && each.offsetMillis >= 0),
);
const sumOf = (records: readonly Payment[]) => records.reduce((sum, { amount }) => sum + amount, 0);

function windowsOf(records: readonly Payment[]): Record<string, number> {
  const windows = Map.groupBy(records, (each) => (Math.floor((sinceMillis + each.offsetMillis) / 1_000) + 1) * 1_000);
  return Object.fromEntries([...windows].map(([end, members]) => [end, sumOf(members)]));
}

async function resultsIn(map: string): Promise<Record<string, number>> {
  const entries = [...(await rig.command(`show ${map}`)).matchAll(/(\w+)=(\d+)/g)];
  return Object.fromEntries(entries.map(([, key, value]) => [key, Number(value)]));
}

async function requestReplay(job: string, replay: JobLedger["replay"]): Promise<void> {
  const stamp = formatJobStamp({ ...ledgerOf(stable), replay });
  knownValue(await deployer.writeStamp(rig.target, `job:${job}`, stamp, signal));
}

async function createTopic(topic: string): Promise<void> {
  await rig.command(`kafka create ${topic} 3`);
  await write(topic, history);
}

describe("a start from a time", { timeout: 180_000 }, () => {
  test("gives a JAR the results of a plain calculation, with restarts before and after its first snapshot", async () => {
    await createTopic("paid");
    const prepared = await rig.prepare({
      name: "paid",
      spec: { jar: { ...jar, arguments: ["paid"] }, config: { snapshotIntervalSeconds: 600 } },
      imageFiles: { [jar.path]: await kafkaProgramJar("WindowSums") },
      libraries: [await kafkaConnector()],
    });
    expect(prepared.report.startRisks?.map(({ stage, kind }) => `${stage} ${kind}`).toSorted()).toEqual([
      "payments KafkaSource",
      "payments SharedConsumerGroup",
      "sums PartialWindows",
    ]);
    await requestReplay("paid", { sinceMillis });
    const id = await rig.submit(prepared);
    const reaches = (records: readonly Payment[]) =>
      expect.poll(() => resultsIn("paid_total"), polling).toEqual({ total: sumOf(records) });
    await reaches(replayed);

    // This record follows the start of the quiet partition, so it counts although it is older than the time.
    const delayed = payments(2, -50);
    await write("paid", delayed);
    await reaches([...replayed, ...delayed]);
    expect((await rig.details(id)).record?.snapshot).toBeUndefined();
    await rig.command("clear paid_total");
    await rig.command(`kafka crash ${id}`);
    await reaches([...replayed, ...delayed]);

    knownValue(await engineJobs.suspend(rig.target, id, signal));
    await rig.waitFor(id, "SUSPENDED");
    knownValue(await engineJobs.resume(rig.target, id, signal));
    await write("paid", closing);
    await reaches([...replayed, ...delayed, ...closing]);
    await expect.poll(() => resultsIn("paid"), polling).toEqual(windowsOf([...replayed, ...delayed]));
  });

  test("gives an SQL job those results, although snapshots are due before the broker responds", async () => {
    await createTopic("rows");
    const mappings = [
      'CREATE OR REPLACE MAPPING input EXTERNAL NAME "rows" ("time" BIGINT, amount BIGINT) TYPE Kafka OPTIONS ' +
        "('keyFormat'='int', 'valueFormat'='json-flat', 'bootstrap.servers'='localhost:9092')",
      "CREATE OR REPLACE MAPPING sums TYPE IMap OPTIONS ('keyFormat'='bigint', 'valueFormat'='bigint')",
    ];
    const ordered = '(SELECT * FROM TABLE(IMPOSE_ORDER(TABLE input, DESCRIPTOR("time"), 5000)))';
    const windows = `TABLE(TUMBLE(${ordered}, DESCRIPTOR("time"), 1000))`;
    const statement = `SINK INTO sums SELECT window_end, CAST(SUM(amount) AS BIGINT) FROM ${windows} GROUP BY window_end`;
    const { report } = await rig.prepare({ name: "sums", spec: { sql: { mappings, statement } } });
    expect(report.startRisks?.map(({ kind }) => kind).toSorted()).toEqual(["KafkaSource", "PartialWindows"]);
    await requestReplay("sums", { sinceMillis });
    const settings = { ...report, snapshotIntervalMillis: 200, splitBrainProtection: false, snapshot: undefined };
    kafka.freeze();
    try {
      knownValue(await deployer.submitSql(rig.target, { ...settings, name: "sums", statement, marker: "m" }, signal));
      const { id } = await rig.waitFor("m", "RUNNING");
      // Without a time, a source waits five seconds for the brokers.
      await setTimeout(7_000);
      expect((await rig.details(id)).record?.snapshot).toBeUndefined();
    } finally {
      kafka.thaw();
    }
    await rig.lastSnapshot((await rig.waitFor("m", "RUNNING")).id);
    await write("rows", closing);
    await expect.poll(() => resultsIn("sums"), polling).toEqual(windowsOf(replayed));
  });

  test("fails if Kafka may have deleted records from that time, until that is accepted", async () => {
    await rig.command("kafka create trimmed 1");
    await rig.command(
      `kafka stamped trimmed ${[1, 2, 4].map((value) => `0:${sinceMillis + value}:${value}`).join(" ")}`,
    );
    await rig.command("kafka trim trimmed 1");
    await requestReplay("trimmed", { sinceMillis });
    const id = await rig.command("kafka sum trimmed");
    await rig.waitFor(id, "SUSPENDED");
    expect(JSON.stringify((await rig.details(id)).record?.suspension)).toMatch(
      /before offset 1 in partition 0 of topic trimmed.*DeletedRecords/,
    );
    expect(await resultsIn("trimmed")).toEqual({});
    await requestReplay("trimmed", { sinceMillis, acceptsDeletedRecords: true });
    knownValue(await engineJobs.resume(rig.target, id, signal));
    await expect.poll(() => resultsIn("trimmed"), polling).toEqual({ sum: 6 });
  });
});
