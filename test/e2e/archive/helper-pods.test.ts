import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket } from "../support/archive/bucket.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/** The pods that save, restore, upload and download, each tested with a cluster of one member. */
const namespace = "jet-e2e-helper-pods";
const name = "orders";
const labels = { "jet-e2e/client": "yes" };
const oneMember: JetClusterSpecInput = { version: newestEngine, replicas: 1, ...archiveModeSpec(labels) };

let operator: Release;
let cluster: TestedCluster;

function connectClient() {
  const engine = { clusterName: name, address: `${name}.${namespace}.svc.cluster.local:5701` };
  return nextReader(undefined, { namespace, labels, engine });
}

async function writeEntry(): Promise<void> {
  const client = await connectClient();
  await client.set("orders", "order-1", "paid").finally(() => client.stop());
}

async function expectEntry(): Promise<void> {
  const client = await connectClient();
  const entries = await client.entries("orders").finally(() => client.stop());
  expect([...entries]).toEqual([["order-1", "paid"]]);
}

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "helper-pods", version: newestEngine });
  cluster = await cleanCluster(namespace, name);
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
  await removeWithVolumes(cluster);
});
afterAll(() => operator?.end());

test("a deletion keeps the state when all nodes are tainted and the toleration is in podTemplate", async () => {
  const key = "jet-e2e/dedicated";
  const pod = { tolerations: [{ key, operator: "Exists" }], securityContext: { runAsUser: 2000, fsGroup: 2000 } };
  const spec = { ...oneMember, podTemplate: { spec: pod } };
  await cluster.apply(spec);
  await cluster.ready(1);
  await writeEntry();
  try {
    await clusterHost.kubectl(["taint", "nodes", "--all", "--overwrite", `${key}=yes:NoSchedule`]);
    await cluster.remove();
    await cluster.apply({ ...spec, ...disposableSpec });
    await cluster.ready(1);
  } finally {
    await clusterHost.kubectl(["taint", "nodes", "--all", `${key}-`]);
  }
  await expectEntry();
}, 900_000);

test("one manifest waits for a forbidden bucket, starts empty the first time, and restores the second time", async () => {
  await using bucket = await startBucket();
  await createSecrets(cluster);
  const manifest = (secret: string): JetClusterSpecInput => ({
    ...oneMember,
    ...disposableSpec,
    backup: { to: { s3: bucket.s3(secret) } },
    restoreFrom: { s3: bucket.s3(secret), ifNoBackup: "StartEmpty" },
  });

  await cluster.apply(manifest("wrong"));
  await cluster.waitFor("the rejection", ({ status }) =>
    (status?.blockedBy ?? []).some(({ check }) => check === "RestoreFailed"),
  );
  expect(await cluster.pods()).toEqual([]);
  await removeWithVolumes(cluster);

  await cluster.apply(manifest("store"));
  await cluster.ready(1);
  await writeEntry();
  await cluster.kubectl("create", "job", "first", `--from=cronjob/${name}-backup`, "--warnings-as-errors");
  await cluster.waitFor(
    "the upload",
    (now) => now.status?.backupInBucket !== undefined && condition(now, "BackedUp")?.status === "True",
  );
  await removeWithVolumes(cluster);

  await cluster.apply(manifest("store"));
  await cluster.ready(1);
  await expectEntry();
}, 1_200_000);
