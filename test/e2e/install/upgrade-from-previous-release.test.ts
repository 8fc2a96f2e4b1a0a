import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import { connectionTarget, podUids, smallSpec } from "../support/jobs/job-cluster.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

/** An upgrade from a previous release restarts no member, and what that release saved can be restored. */
const previousReleases = ["835acd9c", "8b0364fd", "61ca38a5", "1f01791"];
const namespace = "jet-e2e-previous";
const installation = { name: "previous", watches: namespace };
const content = { entries: 1_000, length: 100 };
const spec = (more: JetClusterSpecInput = {}) => ({ ...smallSpec(newestEngine), replicas: 1, ...more });
const [running, stopped, recovered] = ["running", "stopped", "recovered"].map((name) =>
  testedCluster(namespace, name),
) as [TestedCluster, TestedCluster, TestedCluster];

let operator: Release;
let bucket: TestedBucket;
let client: EngineClient | undefined;
let progress: JobProgress;

async function connectTo(cluster: TestedCluster): Promise<EngineClient> {
  await cluster.ready(1);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  return client;
}

describe.each(previousReleases)("from %s", (previousRelease) => {
  beforeAll(async () => {
    operator = await operatorFor(namespace, { name: installation.name, version: newestEngine });
    await switchToRelease({ ...installation, namespace: operator.namespace }, previousRelease);
    bucket = await startBucket();
    await createSecrets(stopped);
    await running.apply(spec());
    const backup = { to: { s3: bucket.s3() } };
    await stopped.apply(spec({ backup }));
    const writer = await connectTo(stopped);
    await submitSampleJob(clusterHost, connectionTarget(stopped, newestEngine), {
      name: "count",
      keys: 10,
      snapshotMillis: 1_000,
    });
    await writer.fill("orders", content);
    await writer.holdEverything();
    progress = await waitForCount(writer, { count: 200, keys: 10, timeoutMillis: 120_000 });
    await stopped.kubectl("create", "job", "--from=cronjob/stopped-backup", "backup");
    await stopped.waitFor("the backup", ({ status }) => status?.backupInBucket !== undefined);
    await stopped.apply(spec({ backup, suspend: true }));
    await stopped.waitFor("the stop", ({ status }) => status?.replicas === 0 && !status.operation);
  });
  beforeEach(() => onTestFailed(() => printState(stopped, operator)));
  afterAll(async () => {
    await client?.stop();
    client = undefined;
    await bucket?.[Symbol.asyncDispose]();
    for (const cluster of [running, stopped, recovered]) await cluster.remove();
    await operator?.end();
  });

  test("the upgrade restarts no member, and reports the new pod template as pending", async () => {
    await running.ready(1);
    const before = await podUids(running);
    await switchToCurrent({ ...installation, namespace: operator.namespace });
    await running.waitFor("the pending template", ({ status }) => status?.pendingTemplate !== undefined);
    await running.ready(1);
    expect(await podUids(running)).toEqual(before);
  });

  test("a cluster that the previous release stopped starts from its archive, with the new pod template", async () => {
    await stopped.apply(spec());
    const reader = await connectTo(stopped);
    expect(await reader.differing("orders", content)).toBe(0);
    expect((await reader.everythingHeld()).contents.queue).toHaveLength(100);
    await waitForNewProgress(reader, progress);
    expect((await stopped.read()).status?.pendingTemplate).toBeUndefined();
    await stopped.remove();
  });

  test("a new cluster starts from the backup that the previous release uploaded", async () => {
    const s3 = { ...bucket.s3(), prefix: `${namespace}/stopped` };
    await recovered.apply(spec({ restoreFrom: { s3, suspendJobs: false } }));
    const reader = await connectTo(recovered);
    expect(await reader.differing("orders", content)).toBe(0);
    await waitForNewProgress(reader, progress);
  });

  test("the member that ran during the upgrade still has not restarted", async () => {
    const [pod] = await running.pods();
    expect(pod?.status.containerStatuses).toMatchObject([{ restartCount: 0 }]);
    expect((await running.read()).status?.lastOperation).toMatchObject({ kind: "Form" });
  });
});
