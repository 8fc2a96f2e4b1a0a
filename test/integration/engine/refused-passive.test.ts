import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestMember } from "./members.ts";

/**
 * Shows why an aborted stop takes the cluster through NO_MIGRATION before it resumes the jobs
 * (docs/design/stop-and-start.md#aborted-stops).
 */
const addresses = podOrLoopbackAddresses();
const jobs = createEngineJobs({ addresses });
const rest = createEngineRest({ addresses });
const signal = new AbortController().signal;

/** More than enough time for the request to reach a responsive member. */
const requestDeliveryMillis = 3_000;
/** The time in which the engine makes ten attempts to start a job. */
const startAttemptsMillis = 20_000;

test.each(enginesToTest())(
  "after a refused change to PASSIVE, the %s master starts no job until the cluster state changes",
  {
    timeout: 600_000,
  },
  async (version) => {
    await using cluster = await startCluster({ version, size: 3 });
    const [master, , third] = cluster.members as [TestMember, TestMember, TestMember];
    const target = { address: master.address, clusterName };
    const change = (to: "ACTIVE" | "NO_MIGRATION" | "PASSIVE") =>
      rest.changeState(master.address, { clusterName, to, deadlineMillis: 120_000 }, signal);
    const job = async () => {
      const list = await jobs.list(target, signal);
      return list.known ? list.value.jobs[0] : undefined;
    };
    const waitForStatus = (status: string) => eventually(job, (now) => now?.status === status);

    await master.command("submit counter EXACTLY_ONCE true true 2000 10 100");
    const id = (await waitForStatus("RUNNING"))?.id ?? "";
    await jobs.suspend(target, id, signal);
    await waitForStatus("SUSPENDED");

    // All members must agree to the change. This member first stops responding and then dies.
    process.kill(third.pid, "SIGSTOP");
    const response = change("PASSIVE");
    await sleep(requestDeliveryMillis);
    await third.kill();
    expect(await response).toMatchObject({ known: false, reason: expect.stringContaining("Refused") });
    await eventually(
      () => rest.health(master.address, signal),
      (health) => health.known && health.value.clusterSize === 2 && health.value.clusterSafe,
    );

    await jobs.resume(target, id, signal);
    await sleep(startAttemptsMillis);
    expect((await job())?.status).toBe("NOT_RUNNING");

    expect(await change("NO_MIGRATION")).toEqual({ known: true, value: { changed: true, state: "NO_MIGRATION" } });
    expect(await change("ACTIVE")).toEqual({ known: true, value: { changed: true, state: "ACTIVE" } });
    await waitForStatus("RUNNING");
  },
);
