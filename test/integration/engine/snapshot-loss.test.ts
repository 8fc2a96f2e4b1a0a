import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster } from "./members.ts";

const jobs = createEngineJobs({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;
const entryBytes = 10_000;

interface JobStateSettings {
  readonly megabytes: number;
  readonly intervalMillis: number;
}

/**
 * Runs a job with the given state on one member, and returns the number of entries lost from each snapshot that it
 * checks. It stops when `enough` returns true or after `maxChecks` checks.
 */
async function measureSnapshotLosses(
  version: string,
  state: JobStateSettings,
  maxChecks: number,
  enough: (lost: number) => boolean,
) {
  const { megabytes, intervalMillis } = state;
  await using cluster = await startCluster({ version, size: 1, heap: `${Math.max(256, megabytes * 10)}m` });
  const [member] = cluster.members;
  const target = { address: member!.address, clusterName };
  const keys = (megabytes * 1_000_000) / entryBytes;
  const id = await member!.command(`submit large EXACTLY_ONCE true true ${intervalMillis} ${keys} ${entryBytes}`);
  const losses: number[] = [];
  while (losses.length < maxChecks && !losses.some(enough)) {
    const watch = () => jobs.checkSnapshot(target, id, { snapshots: 1, watchMillis: 60_000 }, signal);
    const answer = await eventually(watch, (each) => each.known && each.value.emitted >= keys, 300_000);
    if (answer.known) losses.push(answer.value.emitted - answer.value.stored);
  }
  return losses;
}

describe.each(enginesToTest())("%s with one member", (version) => {
  test("stores a small snapshot completely", async () => {
    expect(await measureSnapshotLosses(version, { megabytes: 5, intervalMillis: 1_000 }, 1, () => true)).toEqual([0]);
  }, 600_000);
});

/**
 * The state size in MB at which each version was seen to lose entries. The loss requires a thousand operations in
 * flight, which takes a lot of memory and several minutes.
 */
const lossyStateMegabytes = { "5.7.0": 200, "5.5.0": 200, "4.5.4": 400 };
const { JET_TEST_ENGINES: chosen } = process.env;
const engines = chosen === undefined ? [] : enginesToTest();
const largeStateCases = engines.flatMap((version) => {
  const megabytes = lossyStateMegabytes[version as keyof typeof lossyStateMegabytes];
  return megabytes === undefined ? [] : [{ version, megabytes }];
});

describe.each(largeStateCases)("$version with one member and $megabytes MB of state", ({ version, megabytes }) => {
  test("silently loses snapshot entries, and the snapshot check reports how many", async () => {
    const losses = await measureSnapshotLosses(version, { megabytes, intervalMillis: 6_000 }, 10, (lost) => lost > 0);
    expect(losses.at(-1)).toBeGreaterThan(0);
    expect(Math.min(...losses)).toBeGreaterThanOrEqual(0);
  }, 900_000);
});
