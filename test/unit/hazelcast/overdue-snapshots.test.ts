import { expect, test } from "vitest";
import { snapshotsOverdueSince } from "../../../src/hazelcast/overdue-snapshots.ts";

const defaults = {
  status: "RUNNING",
  guarantee: "EXACTLY_ONCE",
  interval: 2,
  took: 0,
  recorded: 2,
  begun: 1,
  now: 600,
};

/** The last snapshot ended at second 0. All times are in seconds. */
function isOverdue(change: Partial<typeof defaults>): boolean {
  const { status, guarantee, interval, took, recorded, begun, now } = { ...defaults, ...change };
  const snapshot = { id: 7, stats: { startedAt: -1_000 * took, endedAt: 0 } };
  const record = { timestamp: 1_000 * recorded, snapshot, lastBegunSnapshotId: 7 + begun };
  const settings = { guarantee, snapshotIntervalMillis: 1_000 * interval };
  return snapshotsOverdueSince({ status, submittedAt: 0 }, settings, record, 1_000 * now) !== undefined;
}

test.each([1, 10, 24, 25, 30, 3_600])(
  "leaves time for a poll within five intervals of %i s or two minutes",
  (interval) => {
    expect(isOverdue({ interval, recorded: interval, now: Math.max(5 * interval, 120) - 15 })).toBe(true);
    expect(isOverdue({ interval, recorded: 0, begun: 0, now: Math.max(2 * interval, 60) })).toBe(false);
  },
);

test.each([
  ["hangs in its final snapshot", { status: "COMPLETING" }, true],
  ["fails each snapshot", { recorded: 599, begun: 200 }, true],
  ["has just restarted after an interrupted snapshot", { recorded: 590, begun: 2 }, false],
  ["is suspended", { status: "SUSPENDED" }, false],
  ["has no guarantee", { guarantee: "NONE" }, false],
  ["always needs minutes for a snapshot", { took: 400 }, false],
])("a job that %s", (_, change, expected) => expect(isOverdue(change)).toBe(expected));
