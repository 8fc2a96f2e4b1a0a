/** A firewall rejects the connections between real members for a few seconds. */

import { describe, expect, test } from "vitest";
import { findAnomalies } from "../../consistency/checker.ts";
import { startWorkload } from "../../consistency/workload.ts";
import { enginesToTest, fastStartOptions, startCluster, type TestMember } from "./members.ts";
import { rejectConnections, startMembersWithJob } from "./members-with-job.ts";

/** This is shorter than the two minutes for which the engine waits for a lost operation. */
const soon = <T>(probe: () => Promise<T>) => expect.poll(probe, { timeout: 90_000, interval: 500 });

describe.each(enginesToTest())("on %s", (version) => {
  test("resets remove no member, undo no write and end no job, and a crashed member is still removed", async () => {
    // With this timeout, only the agent can remove a member within the test.
    await using subject = await startMembersWithJob(version, "-Dhazelcast.max.no.heartbeat.seconds=3600");
    const [master, one, other] = subject.members;
    // These jobs have no distributed edge, so they notice nothing but their lost writes. Jet 4 cannot run them.
    const localJobs = version.startsWith("4.") ? [] : ["a", "b", "c", "d"];
    for (const name of localJobs) await master.command(`timedJob ${name} true true`);
    const expectResults = async () => {
      await subject.waitForExactResults();
      await master.command("clear ticks");
      await soon(() => master.command("size ticks")).toBe(String(localJobs.length));
    };
    using workload = await startWorkload([subject.client]);
    await rejectConnections([[master], [one], [other]], 3);
    await expectResults();
    expect(subject.suspicions()).toEqual([]);
    expect(findAnomalies(await workload.audit())).toEqual([]);

    // The partition backups must have caught up with the writes that they missed.
    workload.stop();
    await master.kill();
    await soon(() => one.command("memberCount")).toBe("2");
    await subject.waitForExactResults();
    expect(findAnomalies(await workload.audit())).toEqual([]);
  });

  test.each(["-Djetoperator.tolerateResets=false", "-Dhazelcast.connection.monitor.max.faults=3"])(
    "with %s, the same resets split the cluster",
    async (option) => {
      const javaOptions = [...(await fastStartOptions(version)), "-Dhazelcast.wait.seconds.before.join=1", option];
      await using cluster = await startCluster({ version, size: 2, partitions: 7, javaOptions });
      const [master, other] = cluster.members as [TestMember, TestMember];
      await rejectConnections([[master], [other]], 3);
      await soon(() => master.command("memberCount")).toBe("1");
    },
  );
});
