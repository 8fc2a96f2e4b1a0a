/** These cases check the sizes of groups, and time a second event to fall into the middle of one. */

import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import type { Invariant } from "./invariants/invariant.ts";
import { podsRemovedBy } from "./invariants/removed-pods.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import {
  allJobsRun,
  crash,
  deletePod,
  edit,
  heal,
  isSteady,
  setMembersUnreachable,
  split,
  submit,
  type UserAction,
} from "./user-actions.ts";
import { withBackups } from "./workloads.ts";
import type { World, WorldOptions } from "./world.ts";

type Timing = Pick<UserAction, "when" | "pause">;

const leavers = ({ engine }: World) => engine.joined.filter(({ givesUpData }) => givesUpData);
const whenJobsRun: Timing = { when: allJobsRun, pause: [30_000, 40_000] };
const atOnce = (when: Timing["when"]): Timing => ({ when, pause: [0, 0] });
const secondsLater = (seconds: number): Timing => ({ when: () => true, pause: [1_000 * seconds, 1_000 * seconds] });
const moments = {
  "the handover": atOnce((world) => leavers(world).length > 1),
  "the restart of the jobs": atOnce((world) => leavers(world).some(({ jobsMovedAt }) => jobsMovedAt !== undefined)),
};

const action = (message: string, timing: Timing, act: UserAction["act"]): UserAction => ({ message, ...timing, act });
const killOperator = (timing: Timing) =>
  action("kills the operator", timing, (world) => world.crashed(world.operators.at(-1)!));
const crashLeaver = (timing: Timing) =>
  action("kills a leaving member", timing, (world) => world.engine.crash(leavers(world)[0]!));
const killGroup = (timing: Timing) =>
  action("kills all leaving members", timing, (world) => {
    for (const member of leavers(world)) world.engine.crash(member);
  });
/** The sides part at once, because the model's migrations would end before a heartbeat is missed. */
const cutOffGroup = (timing: Timing) =>
  action("cuts the leaving members off", timing, (world) => {
    const { engine, network } = world;
    const group = leavers(world);
    network.split([group.map(({ address }) => address)]);
    engine.divide(engine.largest!, [group, engine.joined.filter((member) => !group.includes(member))]);
  });

const shrink = edit({ replicas: 3 }, whenJobsRun);

const events: Record<string, (timing: Timing) => UserAction[]> = {
  "a crash of a leaving member": (timing) => [crashLeaver(timing)],
  "a crash of a staying member": (timing) => [crash(1, timing)],
  "a crash of the master": (timing) => [crash(0, timing)],
  "a deleted pod": (timing) => [deletePod(1, timing)],
  "a split": (timing) => [split([[1, 4]], timing), heal(secondsLater(60))],
  "a group that is cut off": (timing) => [cutOffGroup(timing), heal(secondsLater(60))],
  "a group that is killed": (timing) => [killGroup(timing)],
  "another size": (timing) => [edit({ replicas: 5 }, timing)],
  "another template and limit": (timing) => [edit({ jvm: { heapPercent: 50 }, maxMembersLeaving: 1 }, timing)],
  "a stop": (timing) => [edit({ suspend: true }, timing), edit({ suspend: false }, secondsLater(600))],
  "a dead operator": (timing) => [killOperator(timing)],
};

async function run(spec: JetClusterSpecInput, acts: readonly UserAction[], options: Partial<WorldOptions> = {}) {
  const seen = { groups: [] as number[], starts: 0, reportsLoss: false };
  const recorder: Invariant = {
    name: "recorder",
    message: "nothing: it only looks",
    started: () => void seen.starts++,
    committed(world, commit) {
      seen.reportsLoss ||= world.ledger?.loss !== undefined;
      const { length } = podsRemovedBy(world, commit);
      if (length === 0) return undefined;
      seen.groups.push(length);
      return undefined;
    },
  };
  const workload = {
    name: "groups",
    spec: { ...withBackups(2), ...spec },
    acts: [submit("counts", { protected: true }, { when: isSteady }), ...acts],
  };
  const all = [...invariants, recorder];
  const defaults = { seed: firstSeed, faults: noFaults, invariants: all, restMillis: 0 };
  const world = await runSchedule(workload, { ...defaults, ...options });
  const failure = `${JSON.stringify(world.violation)}\n${world.trace.slice(-40).join("\n")}`;
  return { ...seen, world, failure, violated: world.violation?.invariant };
}

describe("members leave in groups", { timeout: testTimeoutMillis }, () => {
  test.each<[JetClusterSpecInput, number[]]>([
    [{ replicas: 7, ...withBackups(4) }, [3, 1]],
    [{ replicas: 7, ...withBackups(4), maxMembersLeaving: 2 }, [2, 2]],
    [{ replicas: 5, ...withBackups(1) }, [1, 1]],
    [{ replicas: 5, version: "5.6.0" }, [1, 1]],
  ])("with %j", async (spec, sizes) => {
    const { violated, failure, groups, reportsLoss } = await run(spec, [shrink]);
    expect({ violated, groups, reportsLoss }, failure).toEqual({ groups: sizes, reportsLoss: false });
  });

  test.each([
    [false, 1],
    [true, 2],
  ])("from five to three, where an agent that keeps quorums (%s) costs %i restarts", async (keepsQuorums, restarts) => {
    const { violated, failure, starts, world } = await run({ replicas: 5 }, [shrink], { agent: { keepsQuorums } });
    expect({ violated, starts }, failure).toEqual({ starts: 1 + restarts });
    expect(world.engine.largest?.jobs.all()).toMatchObject([{ status: "RUNNING", protected: true, quorum: 2 }]);
  });

  test("and as one group even if the operator ends right after its write", async () => {
    const whenWritten = atOnce(({ statefulSet }) => statefulSet?.spec?.replicas === 3);
    const cutOff = setMembersUnreachable(true, whenWritten);
    const acts = [shrink, cutOff, killOperator(whenWritten), setMembersUnreachable(false, secondsLater(60))];
    const { violated, failure, world } = await run({ replicas: 5 }, acts);
    const early = world.engine.members.filter(({ jobsMovedAt }) => jobsMovedAt !== undefined);
    expect({ violated, early: early.length }, failure).toEqual({ early: 2 });
  });
});

describe("a group", { timeout: testTimeoutMillis }, () => {
  const cases = Object.keys(events).flatMap((event) => Object.keys(moments).map((moment) => [event, moment] as const));

  test.each(isFullRun ? cases : cases.filter(([, moment]) => moment === "the handover"))(
    "loses nothing with %s during %s",
    async (event, moment) => {
      const acts = [shrink, ...events[event]!(moments[moment as keyof typeof moments])];
      for (let seed = firstSeed; seed < firstSeed + (isFullRun ? 5 : 1); seed++) {
        const { violated, failure, groups, world } = await run({ replicas: 5 }, acts, { seed });
        expect(violated, `seed ${seed}: ${failure}`).toBeUndefined();
        expect(groups).toContain(2);
        expect([world.engine.largest?.table.lost.size, world.ledger?.loss]).toEqual([0, undefined]);
        expect(world.engine.largest?.jobs.all()).toMatchObject([{ status: "RUNNING", protected: true }]);
      }
    },
  );
});
