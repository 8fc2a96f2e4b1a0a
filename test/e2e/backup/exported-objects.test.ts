/** The namespace is lost, and its objects are created again from an older export, as Velero does. */
import { expect, onTestFailed, onTestFinished, test } from "vitest";
import type { KubeObject } from "../../../src/kube/resource-types.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { naming } from "../../naming.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket } from "../support/archive/bucket.ts";
import { backUp } from "../support/archive/total-loss.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const namespace = "jet-e2e-exported-objects";
const stock = { entries: 300, length: 100 };

/** The object gets a new UID, and has neither an owner nor a status. A PVC gets an empty volume. */
function forImport({ apiVersion, kind, metadata, spec }: KubeObject & { spec: object }) {
  const annotations = Object.fromEntries(
    Object.entries(metadata.annotations ?? {}).filter(([key]) => key.startsWith("jet-operator.io/")),
  );
  const { name, labels } = metadata;
  return {
    apiVersion,
    kind,
    metadata: { name, namespace, labels, annotations },
    spec: { ...spec, volumeName: undefined },
  };
}

test("an automatic restore uses the bucket's newest backup, which the exported objects do not know", async () => {
  const operator = await operatorFor(namespace, { name: "exported-objects", version: newestEngine });
  onTestFinished(() => operator.end());
  const cluster = await cleanCluster(namespace, "orders");
  onTestFailed(() => printState(cluster, operator));
  await using bucket = await startBucket();
  await createSecrets(cluster);
  const backup = { to: { s3: bucket.s3() }, autoRestore: { maxAgeSeconds: 3_600 } };
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, 1), backup, deletion: { graceful: false } });
  await cluster.ready(1);
  const writer = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  await writer.fill("stock", { ...stock, entries: 100 });
  await backUp(cluster);
  const exported = JSON.parse(await cluster.kubectl("get", "pvc,statefulset,jetcluster", "-o=json"));
  await writer.fill("stock", stock);
  const newest = (await backUp(cluster))?.archive;

  await cleanCluster(namespace, "orders");
  const input = JSON.stringify({ ...exported, items: exported.items.map(forImport) });
  await clusterHost.kubectl(["create", "-f", "-"], { input });

  const { status } = await cluster.waitFor("the restore", (now) => now.status?.lastRestore !== undefined);
  expect(status?.lastRestore).toMatchObject({ from: "backup-2", stateAt: newest?.copiedSince, automatic: true });
  await cluster.ready(1);
  const reader = await nextReader(writer, connectionTarget(cluster, newestEngine));
  expect(await reader.size("stock")).toBe(stock.entries);
  expect(await reader.differing("stock", stock)).toBe(0);
});

test("after a restore of etcd, a stopped cluster asks before it starts from an older archive", async () => {
  const operator = await operatorFor(namespace, { name: "exported-objects", version: newestEngine });
  onTestFinished(() => operator.end());
  const cluster = await cleanCluster(namespace, "orders");
  onTestFailed(() => printState(cluster, operator));
  const plugin = (...args: readonly string[]) => runPlugin(namespace, ...args);
  const scaleOperator = (replicas: number) =>
    clusterHost.kubectl(["scale", "deployment", "--all", `--replicas=${replicas}`, "-n", operator.namespace]);
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, 1), deletion: { graceful: false } });
  await cluster.ready(1);
  await plugin("stop", "orders", "--wait");
  const old = JSON.parse(await cluster.kubectl("get", "statefulset/orders", "pvc/orders-archive", "-o=json"));
  await plugin("start", "orders", "--wait");
  const writer = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  await writer.fill("stock", stock);
  await plugin("stop", "orders", "--wait");

  await scaleOperator(0);
  await clusterHost.kubectl(["wait", "pod", "--all", "--for=delete", "--timeout=60s", "-n", operator.namespace]);
  for (const { kind, metadata } of old.items) {
    const patch = [{ op: "replace", path: "/metadata/annotations", value: metadata.annotations }];
    await cluster.kubectl("patch", kind, metadata.name, "--type=json", `--patch=${JSON.stringify(patch)}`);
  }
  await scaleOperator(1);
  await plugin("start", "orders");
  const { status } = await cluster.waitFor(
    "the question",
    (now) => now.status?.blockedBy?.[0]?.check === "RestoreFailed",
  );
  expect(status?.blockedBy?.[0]).toMatchObject({
    observed: naming("NewerCopyExists", "archive-2"),
    remedy: naming("kubectl jet backup restore orders"),
  });

  await plugin("backup", "restore", "orders", "archive-2");
  await cluster.ready(1);
  expect(await (await nextReader(writer, connectionTarget(cluster, newestEngine))).differing("stock", stock)).toBe(0);
}, 900_000);
