import { join } from "node:path";
import { expect, test } from "vitest";
import { listGenerations } from "../../../src/archive/volume/generation-directories.ts";
import { enginesToTest, startCluster } from "../engine/members.ts";
import { memberAddresses, restoreAll } from "./archives.ts";
import { createJobControl } from "./jobs.ts";
import { journalJob, partitions, withJournal } from "./journal-jobs.ts";

test.each(enginesToTest())(
  "a %s archive written by commit f63df2d is restored with its job suspended",
  async (version) => {
    const [found] = await listGenerations(join(import.meta.dirname, "../../fixtures/archives", version));
    if (found?.content.kind !== "complete") throw new Error("no archive");
    await using cluster = await startCluster({ version, size: 1, partitions: 11 });
    await restoreAll(memberAddresses(cluster), { ...found, manifest: found.content.manifest });
    expect(await cluster.members[0]!.command("right orders 20")).toBe("200");
    const jobs = createJobControl(cluster);
    expect(await jobs.statuses()).toEqual({ counter: "SUSPENDED" });
  },
  300_000,
);

test("an archive in manifest format 4 is restored with its run-time configurations and indexes", async () => {
  const [found] = await listGenerations(join(import.meta.dirname, "../../fixtures/archives-format-4/5.7.0"));
  if (found?.content.kind !== "complete") throw new Error("no archive");
  await using cluster = await startCluster({ version: "5.7.0", size: 1, partitions: 7 });
  await restoreAll(memberAddresses(cluster), { ...found, manifest: found.content.manifest });
  const member = cluster.members[0]!;
  expect(await member.command("right plain 10")).toBe("100");
  expect(await member.command("indexes plain")).toBe("[plain_bitmap___key]");
  expect(await member.command("configured ringbuffer events Capacity=50000")).toBe("Capacity=50000");
}, 300_000);

test("an archive with an event journal is restored with all 100 events of its 30 entries", async () => {
  const [found] = await listGenerations(join(import.meta.dirname, "../../fixtures/archives-with-journals/5.7.0"));
  if (found?.content.kind !== "complete") throw new Error("no archive");
  await using cluster = await startCluster({ version: "5.7.0", size: 1, partitions, maps: { in: withJournal } });
  expect(await restoreAll(memberAddresses(cluster), { ...found, manifest: found.content.manifest })).toEqual({});
  const job = journalJob(cluster, "in");
  await job.submit();
  await job.expectCountedOnce(100);
}, 300_000);
