import { afterEach, beforeEach, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { up } from "../../cluster/cluster.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import { importEngineImage } from "../support/members/engines.ts";
import { type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

/** Runs `helm upgrade` from the first release in the middle of each operation, on a cluster whose job checks every update. */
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

const installation = { name, namespace: `${name}-system`, watches: namespace };

// The first release refuses a ledger of this one, so each operation needs a new cluster.
beforeEach(async () => {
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
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") console.error((await operator?.log())?.split("\n").slice(-60).join("\n"));
  await job?.stop();
  await operator?.end();
});

const running = (members: number) => async () => {
  await cluster.ready(members);
  await job?.expectProgress();
};
const stopped = () =>
  cluster.waitFor("the stop to end", ({ status }) => status?.replicas === 0 && status.operation === undefined);

const labelled = { podMetadata: { labels: { "jet-e2e/changed": "yes" } } };

test.each<{
  kind: string;
  before?: [JetClusterSpecInput, () => Promise<unknown>];
  edit: JetClusterSpecInput;
  done: () => Promise<unknown>;
}>([
  { kind: "Grow", edit: { replicas: 5 }, done: running(5) },
  { kind: "Shrink", before: [{ replicas: 5 }, running(5)], edit: {}, done: running(3) },
  { kind: "Roll", edit: labelled, done: running(3) },
  { kind: "Stop", edit: { suspend: true }, done: stopped },
  { kind: "Start", before: [{ suspend: true }, stopped], edit: {}, done: running(3) },
])("$kind completes when the operator is upgraded midway", async ({ kind, before, edit, done }) => {
  if (before) await cluster.apply(spec(before[0])).then(before[1]);
  await cluster.apply(spec(edit));
  await cluster.waitFor(`operation ${kind}`, ({ status }) => status?.operation?.kind === kind);
  await switchToCurrent(installation);
  await done();
  expect((await cluster.read()).status?.lastOperation).toMatchObject({ kind, result: "Succeeded" });
});
