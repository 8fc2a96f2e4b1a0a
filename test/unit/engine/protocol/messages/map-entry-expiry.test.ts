import { expect, test } from "vitest";
import { MalformedError } from "../../../../../src/engine/protocol/errors.ts";
import { encodeMessage, readIncoming, readResponse } from "../../../../../src/engine/protocol/message.ts";
import { type Field, longField } from "../../../../../src/engine/protocol/message-field-codec.ts";
import { entryViews } from "../../../../../src/engine/protocol/messages/map-entry-expiry.ts";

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
