import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import { clusterName, enginesToTest, startCluster } from "./members.ts";

const addresses = podOrLoopbackAddresses();
const rest = createEngineRest({ addresses });
const jobs = createEngineJobs({ addresses });
const signal = new AbortController().signal;

/** Queries a starting member once. The order matters: the job list must be requested before the readiness. */
async function pollMember(address: { host: string; port: number }) {
  const list = await jobs.list({ address, clusterName }, signal);
  const ready = await rest.ready(address, signal);
  const health = await rest.health(address, signal);
  return { list, ready, health };
}

describe.each(enginesToTest())("a %s member that joins a running cluster", (version) => {
  test("returns no job list until it reports that it has joined, and then returns the cluster's jobs", async () => {
    await using cluster = await startCluster({ version, size: 1 });
    const id = await cluster.members[0]!.command("submit counter EXACTLY_ONCE true true 1000 10 100");
    let joined = false;
    const added = cluster.add().finally(() => {
      joined = true;
    });
    const polls: Awaited<ReturnType<typeof pollMember>>[] = [];
    while (!joined) {
      polls.push(await pollMember({ host: "127.0.1.2", port: 5701 }));
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    const { address } = await added;
    polls.push(await pollMember(address));

    for (const { list, ready, health } of polls) {
      if (list.known) expect(ready).toEqual({ known: true, value: true });
      // The pod's startup probe treats this response as the end of the startup.
      if (ready.known && ready.value) expect(health).toMatchObject({ known: true, value: { clusterSize: 2 } });
    }
    expect(polls[0]!.list).toMatchObject({ known: false, reason: expect.stringMatching(/^NoAnswer: /) });
    const last = polls.at(-1)!;
    expect(last.list).toMatchObject({ known: true, value: { jobs: [{ id }] } });
    expect(last.health).toMatchObject({ known: true, value: { clusterSize: 2 } });
  }, 400_000);
});
