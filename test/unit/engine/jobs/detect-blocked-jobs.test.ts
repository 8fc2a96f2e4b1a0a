import { expect, test } from "vitest";
import {
  type BlockedJobWatches,
  detectBlockedJobs,
  type WatchedJob,
} from "../../../../src/engine/jobs/detect-blocked-jobs.ts";
import { known, unknown } from "../../../../src/engine/known-or-unknown.ts";

const job = {
  id: "a",
  status: "RUNNING",
  intervalMillis: 10_000,
  recordedAt: 1,
  snapshot: { startedAt: 0, endedAt: 1 },
};

type Poll = readonly [seconds: number, change?: Partial<WatchedJob>, entries?: number | "unknown"];

async function watch(polls: readonly Poll[]) {
  const watches: BlockedJobWatches = new Map();
  const delays: string[] = [];
  let requests = 0;
  for (const [seconds, change, entries = 7] of polls) {
    const readStoredEntries = async () => {
      requests++;
      return entries === "unknown" ? unknown("NoAnswer", "timeout") : known(new Map([["a", entries]]));
    };
    const found = await detectBlockedJobs(watches, [{ ...job, ...change }], {
      now: seconds * 1_000,
      readStoredEntries,
    });
    delays.push(found.get("a") ?? "-");
  }
  return { delays: delays.join(" "), requests };
}

const pollsAt = (seconds: readonly number[], change: Partial<WatchedJob> = {}) =>
  seconds.map((at): Poll => [at, change]);

test.each<[string, Poll[], string]>([
  ["stores nothing for a minute", pollsAt([0, 15, 16, 75, 76]), "- - Late Late Blocked"],
  ["was overdue before the operator started", pollsAt([0, 60], { isOverdue: true }), "Late Blocked"],
  ["looks overdue because of a wrong clock", [0, 10].map((at) => [at, { isOverdue: true, recordedAt: at }]), "Late -"],
  [
    "only fails its snapshots while it ends",
    [0, 6, 35, 66].map((at) => [at, { status: "COMPLETING", recordedAt: at }, 7 + (at % 2)]),
    "- Late Late Blocked",
  ],
  ["never had a snapshot", pollsAt([0, 16, 76], { snapshot: undefined }), "- Late Blocked"],
  [
    "hangs in its final snapshot",
    pollsAt([0, 6, 66], { status: "COMPLETING", intervalMillis: 600_000 }),
    "- Late Blocked",
  ],
  ["keeps storing entries", [0, 16, 100, 9_000].map((at) => [at, {}, at]), "- Late Late Late"],
  ["cannot be asked for its entries", [0, 16, 100].map((at) => [at, {}, "unknown"]), "- Late Late"],
  [
    "usually takes long",
    pollsAt([0, 200, 220, 700, 720], { snapshot: { startedAt: 0, endedAt: 100_000 } }),
    "- - Late Late Blocked",
  ],
  ["takes no snapshots", pollsAt([0, 100, 900], { intervalMillis: undefined }), "- - -"],
  ["is suspended", pollsAt([0, 100, 900], { status: "SUSPENDED" }), "- - -"],
  [
    "restarts after it was blocked, and then recovers",
    [...pollsAt([0, 16, 76]), [77, { recordedAt: 2 }], [87, { recordedAt: 3, snapshot: { startedAt: 2, endedAt: 3 } }]],
    "- Late Blocked Late -",
  ],
  [
    "restarts after it was blocked, long before its next snapshot",
    [...pollsAt([0, 606, 666], { intervalMillis: 600_000 }), [667, { intervalMillis: 600_000, recordedAt: 2 }]],
    "- Late Blocked -",
  ],
])("classifies a job that %s", async (_, polls, expected) => {
  expect((await watch(polls)).delays).toBe(expected);
});

test("sends no request for a healthy job and its suspension", async () => {
  const polls: Poll[] = [[0], [60, { recordedAt: 2 }], ...pollsAt([69, 73], { recordedAt: 2, status: "COMPLETING" })];
  expect(await watch(polls)).toEqual({ delays: "- - - -", requests: 0 });
});
