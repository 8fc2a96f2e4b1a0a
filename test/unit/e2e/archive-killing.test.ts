import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import type { Ledger } from "../../../src/jetcluster/core/ledger/ledger.ts";
import {
  formatKill,
  type Kill,
  planKills,
  scheduleKills,
  type Victim,
} from "../../e2e/support/archive/archive-killing.ts";

/** Returns a ledger at an operation step such as `Stop/Saving`, or without an operation if none is given. */
function ledgerAt(operationStep?: string): Ledger {
  const [kind, step] = operationStep?.split("/") ?? [];
  return (operationStep === undefined ? {} : { operation: { kind, step } }) as Ledger;
}

/** Schedules kills at these steps. Every victim exists unless the test adds it to `away`. */
function setUpKills(steps: Partial<Record<string, Victim[]>>, more: { millis?: number; isOnce?: boolean } = {}) {
  const left: Kill[] = Object.entries(steps).flatMap(([step, victims = []]) =>
    victims.map((victim) => ({ step, victim, late: 0 })),
  );
  const away = new Set<Victim>();
  const strike = vi.fn(async (victim: Victim) => (away.has(victim) ? undefined : `the ${victim}`));
  const { millis = 0, ...rest } = more;
  const hunted = scheduleKills(left, { strike, delay: () => millis, restMillis: 1, ...rest });
  const killed = () => hunted.completedKills.map(({ victim, step }) => `${victim} at ${step}`);
  const see = (...operationSteps: (string | undefined)[]) => {
    for (const operationStep of operationSteps) hunted.see(ledgerAt(operationStep));
  };
  return { left, away, strike, hunted, killed, see };
}

/** Retries a check until it passes, with a timeout that is long enough for a busy machine. */
const eventually = (check: () => void) => vi.waitFor(check, { timeout: 20_000, interval: 5 });

describe("the kills of a sweep", () => {
  test("are planned for each victim's steps, in the order of the victims", () => {
    const { save, restore } = planKills(["worker", "operator"]);
    expect(save.map(({ victim, step }) => `${victim} ${step}`)).toEqual([
      ...["worker Preparing", "worker SuspendingJobs", "worker Quiescing", "worker Saving"],
      ...["operator Preparing", "operator SuspendingJobs", "operator Quiescing", "operator Saving", "operator Halting"],
    ]);
    expect(restore).toHaveLength(1 + 4);
    expect(planKills(["most"])).toMatchObject({ save: [{ step: "SuspendingJobs" }], restore: [{ step: "Releasing" }] });
  });

  test("happen once, as soon as their step is observed, and record the steps that follow", async () => {
    const { left, strike, hunted, killed, see } = setUpKills({ Quiescing: ["member"] });
    see("Stop/SuspendingJobs", "Stop/Quiescing");
    expect(strike).toHaveBeenCalledOnce();
    await eventually(() => expect(killed()).toEqual(["member at Quiescing"]));
    see("Stop/Reactivating", "Stop/Reactivating", undefined, "Stop/Quiescing");
    expect(strike).toHaveBeenCalledOnce();
    expect(left).toEqual([]);
    expect(formatKill(hunted.completedKills[0]!)).toMatch(
      /^ {2}\S+ s: member \(the member\) at Quiescing; then Stop\/Reactivating at \S+ s, at work at \S+ s, Stop\/Quiescing at \S+ s$/,
    );
  });

  test("are marked late instead of happening after their step has ended, so that the next attempt comes sooner", async () => {
    const { left, strike, see } = setUpKills({ Releasing: ["all"] }, { millis: 10 });
    see("Start/Releasing", undefined);
    await eventually(() => expect(left).toEqual([{ step: "Releasing", victim: "all", late: 1 }]));
    expect(strike).not.toHaveBeenCalled();
  });

  test("wait for an absent victim, and meanwhile kill another victim of the same step", async () => {
    const { away, killed, see } = setUpKills({ Saving: ["worker", "operator"] });
    away.add("worker");
    see("Stop/Saving");
    await eventually(() => expect(killed()).toEqual(["operator at Saving"]));
    away.delete("worker");
    await eventually(() => expect(killed()).toEqual(["operator at Saving", "worker at Saving"]));
  });

  test("wait for the worker in a step that starts it, and do not kill the operator before then", async () => {
    const { away, killed, strike, see } = setUpKills({ Loading: ["worker", "operator"] });
    away.add("worker");
    see("Start/Loading");
    await eventually(() => expect(strike.mock.calls.length).toBeGreaterThan(1));
    expect(killed()).toEqual([]);
    away.delete("worker");
    await eventually(() => expect(killed()).toEqual(["worker at Loading", "operator at Loading"]));
  });

  test("do not happen at Halting unless a save preceded it", async () => {
    const { killed, see } = setUpKills({ Halting: ["master"] });
    see("Start/Joining", "Stop/Halting", undefined);
    expect(killed()).toEqual([]);
    see("Stop/Saving", "Stop/Halting");
    await eventually(() => expect(killed()).toEqual(["master at Halting"]));
  });

  test.each(["ended", "done with the first"])("stop when the schedule is %s", async (how) => {
    const { hunted, killed, see } = setUpKills({ Saving: ["all"], Halting: ["all"] }, { isOnce: true });
    if (how === "ended") hunted.end();
    see("Stop/Saving");
    await sleep(5);
    see("Stop/Halting");
    await sleep(5);
    expect(killed()).toEqual(how === "ended" ? [] : ["all at Saving"]);
  });
});
