import { expect, test } from "vitest";
import { parseSnapshotRequest } from "../../../src/api/jetjob/snapshot-request.ts";
import { detachedSnapshotName, isDetachedSnapshot } from "../../../src/hazelcast/detached-snapshots.ts";

test("marks a snapshot once, with the suffix that the agent knows", () => {
  expect(detachedSnapshotName(detachedSnapshotName("fraud.a"))).toBe("fraud.a.detached");
  expect(["fraud.a.detached", "fraud.detached.a", undefined].map(isDetachedSnapshot)).toEqual([true, false, false]);
});

test("a user can delete a detached snapshot, but cannot give that name to a job's own state", () => {
  expect(parseSnapshotRequest("delete:a.detached")).toEqual({ action: "delete", label: "a.detached" });
  expect(["create:a.detached", "delete:a.b.detached"].map(parseSnapshotRequest)).toEqual([undefined, undefined]);
});
