import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MalformedError } from "../../../../../src/engine/protocol/errors.ts";
import { encodeMessage, readIncoming, readResponse } from "../../../../../src/engine/protocol/message.ts";
import { type Field, longField } from "../../../../../src/engine/protocol/message-field-codec.ts";
import { entryViews, parseExpiryBatch } from "../../../../../src/engine/protocol/messages/map-entry-expiry.ts";
import type { RawEntry } from "../../../../../src/engine/protocol/serialized-entries.ts";
import { expectParsedOrMalformed } from "../../damaged-bytes.ts";

const key = Buffer.from("key");
const value = Buffer.from("value");
const request = entryViews("sessions")(1, key);
const decodeResponse = (...fields: Field[]) =>
  readResponse(request, readIncoming(Buffer.concat(encodeMessage({ ...request, type: request.type + 1, fields }, 1n))));
const times = (endsAt: bigint, live: bigint, idle: bigint) =>
  Buffer.concat([0n, 0n, endsAt, 0n, 0n, 0n, 1_800_000_000_123n, 0n, live, idle].map(longField));

test("decodes an entry with its times and ignores extra fields from newer engines", () => {
  expect(decodeResponse([times(1_800_000_060_123n, 60_000n, 5_000_000_000n), key, value, key])).toEqual({
    key,
    value,
    updatedAt: 1_800_000_000_123,
    endsAt: 1_800_000_060_123,
    expiry: { ttlMillis: 60_000, maxIdleMillis: 5_000_000_000 },
  });
});

test.each([0n, -1n, 2n ** 63n - 1n])("a time of %s means no expiry", (time) => {
  expect(decodeResponse([times(time, time, time), key, value])).toMatchObject({
    expiry: { ttlMillis: 0, maxIdleMillis: 0 },
    endsAt: Number.POSITIVE_INFINITY,
  });
});

test("returns undefined for a missing entry", () => {
  expect(decodeResponse(null)).toBeUndefined();
});

test.each<[string, Field]>([
  ["no structure", key],
  ["too few numbers", [Buffer.alloc(79), key, value]],
  ["no value", [times(0n, 0n, 0n), key]],
  ["a value that is null", [times(0n, 0n, 0n), key, null]],
])("a response with %s is malformed", (_, view) => {
  expect(() => decodeResponse(view)).toThrow(MalformedError);
});

const int = (number: number) => Buffer.from(Int32Array.of(number).buffer);
const pack = (entries: readonly RawEntry[]) =>
  Buffer.concat(entries.flatMap((each) => [int(each.key.length), int(each.value.length), each.key, each.value]));
const pointers = (index: number) => Buffer.concat([int(index), int(16)]);
const agentBatch = (index: number, expired: number, permanent: RawEntry[], expiring: RawEntry[]) =>
  Buffer.concat([int(1), pointers(index), int(expired), int(pack(permanent).length), pack(permanent), pack(expiring)]);

test("decodes any batch of the agent", async () => {
  const bytes = fc.uint8Array().map((each) => Buffer.from(each));
  const entries = fc.array(fc.tuple(bytes, bytes).map((pair) => ({ key: pair[0], value: pair[1] })));
  const indexes = fc.integer({ min: -1, max: 2 });
  const property = fc.property(indexes, fc.nat(2), entries, entries, (index, expired, permanent, expiring) => {
    const batch = parseExpiryBatch(agentBatch(index, expired, permanent, expiring));
    const isLast = index < 0 || expired + permanent.length + expiring.length === 0;
    const expected = { permanent, expiring, expired, next: isLast ? undefined : pointers(index) };
    expect({ ...batch, permanent: [...batch.permanent], expiring: [...batch.expiring] }).toEqual(expected);
  });
  await fc.assert(property, { seed: 1 });
});

test("parses a damaged batch of the agent, or reports it as malformed", async () => {
  await expectParsedOrMalformed(agentBatch(1, 0, [{ key, value }], [{ key, value }]), parseExpiryBatch);
});
