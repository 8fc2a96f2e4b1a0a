import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { clusterContext, hasLedger } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import {
  backupCountsKnown,
  countMembersToRemove,
} from "../../../../../../src/jetcluster/core/plan/scaling/choose-leaving-group.ts";
import { type Case, observe } from "../../observation-fixture.ts";

const megabyte = 1_000_000;

interface Situation extends Case {
  readonly size: number;
  /** One letter for each member. */
  readonly zones?: string;
  /** The size of one copy of the data. The heaps hold two. */
  readonly megabytes?: number;
  readonly heapMegabytes?: number;
  /** By ordinal. The default is 8, and undefined stands for a member that has not been measured. */
  readonly agents?: Readonly<Record<number, number | undefined>>;
}

function contextOf(situation: Situation) {
  const { size, zones, megabytes = 10, heapMegabytes = 1_000, agents = {} } = situation;
  const podAt = (ordinal: number) => ({
    ...(zones && { place: { nodeName: "node", uses: ["zone"], zone: zones[ordinal], "public-address": undefined } }),
  });
  const pod = Object.fromEntries(Array.from({ length: size }, (_, ordinal) => [ordinal, podAt(ordinal)]));
  const observation = observe({
    stateSize: contents,
    ...situation,
    spec: { ...withSettings({}), ...situation.spec },
    pod,
  } as Case);
  const bytes = megabytes * megabyte;
  const heap = { heapBytes: heapMegabytes * megabyte, usedBytes: 0 };
  const patches = { snapshotsPatched: true, jobClassesPatched: true, resultsPatched: true };
  const memory = {
    usage: {
      members: observation.pods.map(({ name }) => ({ name, ...heap })),
      fixedBytes: 0,
      replicaBytes: [bytes, bytes],
    },
    agents: observation.pods
      .map(({ uid, ordinal }) => ({ podUid: uid, version: ordinal in agents ? agents[ordinal] : 8, ...patches }))
      .filter(({ version }) => version !== undefined),
  };
  const context = clusterContext({ ...observation, memory });
  if (!hasLedger(context)) throw new Error("the fixture has no ledger");
  return context;
}

const withSettings = (settings: object) =>
  ({
    backupCount: 6,
    config: { hazelcast: { map: { default: { "backup-count": 6 } }, ...settings } },
  }) as JetClusterSpecInput;

const oneBackup = { kind: "queue", name: "tasks", backups: 1, configuredBy: "queue.default" };
const contents = { known: true, bytes: 0, lacking: [], users: true, notKept: [] } as const;

describe("a scale-down to three removes", () => {
  test.each<[string, Situation, number]>([
    ["all surplus members", { size: 5 }, 2],
    ["less than half of the members", { size: 9 }, 4],
    ["no more than the spec allows", { size: 9, spec: { maxMembersLeaving: 3 } }, 3],
    ["no more than the jobs have backups", { size: 9, spec: { backupCount: 2 } }, 2],
    ["one zone, even with one backup", { size: 9, zones: "aaabbbccc", spec: { backupCount: 1 } }, 3],
    ["one if maps have the default of one backup", { size: 5, spec: { config: {} } }, 1],
    ["one if a queue has one backup", { size: 5, stateSize: { ...contents, fewBackups: [oneBackup] } }, 1],
    ["one if the data structures are unknown", { size: 5, stateSize: undefined }, 1],
    [
      "one if the last check of the data structures has failed",
      { size: 5, stateSize: { ...contents, carriedOver: true } },
      1,
    ],
    ["one if the backup count may only just have been raised", { size: 5, specHash: "new", restartHash: "new" }, 1],
    ["one if a failure would then overflow the heaps", { size: 5, megabytes: 900 }, 1],
    ["one if any agent is older", { size: 5, agents: { 1: 7 } }, 1],
    ["one if a leaving member has not been measured", { size: 5, agents: { 3: undefined } }, 1],
    ["one if the master has not been measured", { size: 5, agents: { 0: undefined } }, 1],
    ["a group if only another member has not been measured", { size: 5, agents: { 1: undefined } }, 2],
    ["one if partition backups are missing", { size: 5, member: { 1: { safe: false } } }, 1],
    ["one with CP members", { size: 5, spec: withSettings({ "cp-subsystem": { "cp-member-count": 3 } }) }, 1],
  ])("%s", (_, situation, count) => {
    expect(countMembersToRemove(contextOf(situation), 3)).toBe(count);
  });
});

test.each([
  [2, "CatalogUnknown"],
  [1, undefined],
])("with %i backups, a check of the data structures that is in progress blocks with %s", (backupCount, check) => {
  const context = contextOf({ size: 5, spec: { backupCount }, stateSize: { ...contents, outdated: true } });
  expect(backupCountsKnown(context)?.check).toBe(check);
});
