import { backupWorkloads } from "./backup-workloads.ts";
import { Counters } from "./counters.ts";
import { type Faults, none, randomHalf } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import type { Fate } from "./model/client.ts";
import { createRandom } from "./model/random.ts";
import { moveWorkloads } from "./move-workloads.ts";
import type { Mutant } from "./mutants.ts";
import { runSchedule } from "./schedule.ts";
import { type Workload, workloads } from "./workloads.ts";
import type { World } from "./world.ts";

/** A schedule whose end was bad, with all that it takes to see it again. */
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
  readonly failures: readonly Failure[];
}

/** Stops a lane that finds one failure after the other. */
const enough = 5;

export class Tally {
  schedules = 0;
  readonly counters = new Counters();
  readonly failures: Failure[] = [];

  add(world: World, workload: Workload, seed: number, faults: Faults, write = ""): void {
    this.schedules += 1;
    this.counters.merge(world.counters);
    if (world.violation) this.failures.push({ workload: workload.name, seed, faults, write, world });
  }

  get full(): boolean {
    return this.failures.length >= enough;
  }
}

/** Each story once without any fault. */
export async function calmLane(seed: number, stories = workloads): Promise<Lane> {
  const tally = new Tally();
  for (const workload of stories) {
    if (tally.full) break;
    tally.add(await runSchedule(workload, { seed, faults: none, invariants }), workload, seed, none);
  }
  return tally;
}

/** Shorter than in a calm run, which shows what is written at rest as well. */
const restMillis = 3 * 60_000;

const moments = ["crash-before", "crash-after", "response-lost"] as const;

/**
 * Sieve's rule: the operator ends at every single write of a story, before it, after it, or without hearing of it. All stories
 * begin with a cluster that forms: only the first one's operator ends there.
 * @param every only each n-th write, to save time.
 * @param each how many of these three moments are tried at each write; one: they take turns.
 */
export async function crashLane(seed: number, stories: readonly Workload[], each: 1 | 3, every = 1): Promise<Lane> {
  const tally = new Tally();
  for (const workload of stories) {
    const whole = await runSchedule(workload, { seed, faults: none, invariants });
    const first = workload === stories[0] ? 0 : whole.writesBeforeActs;
    for (let write = first; write < whole.writesBeforeRest && !tally.full; write += every) {
      for (const moment of each === 3 ? moments : [moments[write % 3] ?? "crash-before"]) {
        const fateOf = (index: number): Fate => (index === write ? moment : "ok");
        const world = await runSchedule(workload, { seed, faults: none, invariants, fateOf, restMillis });
        tally.add(world, workload, seed, none, `${moment} at write ${write}`);
      }
    }
  }
  return tally;
}

/** Random stories under a random half of all faults: one for each seed. */
export async function stormLane(firstSeed: number, seeds: number): Promise<Lane> {
  const tally = new Tally();
  for (let seed = firstSeed; seed < firstSeed + seeds && !tally.full; seed += 1) {
    const random = createRandom(seed * 7_919 + 13);
    const faults = randomHalf(random);
    const workload = random.pick(workloads);
    tally.add(await runSchedule(workload, { seed, faults, invariants }), workload, seed, faults);
  }
  return tally;
}

/**
 * Runs the mutant's workloads until the invariant that it names detects it. The other invariants are turned off, because a
 * schedule ends at its first violation. A schedule that also fails without the mutation proves nothing.
 * @returns the invariants that reported a violation; the liveness checks always run and may be among them.
 */
export async function detectMutant(mutant: Mutant, rounds: number): Promise<string[]> {
  const stories = [...workloads, ...backupWorkloads, ...moveWorkloads].filter((workload) =>
    mutant.workloads.some((word) => workload.name.includes(word)),
  );
  if (stories.length === 0) throw new RangeError(`mutant "${mutant.name}": no workload is named like that`);
  const named = invariants.filter(({ id }) => id === mutant.caughtBy);
  const violated = new Set<string>();
  for (let seed = 1; seed <= rounds; seed += 1) {
    for (const workload of stories) {
      const options = { seed, faults: faultsOf(mutant, seed), invariants: named };
      const { violation } = await runSchedule(workload, { ...options, ...pick(mutant) });
      if (!violation || (await runSchedule(workload, options)).violation) continue;
      violated.add(violation.invariant);
      if (violation.invariant === mutant.caughtBy) return [...violated];
    }
  }
  return [...violated];
}

function faultsOf({ faults }: Mutant, seed: number): Faults {
  if (faults) return new Set(faults);
  return seed === 1 ? none : randomHalf(createRandom(seed * 31 + 7));
}

function pick({ plan, client, program }: Mutant) {
  return { ...(plan && { plan }), ...(client && { client }), ...(program && { program }) };
}
