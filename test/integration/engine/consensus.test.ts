import { afterAll, beforeAll, expect, test } from "vitest";
import { createJobControl } from "../archive/jobs.ts";
import { startCluster, type TestCluster } from "./members.ts";

/**
 * What `usesCpSubsystem` (src/jetcluster/core/model/spec/stop-or-restart-needed.ts) rests on: members that are replaced
 * one by one take the CP subsystem along, and only members that start together make a new one. From 5.5 on it needs a
 * licence.
 */
const options = { version: "4.5.4", size: 3, partitions: 31, sections: { "cp-subsystem": { "cp-member-count": 3 } } };
let cluster: TestCluster;
const useAtomicLong = () => cluster.members[0]!.command("other atomicLong tickets");

beforeAll(async () => {
  cluster = await startCluster(options);
  await createJobControl(cluster).safe(3);
  expect(await useAtomicLong()).toBe("7");
}, 300_000);
afterAll(() => cluster?.[Symbol.asyncDispose]());

test("an IAtomicLong stops responding permanently after every member was replaced", async () => {
  for (const old of [...cluster.members]) {
    await old.command("leave");
    await old.kill();
    cluster.members.splice(cluster.members.indexOf(old), 1);
    await cluster.add(old.address.host);
    await createJobControl(cluster).safe(3);
  }
  await expect(useAtomicLong()).rejects.toThrow();
}, 400_000);

test("an IAtomicLong responds again after all members start together", async () => {
  await cluster[Symbol.asyncDispose]();
  cluster = await startCluster(options);
  await createJobControl(cluster).safe(3);
  expect(await useAtomicLong()).toBe("7");
}, 300_000);
