import { describe, expect, test, vi } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { JobControllerDependencies } from "../../../../../src/jetjob/controller/dependencies.ts";
import { createClusterJobLister } from "../../../../../src/jetjob/controller/observe/list-cluster-jobs.ts";
import { cluster } from "../../../cli/cluster-fixture.ts";

function setUp() {
  const job = { id: "job-1", name: "fraud", status: "RUNNING" };
  const world = { now: 0, job, members: ["a"], clusters: new Map([["orders", cluster("orders")]]) };
  const details = vi.fn(async () => known(new Map()));
  const list = async () => known({ clusterId: "c1", master: "a", members: world.members, jobs: [world.job] });
  const deps = {
    engine: { pooledJobs: { list, details } },
    caches: { jetClusters: { get: (_: string, name: string) => world.clusters.get(name) } },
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
  const listJobs = () => lister.list({ ...request, maxDetailsAgeMillis: 0 }, new AbortController().signal);
  return { world, reads, lister, listJobs };
}

describe("after an hour in which the cluster had no JetJob", () => {
  const hour = 3_600_000;
  type Setup = ReturnType<typeof setUp>;

  async function listAfterGap(before: (setup: Setup) => unknown, meanwhile: (setup: Setup) => unknown) {
    const setup = setUp();
    before(setup);
    await setup.listJobs();
    setup.lister.forget("shop/orders");
    meanwhile(setup);
    setup.world.now = hour;
    return await setup.listJobs();
  }
  const nothing = () => {};

  test("the same members count as settled, but the list of jobs has to be confirmed again", async () => {
    expect(await listAfterGap(nothing, nothing)).toMatchObject({ value: { stableSince: 0, isConfirmed: false } });
  });

  test("other members have to settle", async () => {
    const replace = ({ world }: Setup) => Object.assign(world, { members: ["b"] });
    expect(await listAfterGap(nothing, replace)).toMatchObject({ value: { stableSince: hour } });
  });

  test("members with volumes have to settle, because they keep their UUIDs in a restart", async () => {
    const persisting = cluster("orders", {}, { losslessRestart: { mode: "HotRestart" } });
    const persist = ({ world }: Setup) => world.clusters.set("orders", persisting);
    expect(await listAfterGap(persist, nothing)).toMatchObject({ value: { stableSince: hour } });
  });

  test("nothing is kept of a cluster that has been deleted", async () => {
    const remove = ({ world, lister }: Setup) => [world.clusters.clear(), lister.forget("shop/other")];
    expect(await listAfterGap(nothing, remove)).toMatchObject({ value: { stableSince: hour } });
  });
});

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
