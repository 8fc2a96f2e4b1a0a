import { existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createTerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { run } from "../../cluster/run.ts";
import { eventually } from "./eventually.ts";
import { heapClient, signal } from "./measure-members.ts";
import { clusterName, enginesToTest, fastStartOptions, startCluster, type TestMember } from "./members.ts";

function reportOf({ address }: TestMember) {
  return eventually(async () => {
    const answer = await heapClient.sample({ address, clusterName }, signal);
    return answer.known ? answer.value?.agent : undefined;
  }, Boolean);
}

test.each(enginesToTest())("a job that reads a replicated map survives a graceful leave on %s", async (version) => {
  const javaOptions = [...(await fastStartOptions(version)), "-Dhazelcast.shutdownhook.policy=GRACEFUL"];
  await using cluster = await startCluster({ version, size: 3, partitions: 23, javaOptions });
  const [master, , leaving] = cluster.members;
  const settledJob = () =>
    eventually(
      () => master!.command("jobs"),
      (jobs) => /RUNNING;|FAILED/.test(jobs) && !jobs.includes("NOT_RUNNING"),
    );
  expect(await reportOf(master!)).toEqual({
    version: 8,
    snapshotsPatched: true,
    jobClassesPatched: version !== "4.5.4",
    resultsPatched: true,
  });
  await master!.command("replicatedLookup");
  await settledJob();
  process.kill(leaving!.pid, "SIGTERM");
  await eventually(
    async () => existsSync(`/proc/${leaving!.pid}`),
    (isAlive) => !isAlive,
  );
  expect(await settledJob()).toContain("RUNNING");
  expect(master!.log().some((line) => line.includes("The jobs no longer use"))).toBe(version.startsWith("5.7."));
});

test("the options for failed DNS lookups and for the patches take effect, and stack traces have lines", async () => {
  const javaOptions = [
    ...(await fastStartOptions("5.7.0")),
    "-Dsun.net.inetaddr.negative.ttl=1",
    "-Djetoperator.patchSnapshots=false",
    "-Djetoperator.patchJobClasses=false",
  ];
  await using cluster = await startCluster({
    version: "5.7.0",
    size: 1,
    javaOptions: [...javaOptions, "--add-exports=java.base/sun.net=ALL-UNNAMED"],
  });
  expect(await cluster.members[0]!.command("negativeDnsSeconds")).toBe("1");
  expect(await reportOf(cluster.members[0]!)).toEqual({
    version: 8,
    snapshotsPatched: false,
    jobClassesPatched: false,
    resultsPatched: true,
  });
  await expect
    .poll(() => run(["jstack", String(cluster.members[0]!.pid)]), { timeout: 60_000 })
    .toMatch(/at jetagent\.splits\.SplitWatcher\.watchSuspicions\(SplitWatcher\.java:\d+\)/);
});

test("an announced leave postpones the restart of jobs for one join only", async () => {
  const javaOptions = [...(await fastStartOptions("5.7.0")), "-Dhz.jet.scale-up-delay-millis=500"];
  await using cluster = await startCluster({ version: "5.7.0", size: 1, partitions: 7, javaOptions });
  const master = cluster.members[0]!;
  const runsJob = async (member: TestMember) => (await member.command("executions")) === "1";
  await master.command("replicatedLookup");
  await Promise.all([reportOf(master), eventually(() => runsJob(master), Boolean)]);
  await createTerminationClient(podOrLoopbackAddresses()).postponeRescale(
    { address: master.address, clusterName },
    signal,
  );
  const second = await cluster.add();
  await sleep(6_000);
  expect([await runsJob(master), await runsJob(second)]).toEqual([true, false]);
  await cluster.add();
  await expect.poll(() => runsJob(second), { timeout: 60_000 }).toBe(true);
});
