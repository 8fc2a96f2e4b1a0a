import { describe, expect, test } from "vitest";
import { waitForPartitionBackups } from "../../../../src/archive/snapshot/wait-for-partition-backups.ts";
import { type Answer, known, unknown } from "../../../../src/engine/known-or-unknown.ts";
import type { MemberHealth } from "../../../../src/engine/rest/client.ts";
import { FakeCluster } from "../fake-cluster.ts";

const health = (change: Partial<MemberHealth>): Answer<MemberHealth> =>
  known({
    nodeState: "ACTIVE",
    clusterState: "ACTIVE",
    clusterSafe: true,
    migrationQueueSize: 0,
    clusterSize: 2,
    ...change,
  });
const safe = health({});
const unsafe = health({ clusterSafe: false });
const silent = unknown("NoAnswer", "timed out");

/** Each member gives its responses in order. The responses that were not requested remain in the lists. */
function wait(responses: Record<string, Answer<MemberHealth>[]>, timeoutMillis?: number) {
  const cluster = new FakeCluster("orders").open();
  const members = Object.keys(responses).map((host) => ({ host, port: 5701 }));
  return waitForPartitionBackups(
    { ...cluster, access: { ...cluster.access, members } },
    { health: async ({ host }) => responses[host]!.shift()! },
    timeoutMillis,
  );
}

describe("waiting for the partition backups of a copy", () => {
  test("ends when each member has been safe once", async () => {
    const responses = { "10.0.0.1": [safe, unsafe], "10.0.0.2": [unsafe, silent, safe] };
    await wait(responses);
    expect(responses).toEqual({ "10.0.0.1": [unsafe], "10.0.0.2": [] });
  });

  test.each([
    ["is not safe in time", unsafe, /10\.0\.0\.2: its partitions are not safe/],
    ["does not respond in time", silent, /10\.0\.0\.2: .*timed out/],
    ["is safe on its own after a split", health({ clusterSize: 1 }), /members changed from 2 to 1/],
  ])("fails if a member %s", async (_, response, message) => {
    await expect(wait({ "10.0.0.1": [safe], "10.0.0.2": [response] }, 0)).rejects.toThrow(message);
  });
});
