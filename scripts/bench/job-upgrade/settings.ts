/** Parses the benchmark's arguments, and derives the job's settings and the members' memory from them. */

import { parseArgs } from "node:util";
import { parsePositiveInteger } from "../arguments.ts";

export interface Settings {
  /** The sizes of the job's state. */
  readonly megabytes: readonly number[];
  readonly rounds: number;
  readonly members: number;
  readonly memberMebibytes: number;
  /** The file for the results as JSON. Without it, they are printed. */
  readonly json: string | undefined;
}

export interface Workload {
  readonly keys: number;
  readonly stateBytes: number;
  /** Results per second. The job writes to each key in turn, so its state is complete after `keys / rate` seconds. */
  readonly rate: number;
  readonly snapshotIntervalSeconds: number;
}

export const heapPercent = 75;

/**
 * A key adds at most one chunk to a snapshot, however large its state is. With fewer than 400 chunks per member, the
 * engine loses no entries and the operator does not have to check for that (docs/design/results.md#snapshot-check).
 */
const keysPerMember = 300;
/** The sample job accepts at most 10 MB for each key. */
const maxMegabytesPerMember = 10 * keysPerMember;
/** Kubernetes, the operator and the helper pods need the rest of the machine's memory. */
const usableMemoryFraction = 0.75;

/** @throws RangeError for an invalid argument, or if the members would not fit into the machine's memory */
export function parseSettings(argv: readonly string[], machineBytes: number): Settings {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      megabytes: { type: "string", default: "10,500" },
      rounds: { type: "string", default: "3" },
      members: { type: "string", default: "3" },
      json: { type: "string" },
    },
  });
  const megabytes = values.megabytes.split(",").map((text) => parsePositiveInteger("megabytes", text));
  const rounds = parsePositiveInteger("rounds", values.rounds);
  const members = parsePositiveInteger("members", values.members);
  if (members % 2 === 0) throw new RangeError(`--members "${values.members}": expected an odd number`);
  const largest = Math.max(...megabytes);
  const limit = maxMegabytesPerMember * members;
  if (largest > limit) throw new RangeError(`--megabytes "${largest}": expected at most ${limit} for these members`);
  const memberMebibytes = memoryLimitMebibytes(largest, members);
  const usable = Math.floor((machineBytes * usableMemoryFraction) / 2 ** 20);
  if (members * memberMebibytes > usable) {
    throw new RangeError(
      `--megabytes "${largest}" with --members "${members}" needs ${members * memberMebibytes} MiB of memory; ` +
        `at most ${usable} MiB are accepted on this machine`,
    );
  }
  return { megabytes, rounds, members, memberMebibytes, json: values.json };
}

/**
 * A member holds its share of the state, and of four maps with their partition backups: the job's two snapshots, the
 * copy, and the copy of the previous upgrade. The headroom keeps full garbage collections out of the measurement.
 */
function memoryLimitMebibytes(megabytes: number, members: number): number {
  const replicas = Math.min(2, members);
  const held = (megabytes / members) * (1 + 4 * replicas);
  return Math.ceil(((512 + 1.75 * held) * 100) / heapPercent);
}

export function workloadFor(megabytes: number, members: number): Workload {
  const keys = keysPerMember * members;
  // A large state gets a longer interval, so that an upgrade is prepared before the next periodic snapshot begins.
  const snapshotIntervalSeconds = Math.max(10, Math.ceil(megabytes / 25));
  return { keys, stateBytes: Math.round((megabytes * 1e6) / keys), rate: 100, snapshotIntervalSeconds };
}
