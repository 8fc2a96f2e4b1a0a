/** Members demote themselves in every workload with jobs. These cases time a second event to fall into a demotion. */

import { describe, expect, test } from "vitest";
import { partialLoss } from "../../src/jetcluster/core/ledger/loss-record.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { byOperator, type Invariant } from "./invariants/invariant.ts";
import { podsRemovedBy } from "./invariants/removed-pods.ts";
import { demoteByHand } from "./model/demotion.ts";
import { isLite } from "./model/member.ts";
import { mutateMembers, mutateObservation, withoutLiteFlags } from "./mutants.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import {
  allJobsRun,
  crash,
  deletePod,
  edit,
  isSteady,
  restart,
  stopProcess,
  submit,
  type UserAction,
} from "./user-actions.ts";
import type { World, WorldOptions } from "./world.ts";

type Timing = Pick<UserAction, "when" | "pause">;

const liteMember = ({ engine }: World) => engine.joined.find(isLite);
const allowsEviction = ({ api }: World) =>
  api.get(resources.podDisruptionBudgets, clusterName)?.spec?.maxUnavailable === 1;
const whenJobsRun: Timing = { when: allJobsRun, pause: [30_000, 40_000] };
const whileMigrating: Timing = { when: ({ engine }) => engine.joined.some((m) => m.givesUpData), pause: [0, 0] };
const afterMigrating: Timing = {
  when: ({ engine }) => engine.members.some((m) => m.givesUpData && !engine.largest?.table.holds(m.uuid)),
  pause: [0, 0],
};
const whileJobsMove: Timing = {
  when: ({ engine }) => engine.joined.some(({ jobsMovedAt }) => jobsMovedAt !== undefined),
  pause: [0, 0],
};
const whileLite: Timing = { when: (world) => liteMember(world) !== undefined, pause: [0, 0] };
const muchLater: Timing = { ...whileLite, pause: [120_000, 120_000] };

const action = (message: string, timing: Timing, act: UserAction["act"]): UserAction => ({ message, ...timing, act });
const shrink = edit({ replicas: 3 }, whenJobsRun);
const killOperator = (timing: Timing) =>
  action("kills the operator", timing, (world) => world.crashed(world.operators.at(-1)!));
/** Kubernetes also refuses an eviction while another pod is unavailable. */
const evict = (ordinal: number) =>
  action("drains a node", { when: (world) => allowsEviction(world) && isSteady(world), pause: [0, 0] }, ({ api }) => {
    api.delete("eviction", resources.pods, `${clusterName}-${ordinal}`);
  });
const demote = (position: number) =>
  action("demotes a member", whenJobsRun, ({ engine }) => demoteByHand(engine, engine.largest!.members[position]!));
const followRemedy = action("deletes the lite member's pod", muchLater, (world) => {
  const { pod = "" } = liteMember(world) ?? {};
  const { blockedBy, quorum } = world.cluster?.status ?? {};
  const isReported = blockedBy?.[0]?.command?.includes(pod) && quorum?.live === 4 && !allowsEviction(world);
  if (isReported) world.api.delete("person", resources.pods, pod);
  else world.violated("liteMemberIsReported", JSON.stringify({ blockedBy, quorum }));
});

const cases = {
  "a scale-down": [shrink],
  "an operator that is killed": [restart(whenJobsRun), killOperator(whileMigrating)],
  "a reverted scale-down": [shrink, edit({ replicas: 5 }, whileMigrating)],
  "a crash of the leaving member": [shrink, crash(4, whileMigrating)],
  "a crash of another member": [shrink, crash(1, afterMigrating)],
  "a crash of another member while the jobs move": [shrink, crash(1, whileJobsMove)],
  "a crash of the master while the jobs move": [shrink, crash(0, whileJobsMove)],
  "a deleted pod while the jobs move": [shrink, deletePod(1, whileJobsMove)],
  "an operator that is killed while the jobs move": [restart(whenJobsRun), killOperator(whileJobsMove)],
  "drains during which the spec changes": [
    { ...evict(0), pause: [30_000, 30_000] },
    evict(2),
    evict(3),
    edit({ replicas: 3 }, whileMigrating),
  ],
  "a failed liveness probe": [stopProcess(3, whenJobsRun), edit({ replicas: 3 }, whileMigrating)],
  "a master that was demoted by hand": [demote(0), followRemedy],
  "a scale-down after a demotion by hand": [
    demote(1),
    edit({ replicas: 3 }, { ...whileLite, pause: [20_000, 20_000] }),
    followRemedy,
  ],
} satisfies Record<string, UserAction[]>;

const pausesStayShort: Invariant = {
  name: "pausesStayShort",
  message: "the operator removes a member only when every job has been running for some seconds",
  committed(world, commit) {
    if (!byOperator(commit) || podsRemovedBy(world, commit).length === 0) return undefined;
    const departedAt = world.truth.membersChangedAt;
    const paused = world.engine.largest?.jobs
      .all()
      .find(({ status, runsSince }) => status !== "RUNNING" || world.timeline.now - runsSince < 4_000);
    return (
      paused &&
      `${paused.id} is ${paused.status} and last started ${paused.runsSince - departedAt} ms after a departure`
    );
  },
};

