import { expect, test } from "vitest";
import { ProgressTracker, type TrackedStep } from "../../../src/runtime/progress-tracker.ts";

const effect = (name: string): TrackedStep => ({ kind: "Effect", name });
const wait = (name: string): TrackedStep => ({ kind: "Wait", name });
const often = (...steps: TrackedStep[]) => Array.from({ length: 70 }, () => steps).flat();

test.each<[string, TrackedStep[], string | undefined]>([
  ["one effect that repeats", often(effect("a")), "Repeating"],
  ["effects that undo each other", often(effect("a"), wait("x"), effect("b")), "Repeating"],
  ["waits that alternate", often(wait("x"), wait("y")), "Repeating"],
  [
    "one long wait between repeated steps",
    [effect("a"), wait("x"), effect("a"), ...often(wait("x")), effect("a")],
    undefined,
  ],
  ["an effect that is needed again after each rest", often({ kind: "Rest" }, effect("a"), effect("a")), undefined],
  ["a long operation", often(wait("x")).flatMap((step, index) => [effect(`pod ${index}`), step]), undefined],
  ["a new step after a stall", [...often(effect("a")), effect("b")], undefined],
])("classifies %s", (_, steps, cause) => {
  let now = 0;
  const tracker = new ProgressTracker(() => now);
  for (const step of steps) {
    now += 10_000;
    tracker.planned(step);
  }
  expect(tracker.stall()?.cause).toBe(cause);
});
