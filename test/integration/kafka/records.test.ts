/** The short form of test/e2e/jobs/kafka-records.test.ts. */

import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { accounts, findWrongTotals, type Total } from "../../e2e/support/jobs/kafka.ts";
import { recordsJobJar, recordsJobSpec } from "../../e2e/support/jobs/records-job.ts";
import { engineJobs, signal } from "../launcher/deployments.ts";
import { cancelIntoSnapshot, startKafkaRig } from "./kafka-rig.ts";
import { brokerLibraries, kafkaJobsClassPath } from "./local-kafka.ts";

const { rig, stop } = await startKafkaRig({ size: 2 });
const java = ["java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", `${await brokerLibraries()}/*`];
const program = [join(import.meta.dirname, "../../images/kafka/Traffic.java"), "localhost:9092", "payments", "totals"];
const traffic = spawn("setpriv", ["--pdeathsig=KILL", ...java, ...program, "2", `${accounts.length}`], {
  stdio: "ignore",
});

afterAll(async () => {
  traffic.kill("SIGKILL");
  await stop();
});

const polling = { timeout: 120_000, interval: 500 };
const sendUntil = (round: number) => fetch(`http://127.0.0.1:8000/send-until?round=${round}`, { method: "POST" });

async function readTotals(): Promise<Total[]> {
  const records = (await (await fetch("http://127.0.0.1:8000/results")).json()) as [string, Omit<Total, "account">][];
  return records.map(([account, value]) => ({ account, ...value }));
}

test("a job with records as its keys and state has exact results after two upgrades", async () => {
  const configMaps = { records: { "job.jar": readFileSync(await recordsJobJar(), "base64") } };
  const libraries = (await kafkaJobsClassPath()).filter((path) => path.endsWith(".jar"));
  let snapshot: string | undefined;
  for (const revision of [1, 2, 3]) {
    const prepared = await rig.prepare({
      spec: recordsJobSpec(`v${revision}`, "localhost:9092"),
      configMaps,
      libraries,
    });
    expect(prepared.report.compactClasses).toEqual(["totals.RecordsJob$Account", "totals.RecordsJob$Payment"]);
    await expect.poll(async () => (await sendUntil(3 * revision)).ok, polling).toBe(true);
    const id = await rig.submit(prepared, snapshot);
    await expect.poll(readTotals, polling).toHaveLength(3 * revision * accounts.length);
    expect(findWrongTotals(await readTotals())).toEqual([]);
    await engineJobs.suspend(rig.target, id, signal);
    snapshot = `after-${revision}`;
    await cancelIntoSnapshot(rig, id, snapshot);
  }
});
