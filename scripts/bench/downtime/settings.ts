/** Parses the benchmark's arguments, and derives the chain of operations from them. */

import { parseArgs } from "node:util";
import { parsePositiveInteger } from "../arguments.ts";

/**
 * The operations in the order in which they run. The engine upgrade comes first, so that the others run on the newest
 * version. Scaling comes after the member restarts, because it raises the job's quorum to all three members, and the
 * job would then wait for each restarting member.
 */
export const operationNames = [
  "engine-upgrade",
  "rolling-update",
  "member-killed",
  "scale-up",
  "scale-down",
  "job-upgrade",
  "stop-start",
  "stop-start-20-jobs",
] as const;

export type Operation = (typeof operationNames)[number];

const sideNames = ["operator", "baseline"] as const;

export type SideName = (typeof sideNames)[number];

export interface Settings {
  readonly rounds: number;
  /** Each operation ends in the state in which the next one begins. */
  readonly operations: readonly Operation[];
  readonly sides: readonly SideName[];
  /** The file for the results as JSON. Without it, they are printed. */
  readonly json: string | undefined;
}

/** @throws RangeError for an invalid argument */
export function parseSettings(argv: readonly string[]): Settings {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      rounds: { type: "string", default: "5" },
      operations: { type: "string", default: operationNames.join(",") },
      sides: { type: "string", default: sideNames.join(",") },
      json: { type: "string" },
    },
  });
  return {
    rounds: parsePositiveInteger("rounds", values.rounds),
    operations: withDependencies(parseNames("operations", values.operations, operationNames)),
    sides: parseNames("sides", values.sides, sideNames),
    json: values.json,
  };
}

/** Returns the listed names in the order of `accepted`. */
function parseNames<T extends string>(flag: string, list: string, accepted: readonly T[]): T[] {
  const names = list.split(",");
  const unknown = names.find((name) => !accepted.some((each) => each === name));
  if (unknown !== undefined) throw new RangeError(`--${flag} "${unknown}": expected any of ${accepted.join(", ")}`);
  return accepted.filter((name) => names.includes(name));
}

/** Adds the operations that keep the cluster at its usual size for the others, and the one to compare 20 jobs with. */
function withDependencies(selected: readonly Operation[]): Operation[] {
  const chain = new Set(selected);
  if (chain.has("scale-down")) chain.add("scale-up");
  if (chain.has("scale-up") && selected.at(-1) !== "scale-up") chain.add("scale-down");
  if (chain.has("stop-start-20-jobs")) chain.add("stop-start");
  return operationNames.filter((name) => chain.has(name));
}

/** The sides take turns to go first, so that a drift in the machine's speed favors neither. */
export function sidesOfRound({ sides }: Pick<Settings, "sides">, round: number): readonly SideName[] {
  return round % 2 === 1 ? sides : sides.toReversed();
}
