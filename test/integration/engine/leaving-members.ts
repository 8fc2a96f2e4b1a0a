/** A cluster with two jobs, which the tests of one file share. They replace the members that they use up. */

import { existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeAll, beforeEach, expect } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createTerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { known } from "../../../src/engine/known-or-unknown.ts";
import { createJobControl, readSampleCounts, waitForHigherCounts } from "../archive/jobs.ts";
import { sampleClasses } from "../archive/sample-classes.ts";
import { eventually } from "./eventually.ts";
import { signal } from "./measure-members.ts";
import { clusterName, fastStartOptions, startCluster, type TestCluster, type TestMember } from "./members.ts";

const version = "5.7.0";
export const patiently = { timeout: 90_000, interval: 100 };
const keys = 30;
export const restarting = "Restarting the jobs without";
export const restarted = "The jobs no longer use";
export const refused = "A job cannot start yet";
export const shutdown = "Shutdown request of";
export const startOf = (job: string) => `Start executing job '${job}'`;
export const client = createTerminationClient(podOrLoopbackAddresses());

let cluster: TestCluster;
let origin: string | undefined;

const isAlive = ({ pid }: TestMember) => existsSync(`/proc/${pid}`);
/** The first one is the master. */
export const alive = () =>
  cluster.members.filter(isAlive) as [TestMember, TestMember, TestMember, TestMember, TestMember];
export const remaining = (): TestCluster => ({ ...cluster, members: alive() });
export const targetOf = ({ address }: TestMember) => ({ address, clusterName });
export const exitOf = (member: TestMember) => expect.poll(() => isAlive(member), patiently).toBe(false);

/** Does what the operator and the kubelet do when pods are deleted, with a second between the signals. */
export async function terminate(...group: TestMember[]) {
  for (const member of group) {
    if (member !== group[0]) await sleep(1_000);
    await expect.poll(() => client.instruct(targetOf(member), "leave", signal), patiently).toEqual(known(true));
    process.kill(member.pid, "SIGTERM");
  }
}

/** Returns a function that lists, in order, which of the texts the member has logged from now on. */
export function watchLog(member: TestMember) {
  const last = member.log().length;
  return (...texts: string[]) =>
    member
      .log()
      .slice(last)
      .flatMap((line) => texts.filter((text) => line.includes(text)));
}

export function addMember(): Promise<TestMember> {
  const hosts = [1, 2, 3, 4, 5].map((number) => `127.0.1.${number}`);
  return cluster.add(hosts.find((host) => alive().every(({ address }) => address.host !== host)));
}

/** Adds members, and waits until the jobs run on all of them. */
export async function growTo(size: number) {
  while (alive().length < size) await addMember();
  await createJobControl(remaining()).safe(size);
  for (const member of alive()) {
    await expect.poll(() => member.command("runs sample"), patiently).toBe("true");
    await expect.poll(() => member.log().join(), patiently).toContain("Start execution of job 'plain'");
  }
  return alive();
}

/** Returns when the master has asked the jobs to restart. The sample job cannot do so until it is released. */
export async function beginStalledLeave(...leaving: TestMember[]) {
  const [master] = alive();
  const logged = watchLog(master);
  await master.command("stallJob sample");
  await terminate(...leaving);
  await expect.poll(() => logged(restarting), patiently).toEqual([restarting]);
  return logged;
}

export async function expectExactResults() {
  const counts = await waitForHigherCounts(remaining(), "out", await readSampleCounts(remaining(), "out"));
  expect([...counts.values()]).toEqual(Array(keys).fill(expect.objectContaining({ right: true, origin })));
}

export const jobsOn = (member: TestMember) => createJobControl({ ...cluster, members: [member] });

/** Starts the cluster before the first test, and checks the jobs and the data after each. */
export function useCluster(): void {
  beforeAll(start, 600_000);
  beforeEach(({ onTestFailed }) =>
    onTestFailed(() => {
      for (const { address, log } of cluster.members) console.log(address.host, log().slice(-300).join("\n"));
    }),
  );
  afterEach(expectNothingLost, 300_000);
}

async function start() {
  const { jar, classPath } = await sampleClasses(version);
  const javaOptions = [
    ...(await fastStartOptions(version)),
    "-Dhazelcast.shutdownhook.policy=GRACEFUL",
    "-Dhazelcast.wait.seconds.before.join=0",
    "-Djetoperator.hold=true",
    "-Dhz.jet.scale-up-delay-millis=500",
  ];
  cluster = await startCluster({ version, size: 3, partitions: 23, heap: "128m", classPath, javaOptions });
  const [master] = alive();
  await master.command("fill stock 1000 100");
  await master.command("timedJob plain false true");
  await master.command(`sample ${jar} true keys=${keys} rate=60 protected=false`);
  await eventually(
    () => master.command("size out"),
    (size) => size === String(keys),
  );
  origin = (await readSampleCounts(cluster, "out")).get("0")?.origin;
  return () => cluster[Symbol.asyncDispose]();
}

async function expectNothingLost() {
  await expectExactResults();
  const jobs = createJobControl(remaining());
  for (const job of ["sample", "plain"]) await jobs.reaches(job, "RUNNING");
  expect(await alive()[0].command("right stock 100")).toBe("1000");
}
