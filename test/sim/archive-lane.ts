import { archiveWorkloads } from "./archive-workloads.ts";
import { backupWorkloads } from "./backup-workloads.ts";
import { disposablePvcWorkloads } from "./bucket-workloads.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { type Lane, Tally } from "./lanes.ts";
import { currentMaster } from "./model/subcluster.ts";
import { moveWorkloads } from "./move-workloads.ts";
import { runSchedule } from "./schedule.ts";
import type { World } from "./world.ts";

/** Faults that are injected once, at a chosen moment of a workload. Each key names the victim. */
const killFaults: Readonly<Record<string, (world: World) => void>> = {
  "the archive's pod": ({ archivePods }) => archivePods.kill(),
  "the archive's node": (world) => {
    world.archivePods.loseNode();
    world.timeline.after(world.random.between(20_000, 120_000), () => world.archivePods.nodesBack());
  },
  "one member": ({ engine }) => {
    const last = engine.largest?.members.at(-1);
    if (last) engine.crash(last);
  },
  "the master": ({ engine }) => {
    const master = engine.largest && currentMaster(engine.largest);
    if (master) engine.crash(master);
  },
  "more members than there are backups": ({ engine }) => {
    for (const member of engine.joined.slice(0, 2)) engine.crash(member);
  },
  "all members": ({ engine }) => {
    for (const member of engine.joined) engine.crash(member);
  },
  "the operator": (world) => {
    const process = world.operators.find((operator) => operator.alive);
    if (process) world.crashed(process);
  },
  "a second operator": (world) => world.replaceOperator(40_000),
};

/**
 * Injects each fault at each step of a save, backup or restore, and right after each write of the operator.
 * @param nameFilter Only faults whose name contains this text are injected.
 */
export async function killLane(seed: number, names: readonly string[], every: number, nameFilter = ""): Promise<Lane> {
  const tally = new Tally();
  let turn = 0;
  const workloads = [...archiveWorkloads, ...backupWorkloads, ...disposablePvcWorkloads, ...moveWorkloads];
  for (const workload of workloads.filter(({ name }) => names.includes(name))) {
    const options = { seed, faults: noFaults, invariants };
    const baseline = await runSchedule(workload, { ...options, onMoment: () => {} });
    tally.add(baseline, workload, seed, noFaults);
    for (let moment = 0; moment < baseline.momentsBeforeRest && !tally.full; moment += 1) {
      for (const [what, inject] of Object.entries(killFaults)) {
        if (!what.includes(nameFilter) || turn++ % every > 0) continue;
        const onMoment = (world: World, now: number) => {
          if (now !== moment) return;
          world.note(`killed: ${what}`);
          inject(world);
        };
        const world = await runSchedule(workload, { ...options, onMoment });
        tally.add(world, workload, seed, noFaults, `${what} at moment ${moment}`);
      }
    }
  }
  return tally;
}
