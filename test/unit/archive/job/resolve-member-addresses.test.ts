import { expect, test } from "vitest";
import { withoutDroppedMember } from "../../../../src/archive/job/resolve-member-addresses.ts";
import { known, unknown } from "../../../../src/engine/known-or-unknown.ts";
import type { EngineRest } from "../../../../src/engine/rest/client.ts";

/** Each number is the size that a pod's member reports, and 0 means that it does not respond. */
test.each([
  ["leaves out a dead member that the others have dropped", [0, 2, 2], true, 2],
  ["keeps a silent member that the others still list", [0, 3, 3], true, 3],
  ["keeps it until the partition backups are rebuilt", [0, 2, 2], false, 3],
  ["keeps both sides of a split", [1, 2, 2], true, 3],
  ["never chooses half of the pods", [0, 1], true, 2],
  ["keeps two silent members, which may have taken data with them", [0, 0, 3, 3, 3], true, 5],
])("a backup %s", async (_, sizes, clusterSafe, kept) => {
  const pods = sizes.map((_, port) => ({ host: "member", port }));
  const health: EngineRest["health"] = async ({ port }) => {
    const clusterSize = sizes[port];
    if (!clusterSize) return unknown("NoAnswer", "timed out");
    return known({ clusterSize, clusterSafe, clusterState: "ACTIVE", nodeState: "ACTIVE", migrationQueueSize: 0 });
  };
  expect(await withoutDroppedMember(pods, { health }, new AbortController().signal)).toEqual(pods.slice(-kept));
});
