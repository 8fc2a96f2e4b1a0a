import type { ExpiringEntry, RawEntry } from "../../engine/maps/client.ts";
import { DamagedFileError } from "./errors.ts";

/**
 * The size of the prefix of an expiring entry's value. It holds the remaining time to live and the maximum idle time in
 * milliseconds, where 0 means unlimited.
 */
const expiryPrefixBytes = 16;
/** More than 8,000 years. Durations are capped because the engine adds the current time to them. */
const maxExpiryMillis = 2 ** 48;

/** Encodes an entry for a file by prefixing its value with its expiry settings. */
export function encodeExpiring({ key, value, expiry }: ExpiringEntry): RawEntry {
  const head = Buffer.alloc(expiryPrefixBytes);
  head.writeBigUInt64LE(BigInt(Math.min(expiry.ttlMillis, maxExpiryMillis)), 0);
  head.writeBigUInt64LE(BigInt(Math.min(expiry.maxIdleMillis, maxExpiryMillis)), 8);
  return { key, value: Buffer.concat([head, value]) };
}

/**
 * @param file names the file in errors
 * @throws DamagedFileError
 */
export function decodeExpiring(file: string, { key, value }: RawEntry): ExpiringEntry {
  const [ttlMillis, maxIdleMillis] =
    value.length < expiryPrefixBytes ? [-1, -1] : [readDuration(value, 0), readDuration(value, 8)];
  if (ttlMillis < 0 || maxIdleMillis < 0) {
    const found = value.toString("hex", 0, expiryPrefixBytes);
    throw new DamagedFileError(file, { offset: 0, found, expected: "the time to live of an entry" });
  }
  return { key, value: value.subarray(expiryPrefixBytes), expiry: { ttlMillis, maxIdleMillis } };
}

/** Returns -1 for a duration that `encodeExpiring` cannot have written. */
function readDuration(bytes: Buffer, at: number): number {
  const number = Number(bytes.readBigUInt64LE(at));
  return number <= maxExpiryMillis ? number : -1;
}
