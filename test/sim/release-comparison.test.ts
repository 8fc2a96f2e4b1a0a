/**
 * Runs the same faults against earlier planners, each with the model of its own agent, and against today's. The
 * controller, which instructs the members, and the archive program are always today's.
 */

import { describe, expect, test } from "vitest";
import { invariants } from "./invariants/all.ts";
import { clientsMap } from "./model/maps.ts";
import { planAs040, planAs050 } from "./released-planners.ts";
import {
  clusterWithWriters,
  deleteInTwoWaves,
  killOperator,
  type Options,
  outcomeWithRestore,
  withholdRoom,
} from "./termination-scripts.ts";
import { until } from "./until.ts";
import { allJobsRun, crash, deletePods, edit, isSteady, isStopped, setState, submit } from "./user-actions.ts";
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
  /** The cluster has a bucket with this fault, and was stopped and started since. Only today's planner then uploads an archive. */
  readonly bucketFault?: Partial<World["bucket"]>;
}

const job = "the job";
const earlyWrites = "writes before the fault";
const lateWrites = "writes during the grace period";
/** Such as a cache, a journal that is too large, or an entry of a map with only a MapLoader. */
const unsavedData = "data that no copy holds";

async function restartWithBucketFault(world: World, fault: Setting["bucketFault"]): Promise<void> {
  Object.assign(world.bucket, fault);
  edit({ suspend: true }).act(world);
  await until(world, isStopped);
  edit({ suspend: false }).act(world);
  await until(world, (now) => !now.ledger?.stopped && isSteady(now) && allJobsRun(now));
  await world.timeline.advance(10_000);
}

/** Returns what has survived, after the restore that the status may offer. */
async function keptState(script: Script, setting: Setting, release: Options): Promise<string[]> {
  const { replicas, pendingSeconds, bucketFault } = setting;
  const backup = bucketFault && { backup: { to: { s3: { bucket: "backups" } } } };
  const world = await clusterWithWriters({ replicas, ...backup }, release);
  const { engine } = world;
  engine.reportsSplits = release.plan === undefined;
  if (bucketFault) await restartWithBucketFault(world, bucketFault);
  const original = engine.largest!;
  const early = [...original.maps.clients];
  withholdRoom(world, pendingSeconds * 1_000);
  await script(world);
  const result = await outcomeWithRestore(world);
  expect(world.violation).toBeUndefined();
  const isOriginal = engine.largest?.clusterId === original.clusterId;
  // Clients continue to write, so the counters of a new cluster would soon hide what its copy lacked.
  const copy = world.archiveTruth.generationOf(world.ledger?.archive)?.files.get(clientsMap)?.value as typeof early;
  const isIntact = isOriginal && engine.losses.length === 0;
  const has = (counts: typeof early) =>
    isIntact || counts.every((count, index) => (copy?.[index] ?? -1) >= (count ?? 0));
  // Whether the engine hangs a job when two members leave together depends on milliseconds. The job keeps its snapshot.
  const { endsAtStart, endedBy = "", damaged } = engine.largest?.jobs.get("counts") ?? {};
  const onlyHangs = release.plan === undefined && endsAtStart && !damaged && !world.truth.wasRemovedByOperator(endedBy);
  const kept = {
    [job]: result !== "lost" || onlyHangs,
    [earlyWrites]: has(early),
    [lateWrites]: result === "kept" && has(early) && has(original.maps.clients),
    [unsavedData]: isIntact,
  };
  return Object.entries(kept).flatMap(([name, isKept]) => (isKept ? [name] : []));
}

/** Returns what each release keeps and today's planner loses. */
async function regressions(script: Script, setting: Setting): Promise<Record<string, string[]>> {
  const today = await keptState(script, setting, {});
  const found: Record<string, string[]> = {};
  for (const [name, release] of Object.entries(releases)) {
    const lost = (await keptState(script, setting, release)).filter((each) => !today.includes(each));
    if (lost.length > 0) found[name] = lost;
  }
  return found;
}

const settings = [3, 5].flatMap((replicas) => [0, 125, 800].map((pendingSeconds) => ({ replicas, pendingSeconds })));

describe.each(settings)("with $replicas members whose replacements wait $pendingSeconds s", (setting) => {
  test.each(Object.entries(scripts))("no earlier release keeps more if %s", async (_, script) => {
    expect(await regressions(script, setting)).toEqual({});
  });
});

describe.each([{ refuses: true }, { lacksSecret: true }, { uploadMillis: 3_600_000 }])(
  "with an upload due to a bucket with %j",
  (bucketFault) => {
    test.each(Object.entries(scripts))("no earlier release keeps more if %s", async (_, script) => {
      expect(await regressions(script, { replicas: 3, pendingSeconds: 125, bucketFault })).toEqual({});
    });
  },
);

const twoWavesWithOutage =
  (fromSeconds: number, seconds: number): Script =>
  async (world) => {
    await deleteInTwoWaves(world);
    await world.timeline.advance((fromSeconds - 20) * 1_000);
    await withoutOperator(seconds * 1_000, () => {})(world);
  };

/** Each script has the time in seconds at which its last member leaves if no replacement has joined. */
const twoWaves: [string, Script, number][] = [
  ["the highest ordinal is last", deleteInTwoWaves, 610],
  ["the middle ordinal is last", (world) => deleteInTwoWaves(world, [1]), 610],
  [
    "the lowest ordinal is last, with a protected job",
    after(submit("guarded", { protected: true }).act, 15_000, (world) => deleteInTwoWaves(world, [0])),
    625,
  ],
  ["the grace period is four minutes", (world) => deleteInTwoWaves(world, [2], { graceMillis: 240_000 }), 250],
  ["the operator is down again from 100 to 200 s", twoWavesWithOutage(100, 100), 610],
  ["the operator is down again from 100 s on", twoWavesWithOutage(100, 600), 220],
  ["the operator is down again from 500 s on", twoWavesWithOutage(500, 200), 610],
];

// The members of 0.4.0 wait for the operator instead of handing over, which loses data on spot nodes. Here it lets them
// stop as a majority. A minority is only backed up (docs/decisions/0095-back-up-a-held-minority.md).
describe.each(twoWaves)("if the pods are deleted in two waves and %s", (_, script, leavesAt) => {
  test.each([0, 30, 125, 170, 400, 560, 800])(
    "replacements after %i s cost at most the last writes",
    async (pendingSeconds) => {
      const known = pendingSeconds > leavesAt ? { "0.4.0": [lateWrites] } : {};
      expect(await regressions(script, { replicas: 3, pendingSeconds })).toEqual(known);
    },
  );
});

test("only 0.4.0 saves two waves of pods whose grace period is all reserved for a handover", async () => {
  const script: Script = (world) => deleteInTwoWaves(world, [2], { graceMillis: 90_000 });
  expect(await regressions(script, { replicas: 3, pendingSeconds: 800 })).toEqual({
    "0.4.0": [job, earlyWrites, lateWrites],
  });
});

test.each([
  ["0.4.0", 400, [job, earlyWrites, lateWrites]],
  ["0.5.0", 400, [job, earlyWrites, lateWrites, unsavedData]],
  ["0.5.0", 800, []],
] as const)("the comparison detects what %s keeps if replacements wait %i s", async (name, pendingSeconds, kept) => {
  expect(await keptState(deleteInTwoWaves, { replicas: 3, pendingSeconds }, releases[name])).toEqual(kept);
});
