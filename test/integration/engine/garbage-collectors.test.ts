/** Checks the pause time and the heap measurement of a member that produces garbage, under each collector. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createJobLoadClient } from "../../../src/engine/metrics/job-load-client.ts";
import { heapClient, signal } from "./measure-members.ts";
import { clusterName, startCluster } from "./members.ts";

/** Adds up the pauses in the JVM's own log. */
function loggedPauseMillis(file: string): number {
  const pauses = readFileSync(file, "utf8").matchAll(/ Pause .* ([\d.]+)ms$/gm);
  return [...pauses].reduce((total, [, millis]) => total + Number(millis), 0);
}

test.each([
  "UseZGC",
  "UseShenandoahGC",
  "UseG1GC ExplicitGCInvokesConcurrent",
  "UseZGC DisableExplicitGC",
  "UseG1GC",
  "UseSerialGC",
  "UseParallelGC",
])(
  "with %s, only pauses count as garbage collection, and the heap is measured if the JVM collects on request",
  async (flags) => {
    const directory = mkdtempSync(join(tmpdir(), "jet-gc-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const log = join(directory, "gc.log");
    const javaOptions = [
      ...flags.split(" ").map((flag) => `-XX:+${flag}`),
      "-XX:TieredStopAtLevel=1",
      `-Xlog:gc,gc+phases:${log}`,
    ];
    await using cluster = await startCluster({ version: "5.7.0", size: 1, heap: "400m", javaOptions });
    const member = cluster.members[0]!;
    const target = { address: member.address, clusterName };
    await member.command("large list data 100");
    await member.command("churn");
    const pausedBefore = loggedPauseMillis(log);

    const heap = await heapClient.sampleWithoutGarbage(target, signal);
    const client = createJobLoadClient({ addresses: podOrLoopbackAddresses() });
    onTestFinished(() => client.closeConnection(member.address));
    const cpu = await client.cpu(target, signal);
    if (!heap.known || !cpu.known) throw new Error(`no response: ${JSON.stringify({ heap, cpu })}`);

    expect(cpu.value?.pauseMillis).toBeGreaterThan(0.5 * pausedBefore - 50);
    expect(cpu.value?.pauseMillis).toBeLessThan(1.5 * loggedPauseMillis(log) + 50);
    // What the member allocates during a concurrent cycle survives it, so that result is only an upper bound.
    const most = /ZGC|Shenandoah|Concurrent/.test(flags) ? 330e6 : 180e6;
    const liveBytes = expect.toSatisfy((bytes: number) => bytes > 100e6 && bytes < most);
    expect(heap.value?.usedBytes).toEqual(flags.includes("Disable") ? undefined : liveBytes);
    const young = /ZGC|Shenandoah/.test(flags)
      ? undefined
      : { usedBytes: expect.toSatisfy((bytes: number) => bytes > 100e6) };
    expect(await heapClient.sampleWithoutGarbage(target, signal, "young")).toMatchObject({ known: true, value: young });
  },
  200_000,
);

test("a member without the agent runs only full collections", async () => {
  await using cluster = await startCluster({ version: "5.7.0", size: 1, heap: "400m", agent: false });
  const member = cluster.members[0]!;
  const target = { address: member.address, clusterName };
  await member.command("large list data 100");
  await member.command("churn");
  expect(await heapClient.sampleWithoutGarbage(target, signal, "young")).toEqual({ known: true, value: undefined });
  const usedBytes = expect.toSatisfy((bytes: number) => bytes > 100e6 && bytes < 180e6);
  expect(await heapClient.sampleWithoutGarbage(target, signal)).toMatchObject({ value: { usedBytes } });
}, 200_000);
