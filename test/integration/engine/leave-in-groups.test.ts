import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { known } from "../../../src/engine/known-or-unknown.ts";
import { createJobControl } from "../archive/jobs.ts";
import {
  addMember,
  alive,
  client,
  exitOf,
  expectExactResults,
  growTo,
  jobsOn,
  patiently,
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

test("two of five members cost one restart, and the quorum is lowered without another", async () => {
  const [master, , , ...group] = await growTo(5);
  const jobs = jobsOn(master);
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
