import { expect, test } from "vitest";
import { mapExpiry } from "../../../../src/engine/maps/expiring-entries.ts";
import type { Channel } from "../../../../src/engine/protocol/long-lived-member-connection.ts";
import type { KeyBatch } from "../../../../src/engine/protocol/messages/map-entry-expiry.ts";
import { withLifetime } from "../../../../src/engine/protocol/packed-entries.ts";

test("in a running cluster, the remaining TTL of an entry counts from the time it is read", async () => {
  let clock = 1_000_000;
  const key = Buffer.from("k");
  const member = {
    request: async (): Promise<KeyBatch> => ({ keys: [key], next: undefined }),
    // The entry was just written with a TTL of one minute.
    requestAll: async () => [
      { key, value: key, expiry: { ttlMillis: 60_000, maxIdleMillis: 0 }, updatedAt: clock, endsAt: clock + 60_000 },
    ],
  } as unknown as Channel;
  const target = {
    name: "sessions",
    partitionCount: 2,
    withoutAgent: { keys: new Set([member]), batches: new Set([member]) },
    channelFor: () => member,
    batchBytes: 1_000,
  };
  const expiry = mapExpiry({ ...target, now: async () => clock, isRunning: true });
  for (const partition of [0, 1]) {
    for await (using batch of expiry.partition(partition)) {
      expect(batch.expiring).toEqual([
        withLifetime({ key, value: key, expiry: { ttlMillis: 60_000, maxIdleMillis: 0 } }),
      ]);
    }
    clock += 3_600_000;
  }
});

test.each([
  ["counts from its expiration time", { maxIdleMillis: 0, expected: 20_000 }],
  ["starts again if an idle timeout may have set the expiration time", { maxIdleMillis: 30_000, expected: 60_000 }],
])("when the engine reports no update time, the TTL of an entry %s", async (_, { maxIdleMillis, expected }) => {
  const now = 1_000_000;
  const key = Buffer.from("k");
  const view = { key, value: key, expiry: { ttlMillis: 60_000, maxIdleMillis }, updatedAt: -1, endsAt: now + 20_000 };
  const member = {
    request: async (): Promise<KeyBatch> => ({ keys: [key], next: undefined }),
    requestAll: async () => [view],
  } as unknown as Channel;
  const target = {
    name: "sessions",
    partitionCount: 1,
    withoutAgent: { keys: new Set([member]), batches: new Set([member]) },
    channelFor: () => member,
    batchBytes: 1_000,
  };
  const { value: batch } = await mapExpiry({ ...target, now: async () => now })
    .partition(0)
    .next();
  expect(batch?.expiring).toEqual([withLifetime({ key, value: key, expiry: { ttlMillis: expected, maxIdleMillis } })]);
});
