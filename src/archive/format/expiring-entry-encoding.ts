/** Reads the lifetimes with which the values of expiring entries begin. src/engine/protocol/packed-entries.ts writes them. */

import { toDataView } from "../../engine/protocol/fast-buffer-copy.ts";
import {
  type ExpiringEntry,
  lifetimeBytes,
  maxLifetimeMillis,
  type PackedEntries,
} from "../../engine/protocol/packed-entries.ts";
import type { RawEntry } from "../../engine/protocol/serialized-entries.ts";
import { DamagedFileError } from "./errors.ts";

/**
 * @param file names the file in errors
 * @throws DamagedFileError
 */
export function decodeExpiring(file: string, { key, value }: RawEntry): ExpiringEntry {
  const view = toDataView(value);
  if (!hasLifetime(view, 0, value.length)) throw damage(file, value);
  return {
    key,
    value: value.subarray(lifetimeBytes),
    expiry: { ttlMillis: millisAt(view, 0), maxIdleMillis: millisAt(view, 8) },
  };
}

/** @throws DamagedFileError */
export function requireLifetimes(file: string, entries: PackedEntries): void {
  const view = toDataView(entries.frames);
  for (const places = entries.places(); places.next();) {
    const { valueStart, valueEnd } = places;
    if (!hasLifetime(view, valueStart, valueEnd)) throw damage(file, entries.frames.subarray(valueStart, valueEnd));
  }
}

function hasLifetime(view: DataView, start: number, end: number): boolean {
  return (
    end - start >= lifetimeBytes && Math.max(millisAt(view, start), millisAt(view, start + 8)) <= maxLifetimeMillis
  );
}

const millisAt = (view: DataView, at: number) => view.getUint32(at + 4, true) * 2 ** 32 + view.getUint32(at, true);

function damage(file: string, value: Buffer): DamagedFileError {
  const found = value.toString("hex", 0, lifetimeBytes);
  return new DamagedFileError(file, { offset: 0, found, expected: "the time to live of an entry" });
}
