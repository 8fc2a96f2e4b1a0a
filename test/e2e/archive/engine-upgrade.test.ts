import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { naming } from "../../naming.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import {
  type JobProgress,
  type JobTarget,
  submitSampleJob,
  submitWithStatusCommand,
  waitForCount,
} from "../support/jobs/sample-job.ts";
import { importEngineImage } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Tests an upgrade to another minor version of the open-source engine. Maps are restored, and each job resumes from its
 * state when the user resubmits it.
 */
const namespace = "jet-e2e-upgrade";
const client = { "jet-e2e/client": "yes" };
const keys = 10;
const name = "ledger";
const address = `${name}.${namespace}.svc.cluster.local:5701`;
const jobTargetFor = (version: JobTarget["version"]) => ({
  namespace,
  version,
  clusterName: name,
  address,
  labels: client,
});
const job = { name: "counter", keys, snapshotMillis: 1_000 };
const prices = { entries: 500, length: 100 };

let operator: Release;
let cluster: TestedCluster;
let reader: EngineClient | undefined;
let progress: JobProgress;
let failed = false;

const spec = (version: string, more: JetClusterSpecInput = {}): JetClusterSpecInput => ({
  replicas: 3,
  version,
  ...archiveModeSpec(client),
  ...disposableSpec,
  ...more,
});
const connect = async () => {
  reader = await nextReader(reader, { namespace, labels: client, engine: { address, clusterName: name } });
  return reader;
};

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "upgrade", watches: [namespace] });
  await importEngineImage("5.7.0");
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) await printState(cluster, operator);
  await reader?.stop();
  await removeWithVolumes(cluster);
  await operator?.end();
});

/** Runs the acceptance command that the status offers for this version. Each edit needs its own acceptance. */
async function acceptUpgrade(to: string): Promise<void> {
  const findVersionBlocker = ({ status }: JetCluster) =>
    status?.blockedBy?.find(({ check, observed }) => check === "MinorVersionChanged" && observed.includes(to));
  const now = await cluster.waitFor(
    "the blocker that needs the user's acceptance",
    // The previous edit may have left the same blocker, whose command is no longer valid.
    (seen) => seen.status?.observedGeneration === seen.metadata.generation && findVersionBlocker(seen) !== undefined,
  );
  await cluster.kubectl(...(findVersionBlocker(now)?.command ?? "").split(" ").slice(1));
}

describe.each(["4.5.4", "5.5.0"] as const)("from %s", (old) => {
  beforeAll(async () => {
    await importEngineImage(old);
    cluster = await cleanCluster(namespace, name);
  });

  test("requires an acceptance for another minor version while there are jobs, and stops nothing in the meantime", async () => {
    await cluster.apply(spec(old));
    await cluster.ready(3);
    await submitSampleJob(clusterHost, jobTargetFor(old), job);
    progress = await waitForCount(await connect(), { count: 200, keys, timeoutMillis: 120_000 });
    await reader?.fill("prices", prices);
    const before = (await cluster.pods()).map(({ metadata }) => metadata.uid);
    await cluster.apply(spec("5.7.0"));
    const { status } = await cluster.waitFor("the blocker that needs the user's acceptance", (now) =>
      (now.status?.blockedBy ?? []).some(({ check }) => check === "MinorVersionChanged"),
    );
    const blocker = status?.blockedBy?.find(({ check }) => check === "MinorVersionChanged");
    expect(blocker?.remedy).toEqual(naming("counter", "spec.version", "submit-again"));
    expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).toEqual(before);
    progress = await waitForNewProgress(await connect(), progress);
  }, 900_000);

  test("restores the previous state when a version that does not start is reverted", async () => {
    // The image passes its check, but no node has room for the members.
    await cluster.apply(spec("5.7.0", { resources: { requests: { cpu: "1000" } } }));
    await acceptUpgrade("5.7.0");
    await cluster.waitFor("unschedulable pods", ({ status }) =>
      (status?.blockedBy ?? []).some(({ observed }) => observed.includes("Insufficient cpu")),
    );
    await cluster.apply(spec(old));
    const { status } = await cluster.ready(3);
    expect(status?.jobs).toMatchObject([{ name: "counter", status: "RUNNING" }]);
    progress = await waitForNewProgress(await connect(), progress);
  }, 900_000);

  test("restores the maps on the new version after the acceptance, and reports the job that must be resubmitted", async () => {
    await cluster.apply(spec("5.7.0"));
    await acceptUpgrade("5.7.0");
    await cluster.waitFor("the stop", ({ status }) => status?.operation?.kind === "Stop");
    await cluster.ready(3);
    const now = await cluster.waitFor(
      "the jobs to submit",
      (seen) => condition(seen, "JobsHealthy")?.reason === "JobsToSubmit",
    );
    expect(now.status?.version).toBe("5.7.0");
    expect(condition(now, "JobsHealthy")?.message).toEqual(naming("counter", "submit -s"));
    // The job's output was restored, but the job is not running.
    const kept = await waitForCount(await connect(), { count: progress.count, keys, timeoutMillis: 60_000 });
    expect(kept).toMatchObject({ origin: progress.origin, bad: 0 });
    expect(await reader?.differing("prices", prices)).toBe(0);
  }, 900_000);

  test("resumes the resubmitted job with no update lost or repeated, and clears the list of jobs to submit", async () => {
    const { jobsToSubmit = [] } = (await cluster.read()).status ?? {};
    expect(jobsToSubmit).toMatchObject([{ name: "counter", snapshot: "counter" }]);
    await submitWithStatusCommand(clusterHost, jobTargetFor("5.7.0"), jobsToSubmit[0]?.command ?? "", job);
    progress = await waitForNewProgress(await connect(), progress);
    const { status } = await cluster.waitFor("healthy jobs", (now) => condition(now, "JobsHealthy")?.status === "True");
    expect(status).not.toHaveProperty("jobsToSubmit");
  }, 900_000);
});
