import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster } from "./members.ts";

const jobs = createEngineJobs({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;
const entryBytes = 10_000;
const smallKeys = 600;
/** The source's position, and a watermark from each of the two processors on each of three members. */
const bookkeepingEntries = 7;

interface JobStateSettings {
  readonly megabytes: number;
  readonly intervalMillis: number;
  readonly agent?: boolean;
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
  const { megabytes, intervalMillis, agent = false } = state;
  await using cluster = await startCluster({ version, size: 1, agent, heap: `${Math.max(256, megabytes * 10)}m` });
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
 * Delays the message that starts a snapshot, so that the snapshot's barrier reaches a member first. That cannot happen on
 * the member that runs the source, so two members take turns.
 * @returns the distinct numbers of entries in the snapshots of a job with 6 MB of state, in ascending order
 */
async function snapshotSizesWithBusyMembers(version: string, agent: boolean): Promise<number[]> {
  await using cluster = await startCluster({ version, size: 3, agent, partitions: 7 });
  const [master, ...others] = cluster.members;
  const target = { address: master!.address, clusterName };
  const id = await master!.command(`submit small EXACTLY_ONCE false true 500 ${smallKeys} ${entryBytes}`);
  const sizes = new Set<number>();
  const readSnapshotId = async () => {
    const answer = await jobs.details(target, [id], signal);
    const record = answer.known ? answer.value.get(id)?.record : undefined;
    const stats = record?.known ? record.value?.snapshot?.stats : undefined;
    if (stats) sizes.add(stats.keys);
    return stats?.snapshotId ?? -1;
  };
  const awaitTwoSnapshots = async () => {
    const last = await readSnapshotId();
    await eventually(readSnapshotId, (now) => now >= last + 2);
  };
  await eventually(
    () => master!.command("size out"),
    (size) => Number(size) === smallKeys,
  );
  await awaitTwoSnapshots();
  sizes.clear();
  // Whether an entry is lost depends on the scheduling of threads, so members without the agent get more attempts.
  for (let turn = 0; turn < (agent ? 4 : 30) && sizes.size < 2; turn++) {
    await others[turn % 2]!.command("stall 1500");
    await awaitTwoSnapshots();
  }
  return [...sizes].sort((a, b) => a - b);
}

describe("a member that learns of a snapshot late", () => {
  const platforms = enginesToTest().filter((version) => !version.startsWith("4."));

  test.each(platforms)("silently loses entries of a small snapshot on %s", async (version) => {
    const [smallest] = await snapshotSizesWithBusyMembers(version, false);
    expect(smallest).toBeLessThan(smallKeys + bookkeepingEntries);
  });

  test.each(enginesToTest())("neither loses nor repeats an entry with the agent on %s", async (version) => {
    expect(await snapshotSizesWithBusyMembers(version, true)).toEqual([smallKeys + bookkeepingEntries]);
  });
});

/**
 * The state size in MB at which each version was seen to lose entries. The loss requires a thousand operations in
 * flight, which takes a lot of memory and several minutes.
 */
const lossyStateMegabytes = { "5.7.0": 200, "5.5.0": 400, "4.5.4": 400 };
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

  test("loses no entries with the agent", async () => {
    const state = { megabytes, intervalMillis: 6_000, agent: true };
    expect(await measureSnapshotLosses(version, state, 3, (lost) => lost !== 0)).toEqual([0, 0, 0]);
  }, 900_000);
});
