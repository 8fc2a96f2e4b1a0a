/** Jobs can restart between two of the operator's polls, so it must not depend on seeing them wait. */

import { test } from "vitest";
import { Counters } from "./counters.ts";
import { noFaults, randomHalfOfFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { Tally } from "./lanes.ts";
import { createRandom } from "./model/random.ts";
import { expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { allJobsRun, edit, isSteady, submit, type UserAction } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";

const restartPromptly: UserAction = {
  message: "has members that restart jobs promptly",
  when: isSteady,
  pause: [0, 0],
  act({ engine }) {
    engine.restartMillis = [50, 500];
  },
};

const workload: Workload = {
  name: "turn pings on, then shrink and turn them off",
  spec: { replicas: 5 },
  acts: [
    restartPromptly,
    submit("protected", { protected: true }, { when: isSteady }),
    submit("plain", { protected: false }),
    edit({ network: { failureDetection: "Ping" } }, { when: allJobsRun }),
    edit({ replicas: 3, network: { failureDetection: "Heartbeat" } }, { when: isSteady }),
  ],
};

test(workload.name, { timeout: testTimeoutMillis }, () =>
  expectLaneToPass(new Counters(), "prompt restarts", async () => {
    const tally = new Tally();
    for (let seed = firstSeed; seed < firstSeed + (isFullRun ? 30 : 4); seed += 1) {
      const faults = seed === firstSeed ? noFaults : randomHalfOfFaults(createRandom(seed));
      tally.add(await runSchedule(workload, { seed, faults, invariants }), workload, seed, faults);
    }
    return tally;
  }),
);
