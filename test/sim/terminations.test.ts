import { describe, expect, test } from "vitest";
import { detectMutant } from "./lanes.ts";
import { journalName } from "./model/archive-program.ts";
import { heapBytes, Usage } from "./model/usage.ts";
import { firstSeed } from "./settings.ts";
import { killOperator, type Options, outcome, runningCluster, until } from "./termination-scripts.ts";
import { deleteCluster, deletePods, edit, isStopped, setState } from "./user-actions.ts";
import type { World } from "./world.ts";

const copiesJournal = ({ archivePods }: World) => archivePods.programs.some((each) => each.copiesJournalSince);

describe("a node that shuts down with 15 seconds of notice", () => {
  test.each(["runs", "is down"])("loses nothing with two of three members while the operator %s", async (operator) => {
    const world = await runningCluster({});
    if (operator === "is down") killOperator(world);
    for (const pod of world.pods.slice(0, 2)) world.kubelet.shutDownNodeOf(pod);
    expect([await outcome(world), world.engine.losses]).toEqual(["kept", []]);
  });

  test("exposes an agent that leaves only alone in random storms", async () => {
    const mutant = {
      name: "leaves only alone",
      caughtBy: "noticeIsUsed",
      agent: { leavesOnlyAlone: true },
      workloads: ["under jobs"],
    };
    expect(await detectMutant(mutant, 120)).toContain("noticeIsUsed");
  });
});

describe("deleted pods", () => {
  test.each(
    [10, 2_000, 4_000, 6_000, 10_000].flatMap((millis) => [
      [millis, 3],
      [millis, 5],
    ]),
  )(
    "lose nothing at intervals of %i ms among %i members if the operator is back within 25 seconds",
    async (intervalMillis, replicas) => {
      const world = await runningCluster({ replicas });
      killOperator(world);
      deletePods(world, world.pods, { intervalMillis });
      await world.timeline.advance(25_000);
      world.startOperator();
      await world.timeline.advance(30_000);
      expect(await outcome(world)).toBe("kept");
    },
  );

  test.each([
    ["PASSIVE", 5],
    ["NO_MIGRATION", 5],
    ["FROZEN", 5],
    ["PASSIVE", 2],
  ] as const)("lose nothing in the user's state %s if they are %i of 5", async (state, count) => {
    const world = await runningCluster({ replicas: 5 });
    setState(state).act(world);
    await world.timeline.advance(30_000);
    deletePods(world, world.pods.slice(0, count));
    expect(await outcome(world)).toBe("kept");
  });

  test.each([0, 1, 2, 3])("leave no job hanging if two of five hand their data over together (%i)", async (offset) => {
    const world = await runningCluster({ replicas: 5 }, { seed: firstSeed + offset });
    deletePods(world, world.pods.slice(0, 2));
    expect(await outcome(world)).toBe("kept");
  });

  test("leave the user's state alone if the partition backups cover them", async () => {
    const world = await runningCluster({});
    setState("NO_MIGRATION").act(world);
    await world.timeline.advance(30_000);
    deletePods(world, world.pods.slice(2));
    await world.timeline.advance(120_000);
    expect([world.violation, world.engine.losses, world.engine.largest?.state]).toEqual([
      undefined,
      [],
      "NO_MIGRATION",
    ]);
  });

  test("come back at the saved size if a scale-up has no room, which continues later", async () => {
    const world = await runningCluster({ replicas: 1 });
    world.kubelet.noRoomFrom = 1;
    edit({ replicas: 3 }).act(world);
    await world.timeline.advance(60_000);
    deletePods(world, world.pods.slice(0, 1));
    expect(await outcome(world)).toBe("kept");
    world.kubelet.noRoomFrom = 3;
    await until(world, ({ ledger }) => ledger?.formedSize === 3);
    expect([world.violation, world.ledger?.formedSize, world.ledger?.deferredReplicas]).toEqual([
      undefined,
      3,
      undefined,
    ]);
  });

  test("wait for the operator if their data does not fit on the member that stays", async () => {
    const usage = new Usage();
    usage.dataBytes = 0.8 * heapBytes;
    const world = await runningCluster({}, { usage });
    killOperator(world);
    deletePods(world, world.pods.slice(1));
    await world.timeline.advance(25_000);
    expect(world.engine.members.filter(({ hasSigterm }) => hasSigterm)).toEqual([]);
    world.startOperator();
    expect(await outcome(world)).toBe("kept");
  });

  test("come back at the larger size if the data needs it", async () => {
    const usage = new Usage();
    usage.dataBytes = heapBytes;
    const world = await runningCluster({ resources: { limits: { memory: "2Gi" } } }, { usage });
    deletePods(world, world.pods);
    await until(world, ({ ledger }) => ledger?.operation?.kind === "Stop");
    edit({ replicas: 7, resources: { limits: { memory: "1Gi" } } }).act(world);
    await until(world, ({ ledger }) => ledger?.operation?.kind === "Start");
    expect(world.ledger).toMatchObject({ deferredReplicas: 7, operation: { to: 7 } });
  });

  test.each<[string, Options]>([
    ["kept", {}],
    ["lost", { agent: { ignoresDeadline: true } }],
  ])(
    "have their data %s if the grace period is shortened and the operator goes down: %j",
    async (expected, options) => {
      const world = await runningCluster({}, options);
      deletePods(world, world.pods.slice(1), { graceMillis: 180_000 });
      await until(world, ({ engine }) => engine.largest?.state === "PASSIVE");
      killOperator(world);
      expect(await outcome(world)).toBe(expected);
    },
  );
});

