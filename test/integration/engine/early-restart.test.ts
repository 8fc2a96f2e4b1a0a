/**
 * Tests that jobs restart before members leave, and what happens if that is disturbed. A stalled snapshot keeps the
 * restart open for the disturbance.
 */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { createJobControl } from "../archive/jobs.ts";
import {
  addMember,
  alive,
  beginStalledLeave,
  client,
  exitOf,
  expectExactResults,
  growTo,
  jobsOn,
  patiently,
  refused,
  remaining,
  restarted,
  restarting,
  shutdown,
  startOf,
  targetOf,
  terminate,
  useCluster,
  watchLog,
} from "./leaving-members.ts";
import { signal } from "./measure-members.ts";

useCluster();

test("each job restarts once, before the member shuts down, and a suspended job stays so", async () => {
  const [master, , leaving] = await growTo(3);
  const jobs = jobsOn(master);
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
