import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import type { Ledger } from "../../../src/jetcluster/core/ledger/ledger.ts";
import { formatKill, type Kill, planKills, scheduleKills, type Victim } from "../../e2e/archive-killing.ts";

/** `Stop/Saving`, or at work. */
function ledgerAt(place?: string): Ledger {
  const [kind, step] = place?.split("/") ?? [];
  return (place === undefined ? {} : { operation: { kind, step } }) as Ledger;
}

/** Kills at these steps, with everybody there but those who are `away`. */
function hunting(steps: Partial<Record<string, Victim[]>>, more: { millis?: number; isOnce?: boolean } = {}) {
  const left: Kill[] = Object.entries(steps).flatMap(([step, victims = []]) =>
    victims.map((victim) => ({ step, victim, late: 0 })),
  );
  const away = new Set<Victim>();
  const strike = vi.fn(async (victim: Victim) => (away.has(victim) ? undefined : `the ${victim}`));
  const { millis = 0, ...rest } = more;
  const hunted = scheduleKills(left, { strike, delay: () => millis, restMillis: 1, ...rest });
  const killed = () => hunted.told.map(({ victim, step }) => `${victim} at ${step}`);
  const see = (...places: (string | undefined)[]) => {
    for (const place of places) hunted.see(ledgerAt(place));
  };
  return { left, away, strike, hunted, killed, see };
}

/** On a machine that has other things to do. */
const soon = (check: () => void) => vi.waitFor(check, { timeout: 20_000, interval: 5 });

describe("kills of a sweep", () => {
  test("each victim has its steps, the first one of a step comes first", () => {
    const { save, restore } = planKills(["worker", "operator"]);
    expect(save.map(({ victim, step }) => `${victim} ${step}`)).toEqual([
      ...["worker Preparing", "worker SuspendingJobs", "worker Quiescing", "worker Saving"],
      ...["operator Preparing", "operator SuspendingJobs", "operator Quiescing", "operator Saving", "operator Halting"],
    ]);
    expect(restore).toHaveLength(1 + 4);
    expect(planKills(["most"])).toMatchObject({ save: [{ step: "SuspendingJobs" }], restore: [{ step: "Releasing" }] });
  });

  test("come in the very instant in which a step is seen, each once, and say where it went from there", async () => {
    const { left, strike, hunted, killed, see } = hunting({ Quiescing: ["member"] });
    see("Stop/SuspendingJobs", "Stop/Quiescing");
    expect(strike).toHaveBeenCalledOnce();
    await soon(() => expect(killed()).toEqual(["member at Quiescing"]));
    see("Stop/Reactivating", "Stop/Reactivating", undefined, "Stop/Quiescing");
    expect(strike).toHaveBeenCalledOnce();
    expect(left).toEqual([]);
    expect(formatKill(hunted.told[0]!)).toMatch(
      /^ {2}\S+ s: member \(the member\) at Quiescing; then Stop\/Reactivating at \S+ s, at work at \S+ s, Stop\/Quiescing at \S+ s$/,
    );
  });

  test("do not come after their step, whatever was waited for: it is met sooner the next time", async () => {
    const { left, strike, see } = hunting({ Releasing: ["everybody"] }, { millis: 10 });
    see("Start/Releasing", undefined);
    await soon(() => expect(left).toEqual([{ step: "Releasing", victim: "everybody", late: 1 }]));
    expect(strike).not.toHaveBeenCalled();
  });

  test("wait for who is not there, and meanwhile another victim of the step has its turn", async () => {
    const { away, killed, see } = hunting({ Saving: ["worker", "operator"] });
    away.add("worker");
    see("Stop/Saving");
    await soon(() => expect(killed()).toEqual(["operator at Saving"]));
    away.delete("worker");
    await soon(() => expect(killed()).toEqual(["operator at Saving", "worker at Saving"]));
  });

  test("wait for the worker of a step that starts it, and leave the operator alone so long", async () => {
    const { away, killed, strike, see } = hunting({ Loading: ["worker", "operator"] });
    away.add("worker");
    see("Start/Loading");
    await soon(() => expect(strike.mock.calls.length).toBeGreaterThan(1));
    expect(killed()).toEqual([]);
    away.delete("worker");
    await soon(() => expect(killed()).toEqual(["worker at Loading", "operator at Loading"]));
  });

  test("at the end of a save are none where pods go for another reason", async () => {
    const { killed, see } = hunting({ Halting: ["master"] });
    see("Start/Joining", "Stop/Halting", undefined);
    expect(killed()).toEqual([]);
    see("Stop/Saving", "Stop/Halting");
    await soon(() => expect(killed()).toEqual(["master at Halting"]));
  });

  test.each(["ended", "done with the first"])("are over when the hunt is %s", async (how) => {
    const { hunted, killed, see } = hunting({ Saving: ["everybody"], Halting: ["everybody"] }, { isOnce: true });
    if (how === "ended") hunted.end();
    see("Stop/Saving");
    await sleep(5);
    see("Stop/Halting");
    await sleep(5);
    expect(killed()).toEqual(how === "ended" ? [] : ["everybody at Saving"]);
  });
});
