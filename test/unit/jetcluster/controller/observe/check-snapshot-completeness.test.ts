import { setImmediate as turn } from "node:timers/promises";
import { beforeEach, describe, expect, test } from "vitest";
import type { SnapshotWatchLimits } from "../../../../../src/engine/jobs/client.ts";
import type { SnapshotCheck } from "../../../../../src/engine/jobs/detect-lost-snapshot-entries.ts";
import { type Answer, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import {
  createSnapshotSource,
  type SnapshotCheckRequest,
} from "../../../../../src/jetcluster/controller/observe/check-snapshot-completeness.ts";
import type { ClusterStates } from "../../../../../src/jetcluster/controller/per-cluster-state.ts";
import type { SnapshotCompleteness } from "../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { naming } from "../../../../naming.ts";
import { emptyStates } from "../state-fixture.ts";

const target = { address: { host: "10.0.0.1", port: 5701 }, clusterName: "orders" };
const singleMember = { target, members: 1 };

let time = 0;
let changed: string[] = [];
/** The snapshot checks in progress, each with its arguments and a function that completes it. */
let runningChecks: {
  id: string;
  watch: SnapshotWatchLimits;
  signal: AbortSignal;
  end(response: Answer<SnapshotCheck>): void;
}[] = [];
let states: ClusterStates;

beforeEach(() => {
  time = 0;
  changed = [];
  states = emptyStates();
  runningChecks = [];
});

const createSource = () =>
  createSnapshotSource(
    {
      checkSnapshot: (_, id, watch, signal) =>
        new Promise((end) => {
          runningChecks.push({ id, watch, signal, end });
        }),
    },
    () => time,
    (key) => changed.push(key),
  );

function checkRequest(id: string, chunks: number, more: Partial<SnapshotCheckRequest> & { keys?: number } = {}) {
  const stats = { snapshotId: 1, startedAt: 0, endedAt: 1, bytes: 1, keys: more.keys ?? 100, chunks };
  const record = {
    quorumSize: 0,
    snapshot: { id: 1, dataMapIndex: 0, stats },
    lastSnapshotFailure: undefined,
    exportedSnapshotName: undefined,
    suspension: undefined,
    executed: true,
    timestamp: 1,
  };
  return {
    id,
    running: true,
    keepsState: true,
    intervalMillis: 10_000,
    record: { known: true, value: record },
    ...more,
  } as const;
}

const found = (emitted: number, stored: number, snapshots = 1): Answer<SnapshotCheck> => ({
  known: true,
  value: { firstSnapshotId: 1, lastSnapshotId: snapshots, emitted, stored },
});

async function end(response: Answer<SnapshotCheck>): Promise<void> {
  runningChecks.shift()?.end(response);
  await turn();
}

function kinds(facts: ReadonlyMap<string, SnapshotCompleteness>): string[] {
  return [...facts.values()].map(({ kind }) => kind);
}

describe("snapshot checks", () => {
  test.each<[string, SnapshotCheckRequest]>([
    ["small state", checkRequest("a", 400)],
    ["no state", checkRequest("a", 5_000, { keepsState: false })],
    ["no snapshot yet", { ...checkRequest("a", 1), record: { known: true, value: undefined } }],
  ])("starts no check for a job with %s", (_, job) => {
    expect(kinds(createSource().observe(states.get("shop/orders"), singleMember, [job]))).toEqual(["Small"]);
    expect(runningChecks).toEqual([]);
  });

  test("ends the check of a job that no longer runs, whose connection would block a save", () => {
    const snapshots = createSource();
    for (const running of [true, false]) {
      snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900, { running })]);
      expect(runningChecks.map(({ signal }) => signal.aborted)).toEqual([!running]);
    }
  });

  test("reports since when a record has been unreadable, so that waits are bounded, and starts over once it is readable", () => {
    const snapshots = createSource();
    const unreadable = { ...checkRequest("a", 1), record: unknown("Malformed", "x") } as const;
    const found = () => snapshots.observe(states.get("shop/orders"), singleMember, [unreadable]).get("a");
    const expected = { kind: "Unchecked", since: 0, why: naming("Malformed: x") };
    expect(found()).toMatchObject(expected);
    time = 900_000;
    expect(found()).toMatchObject(expected);
    expect(
      snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]).get("a"),
    ).toMatchObject({
      since: 900_000,
    });
    expect(runningChecks).toHaveLength(1);
    expect(kinds(snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 400)]))).toEqual([
      "Small",
    ]);
  });

  test("reports a large snapshot as unchecked without blocking, and triggers a reconcile after three consecutive checks", async () => {
    const snapshots = createSource();
    expect(kinds(snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]))).toEqual([
      "Unchecked",
    ]);
    await end(found(100, 100));
    await end(found(100, 100));
    expect(changed).toEqual([]);
    await end(found(100, 100));
    expect(changed).toEqual(["shop/orders"]);
    expect(snapshots.latest(states.get("shop/orders"), "a")?.kind).toBe("Complete");
    expect(runningChecks).toEqual([]);
  });

  test("stops at the first incomplete snapshot, and checks again soon", async () => {
    const snapshots = createSource();
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    await end(found(100, 90));
    expect(kinds(snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]))).toEqual([
      "Incomplete",
    ]);
    expect(runningChecks).toEqual([]);
    time = 30_000;
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    expect(runningChecks.map(({ id }) => id)).toEqual(["a"]);
  });

  test("checks a complete snapshot again only after five minutes", async () => {
    const snapshots = createSource();
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    await end(found(300, 300, 3));
    time = 299_000;
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    expect(runningChecks).toEqual([]);
    time = 300_000;
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    expect(runningChecks).toHaveLength(1);
  });

  test("aborts the running check and starts over when the member count changes", () => {
    const snapshots = createSource();
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    snapshots.observe(states.get("shop/orders"), { target, members: 3 }, [checkRequest("a", 1_900)]);
    expect(runningChecks.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  });

  test("checks at most eight jobs at a time across all clusters, and leaves capacity for other clusters", () => {
    const snapshots = createSource();
    const jobs = ["a", "b", "c", "d", "e"].map((id) => checkRequest(id, 1_900));
    const runningCounts = ["shop/orders", "bank/books", "bank/loans", "bank/cards"].map((key) => {
      snapshots.observe(states.get(key), singleMember, jobs);
      return runningChecks.length;
    });
    expect(runningCounts).toEqual([4, 6, 8, 8]);
  });

  test("skips a job whose snapshot interval is too long, and reports why", () => {
    const facts = createSource().observe(states.get("shop/orders"), singleMember, [
      checkRequest("a", 1_900, { intervalMillis: 3_600_000 }),
    ]);
    expect(facts.get("a")).toMatchObject({ kind: "Unchecked", why: naming("3600 s") });
    expect(runningChecks).toEqual([]);
  });

  test("allows enough time for three snapshots and two rounds of metrics", () => {
    createSource().observe(states.get("shop/orders"), singleMember, [
      checkRequest("a", 1_900, { intervalMillis: 60_000 }),
    ]);
    expect(runningChecks[0]?.watch).toEqual({ snapshots: 3, watchMillis: 345_000 });
  });

  test.each<[string, Answer<SnapshotCheck>, unknown]>([
    ["the reason why the comparison failed", unknown("NoAnswer", "closed"), naming("NoAnswer: closed")],
    ["that counts are missing when more was stored than emitted", found(90, 100), expect.any(String)],
  ])("reports %s", async (_, response, why) => {
    const snapshots = createSource();
    const before = snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]).get("a");
    await end(response);
    const after = snapshots.latest(states.get("shop/orders"), "a");
    expect(after).toMatchObject({ kind: "Unchecked", why });
    expect(after, "as before it was compared").not.toMatchObject({ why: before?.kind === "Unchecked" && before.why });
    expect(runningChecks).toEqual([]);
  });

  test("detects that the last snapshot of a suspended job is too small", async () => {
    const snapshots = createSource();
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    await end(found(300, 300, 3));
    const facts = snapshots.observe(states.get("shop/orders"), singleMember, [
      checkRequest("a", 1_700, { running: false, keys: 85 }),
    ]);
    expect(facts.get("a")).toMatchObject({ kind: "Incomplete", emitted: 100, stored: 85 });
  });

  test("discards the previous result for a job that is about to run on a different number of members", async () => {
    const snapshots = createSource();
    snapshots.observe(states.get("shop/orders"), { target, members: 3 }, [checkRequest("a", 1_900)]);
    await end(found(300, 300, 3));
    const starting = checkRequest("a", 1_900, { running: false });
    expect(kinds(snapshots.observe(states.get("shop/orders"), { target, members: 3 }, [starting]))).toEqual([
      "Complete",
    ]);
    expect(kinds(snapshots.observe(states.get("shop/orders"), { target, members: 2 }, [starting]))).toEqual([
      "Unchecked",
    ]);
  });

  test("aborts the check and drops the result when a job ends", async () => {
    const snapshots = createSource();
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    snapshots.observe(states.get("shop/orders"), singleMember, []);
    expect(snapshots.latest(states.get("shop/orders"), "a")).toBeUndefined();
    expect(runningChecks[0]?.signal.aborted).toBe(true);
  });

  test.each<[string, () => void]>([
    ["a deleted cluster", () => states.delete("shop/orders")],
    ["an operator that shuts down", () => states.clear()],
  ])("releases everything for %s", async (_, cleanUp) => {
    const snapshots = createSource();
    snapshots.observe(states.get("shop/orders"), singleMember, [checkRequest("a", 1_900)]);
    cleanUp();
    expect(runningChecks[0]?.signal.aborted).toBe(true);
    await end(unknown("NoAnswer", "given up"));
    expect(changed).toEqual([]);
    expect(snapshots.latest(states.get("shop/orders"), "a")).toBeUndefined();
  });
});
