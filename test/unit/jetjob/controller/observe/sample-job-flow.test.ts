import { setImmediate as settled } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { JobLoadClient } from "../../../../../src/engine/metrics/job-load-client.ts";
import { createFlowSampler } from "../../../../../src/jetjob/controller/observe/sample-job-flow.ts";
import { graphOf, sampleAt } from "../../../hazelcast/job-sample-fixture.ts";

const target = { address: { host: "10.0.0.1", port: 5701 }, clusterName: "orders" };

function setUp() {
  const clock = { now: 0 };
  const sample = vi.fn<JobLoadClient["sample"]>(async () => known(sampleAt(0, [{ vertex: "sink", items: 3 }])));
  const client = { sample, graph: async () => known(graphOf(["source>sink"])) };
  return {
    clock,
    sample,
    sampler: createFlowSampler(
      client,
      () => clock.now,
      (error) => expect.fail(String(error)),
    ),
  };
}

test("returns the last sample without waiting, and drops it when no new one arrives", async () => {
  const { clock, sample, sampler } = setUp();
  const state = { clusterKey: "shop/orders" };
  expect(sampler(state, target, "1")).toBe("Pending");
  await settled();
  expect(sampler(state, target, "1")).toMatchObject({ itemsOut: 3 });
  await settled();
  expect(sample).toHaveBeenCalledTimes(1);
  sample.mockResolvedValue(unknown("NoAnswer", "timeout"));
  clock.now = 61_000;
  expect(sampler(state, target, "1")).toBe("Unavailable");
  expect(sampler(state, target, "2")).toBe("Pending");
});

test("sends one request at a time to each cluster", async () => {
  const { sample, sampler } = setUp();
  sample.mockReturnValue(new Promise(() => {}));
  for (const [id, clusterKey] of ["a", "a", "b"].entries()) sampler({ clusterKey }, target, String(id));
  await settled();
  expect(sample.mock.calls.map(([, id]) => id)).toEqual(["0", "2"]);
});
