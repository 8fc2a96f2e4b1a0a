/**
 * Runs the same faults against earlier planners, each with the model of its own agent, and against today's. The
 * controller, which instructs the members, and the archive program are always today's.
 */

import { describe, expect, test } from "vitest";
import { invariants } from "./invariants/all.ts";
import { planAs040, planAs050 } from "./released-planners.ts";
import {
  deleteInTwoWaves,
  killOperator,
  type Options,
  outcome,
  runningCluster,
  until,
  withholdRoom,
} from "./termination-scripts.ts";
import { crash, deletePods, edit, setState } from "./user-actions.ts";
import type { World } from "./world.ts";

const without = Object.fromEntries(invariants.map(({ name }) => [name, "An earlier release has known violations."]));
const releases = {
  "0.4.0": { without, plan: () => planAs040, agent: { leavesOnlyAlone: true, ignoresDeadline: true } },
  "0.5.0": { without, plan: () => planAs050 },
} satisfies Record<string, Options>;

type Script = (world: World) => unknown;

const deleteAll =
  (timing: Parameters<typeof deletePods>[2] = {}): Script =>
  (world) =>
    deletePods(world, world.pods, timing);

const withoutOperator =
  (millis: number, script: Script): Script =>
  async (world) => {
    killOperator(world);
    script(world);
    await world.timeline.advance(millis);
    world.startOperator();
  };

const after =
  (first: Script, millis: number, second: Script): Script =>
  async (world) => {
    first(world);
    await world.timeline.advance(millis);
    await second(world);
  };

function shutDownMostNodes({ pods, kubelet }: World): void {
  for (const pod of pods.slice(1)) kubelet.shutDownNodeOf(pod);
}

const scripts: Record<string, Script> = {
  "all pods are deleted": deleteAll(),
  "all pods are deleted in turn": deleteAll({ intervalMillis: 5_000 }),
  "all pods are deleted with a short grace period": deleteAll({ graceMillis: 90_000 }),
  "all pods are deleted with the operator": withoutOperator(20_000, deleteAll()),
  "all pods are deleted in turn with the operator": withoutOperator(25_000, deleteAll({ intervalMillis: 5_000 })),
  "all pods are deleted in two waves": deleteInTwoWaves,
  "all pods are deleted in two waves, the second pod last": (world) => deleteInTwoWaves(world, [1]),
  "all pods are deleted after a crash": after(crash(1).act, 2_000, deleteAll()),
  "all pods of a PASSIVE cluster are deleted": after(setState("PASSIVE").act, 30_000, deleteAll()),
  "all pods are deleted in a rolling update": after(edit({ jvm: { heapPercent: 50 } }).act, 15_000, deleteAll()),
  "all pods are deleted in a scale-up": after(edit({ replicas: 7 }).act, 5_000, deleteAll()),
  "most pods are deleted without an operator": withoutOperator(200_000, (world) =>
    deletePods(world, world.pods.slice(1)),
  ),
  "most nodes shut down": shutDownMostNodes,
};

interface Setting {
  readonly replicas: number;
  readonly pendingSeconds: number;
}

/** Returns which of the job and the map's partitions have survived. */
async function keptState(script: Script, { replicas, pendingSeconds }: Setting, release: Options): Promise<string[]> {
  const world = await runningCluster({ replicas }, release);
  const written = [...world.archiveTruth.confirmed.updates];
  const { clusterId } = world.engine.largest!;
  withholdRoom(world, pendingSeconds * 1_000);
  await script(world);
  const job = await outcome(world);
  await until(world, ({ engine }) => engine.largest !== undefined);
  expect(world.violation).toBeUndefined();
  const { largest } = world.engine;
  // Clients also write to a cluster that has started empty.
  const hasHistory = largest?.clusterId === clusterId || world.ledger?.archive !== undefined;
  const isKept = (count: number, partition: number) => hasHistory && (largest?.maps.clients[partition] ?? -1) >= count;
  const partitions = written.flatMap((count, partition) =>
    isKept(count, partition) ? [`partition ${partition}`] : [],
  );
  return job === "kept" ? ["job", ...partitions] : partitions;
}

const settings = [3, 5].flatMap((replicas) => [0, 125, 800].map((pendingSeconds) => ({ replicas, pendingSeconds })));

describe.each(settings)("with $replicas members whose replacements wait $pendingSeconds s", (setting) => {
  test.each(Object.entries(scripts))("no earlier release keeps more if %s", async (_, script) => {
    const today = await keptState(script, setting, {});
    for (const [name, release] of Object.entries(releases))
      expect(today, name).toEqual(expect.arrayContaining(await keptState(script, setting, release)));
  });
});

test("the comparison detects what 0.5.0 loses and 0.4.0 keeps", async () => {
  const setting = { replicas: 3, pendingSeconds: 800 };
  const kept = await keptState(deleteInTwoWaves, setting, releases["0.4.0"]);
  expect(kept).toEqual(expect.arrayContaining(["job", "partition 0"]));
  expect(await keptState(deleteInTwoWaves, setting, releases["0.5.0"])).toEqual([]);
});
