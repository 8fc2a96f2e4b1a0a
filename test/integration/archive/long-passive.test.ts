/** A journal source leaves a waiting read in every partition, which times out while a long save keeps the cluster PASSIVE. */

import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { enginesToTest, fastStartOptions } from "../engine/members.ts";
import { createJobControl } from "./jobs.ts";
import { journalJob, polling, suspendedReader } from "./journal-jobs.ts";
import { RestartedMember } from "./stop-and-start.ts";

const hazelcast = { map: { "in-*": { "event-journal": { enabled: true } } } };
const names = [1, 2, 3, 4, 5, 6].map((number) => `in-${number}`);
const countRefusals = ({ cluster }: RestartedMember) =>
  cluster.members[0]!.log().filter((line) => line.includes("Cluster is in PASSIVE state")).length;

describe.each(enginesToTest())("a PASSIVE member of %s", (version) => {
  test("saves six journal jobs after three minutes, with a quiet log", { timeout: 600_000 }, async () => {
    await using member = new RestartedMember();
    const settings = { version, hazelcast, partitions: 271 };
    await member.start(settings);
    for (const name of names) await (await suspendedReader(member.cluster, name, 300)).write(300, 310);
    await createJobControl(member.cluster).changeState("PASSIVE");
    await sleep(180_000);
    // The save itself causes a few warnings for each map, however long it takes.
    const refusals = countRefusals(member);
    expect({ saved: await member.save(), refusals }).toMatchObject({ saved: { jobs: 6 }, refusals: 0 });

    // An aborted stop continues on the same member, and a completed one on a new member.
    await member.reactivate();
    await expectExactResults(member);
    expect(member.cluster.members[0]!.log().filter((line) => line.includes("WaitSetEntry"))).toEqual([]);
    await member.start(settings);
    expect(await member.restore()).toMatchObject({ jobs: 6 });
    await expectExactResults(member);
  });

  test("without the patch, logs every waiting read again and again", async () => {
    await using member = new RestartedMember();
    const own = ["-Djetoperator.quietPassive=false", "-Dhazelcast.operation.call.timeout.millis=10000"];
    await member.start({ version, hazelcast, javaOptions: [...(await fastStartOptions(version)), ...own] });
    await suspendedReader(member.cluster, "in-1");
    await createJobControl(member.cluster).changeState("PASSIVE");
    await expect.poll(() => countRefusals(member), polling).toBeGreaterThan(50);
  });
});

async function expectExactResults({ cluster }: RestartedMember): Promise<void> {
  for (const job of names.map((name) => journalJob(cluster, name))) {
    await job.resume();
    await job.write(310, 500, 300);
    await job.expectCountedOnce(500);
  }
}
