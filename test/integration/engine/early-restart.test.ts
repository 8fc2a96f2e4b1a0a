/**
 * Tests that jobs restart before members leave, and what happens if that is disturbed. A stalled snapshot keeps the
 * restart open for the disturbance. The tests share one cluster, and replace the members that they use up.
 */

import { existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createTerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { known } from "../../../src/engine/known-or-unknown.ts";
import { createJobControl, readSampleCounts, waitForHigherCounts } from "../archive/jobs.ts";
import { sampleClasses } from "../archive/sample-classes.ts";
import { eventually } from "./eventually.ts";
import { signal } from "./measure-members.ts";
import { clusterName, fastStartOptions, startCluster, type TestCluster, type TestMember } from "./members.ts";

const version = "5.7.0";
const patiently = { timeout: 90_000, interval: 100 };
const keys = 30;
const restarting = "Restarting the jobs without";
const restarted = "The jobs no longer use";
const refused = "A job cannot start yet";
const shutdown = "Shutdown request of";
const startOf = (job: string) => `Start executing job '${job}'`;
const client = createTerminationClient(podOrLoopbackAddresses());

let cluster: TestCluster;
let origin: string | undefined;

const isAlive = ({ pid }: TestMember) => existsSync(`/proc/${pid}`);
/** The first one is the master. */
const alive = () => cluster.members.filter(isAlive) as [TestMember, TestMember, TestMember, TestMember, TestMember];
const remaining = (): TestCluster => ({ ...cluster, members: alive() });
const targetOf = ({ address }: TestMember) => ({ address, clusterName });
const exitOf = (member: TestMember) => expect.poll(() => isAlive(member), patiently).toBe(false);

/** Does what the operator and the kubelet do when pods are deleted, with a second between the signals. */
async function terminate(...group: TestMember[]) {
  for (const member of group) {
    if (member !== group[0]) await sleep(1_000);
    await expect.poll(() => client.instruct(targetOf(member), "leave", signal), patiently).toEqual(known(true));
    process.kill(member.pid, "SIGTERM");
  }
}

/** Returns a function that lists, in order, which of the texts the member has logged from now on. */
function watchLog(member: TestMember) {
  const last = member.log().length;
  return (...texts: string[]) =>
    member
      .log()
      .slice(last)
      .flatMap((line) => texts.filter((text) => line.includes(text)));
}

function addMember(): Promise<TestMember> {
  const hosts = [1, 2, 3, 4, 5].map((number) => `127.0.1.${number}`);
  return cluster.add(hosts.find((host) => alive().every(({ address }) => address.host !== host)));
}

/** Adds members, and waits until the jobs run on all of them. */
async function growTo(size: number) {
  while (alive().length < size) await addMember();
  await createJobControl(remaining()).safe(size);
  for (const member of alive()) {
    await expect.poll(() => member.command("runs sample"), patiently).toBe("true");
    await expect.poll(() => member.log().join(), patiently).toContain("Start execution of job 'plain'");
  }
  return alive();
}

/** Returns when the master has asked the jobs to restart. The sample job cannot do so until it is released. */
async function beginStalledLeave(...leaving: TestMember[]) {
  const [master] = alive();
  const logged = watchLog(master);
  await master.command("stallJob sample");
  await terminate(...leaving);
  await expect.poll(() => logged(restarting), patiently).toEqual([restarting]);
  return logged;
}

async function expectExactResults() {
  const counts = await waitForHigherCounts(remaining(), "out", await readSampleCounts(remaining(), "out"));
  expect([...counts.values()]).toEqual(Array(keys).fill(expect.objectContaining({ right: true, origin })));
}

beforeAll(async () => {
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
}, 600_000);

beforeEach(({ onTestFailed }) =>
  onTestFailed(() => {
    for (const { address, log } of cluster.members) console.log(address.host, log().slice(-300).join("\n"));
  }),
);

afterEach(async () => {
  await expectExactResults();
  const jobs = createJobControl(remaining());
  for (const job of ["sample", "plain"]) await jobs.reaches(job, "RUNNING");
  expect(await alive()[0].command("right stock 100")).toBe("1000");
}, 300_000);

test("each job restarts once, before the member shuts down, and a suspended job stays so", async () => {
  const [master, , leaving] = await growTo(3);
  const jobs = createJobControl({ ...cluster, members: [master] });
  for (const job of ["guarded true true", "manual false false", "paused false true"]) {
    await master.command(`timedJob ${job}`);
    await jobs.reaches(job.split(" ")[0]!, "RUNNING");
  }
  await jobs.suspend("paused");
  const logged = watchLog(master);
  await terminate(leaving);
  await exitOf(leaving);
  await expectExactResults();
  for (const start of ["sample", "guarded", "manual"].map(startOf))
    expect(logged(start, restarted, shutdown)).toEqual([start, restarted, shutdown]);
  expect(await jobs.statuses()).toMatchObject({ guarded: "RUNNING", manual: "RUNNING", paused: "SUSPENDED" });
  for (const job of ["guarded", "manual", "paused"]) await master.command(`cancel ${job}`);
});

test("a slow job holds up no other, and a scale-up that falls due does not restart them again", async () => {
  const [master, leaving] = alive();
  const delayMillis = 12_000;
  await master.command(`scaleUpDelay ${delayMillis}`);
  await addMember();
  const due = sleep(delayMillis + 1_000);
  await createJobControl(remaining()).safe(3);
  const sinceSignal = await beginStalledLeave(leaving);
  await expect.poll(() => sinceSignal(restarting, startOf("plain")).at(-1), patiently).toBe(startOf("plain"));
  const logged = watchLog(master);
  await due;
  await master.command("releaseJob");
  await exitOf(leaving);
  expect(logged(startOf("plain"), startOf("sample"), shutdown)).toEqual([startOf("sample"), shutdown]);
});

test("after a join during the restart, the member leaves and the job starts afterward", async () => {
  const [master, leaving] = await growTo(3);
  const logged = await beginStalledLeave(leaving);
  await addMember();
  await master.command("releaseJob");
  await exitOf(leaving);
  await expectExactResults();
  expect(logged(restarted, shutdown, startOf("sample")).slice(0, 2)).toEqual([shutdown, startOf("sample")]);
});

test("jobs survive the crash of a staying member during the restart", async () => {
  const [master, staying, leaving] = await growTo(3);
  const logged = await beginStalledLeave(leaving);
  await staying.kill();
  await master.command("releaseJob");
  await exitOf(leaving);
  expect(logged(refused, restarted)).toEqual([refused]);
});

test("jobs survive the crash of the master during the restart", async () => {
  const [master, leaving] = await growTo(3);
  await beginStalledLeave(leaving);
  await master.kill();
  await exitOf(leaving);
  expect(leaving.log().join("\n")).not.toContain("TimeoutException");
});

test("jobs survive the crash of the leaving member during the restart", async () => {
  const [master, leaving] = await growTo(3);
  const logged = await beginStalledLeave(leaving);
  await leaving.kill();
  await master.command("releaseJob");
  await expectExactResults();
  expect(logged(startOf("sample"))).toHaveLength(1);
});

test("two of five members cost one restart, and the quorum is lowered without another", async () => {
  const [master, , , ...group] = await growTo(5);
  const jobs = createJobControl({ ...cluster, members: [master] });
  await master.command("timedJob majority true true");
  await jobs.reaches("majority", "RUNNING");
  const logged = watchLog(master);
  await client.postponeRescale(targetOf(master), signal);
  await terminate(...group);
  for (const member of group) await exitOf(member);
  await createJobControl(remaining()).safe(3);

  await client.lowerQuorums(targetOf(master), 2, signal);
  await client.lowerQuorums(targetOf(alive()[1]), 3, signal);
  await expectExactResults();
  expect(await jobs.quorum("majority")).toBe(3);
  expect(await client.lowerQuorums(targetOf(master), 3, signal)).toEqual(known(true));
  await expect.poll(() => jobs.quorum("majority"), patiently).toBe(2);
  expect(await jobs.quorum("sample")).toBe(0);
  await expectExactResults();
  for (const start of ["sample", "plain", "majority"].map(startOf))
    expect(logged(start, restarted, shutdown)).toEqual([start, restarted, shutdown, shutdown]);
});

test("the announcement of the previous test covers both replacements, and the next group leaves first for a quorum", async () => {
  const [master, ...others] = alive();
  const logged = watchLog(master);
  await addMember();
  await sleep(2_000);
  await addMember();
  await createJobControl(remaining()).safe(5);
  await sleep(3_000);
  expect(logged(startOf("sample"))).toEqual([]);

  const group = [...others, alive()[3]];
  await terminate(...group);
  for (const member of group) await exitOf(member);
  expect(logged(restarting, "for its quorum", startOf("majority"))).toEqual(["for its quorum"]);
  await growTo(3);
  await createJobControl(remaining()).reaches("majority", "RUNNING");
  await master.command("cancel majority");
});

test.each([
  ["a staying member", 1],
  ["a leaving member", 3],
])("jobs survive the crash of %s during the restart for a group", async (_, position) => {
  const members = await growTo(5);
  const [master, , , ...group] = members;
  const logged = await beginStalledLeave(...group);
  await members[position]!.kill();
  await master.command("releaseJob");
  for (const member of group) await exitOf(member);
  await expectExactResults();
  expect(logged(startOf("sample"))).toHaveLength(1);
});

test.each([
  ["before the youngest member", [0, 3], 1],
  ["after its successor", [1, 0], 2],
])("a master that gets its signal %s leaves with it, and jobs restart once", async (_, positions, heir) => {
  const members = await growTo(4);
  const group = positions.map((position) => members[position]!);
  const logged = watchLog(members[0]);
  const heirLogged = watchLog(members[heir]!);
  await terminate(...group);
  for (const member of group) await exitOf(member);
  await expectExactResults();
  expect(logged(restarting, "ends every execution", startOf("sample"))).toEqual(["ends every execution"]);
  expect(heirLogged(startOf("sample"))).toHaveLength(1);
});

test("a member does not wait long for one that the operator holds", async () => {
  const [master, , held, leaving] = await growTo(4);
  const logged = watchLog(master);
  await client.instruct(targetOf(held), "hold", signal);
  process.kill(held.pid, "SIGTERM");
  await terminate(leaving);
  await exitOf(leaving);
  expect(logged(restarting, "another member is leaving")).toEqual(["another member is leaving"]);
  await client.instruct(targetOf(held), "leave", signal);
  await exitOf(held);
});

test.each([
  ["another member", 1],
  ["the master", 0],
])("jobs survive the signal for %s during the restart", async (_, position) => {
  const members = await growTo(4);
  const [master, , , first] = members;
  const second = members[position]!;
  const logged = await beginStalledLeave(first);
  const secondLogged = watchLog(second);
  await terminate(second);
  await expect.poll(() => secondLogged("Moving this member's data"), patiently).toHaveLength(1);
  await master.command("releaseJob");
  for (const member of [first, second]) await exitOf(member);
  expect(logged(restarted, refused)).not.toEqual([]);
});

test("with earlyRestart=false, the jobs restart after the member has left", async () => {
  const [master, leaving] = await growTo(3);
  const logged = watchLog(master);
  await leaving.command("property jetoperator.earlyRestart false");
  await terminate(leaving);
  await exitOf(leaving);
  await expectExactResults();
  expect(logged(restarting, shutdown, startOf("sample"))).toEqual([shutdown, startOf("sample")]);
});
