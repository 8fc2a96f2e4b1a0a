import { expect, test } from "vitest";
import { detachedSnapshotName, isDetachedSnapshot } from "../../../src/hazelcast/detached-snapshots.ts";

test("marks a snapshot once, with the suffix that the agent knows", () => {
  expect(detachedSnapshotName(detachedSnapshotName("fraud.a"))).toBe("fraud.a.detached");
  expect(["fraud.a.detached", "fraud.detached.a", undefined].map(isDetachedSnapshot)).toEqual([true, false, false]);
});
