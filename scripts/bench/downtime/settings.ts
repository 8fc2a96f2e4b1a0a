/** Parses the benchmark's arguments, and derives the clusters and their operations from them. */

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
  "node-lost",
  "scale-up",
  "scale-down",
  "job-upgrade",
  "stop-start",
  "stop-start-20-jobs",
] as const;

export type Operation = (typeof operationNames)[number];

/** `baseline` is the script, and `release` is the operator of an earlier commit. */
const sideNames = ["operator", "baseline", "release"] as const;

export type SideName = (typeof sideNames)[number];

export const workloadNames = ["small", "maps", "entries", "keys"] as const;

export type WorkloadName = (typeof workloadNames)[number];

export interface Settings {
  readonly rounds: number;
  /** Each operation ends in the state in which the next one begins. */
  readonly operations: readonly Operation[];
  readonly workloads: readonly WorkloadName[];
  /** The directory for the pods' logs, with one file for each measurement. */
  readonly logs: string;
  readonly sides: readonly SideName[];
  /** The commit of the side `release`. */
  readonly against: string | undefined;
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
      sides: { type: "string" },
      workloads: { type: "string", default: workloadNames.join(",") },
      logs: { type: "string", default: "test-reports/downtime" },
      against: { type: "string" },
      json: { type: "string" },
    },
  });
  const sides = sideNames.filter((side) => side !== "release" || values.against !== undefined);
  return {
    rounds: parsePositiveInteger("rounds", values.rounds),
    operations: withDependencies(parseNames("operations", values.operations, operationNames)),
    sides: parseSides(values.sides ?? sides.join(","), sides),
    workloads: parseNames("workloads", values.workloads, workloadNames),
    logs: values.logs,
    against: values.against,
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

/** Keeps the order of the list, so that a run with one workload can be repeated with the other side first. */
function parseSides(list: string, accepted: readonly SideName[]): SideName[] {
  const order = list.split(",");
  return parseNames("sides", list, accepted).toSorted((a, b) => order.indexOf(a) - order.indexOf(b));
}

/** Adds the operations that keep the cluster at its usual size for the others, and the one to compare 20 jobs with. */
function withDependencies(selected: readonly Operation[]): Operation[] {
  const chain = new Set(selected);
  if (chain.has("scale-down")) chain.add("scale-up");
  if (chain.has("scale-up")) chain.add("scale-down");
  if (chain.has("stop-start-20-jobs")) chain.add("stop-start");
  return operationNames.filter((name) => chain.has(name));
}

export interface PlannedCluster {
  readonly workload: WorkloadName;
  readonly side: SideName;
  readonly runs: readonly { readonly round: number; readonly operation: Operation }[];
}

/**
 * Starting and filling a cluster is slow, so one cluster runs all rounds of an operation, and then those of the next.
 * Only an engine upgrade needs a new cluster for each round. The sides take turns to go first, so that a drift in the
 * machine's speed favors neither.
 */
export function planClusters({ rounds, operations, workloads, sides }: Settings): PlannedCluster[] {
  const inEachRound = (cycle: readonly Operation[]) =>
    Array.from({ length: rounds }, (_, index) => cycle.map((operation) => ({ round: index + 1, operation })));
  const upgrades = operations.includes("engine-upgrade") ? inEachRound(["engine-upgrade"]) : [];
  const repeatable = operations
    .filter((operation) => operation !== "engine-upgrade" && operation !== "scale-down")
    .flatMap((operation) => inEachRound(operation === "scale-up" ? [operation, "scale-down"] : [operation]).flat());
  const chains = [...upgrades.slice(0, -1), [...(upgrades.at(-1) ?? []), ...repeatable]];
  return workloads
    .flatMap((workload) => chains.map((runs) => ({ workload, runs })))
    .flatMap((chain, index) => (index % 2 === 0 ? sides : sides.toReversed()).map((side) => ({ ...chain, side })));
}
