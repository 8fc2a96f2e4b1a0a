import { describe, expect, test } from "vitest";
import { resources } from "../../src/kube/resource-types.ts";
import { outcomeOf } from "./jetjob/convergence.ts";
import { beforeIncident, incidentSpec, within } from "./jetjob/incident.ts";
import type { JobWorld, JobWorldOptions } from "./jetjob/job-world.ts";
import { perform, suspend, unsuspend, upgrade } from "./jetjob/user-actions.ts";
import { isArchivePod } from "./model/archive-pods.ts";
import { healNetwork, splitNetwork } from "./model/network-split.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { edit, isSteady, isStopped, restart } from "./user-actions.ts";

const seeds = Array.from({ length: isFullRun ? 8 : 1 }, (_, index) => firstSeed + index);

const jobOf = ({ base }: JobWorld) => base.engine.largest?.jobs.named("a");
const isSuspended = (world: JobWorld) => () => jobOf(world)?.status === "SUSPENDED";
const isReadyAt = (world: JobWorld, revision: number) => () =>
  world.jetJob("a")?.status?.revision === revision && outcomeOf(world.jetJob("a")) === "Ready";
const countEvents = ({ base }: JobWorld, name: string) => base.events.filter(({ reason }) => reason === name).length;

describe.each(seeds)("a backup whose pod is Pending (seed %i)", { timeout: testTimeoutMillis }, (seed) => {
  async function upgradeBehindBackup(): Promise<JobWorld> {
    const world = await beforeIncident({ seed });
    const { api, archivePods } = world.base;
    archivePods.isZoneDown = true;
    await within(world, 70, () =>
      api.list(resources.pods).some(({ status }) => (status?.phase ?? "Pending") === "Pending"),
    );
    perform(world, upgrade("a", "healthy"));
    return world;
  }

  test("gives way to an upgrade with a warning, and backups continue when the zone is back", async () => {
    const world = await upgradeBehindBackup();
    const { base } = world;
    const before = base.ledger?.archive?.nonce;
    await within(world, 180, () => base.ledger?.jobLock);
    // The garbage collector deletes the pod of the canceled backup a moment after its Job.
    const pods = () => base.api.list(resources.pods).filter(isArchivePod);
    await within(world, 5, () =>
      pods().every(({ status, metadata }) => status?.phase !== "Pending" || metadata.deletionTimestamp),
    );
    base.archivePods.isZoneDown = false;
    await within(world, 60, () => {
      // A backup that began now could lack the job, and would still become the newest one in a bucket.
      if (base.ledger?.jobLock) expect(base.archivePods.programs).toEqual([]);
      return isReadyAt(world, 2)();
    });
    expect(countEvents(world, "BackupFailed")).toBe(1);
    await within(world, 150, () => base.ledger?.archive?.nonce !== before);
  });

  test("is not given up if it only waits 90 seconds for a node", async () => {
    const world = await upgradeBehindBackup();
    const { base } = world;
    const before = base.ledger?.archive?.nonce;
    await base.timeline.advance(90_000);
    base.archivePods.isZoneDown = false;
    await within(world, 60, () => base.ledger?.jobLock);
    expect(base.ledger?.archive?.nonce).not.toBe(before);
  });
});

describe.each(seeds)("a backup whose node goes silent (seed %i)", { timeout: testTimeoutMillis }, (seed) => {
  async function upgradeBehindBackup(): Promise<JobWorld> {
    const world = await beforeIncident({ seed });
    await within(world, 70, () => world.base.archivePods.programs.length > 0);
    world.base.archivePods.loseNode();
    perform(world, upgrade("a", "healthy"));
    return world;
  }

  test("gives way to an upgrade, and backups continue when the node is back", async () => {
    const world = await upgradeBehindBackup();
    const { base } = world;
    const before = base.ledger?.archive?.nonce;
    await within(world, 240, isReadyAt(world, 2));
    expect(countEvents(world, "BackupFailed")).toBe(1);
    base.archivePods.nodesBack();
    await within(world, 150, () => base.ledger?.archive?.nonce !== before);
  });

  test("is not given up if the node returns after 90 seconds", async () => {
    const world = await upgradeBehindBackup();
    await world.base.timeline.advance(90_000);
    expect(world.base.ledger?.jobLock).toBeUndefined();
    world.base.archivePods.nodesBack();
    await within(world, 240, isReadyAt(world, 2));
    expect(world.base.trace.join("\n")).not.toContain("canceling backup");
  });
});

