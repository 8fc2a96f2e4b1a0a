import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { enginesToTest } from "../engine/members.ts";
import { eventsPerPartition, journalJob, polling, suspendedReader, withJournal } from "./journal-jobs.ts";
import { RestartedMember } from "./stop-and-start.ts";

describe.each(enginesToTest())("a job that reads a map's journal on %s", (version) => {
  const member = new RestartedMember();
  const settings = { version, hazelcast: { map: { "in-*": withJournal } } };

  beforeAll(async () => {
    await member.start(settings);
    await (await suspendedReader(member.cluster, "in-busy")).write(300, 500);
    await suspendedReader(member.cluster, "in-quiet");
    const saved = await member.save();
    await member.start(settings);
    for (const outcome of [saved, await member.restore()]) {
      expect(outcome).toMatchObject({ jobs: 2 });
      expect(outcome).not.toHaveProperty("dropped");
    }
  });
  afterAll(() => member[Symbol.asyncDispose]());

  test("gets the events that were written between its suspension and the save", async () => {
    const job = journalJob(member.cluster, "in-busy");
    await job.resume();
    await job.expectCountedOnce(500);
  });

  test("misses nothing when it restarts before the first event after the start", async () => {
    const job = journalJob(member.cluster, "in-quiet");
    await job.resume();
    await job.suspend();
    await job.write(300, 350);
    await job.resume();
    await job.expectCountedOnce(350);
  });

  test("has its lost events reported after an overflow, also after another restart", async () => {
    const job = await suspendedReader(member.cluster, "in-hot/spot");
    await job.write(300, 800, 1);
    await job.resume();
    await job.expectCountedOnce(300 + eventsPerPartition);
    await job.suspend();
    await job.resume();
    await expect.poll(job.lostEvents, polling).toBe(500 - eventsPerPartition);
    expect(await journalJob(member.cluster, "in-busy").lostEvents()).toBeUndefined();
  });
});
