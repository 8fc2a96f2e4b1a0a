/** The parts of scripted runs in which pods are deleted. */

import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { acceptArchive, archiveActions } from "./archive-user-actions.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { firstSeed } from "./settings.ts";
import { allJobsRun, deletePods, isSteady, submit } from "./user-actions.ts";
import { World, type WorldOptions } from "./world.ts";

export type Options = Partial<WorldOptions>;

export async function until(world: World, holds: (world: World) => boolean): Promise<void> {
  for (let step = 0; step < 1_800 && !holds(world) && !world.violation; step++) await world.timeline.advance(500);
}

export async function runningCluster(
  spec: JetClusterSpecInput,
  options: Options = {},
  clients = archiveActions.clients(),
): Promise<World> {
  const world = new World({ seed: firstSeed, spec, faults: noFaults, invariants, ...options });
  world.startOperator();
  await until(world, isSteady);
  submit("counts", { protected: false }).act(world);
  clients.act(world);
  await until(world, allJobsRun);
  await world.timeline.advance(30_000);
  return world;
}

/** Its clients submit no job, which would hold up the restore after a total loss. */
export const clusterWithWriters = (spec: JetClusterSpecInput, options?: Options) =>
  runningCluster(spec, options, archiveActions.writers());

const jobRuns = ({ engine }: World) => engine.largest?.jobs.get("counts")?.status === "RUNNING";

async function awaitEndOfDeletedPods(world: World): Promise<void> {
  await world.timeline.advance(20_000);
  await until(world, ({ pods }) => pods.every(({ metadata }) => !metadata.deletionTimestamp));
  if (!world.operators.some(({ alive }) => alive)) world.startOperator();
}

/** Waits for the deleted pods to go and for the job to run, and returns `kept`, `lost` or the violated invariant. */
export async function outcome(world: World): Promise<string> {
  await awaitEndOfDeletedPods(world);
  await until(world, jobRuns);
  return world.violation?.invariant ?? (jobRuns(world) ? "kept" : "lost");
}

export const stateLost = ({ cluster }: World) => cluster?.status?.conditions?.find(({ type }) => type === "StateLost");

/** Like `outcome`, but accepts the restore that the status offers after a total loss, and then returns `restored`. */
export async function outcomeWithRestore(world: World): Promise<string> {
  await awaitEndOfDeletedPods(world);
  await until(world, () => jobRuns(world) || stateLost(world)?.status === "True");
  const isOffered = stateLost(world)?.reason === "MembersReplaced" && world.ledger?.archive !== undefined;
  if (isOffered) {
    acceptArchive(world, "MembersReplaced");
    await until(world, jobRuns);
  }
  return world.violation?.invariant ?? (jobRuns(world) ? (isOffered ? "restored" : "kept") : "lost");
}

export const killOperator = ({ operators }: World) => operators.at(-1)?.kill();

/** The replacements of deleted pods stay Pending for this long. */
export function withholdRoom({ kubelet, timeline }: World, millis: number): void {
  const roomAt = timeline.now + millis;
  kubelet.unschedulable = () => timeline.now < roomAt;
}

/** While the operator is down for 20 seconds, most members hand their data to those with the ordinals `last`, which are then deleted too. */
export async function deleteInTwoWaves(
  world: World,
  last = [world.pods.length - 1],
  timing: { graceMillis?: number } = {},
): Promise<void> {
  const { pods, timeline } = world;
  killOperator(world);
  deletePods(
    world,
    pods.filter((_, ordinal) => !last.includes(ordinal)),
  );
  await timeline.advance(10_000);
  deletePods(
    world,
    pods.filter((_, ordinal) => last.includes(ordinal)),
    timing,
  );
  await timeline.advance(10_000);
  world.startOperator();
}