test("the deletion of a JetCluster saves it although the user has made it PASSIVE", async () => {
  const world = await runningCluster({});
  setState("PASSIVE").act(world);
  await world.timeline.advance(30_000);
  deleteCluster().act(world);
  await until(world, ({ cluster }) => !cluster);
  expect([world.violation, world.archiveTruth.volume?.good.length]).toEqual([undefined, 1]);
});

describe("a journal that takes 110 seconds to copy", () => {
  test.each<[string, number, string, Options]>([
    ["before", 660, "kept", {}],
    ["during", 660, "kept", {}],
    ["before", 90, "kept", {}],
    ["during", 60, "kept", {}],
    ["before", 90, "journalsYieldToDeadline", { program: { ignoresDeadline: true } }],
    ["during", 60, "journalsYieldToDeadline", { program: { ignoresHurry: true } }],
    ["before", 90, "journalsAreKeptOrNamed", { program: { hidesDroppedJournal: true } }],
  ])("with pods deleted %s the stop and %i s of grace: %s %j", async (moment, graceSeconds, expected, options) => {
    const world = await runningCluster({}, options);
    world.journalMillis = 110_000;
    if (moment === "during") {
      edit({ suspend: true }).act(world);
      await until(world, copiesJournal);
    }
    deletePods(world, world.pods, { graceMillis: graceSeconds * 1_000 });
    await until(world, moment === "during" ? isStopped : copiesJournal);
    edit({ suspend: false }).act(world);
    expect(await outcome(world)).toBe(expected);
    if (expected === "kept")
      expect(world.ledger?.archive?.dropped).toEqual(graceSeconds < 660 ? [journalName] : undefined);
  });
});

test("a rolling update that gave way to the save for deleted pods continues if that save fails", async () => {
  const world = await runningCluster({});
  world.archiveTruth.volume!.disk.full = true;
  edit({ jvm: { heapPercent: 50 } }).act(world);
  while (!world.ledger?.changing) await world.timeline.advance(1);
  killOperator(world);
  deletePods(world, world.pods.slice(0, 2));
  await world.timeline.advance(100);
  world.startOperator();
  await until(world, ({ ledger }) => ledger?.lastOperation?.kind === "Roll");
  expect(world.ledger?.lastOperation?.result).toBe("Abandoned");
  await until(world, ({ cluster }) => cluster?.status?.updatedMembers === 3);
  expect(world.cluster?.status?.updatedMembers).toBe(3);
});
