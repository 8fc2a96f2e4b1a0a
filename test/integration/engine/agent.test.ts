import { existsSync } from "node:fs";
import process from "node:process";
import { expect, test } from "vitest";
import { eventually } from "./eventually.ts";
import { enginesToTest, fastStartOptions, startCluster } from "./members.ts";

test.each(enginesToTest())("a job that reads a replicated map survives a graceful leave on %s", async (version) => {
  const javaOptions = [...(await fastStartOptions(version)), "-Dhazelcast.shutdownhook.policy=GRACEFUL"];
  await using cluster = await startCluster({ version, size: 3, partitions: 23, javaOptions });
  const [master, , leaving] = cluster.members;
  const settledJob = () =>
    eventually(
      () => master!.command("jobs"),
      (jobs) => /RUNNING;|FAILED/.test(jobs) && !jobs.includes("NOT_RUNNING"),
    );
  await master!.command("replicatedLookup");
  await settledJob();
  process.kill(leaving!.pid, "SIGTERM");
  await eventually(
    async () => existsSync(`/proc/${leaving!.pid}`),
    (isAlive) => !isAlive,
  );
  expect(await settledJob()).toContain("RUNNING");
});

test("the option for failed DNS lookups takes effect", async () => {
  const javaOptions = [...(await fastStartOptions("5.7.0")), "-Dsun.net.inetaddr.negative.ttl=1"];
  await using cluster = await startCluster({
    version: "5.7.0",
    size: 1,
    javaOptions: [...javaOptions, "--add-exports=java.base/sun.net=ALL-UNNAMED"],
  });
  expect(await cluster.members[0]!.command("negativeDnsSeconds")).toBe("1");
});
