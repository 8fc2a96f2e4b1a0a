import { expect, test, vi } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { JobControllerDependencies } from "../../../../../src/jetjob/controller/dependencies.ts";
import { createClusterJobLister } from "../../../../../src/jetjob/controller/observe/list-cluster-jobs.ts";

function setUp() {
  const world = { now: 0, job: { id: "job-1", name: "fraud", status: "RUNNING" } };
  const details = vi.fn(async () => known(new Map()));
  const list = async () => known({ clusterId: "c1", master: "a", members: ["a"], jobs: [world.job] });
  const deps = {
    engine: { pooledJobs: { list, details } },
    now: () => world.now,
    clock: { monotonic: () => world.now },
  };
  const lister = createClusterJobLister(deps as unknown as JobControllerDependencies);
  const targets = [{ address: { host: "10.0.0.1", port: 5701 }, clusterName: "orders" }];
  const request = {
    clusterKey: "shop/orders",
    clusterVersion: "1",
    targets,
    size: 1,
    jobName: "fraud",
    maxAgeMillis: 0,
  };
  /** Lists the jobs, and returns how often the details have been read so far. */
  const reads = async (maxDetailsAgeMillis: number) => {
    await lister.list({ ...request, maxDetailsAgeMillis }, new AbortController().signal);
    return details.mock.calls.length;
  };
  return { world, reads };
}

test("the details are reused until they are too old, or the job or its status changes", async () => {
  const { world, reads } = setUp();
  expect([await reads(5_000), await reads(5_000)]).toEqual([1, 1]);
  world.now = 5_000;
  expect(await reads(5_000)).toBe(2);
  world.job = { ...world.job, status: "SUSPENDED" };
  expect(await reads(5_000)).toBe(3);
  world.job = { ...world.job, id: "job-2" };
  expect(await reads(5_000)).toBe(4);
});

test("the details are always read for a request that allows no reuse", async () => {
  const { reads } = setUp();
  expect([await reads(5_000), await reads(0), await reads(0)]).toEqual([1, 2, 3]);
});

test("members that do not answer are reported to all JetJobs after two timeouts, and others are tried next", async () => {
  let now = 0;
  const asked: string[] = [];
  const list = async ({ address }: { address: { host: string } }) => {
    now += 10_000;
    asked.push(address.host);
    return unknown("NoAnswer", "timeout");
  };
  const deps = { engine: { pooledJobs: { list } }, now: () => now, clock: { monotonic: () => now } };
  const lister = createClusterJobLister(deps as unknown as JobControllerDependencies);
  const targets = ["a", "b", "c"].map((host) => ({ address: { host, port: 5701 }, clusterName: "orders" }));
  const request = { clusterKey: "k", clusterVersion: "1", targets, size: 3, maxAgeMillis: 0, maxDetailsAgeMillis: 0 };
  const ask = (jobName: string) => lister.list({ ...request, jobName }, new AbortController().signal);
  expect([await ask("fraud"), await ask("audit")]).toMatchObject([{ known: false }, { known: false }]);
  expect(asked).toEqual(["a", "c"]);
  now += 10_000;
  await ask("fraud");
  expect(asked).toContain("b");
});
