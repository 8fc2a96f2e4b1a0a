import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { up } from "../../cluster/cluster.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import { importEngineImage } from "../support/members/engines.ts";
import { type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";
import { helmIn, switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

/**
 * Runs `helm upgrade` from the first release and `helm rollback` to it in the middle of every operation. It uses one
 * cluster with one job that checks every update.
 */
const firstRelease = "f63df2d";
const name = "releases";
const namespace = "jet-e2e-releases";
const clients = { "jet-e2e/client": "yes" };
const version = "5.7.0";

const spec = (more: JetClusterSpecInput): JetClusterSpecInput => ({
  version,
  replicas: 3,
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
  losslessRestart: { mode: "Archive", archive: { storage: { size: "1Gi" } } },
  persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
  network: { clients: [{ podSelector: { matchLabels: clients } }] },
  ...more,
});

let operator: Release | undefined;
let cluster: TestedCluster;
let job: CountingJob | undefined;
let failed = false;

const installation = { name, namespace: `${name}-system`, watches: namespace };
const upgrade = () => switchToCurrent(installation);
const rollback = () => helmIn(installation, "rollback", name);

beforeAll(async () => {
  await up({}, console.log);
  await importEngineImage(version);
  operator = await installOperator({ name, watches: [namespace] });
  await switchToRelease(installation, firstRelease);
  cluster = testedCluster(namespace, "orders");
  await cluster.apply(spec({}));
  await cluster.ready(3);
  const address = `orders.${namespace}.svc.cluster.local:5701`;
  const target = { namespace, version, clusterName: "orders", address, labels: clients } as const;
  job = await startCountingJob(target, { name: "counter" });
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) console.error((await operator?.log())?.split("\n").slice(-60).join("\n"));
  await job?.stop();
  await operator?.end();
});

const labelled = (release: string) => ({ podMetadata: { labels: { "jet-e2e/release": release } } });
const running = (members: number) => async () => {
  await cluster.ready(members);
  await job?.expectProgress();
};
const stopped = () =>
  cluster.waitFor("the stop to end", ({ status }) => status?.replicas === 0 && status.operation === undefined);

/** Each operation appears twice, so that it is interrupted once by the upgrade and once by the rollback. */
const operations: readonly [string, JetClusterSpecInput, () => Promise<unknown>][] = [
  ["Grow", { replicas: 5 }, running(5)],
  ["Shrink", { replicas: 3 }, running(3)],
  ["Roll", labelled("1"), running(3)],
  ["Stop", { ...labelled("1"), suspend: true }, stopped],
  ["Start", labelled("1"), running(3)],
  ["Grow", { ...labelled("1"), replicas: 5 }, running(5)],
  ["Shrink", { ...labelled("1"), replicas: 3 }, running(3)],
  ["Roll", labelled("2"), running(3)],
  ["Stop", { ...labelled("2"), suspend: true }, stopped],
  ["Start", labelled("2"), running(3)],
];

test.each(operations.map(([kind, edit, done], index) => ({ kind, edit, done, index, isUpgrade: index % 2 === 0 })))(
  "$index: $kind completes when the operator release changes midway (upgrade: $isUpgrade)",
  async ({ kind, edit, done, isUpgrade }) => {
    await cluster.apply(spec(edit));
    await cluster.waitFor(`operation ${kind}`, ({ status }) => status?.operation?.kind === kind);
    await (isUpgrade ? upgrade() : rollback());
    await done();
    const { status } = await cluster.read();
    expect(status?.lastOperation).toMatchObject({ kind, result: "Succeeded" });
  },
);
