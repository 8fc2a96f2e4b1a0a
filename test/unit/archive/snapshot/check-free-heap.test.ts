import { describe, expect, test } from "vitest";
import { type PlannedCopy, requireFreeHeap } from "../../../../src/archive/snapshot/check-free-heap.ts";
import type { MemberHeap } from "../../../../src/engine/maps/read-member-heaps.ts";
import { runningJobId as jobId, otherJobId } from "../save-restore-fixture.ts";

const mb = 1_000_000;
/** Each member holds 100 MB of state and 200 MB of each snapshot. It needs 400 MB, and 552 MB are free. */
const copy: PlannedCopy = { jobId, snapshot: "fraud.r2", snapshotBytes: 300 * mb, backupCount: 1, members: 3 };
const heap: MemberHeap = {
  address: { host: "10.0.0.2", port: 5701 },
  maxBytes: 1_000 * mb,
  usedBytes: 990 * mb,
  maps: [],
};
const holding = (name: string, role: "Owner" | "Backup", megabytes: number) => ({
  maps: [{ name, role, bytes: megabytes * mb }],
});

describe("the check of the members' free heap", () => {
  test.each<[string, Partial<MemberHeap>, Partial<PlannedCopy>]>([
    ["the heap is full of garbage", {}, {}],
    ["other maps leave enough room", holding("orders", "Owner", 150), {}],
    ["the job was taking a snapshot", holding(`__jet.snapshot.${jobId}.1`, "Owner", 500), {}],
    ["an earlier copy was still counted", holding("__jet.exportedSnapshot.fraud.r2", "Owner", 500), {}],
    ["the member uses less than estimated", { ...holding("orders", "Owner", 300), usedBytes: 450 * mb }, {}],
    ["there are too few members for the backups", {}, { members: 1, backupCount: 6, snapshotBytes: 200 * mb }],
    ["the job has no snapshot", holding("orders", "Owner", 950), { snapshotBytes: 0 }],
  ])("passes if %s", (_, member, planned) => {
    expect(() => requireFreeHeap([{ ...heap, ...member }], { ...copy, ...planned })).not.toThrow();
  });

  test.each<[string, Partial<MemberHeap>, Partial<PlannedCopy>]>([
    ["the partition backups of other maps", holding("orders", "Backup", 160), {}],
    ["the state of another job", holding(`__jet.snapshot.${otherJobId}.0`, "Owner", 80), {}],
    ["the previous revision's copy", holding("__jet.exportedSnapshot.fraud.r1", "Owner", 160), {}],
    ["a second partition backup", {}, { backupCount: 2 }],
  ])("counts %s", (_, member, planned) => {
    expect(() => requireFreeHeap([{ ...heap, ...member }], { ...copy, ...planned })).toThrow(/free of its/);
  });

  test("names the member, the numbers and the remedy", () => {
    const full = { ...heap, address: { host: "10.0.0.3", port: 5701 }, ...holding("orders", "Owner", 300) };
    expect(() => requireFreeHeap([heap, full], copy)).toThrow(
      /10\.0\.0\.3 .* 252 MB free .* 1\.0 GB heap.* needs 400 MB .*300 MB each.* spec\.resources\.limits\.memory/,
    );
  });
});
