import { sideBySide } from "../async/side-by-side.ts";
import type { BlockCounts } from "../format/read-and-verify-map-file.ts";
import type { LoadOptions } from "./load-options.ts";

/** Structures that are written at the same time hold at most this much together, which is less than one large map buffers. */
const sharedBytes = 8 * 1024 * 1024;
/** A request adds frames to each entry, and timestamps to one that expires. */
const overheadPerEntry = 128;

export interface Load<Result> {
  /** From `shareOf`, or 1 for a structure that must be written alone. */
  readonly share: number;
  run(options: LoadOptions): Promise<Result>;
}

export function shareOf(...parts: readonly (BlockCounts | undefined)[]): number {
  return parts.reduce((sum, part) => sum + (part ? part.bytes + overheadPerEntry * part.entries : 0), 0) / sharedBytes;
}

/**
 * Writes structures that do not depend on each other. All writes have ended when the promise settles.
 * @returns the results in the order of the loads
 */
export function loadSideBySide<Result>(loads: readonly Load<Result>[], options: LoadOptions): Promise<Result[]> {
  const run = async (load: Load<Result>, signal: AbortSignal) => {
    const result = await load.run({ ...options, signal });
    options.meter.endStructure();
    return result;
  };
  return sideBySide(loads, { shareOf: ({ share }) => share, run }, options.signal);
}
