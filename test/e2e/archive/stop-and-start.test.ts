import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { naming } from "../../naming.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type CountingJob, startCountingJob, waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { importEngineImage, newestEngine, testedEngines } from "../support/members/engines.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Tests the guarantee of Archive mode on the open-source engine. After a full stop that removes every member, jobs
 * resume where they stopped without being resubmitted, even at a different cluster size.
 */
const namespace = "jet-e2e-archive";
const client = { "jet-e2e/client": "yes" };
const keys = 10;

let operator: Release;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "archive", watches: [namespace] });
});
afterAll(async () => {
  await operator?.end();
});

describe.each(testedEngines)("an archive of %s", (version) => {
  let cluster: TestedCluster;
  let reader: EngineClient | undefined;
  let progress: JobProgress;
  let failed = false;

  /** Settings that all members must share. Changing them restarts the whole cluster. */
  let shared: JetClusterSpecInput = {};
  let clusterName = "ledger";
  const spec = (replicas: number, suspend: boolean): JetClusterSpecInput => ({
    replicas,
    suspend,
    version,
    ...shared,
    ...archiveModeSpec(client),
  });
  const address = `ledger.${namespace}.svc.cluster.local:5701`;
  const target = { namespace, version, clusterName, address, labels: client };

  async function connectReader(): Promise<EngineClient> {
    reader = await nextReader(reader, { namespace, labels: client, engine: { address, clusterName } });
    return reader;
  }

  async function expectJobProgress(): Promise<void> {
    progress = await waitForProgressSince(await connectReader(), progress);
  }

  async function expectStopped(): Promise<void> {
    const { status } = await cluster.waitFor("stopped", (now) => condition(now, "Suspended")?.status === "True");
    expect(status?.archive).toMatchObject({ jobs: 2, version });
    expect(await cluster.pods()).toEqual([]);
  }

  beforeAll(async () => {
    await importEngineImage(version);
    cluster = await cleanCluster(namespace, "ledger");
  });
  afterEach(({ task }) => {
    failed ||= task.result?.state === "fail";
  });
  afterAll(async () => {
    if (failed) await printState(cluster, operator);
    await reader?.stop();
    await removeWithVolumes(cluster);
  });

  test("runs a job whose state exists only in its snapshots, and a protected job", async () => {
    await cluster.apply(spec(3, false));
    await cluster.ready(3);
    expect(condition(await cluster.read(), "LosslessReady")).toMatchObject({ status: "True", reason: "ArchiveVolume" });
    await submitSampleJob(clusterHost, target, { name: "counter", keys, snapshotMillis: 1_000 });
    await submitSampleJob(clusterHost, target, { name: "guarded", map: "guarded", keys, protected: true });
    progress = await waitForCount(await connectReader(), { count: 200, keys, timeoutMillis: 120_000 });
  });

  test("stops all members and leaves a verified archive", async () => {
    await cluster.apply(spec(3, true));
    await expectStopped();
  });

  test("resumes on five members with every update of the job's state applied exactly once", async () => {
    // An existing archive is restored even if Archive mode is now disabled, so the NetworkPolicy must still admit the
    // restore pod.
    await cluster.apply({ ...spec(5, false), losslessRestart: { mode: "Disabled" } });
    const { status } = await cluster.ready(5);
    expect(status?.jobs?.map((job) => job.status)).toEqual(["RUNNING", "RUNNING"]);
    // With the quorum of three members, both sides of a 3 | 2 split would run the job.
    expect(status?.jobs?.find(({ name }) => name === "guarded")?.quorum).toBe(3);
    await expectJobProgress();
  });

  test("refuses to start with fewer members than a protected job needs, and resumes with three", async () => {
    await cluster.apply(spec(5, true));
    await expectStopped();
    await cluster.apply(spec(1, false));
    const blocked = await cluster.waitFor("the rejection", ({ status }) =>
      (status?.blockedBy ?? []).some(({ check }) => check === "TooFewForJobs"),
    );
    expect(blocked.status?.blockedBy?.[0]?.remedy).toMatch(/spec\.replicas\b\D+3\b/);
    await cluster.apply(spec(3, false));
    await cluster.ready(3);
    await expectJobProgress();
  });

  // The API accepts no 4.x version other than 4.5.
  const otherMinor = { "5.7.0": "5.6.0", "5.5.0": "5.7.0", "4.5.4": undefined }[version];
  if (otherMinor !== undefined) {
    test("refuses to restart with another minor version, which could not resume the jobs", async () => {
      await cluster.apply({ ...spec(3, false), version: otherMinor });
      const refused = await cluster.waitFor("the rejection", ({ status }) =>
        (status?.blockedBy ?? []).some(({ check }) => check === "MinorVersionChanged"),
      );
      expect(refused.status?.blockedBy?.[0]?.remedy).toEqual(naming("spec.version", version));
      await cluster.apply(spec(3, false));
      await cluster.ready(3);
    });
  }

  test("refuses a setting that makes the state unreadable, and restarts all members together for a setting that they must share", async () => {
    const pods = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid);
    const withKey = (key: string) => ({
      ...spec(3, false),
      config: { hazelcast: { serialization: { [key]: true } } },
    });
    const before = await pods();
    await cluster.apply(withKey("enable-compression"));
    const refused = await cluster.waitFor("the rejection", ({ status }) =>
      (status?.blockedBy ?? []).some(({ check }) => check === "ConfigurationLosesState"),
    );
    expect(refused.status?.blockedBy?.[0]?.observed).toContain("config.hazelcast.serialization.enable-compression");
    expect(await pods()).toEqual(before);
    await cluster.apply(withKey("enable-shared-object"));
    await cluster.waitFor("the stop", ({ status }) => status?.operation?.kind === "Stop");
    await cluster.ready(3);
    expect((await pods()).filter((uid) => before.includes(uid))).toEqual([]);
    await expectJobProgress();
  });

  test("reports the engine's error for a rejected setting, and loses nothing when the setting is reverted", async () => {
    const factories = [{ "factory-id": 7, "class-name": "no.such.Factory" }];
    const config = { hazelcast: { serialization: { "data-serializable-factories": factories } } };
    await cluster.apply({ ...spec(3, false), config });
    await cluster.waitFor("the engine's error message in the status", ({ status }) =>
      (status?.blockedBy ?? []).some(({ observed }) => observed.includes("no.such.Factory")),
    );
    await cluster.apply(spec(3, false));
    await cluster.ready(3);
    await expectJobProgress();
  });

  test("restarts with a new cluster name, backup count and partition count without requiring an acceptance", async () => {
    clusterName = "renamed";
    shared = { clusterName, backupCount: 2, config: { properties: { "hazelcast.partition.count": "31" } } };
    const pods = (await cluster.pods()).map(({ metadata }) => metadata.uid);
    await cluster.apply(spec(3, false));
    await cluster.ready(3);
    const now = (await cluster.pods()).map(({ metadata }) => metadata.uid);
    expect(now.filter((uid) => pods.includes(uid))).toEqual([]);
    await expectJobProgress();
  });

  test("restores the jobs of a JetCluster that is deleted and recreated", async () => {
    await cluster.remove();
    await cluster.apply(spec(3, false));
    await cluster.ready(3);
    await expectJobProgress();
  });
});

test("replaces a single member through an archive, because a rolling update is not possible", {
  timeout: 900_000,
}, async () => {
  const version = newestEngine;
  await importEngineImage(version);
  const solo = testedCluster(namespace, "solo");
  await solo.remove();
  const address = `solo.${namespace}.svc.cluster.local:5701`;
  const labels = client;
  const spec = (heapPercent: number): JetClusterSpecInput => ({
    replicas: 1,
    version,
    jvm: { heapPercent },
    ...archiveModeSpec(labels),
  });
  let job: CountingJob | undefined;
  try {
    await solo.apply(spec(60));
    await solo.ready(1);
    job = await startCountingJob({ namespace, version, clusterName: "solo", address, labels }, { name: "alone" });
    const [before] = await solo.pods();
    await solo.apply(spec(55));
    await solo.ready(1);
    expect((await solo.pods())[0]?.metadata.uid).not.toBe(before?.metadata.uid);
    expect((await solo.read()).status?.archive).toMatchObject({ generation: 1, jobs: 1 });
    await job.expectProgress();
  } finally {
    await job?.stop();
    await solo.remove();
    await solo.kubectl("delete", "persistentvolumeclaims", "solo-archive", "--ignore-not-found");
  }
});
