/**
 * A schedule is one run of a workload with a given seed and set of faults. A lane is a series of schedules that follow
 * one testing strategy, such as crashing the operator at every write.
 */

import { declinedWorkloads, orphanedMembersWorkload } from "./automatic-restore-workloads.ts";
import { backupWorkloads } from "./backup-workloads.ts";
import { bucketWorkloads, disposablePvcWorkloads } from "./bucket-workloads.ts";
import { Counters } from "./counters.ts";
import { type Faults, noFaults, randomHalfOfFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import type { WriteOutcome } from "./model/client.ts";
import { createRandom } from "./model/random.ts";
import { moveWorkloads } from "./move-workloads.ts";
import type { Mutant } from "./mutants.ts";
import { runSchedule } from "./schedule.ts";
import { type Workload, workloads } from "./workloads.ts";
import type { World } from "./world.ts";

/** A failed schedule, with everything needed to reproduce it. */
export interface Failure {
  readonly workload: string;
  readonly seed: number;
  readonly faults: Faults;
  readonly write: string;
  readonly world: World;
}

export interface Lane {
  readonly schedules: number;
  readonly counters: Counters;
  /** The number of schedules in which an invariant was checked, and in which each exemption was needed. */
  readonly runsWith: Counters;
  readonly failures: readonly Failure[];
}

/** A lane stops after this many failures. */
const maxFailures = 5;

export class Tally {
  schedules = 0;
  readonly counters = new Counters();
  readonly runsWith = new Counters();
  readonly failures: Failure[] = [];

  add(world: World, workload: Pick<Workload, "name">, seed: number, faults: Faults, write = ""): void {
    this.schedules += 1;
    this.counters.merge(world.counters);
    for (const [name] of world.counters.entries()) if (/^(checked|excused): /.test(name)) this.runsWith.add(name);
    if (world.violation) this.failures.push({ workload: workload.name, seed, faults, write, world });
  }

  get full(): boolean {
    return this.failures.length >= maxFailures;
  }
}

/** Runs each workload once without faults. */
export async function faultFreeLane(seed: number, selectedWorkloads = workloads): Promise<Lane> {
  const tally = new Tally();
  for (const workload of selectedWorkloads) {
    if (tally.full) break;
    tally.add(await runSchedule(workload, { seed, faults: noFaults, invariants }), workload, seed, noFaults);
  }
  return tally;
}

/** Shorter than in a fault-free run, which also checks for writes in steady state. */
const idleWatchMillis = 3 * 60_000;

const crashVariants = ["crash-before", "crash-after", "response-lost"] as const;

/**
 * Crashes the operator at every write of a workload, as the Sieve testing tool does: before the write, after it, or
 * with the response lost. All workloads begin by forming a cluster, so that phase is tested only in the first one.
 * @param every Only every n-th write is tested, to save time.
 * @param each How many of the three variants are tried at each write. With 1, they take turns.
 */
export async function crashLane(
  seed: number,
  selectedWorkloads: readonly Workload[],
  each: 1 | 3,
  every = 1,
): Promise<Lane> {
  const tally = new Tally();
  for (const workload of selectedWorkloads) {
    const baseline = await runSchedule(workload, { seed, faults: noFaults, invariants });
    const first = workload === selectedWorkloads[0] ? 0 : baseline.writesBeforeActs;
    for (let write = first; write < baseline.writesBeforeRest && !tally.full; write += every) {
      for (const variant of each === 3 ? crashVariants : [crashVariants[write % 3] ?? "crash-before"]) {
        const fateOf = (index: number): WriteOutcome => (index === write ? variant : "ok");
        const world = await runSchedule(workload, {
          seed,
          faults: noFaults,
          invariants,
          fateOf,
          restMillis: idleWatchMillis,
        });
        tally.add(world, workload, seed, noFaults, `${variant} at write ${write}`);
      }
    }
  }
  return tally;
}

/** Runs one random workload for each seed, with a random half of the fault kinds. */
export async function stormLane(
  firstSeed: number,
  seeds: number,
  choices: readonly Workload[] = workloads,
): Promise<Lane> {
  const tally = new Tally();
  for (let seed = firstSeed; seed < firstSeed + seeds && !tally.full; seed += 1) {
    const random = createRandom(seed * 7_919 + 13);
    const faults = randomHalfOfFaults(random);
    const workload = random.pick(choices);
    tally.add(await runSchedule(workload, { seed, faults, invariants }), workload, seed, faults);
  }
  return tally;
}

/**
 * Runs the mutant's workloads until the invariant that it names detects it. The other invariants are turned off,
 * because a schedule ends at its first violation. A schedule that also fails without the mutation proves nothing.
 * @returns the invariants that reported a violation; the liveness checks always run and may be among them.
 */
export async function detectMutant(mutant: Mutant, rounds: number): Promise<string[]> {
  const selectedWorkloads = [
    ...workloads,
    ...backupWorkloads,
    ...bucketWorkloads,
    ...disposablePvcWorkloads,
    ...declinedWorkloads,
    orphanedMembersWorkload,
    ...moveWorkloads,
  ].filter((workload) => mutant.workloads.some((word) => typeof word === "string" && workload.name.includes(word)));
  selectedWorkloads.push(...mutant.workloads.filter((each) => typeof each !== "string"));
  if (selectedWorkloads.length === 0) throw new RangeError(`mutant "${mutant.name}": no workload is named like that`);
  const violated = new Set<string>();
  for (let seed = 1; seed <= rounds; seed += 1) {
    for (const workload of selectedWorkloads) {
      const options = { seed, faults: faultsForMutant(mutant, seed), invariants, only: mutant.caughtBy };
      const { violation } = await runSchedule(workload, { ...options, ...mutationOptions(mutant) });
      if (!violation || (await runSchedule(workload, options)).violation) continue;
      violated.add(violation.invariant);
      if (violation.invariant === mutant.caughtBy) return [...violated];
    }
  }
  return [...violated];
}

function faultsForMutant({ faults }: Mutant, seed: number): Faults {
  if (faults) return new Set(faults);
  return seed === 1 ? noFaults : randomHalfOfFaults(createRandom(seed * 31 + 7));
}

export function mutationOptions({ plan, client, program, agent, tls }: Mutant) {
  return {
    ...(plan && { plan }),
    ...(client && { client }),
    ...(program && { program }),
    ...(agent && { agent }),
    ...(tls && { tls }),
  };
}
