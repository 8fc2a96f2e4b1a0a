import { expect, test } from "vitest";
import { assessJobLoad, type LoadVerdict } from "../../../../../../src/jetcluster/core/model/load/assess-job-load.ts";
import {
  catchingUp,
  healthy,
  historyOf,
  type LoadCurve,
  overloaded,
  withoutWatermark,
} from "./load-history-fixture.ts";

/** Assesses the job every 15 seconds for 20 minutes, and returns each verdict that differs from the one before. */
function verdicts(curve: LoadCurve, initial?: LoadVerdict): string[] {
  const seen: string[] = [];
  let previous = initial;
  for (let second = 0; second <= 1_200; second += 15) {
    const history = historyOf(curve, second);
    previous = assessJobLoad({ history, previous, windowMillis: 300_000, now: 1_000 * second });
    const text = [previous.state, previous.slowStage].filter(Boolean).join(" ");
    if (text !== seen.at(-1)) seen.push(text);
  }
  return seen;
}

const switchAt =
  (limit: number, before: LoadCurve, after: LoadCurve): LoadCurve =>
  (second) =>
    (second < limit ? before : after)(second);
const restarted =
  (curve: LoadCurve): LoadCurve =>
  (second) => ({ ...curve(second), executionId: "second" });
const missing: LoadCurve = () => undefined;
const behind = "FallingBehind lookup";

test.each<[string, LoadCurve, string[]]>([
  ["a healthy job keeps up", healthy, ["KeepingUp"]],
  ["an overloaded job falls behind", overloaded, [behind]],
  [
    "full queues with a constant lag count as falling behind",
    (s) => ({ ...overloaded(s), lagMillis: 9_000 }),
    [behind],
  ],
  [
    "a growing lag counts without full queues",
    (s) => ({ queueFill: 0.5, lagMillis: 500 * s }),
    ["KeepingUp", "FallingBehind"],
  ],
  [
    "a fast job with mostly full queues and a flat lag keeps up",
    (s) => (s % 90 === 75 ? {} : { ...overloaded(s), lagMillis: 200 }),
    ["KeepingUp"],
  ],
  ["a watermark that stands still is not overload", (s) => ({ lagMillis: 1_000 * s }), ["KeepingUp"]],
  [
    "the end of the input is not overload",
    switchAt(400, healthy, (s) => ({ itemsPerSecond: 0, lagMillis: 1_000 * (s - 400) })),
    ["KeepingUp"],
  ],
  ["a job with a backlog catches up", switchAt(600, catchingUp, healthy), ["CatchingUp lookup", "KeepingUp"]],
  ["a batch job is only back-pressured", withoutWatermark, ["BackPressured lookup"]],
  ["a short burst changes nothing", switchAt(400, healthy, switchAt(520, overloaded, healthy)), ["KeepingUp"]],
  [
    "overload is reported and clears",
    switchAt(100, healthy, switchAt(600, overloaded, healthy)),
    ["KeepingUp", behind, "CatchingUp lookup", "KeepingUp"],
  ],
  [
    "catching up after a restart is not overload",
    switchAt(400, healthy, restarted(catchingUp)),
    ["KeepingUp", "CatchingUp lookup"],
  ],
  ["a restart does not clear overload", switchAt(400, overloaded, restarted(overloaded)), [behind]],
  ["missing samples make the state unknown", switchAt(400, overloaded, missing), [behind, "Unknown"]],
  ["a single missing sample changes nothing", (s) => (s === 450 ? undefined : overloaded(s)), [behind]],
  ["a window with many gaps is not assessed", (s) => (s % 45 === 0 ? overloaded(s) : undefined), []],
  ["a borderline job does not flap", (s) => (s % 30 === 0 ? overloaded(s) : { lagMillis: 500 * s }), [behind]],
  [
    "the slow stage does not flap",
    (s) => ({ ...overloaded(s), slowStage: s % 30 === 0 ? "lookup" : "sink" }),
    [behind],
  ],
])("%s", (_, curve, expected) => {
  expect(verdicts(curve)).toEqual(["Unknown", ...expected]);
});

test("the previous verdict bridges an operator restart until a window has been sampled", () => {
  const initial = { state: "FallingBehind", slowStage: "lookup" } as const;
  expect(verdicts(overloaded, initial)).toEqual([behind]);
  expect(verdicts(healthy, initial)).toEqual([behind, "KeepingUp"]);
  expect(verdicts(missing, initial)).toEqual([behind, "Unknown"]);
});

test("the previous verdict is dropped if the job keeps restarting", () => {
  const restarting: LoadCurve = (second) => ({ ...overloaded(second), executionId: `${Math.floor(second / 120)}` });
  expect(verdicts(restarting, { state: "KeepingUp" })).toEqual(["KeepingUp", "Unknown"]);
});

test.each([14, 16, 60, 100, 250, 600])("the sawtooth lag of a window of %i s is not overload", (period) => {
  expect(verdicts((second) => ({ lagMillis: 1_000 * (second % period) }))).toEqual(["Unknown", "KeepingUp"]);
});
