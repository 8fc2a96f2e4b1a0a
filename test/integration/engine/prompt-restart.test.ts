/** The tests use up the members of one cluster, in order. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, test } from "vitest";
import { enginesToTest, fastStartOptions, startCluster, type TestCluster, type TestMember } from "./members.ts";
import { acceptLikeProxy } from "./members-with-job.ts";

const patiently = { timeout: 120_000, interval: 200 };
const earlyAttempt = "try to start without the usual delay";
const count = (member: TestMember, text: string) => member.log().filter((line) => line.includes(text)).length;

function expectJobs(member: TestMember, statuses: Readonly<Record<string, string>>) {
  const read = async () =>
    Object.fromEntries((await member.command("jobs")).split(";").map((job) => job.split(" ").slice(1)));
  return expect.poll(read, patiently).toMatchObject(statuses);
}

async function start(version: string, size: number, ...options: readonly string[]): Promise<TestCluster> {
  const javaOptions = [...(await fastStartOptions(version)), "-Dhazelcast.wait.seconds.before.join=1", ...options];
  return startCluster({ version, size, partitions: 7, javaOptions });
}

describe.each(enginesToTest().filter((version) => !version.startsWith("4.")))("on %s", (version) => {
  let members: [TestMember, TestMember, TestMember, TestMember, TestMember];

  beforeAll(async () => {
    const cluster = await start(
      version,
      5,
      "-Dhazelcast.shutdownhook.policy=GRACEFUL",
      // Without the agent, a new master would not find its jobs within the test.
      "-Dhazelcast.jet.job.scan.period=3600000",
    );
    members = cluster.members as typeof members;
    for (const job of ["plain false true", "protected true true", "manual false false"])
      await members[0].command(`timedJob ${job}`);
    return () => cluster[Symbol.asyncDispose]();
  }, 600_000);

  test("jobs survive a second leave during their early start, and their timeouts do not expire early", async () => {
    const [master, , , second, first] = members;
    await expectJobs(master, { plain: "RUNNING", protected: "RUNNING", manual: "RUNNING" });
    process.kill(first.pid, "SIGTERM");
    await expect.poll(() => count(master, earlyAttempt), { ...patiently, interval: 10 }).toBeGreaterThan(0);
    await second.command("leave");
    await expectJobs(master, { plain: "RUNNING", protected: "RUNNING", manual: "RUNNING" });
    await master.command("clear ticks");
    await expect.poll(() => master.command("size ticks"), patiently).toBe("3");
  });

  test("after a crash, a job without its quorum does not start, and its early attempts end", async () => {
    const [master, , victim] = members;
    await expect.poll(() => master.command("safe"), patiently).toBe("true");
    const [attempts, starts] = [count(master, earlyAttempt), count(master, "Start executing job 'protected'")];
    await victim.kill();
    await expect.poll(() => count(master, earlyAttempt), patiently).toBeGreaterThan(attempts);
    await sleep(6_000);
    await expectJobs(master, { plain: "RUNNING", protected: "NOT_RUNNING", manual: "SUSPENDED" });
    expect(count(master, earlyAttempt) - attempts).toBeLessThanOrEqual(6);
    expect(count(master, "Start executing job 'protected'")).toBe(starts);
    // Each timer of a job that is gone logs this once. The early attempts must not have multiplied them.
    await master.command("cancel protected");
    await sleep(5_000);
    expect(count(master, "not found to restart")).toBe(0);
  });

  test("a new master finds its jobs before its next scan, and starts only those that were running", async () => {
    const [master, next] = members;
    await master.command("leave");
    await expect.poll(() => count(next, "Start executing job 'plain'"), patiently).toBe(1);
    await expectJobs(next, { plain: "RUNNING", protected: "FAILED", manual: "SUSPENDED" });
  });
});

test("the option promptRestart=false leaves the restart to the engine", async () => {
  await using cluster = await start("5.7.0", 2, "-Djetoperator.promptRestart=false");
  const [master, other] = cluster.members as [TestMember, TestMember];
  await master.command("timedJob plain false true");
  await expectJobs(master, { plain: "RUNNING" });
  await other.command("leave");
  await expect.poll(() => count(master, "Start executing job 'plain'"), patiently).toBeGreaterThan(1);
  expect(count(master, earlyAttempt)).toBe(0);
});

test.each(enginesToTest().filter((version) => !version.startsWith("4.")))(
  "on %s and behind a proxy, a member is removed early only if it has no partitions and does not reconnect",
  async (version) => {
    await using _proxy = await acceptLikeProxy();
    // With this option, the engine itself removes no member within the test.
    await using cluster = await start(version, 3, "-Dhazelcast.max.no.heartbeat.seconds=3600");
    const [master, next, crashing] = cluster.members as [TestMember, TestMember, TestMember];
    await master.command("timedJob plain false true");
    await expectJobs(master, { plain: "RUNNING" });
    const withoutData = await cluster.add(undefined, { "lite-member": { enabled: true } });
    await withoutData.command("disconnect");
    await sleep(3_000);
    expect(await master.command("memberCount")).toBe("4");

    await withoutData.command("leave");
    await expect.poll(() => master.command("memberCount"), patiently).toBe("3");
    await master.command("leave");
    await expect.poll(() => next.command("memberCount"), patiently).toBe("2");
    await expectJobs(next, { plain: "RUNNING" });

    await crashing.kill();
    await sleep(3_000);
    expect(await next.command("memberCount")).toBe("2");
  },
);
