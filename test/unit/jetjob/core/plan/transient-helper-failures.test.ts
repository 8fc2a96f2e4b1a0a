import { expect, test } from "vitest";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { jobPhase } from "../../../../../src/jetjob/core/status/phase.ts";
import { blockerOf, edit, ledgerOf, nextStep } from "../job-fixture.ts";
import { advance, commands, runUntil } from "../run-planner.ts";
import { edited, engineUpgrade } from "../situations.ts";

/** No job runs, so a fault of the program would cause a rollback. */
const idle = runUntil("wait Preparing", edited, engineUpgrade);

/** Makes the newest helper fail for a transient cause, and returns the first wait that follows. */
function overQuota({ helpers, ...rest }: JobObservation): JobObservation {
  const failed = { ...helpers.at(-1)!, failure: "exceeded quota", isTransient: true } as const;
  return nextWait({ ...rest, helpers: [...helpers.slice(0, -1), failed] });
}

function nextWait(observation: JobObservation): JobObservation {
  return nextStep(observation).startsWith("wait") ? observation : nextWait(advance(observation)!);
}

const phaseOf = (observation: JobObservation) =>
  jobPhase({ observation, ledger: ledgerOf(observation), owned: undefined, blockedBy: blockerOf(observation).check });

test("shows the cause as progress, and deploys the revision once the cause is gone", () => {
  const waiting = overQuota(idle);
  expect(blockerOf(waiting)).toMatchObject({ check: "Preparing", observed: "exceeded quota" });
  expect(phaseOf(waiting)).toBe("Upgrading");
  expect(commands(waiting, { seconds: 31 })).toEqual(["Submit 2 from fraud", "done"]);
});

test("asks the user after the deadline of the first attempt, and still does not reject the revision", () => {
  const late = edit(overQuota(nextWait(edit(overQuota(idle), { seconds: 590 }))), { seconds: 11 });
  expect([nextStep(late), phaseOf(late)]).toEqual(["wait PreparationFailed", "Failed"]);
  expect(nextStep(overQuota(nextWait(edit(late, { seconds: 60 }))))).toBe("wait PreparationFailed");
  expect(ledgerOf(late).rejected).toBeUndefined();
});

test("does not reject a revision whose pod is only late", () => {
  expect(commands(idle, { seconds: 601 })).toEqual(["wait PreparationFailed"]);
});

test("rolls back if the delayed pod then finds a fault in the program", () => {
  const started = { ...overQuota(idle), helpers: idle.helpers };
  expect(commands(started, { helperFailure: "main threw" })).toEqual(["Submit 1 from fraud", "wait RolledBack"]);
});

test("does not give up the copy for a rollback before the deadline", () => {
  const starting = runUntil("wait Copying", edited, { spec: { upgrade: { mode: "FromScratch" } } });
  const waiting = overQuota(runUntil("wait Copying", overQuota(starting), { seconds: 31 }));
  expect(blockerOf(waiting)).toMatchObject({ check: "Copying", observed: expect.stringContaining("quota") });
  expect(ledgerOf(waiting).rollout?.lock).toBeUndefined();
  expect(commands(waiting, { seconds: 61 })).toContain("Suspend");
});
