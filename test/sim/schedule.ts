import { checkLiveness } from "./liveness.ts";
import { beginStorm, endStorm } from "./storm.ts";
import type { Workload } from "./workloads.ts";
import { World, type WorldOptions } from "./world.ts";

/** The maximum time that an action waits for its condition, in milliseconds. */
const conditionTimeoutMillis = 10 * 60_000;

/** Runs one workload with the given seed and faults, until it ends or an invariant is violated. */
export async function runSchedule(workload: Workload, options: Omit<WorldOptions, "spec">): Promise<World> {
  const { spec, plugin } = workload;
  const world = new World({ ...options, spec, plugin, without: { ...workload.without, ...options.without } });
  world.startOperator();
  beginStorm(world);
  for (const [index, act] of workload.acts.entries()) {
    const deadline = world.timeline.now + conditionTimeoutMillis;
    while (!act.when(world) && world.timeline.now < deadline && !world.violation) await world.timeline.advance(500);
    await world.timeline.advance(world.random.between(...act.pause));
    if (index === 0) world.writesBeforeActs = world.writes;
    world.note(`person ${act.message}`);
    world.counters.add(`act: ${act.message.split(" ").slice(0, 3).join(" ")}`);
    act.act(world);
  }
  if (options.faults.size > 0) await world.timeline.advance(world.random.between(10_000, 120_000));
  endStorm(world);
  await checkLiveness(world);
  world.writesBeforeRest = world.writes;
  return world;
}