function run(acts: readonly UserAction[], options: Partial<WorldOptions>, version = "5.7.0"): Promise<World> {
  const spec = { replicas: 5, version, jobs: { quorumRefresh: "Automatic" } } as const;
  const workload = {
    name: "demotion",
    spec,
    acts: [submit("counts", { protected: true }, { when: isSteady }), ...acts],
  };
  return runSchedule(workload, { seed: firstSeed, faults: noFaults, invariants, restMillis: 0, ...options });
}

describe("a demotion", { timeout: testTimeoutMillis }, () => {
  test.each(Object.entries(cases))("loses nothing and leaves no lite member behind with %s", async (_, acts) => {
    for (let seed = firstSeed; seed < firstSeed + (isFullRun ? 20 : 1); seed++) {
      const { violation, engine, ledger, trace } = await run(acts, { seed });
      expect(violation, `seed ${seed}\n${trace.slice(-25).join("\n")}`).toBeUndefined();
      expect(engine.members.some(({ givesUpData }) => givesUpData)).toBe(true);
      expect([engine.losses, engine.joined.filter(isLite), partialLoss(ledger)]).toEqual([[], [], undefined]);
      expect(engine.largest?.jobs.all()).toMatchObject([{ status: "RUNNING", quorum: (engine.joined.length + 1) / 2 }]);
    }
  });

  test.each([
    ["a scale-down after a demotion by hand", "disruptOnlyWhenSafe"],
    ["a master that was demoted by hand", "liteMemberIsReported"],
  ] as const)("exposes a mutant that counts lite members in %s: %s", async (name, caughtBy) => {
    const { violation } = await run(cases[name], { only: caughtBy, plan: mutateMembers(withoutLiteFlags) });
    expect(violation?.invariant).toBe(caughtBy);
  });
});

describe("jobs run between the departures of a scale-down", { timeout: testTimeoutMillis }, () => {
  const options = { invariants: [...invariants, pausesStayShort] };

  test.each(["5.7.0", "5.3.8"])("on %s", async (version) => {
    expect((await run([shrink], options, version)).violation).toBeUndefined();
  });

  test("unless a mutant continues as soon as they have started", async () => {
    const plan = mutateObservation(({ jobs, ...rest }) => ({
      ...rest,
      jobs: jobs?.known ? { ...jobs, jobs: jobs.jobs.map((job) => ({ ...job, isRecovering: false })) } : jobs,
    }));
    expect((await run([shrink], { ...options, plan }, "5.3.8")).violation?.invariant).toBe(pausesStayShort.name);
  });
});

describe("jobs restart before a member leaves", { timeout: testTimeoutMillis }, () => {
  const jobsRunDuringLeave: Invariant = {
    name: "jobsRunDuringLeave",
    message: "no job stands still while a member shuts down",
    holds: ({ engine }) =>
      engine.joined.some(({ phase }) => phase === "leaving")
        ? engine.largest?.jobs.all().find(({ status }) => status !== "RUNNING")?.id
        : undefined,
  };
  const jobsKeepTheirQuorum: Invariant = {
    name: "jobsKeepTheirQuorum",
    message: "no job runs on fewer members than its quorum",
    holds: ({ engine: { largest } }) =>
      largest?.jobs.all().find(({ status, quorum }) => status === "RUNNING" && quorum > largest.members.length)?.id,
  };
  const deleteYoungest = (timing: Timing) =>
    action("deletes the youngest member's pod", timing, ({ api, engine }) => {
      api.delete("person", resources.pods, engine.largest!.members.at(-1)!.pod);
    });

  test.each([
    ["5.7.0", undefined],
    ["5.6.0", jobsRunDuringLeave.name],
  ])("only from 5.7 on: %s", async (version, violated) => {
    const options = { invariants: [...invariants, jobsRunDuringLeave] };
    expect((await run([deleteYoungest(whenJobsRun)], options, version)).violation?.invariant).toBe(violated);
  });

  test.each([
    [false, undefined],
    [true, jobsKeepTheirQuorum.name],
  ])("unless one needs it for its quorum, which a mutant ignores: %s", async (ignoresQuorum, violated) => {
    const whenShrunk: Timing = { ...whenJobsRun, when: (world) => isSteady(world) && world.pods.length === 3 };
    const acts = [edit({ replicas: 3, jobs: { quorumRefresh: "Refuse" } }, whenJobsRun), deleteYoungest(whenShrunk)];
    const options = { invariants: [...invariants, jobsKeepTheirQuorum], agent: { ignoresQuorum } };
    expect((await run(acts, options)).violation?.invariant).toBe(violated);
  });
});
