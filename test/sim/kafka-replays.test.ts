import { describe, expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { faultKinds } from "./faults.ts";
import { calmJobLane, crashJobLane, detectJobMutant, runJobSchedule } from "./jetjob/lanes.ts";
import { instead, seeing } from "./jetjob/mutants.ts";
import { programSpec } from "./jetjob/programs.ts";
import {
  atStep,
  deploy,
  editJob,
  type JobAction,
  onCluster,
  recreateJetJob,
  startFrom,
  upgrade,
  whenBlockedBy,
  whenReady,
} from "./jetjob/user-actions.ts";
import { story } from "./jetjob/workloads.ts";
import { createRandom } from "./model/random.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { crash, edit, isStopped } from "./user-actions.ts";

const fromTime = { startFrom: { time: "2020-01-01T00:00:00Z", token: "1" } };
const replay: JobAction = { message: "starts a from a time", act: (world) => editJob(world, "a", () => fromTime) };
const now = { pause: [0, 0] } as const;

const alone = story("replay", "Ready", [replay]);
const thenEmpty = story("replay, and then an empty start", "Ready", [
  replay,
  whenReady("a", startFrom("a", "nothing")),
]);
const corrected = {
  ...story("replay whose first revision is corrected", "Ready", []),
  acts: [
    deploy("a", "jar", { ...programSpec("incompatible_1", "jar"), ...fromTime }),
    whenBlockedBy("a", "JobFailed", upgrade("a", "healthy")),
  ],
};
const workloads = [
  alone,
  thenEmpty,
  corrected,
  story("replay and an upgrade", "Ready", [replay, whenReady("a", upgrade("a", "healthy"))]),
  story("replay and a crashed member", "Ready", [replay, atStep("a", "Verifying", onCluster(crash(1, now)))]),
  story("replay and a stop", "Ready", [
    replay,
    atStep("a", "Verifying", onCluster(edit({ suspend: true }, now))),
    onCluster(edit({ suspend: false }, { when: isStopped })),
  ]),
  story("replay in a JetJob that is created again", "Ready", [replay, whenReady("a", recreateJetJob("a"))]),
];

describe("a start from a time in the simulation", { timeout: testTimeoutMillis }, () => {
  test("applies once, and the JetJob is Ready again", async () => {
    await expectLaneToPass(new Counters(), "replays", () => calmJobLane(firstSeed, workloads));
  });

  test("does so although the operator crashes at any write or command", async () => {
    await expectLaneToPass(new Counters(), "crashes in a replay", () =>
      crashJobLane(firstSeed, alone, ["crash-after"]),
    );
  });

  test.each(workloads)("does so among faults: $name", async (workload) => {
    for (let seed = firstSeed; seed < firstSeed + (isFullRun ? 100 : 2); seed++) {
      const random = createRandom(seed);
      const faults = new Set(faultKinds.filter(() => random.chance(0.15)));
      expect((await runJobSchedule(workload, { seed, faults })).base.violation, `seed ${seed}`).toBeUndefined();
    }
  });

  test.each([
    {
      name: "a corrected revision loses the time",
      workload: corrected,
      caughtBy: "replayStartsAtTime",
      planJob: seeing(({ ledger }) => (ledger.saved ? { ledger: { ...ledger, replay: {} } } : undefined)),
    },
    {
      name: "an empty start keeps the time",
      workload: thenEmpty,
      caughtBy: "exactlyOnce",
      planJob: instead(({ ledger: { replay } }, step) =>
        step.kind === "effect" && step.effect.kind === "Submit" && replay
          ? { ...step, effect: { ...step.effect, ledger: { ...step.effect.ledger, replay } } }
          : step,
      ),
    },
  ] as const)("$caughtBy detects that $name", async (mutant) => {
    expect(await detectJobMutant(mutant)).toBe(mutant.caughtBy);
  });
});