describe.each(seeds)("a member in a crash loop (seed %i)", { timeout: testTimeoutMillis }, (seed) => {
  const beforeJoining = { pod: `${clusterName}-2`, runMillis: 5_000, joins: false };
  const afterJoining = { pod: `${clusterName}-2`, runMillis: 20_000, joins: true };

  function beginLoop({ base }: JobWorld, loop = beforeJoining): void {
    base.kubelet.crashLoop = loop;
    base.engine.crash(base.engine.joined.find(({ pod }) => pod === loop.pod)!);
  }

  test.each([beforeJoining, afterJoining])("lets the job be suspended and a fix be deployed: %j", async (loop) => {
    const world = await beforeIncident({ seed });
    beginLoop(world, loop);
    perform(world, suspend("a"));
    await within(world, 60, isSuspended(world));
    perform(world, upgrade("a", "healthy"));
    perform(world, unsuspend("a"));
    await within(world, 400, isReadyAt(world, 2));
  });

  test("lets the job be suspended during a rolling update, which leaves it suspended", async () => {
    const world = await beforeIncident({ seed });
    const { base } = world;
    base.kubelet.crashLoop = beforeJoining;
    restart().act(base);
    await base.timeline.advance(180_000);
    perform(world, suspend("a"));
    await within(world, 60, isSuspended(world));
    base.kubelet.crashLoop = undefined;
    await within(world, 600, () => base.ledger?.lastOperation?.kind === "Roll");
    expect(jobOf(world)?.status).toBe("SUSPENDED");
  });

  test("does not interrupt a rolling update that has suspended the jobs", async () => {
    const jobs = { allowJetJobs: true, duringDisruption: "Suspend" } as const;
    const world = await beforeIncident({ seed, spec: { ...incidentSpec, jobs } });
    const { base } = world;
    base.kubelet.crashLoop = beforeJoining;
    restart().act(base);
    const end = base.timeline.now + 300_000;
    await within(world, 301, () => base.timeline.now >= end);
    expect([base.ledger?.changing?.rollout, jobOf(world)?.status]).toEqual([true, "SUSPENDED"]);
  });

  test("lets a fix be deployed during a rolling update, which continues when the member starts again", async () => {
    const world = await beforeIncident({ seed });
    const { base } = world;
    base.kubelet.crashLoop = beforeJoining;
    restart().act(base);
    await base.timeline.advance(180_000);
    perform(world, upgrade("a", "healthy"));
    await within(world, 240, isReadyAt(world, 2));
    base.kubelet.crashLoop = undefined;
    // If the member was the last to be replaced, the interrupted update has nothing left to do.
    await within(world, 900, () => isSteady(base) && base.cluster?.status?.updatedMembers === 3);
    expect(base.ledger?.lastOperation?.kind).toBe("Roll");
  });

  test("rolls back a revision that is suspended while it is being verified", async () => {
    const world = await beforeIncident({ seed });
    perform(world, upgrade("a", "slow"));
    await within(world, 120, () => world.jetJob("a")?.status?.rollout?.step === "Verifying");
    jobOf(world)!.isBetweenSnapshots = true;
    beginLoop(world);
    perform(world, suspend("a"));
    await within(world, 60, isSuspended(world));
    expect(jobOf(world)?.snapshot).toBeUndefined();
    await within(world, 400, () => outcomeOf(world.jetJob("a")) === "Suspended");
    expect(world.jetJob("a")?.status?.revision).toBe(1);
    expect(countEvents(world, "Stable")).toBe(1);
    perform(world, upgrade("a", "healthy"));
    perform(world, unsuspend("a"));
    await within(world, 400, isReadyAt(world, 3));
  });

  test("does not interrupt an upgrade with a long attempt to start", async () => {
    const world = await beforeIncident({ seed });
    const { base } = world;
    beginLoop(world);
    await base.timeline.advance(100_000);
    base.kubelet.crashLoop = { ...beforeJoining, runMillis: 600_000 };
    world.helperEnvironment.startMillis = 30_000;
    perform(world, upgrade("a", "healthy"));
    await within(world, 120, () => base.ledger?.jobLock);
    await within(world, 90, isReadyAt(world, 2));
    expect(JSON.stringify(base.pods.at(-1)?.status)).toContain("running");
  });
});

