import { expect, test } from "vitest";
import { currentFlow, loadHistory, withoutMissingEnds } from "../../../../../src/dashboard/browser/model/load.ts";
import type { LiveView, VertexView } from "../../../../../src/dashboard/job-api-types.ts";

const job = { queueFill: 1 };
const sink = { queueFill: 0.2 };

function sampledAt(...times: readonly number[]): LiveView {
  const history = times.map((atMillis) => ({ atMillis, job, vertices: [{}, sink] }));
  return { member: "orders-0", vertices: [{ name: "source" }, { name: "sink" }], edges: [], history };
}

test("returns the history of a stage, or of the job if no stage is named", () => {
  expect(loadHistory(sampledAt(0), "sink")).toEqual([{ atMillis: 0, load: sink }]);
  expect(loadHistory(sampledAt(0), "")).toEqual([{ atMillis: 0, load: job }]);
});

test("interrupts the line where nothing was sampled", () => {
  expect(loadHistory(sampledAt(0, 5_000, 90_000), "").map(({ load }) => load)).toEqual([job, job, {}, job]);
});

test("a source has no input and a sink has no output", () => {
  const load = { inPerSecond: 0, outPerSecond: 0, queueFill: 0 };
  const vertices = ["source", "sink"].map((name) => ({ name, ...load }));
  const edges = [{ from: "source", to: "sink", distributed: false, partitioned: false }];
  const live = withoutMissingEnds({ member: "orders-0", vertices, edges, history: [{ atMillis: 0, job, vertices }] });
  const expected = [
    { name: "source", outPerSecond: 0 },
    { name: "sink", inPerSecond: 0, queueFill: 0 },
  ];
  expect([live.vertices, live.history[0]?.vertices]).toEqual([expected, expected]);
});

test.each<[string | undefined, number, Partial<VertexView>, string | undefined, number | undefined]>([
  ["Idle", 0, { outPerSecond: 50 }, "Flowing", undefined],
  [undefined, 0, { totalOut: 7 }, "Flowing", undefined],
  ["Idle", 7, { outPerSecond: 50 }, "Flowing", 7],
  ["Idle", 7, { outPerSecond: 0, totalOut: 7 }, "Idle", 7],
  [undefined, 0, { outPerSecond: 0, totalOut: 0 }, undefined, 0],
  ["Blocked", 7, { outPerSecond: 50 }, "Blocked", 7],
])("a status of %s with %i items and a source with %j is shown as %s with %s", (data, count, source, ...expected) => {
  const vertices = [
    { name: "source", ...source },
    { name: "window", outPerSecond: 1 },
  ];
  const edges = [{ from: "source", to: "window", distributed: false, partitioned: false }];
  const reported = { data, items: { in: count, out: count, countedAt: "" } };
  const shown = currentFlow(reported, { ...sampledAt(), vertices, edges });
  expect([shown.data, shown.items?.in]).toEqual(expected);
});