describe.each(seeds)("a suspension in a split (seed %i)", { timeout: testTimeoutMillis }, (seed) => {
  function split({ base: { engine } }: JobWorld, sides: readonly (readonly number[])[]): void {
    splitNetwork(
      engine,
      sides.map((side) => side.map((index) => engine.joined[index]!.address)),
    );
  }

  test("keeps the results exact, and nothing is deployed until the sides have merged", async () => {
    const world = await beforeIncident({ seed });
    split(world, [[0], [1, 2]]);
    await world.base.timeline.advance(20_000);
    perform(world, suspend("a"));
    await within(world, 60, isSuspended(world));
    perform(world, upgrade("a", "healthy"));
    perform(world, unsuspend("a"));
    await world.base.timeline.advance(150_000);
    expect(jobOf(world)?.status).toBe("SUSPENDED");
    healNetwork(world.base.engine);
    await within(world, 600, isReadyAt(world, 2));
  });

  test("is not reported as complete for a job that may also run on the other side", async () => {
    const world = await beforeIncident({ seed }, { config: { splitBrainProtection: false } });
    split(world, [[0], [1, 2]]);
    await world.base.timeline.advance(20_000);
    perform(world, suspend("a"));
    await within(world, 60, () => world.jetJob("a")?.status?.jobStatus === "SUSPENDED");
    expect(world.jetJob("a")?.status?.blockedBy).toMatchObject([{ check: "ClusterUnavailable" }]);
  });

  test.each(["Suspend", "SuspendForcefully"] as const)(
    "is detected if a mutant sends %s without a majority",
    async (kind) => {
      const planJob: JobWorldOptions["planJob"] = (plan) => (seen) =>
        seen.jetJob.spec.suspend && seen.engine.known
          ? { kind: "effect", effect: { kind, jobId: seen.engine.jobs[0]!.id }, message: "suspending" }
          : plan(seen);
      const world = await beforeIncident({ seed, planJob, only: "oneView" });
      // The jobs of a minority are listed only while the cluster is changing.
      restart().act(world.base);
      await within(world, 60, () => world.base.ledger?.changing);
      split(world, [[0], [1], [2]]);
      await world.base.timeline.advance(40_000);
      perform(world, suspend("a"));
      await expect(within(world, 30, () => false)).rejects.toThrow(/^oneView/);
    },
  );
});

describe.each(seeds)("a snapshot copy without a report (seed %i)", { timeout: testTimeoutMillis }, (seed) => {
  test("is repeated at once after the cluster was saved and started", async () => {
    const world = await beforeIncident({ seed });
    const { base } = world;
    perform(world, upgrade("a", "healthy"));
    await within(world, 120, isSuspended(world));
    edit({ suspend: true }).act(base);
    for (const { metadata } of base.pods) base.api.delete("person", resources.pods, metadata.name);
    await within(world, 300, () => isStopped(base));
    edit({ suspend: false }).act(base);
    await within(world, 300, () => base.ledger?.lastOperation?.kind === "Start");
    await within(world, 45, () => jobOf(world)?.status === "RUNNING");
    await within(world, 60, isReadyAt(world, 2));
    expect(countEvents(world, "CopyFailed")).toBe(0);
  });

  test("backs off and resumes the job if every report is lost", async () => {
    const planJob: JobWorldOptions["planJob"] =
      (plan) =>
      ({ engine, ...rest }) =>
        plan({
          ...rest,
          engine: engine.known && engine.copy?.kind === "Copied" ? { ...engine, copy: undefined } : engine,
        });
    const world = await beforeIncident({ seed, planJob });
    perform(world, upgrade("a", "healthy"));
    await within(world, 120, () => countEvents(world, "CopyFailed") > 0 && jobOf(world)?.status === "RUNNING");
  });
});
