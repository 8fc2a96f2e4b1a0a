import { afterAll, beforeAll, expect, test } from "vitest";
import type { BlockedBy, JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { run, until } from "../../cluster/run.ts";
import { importEngineImage } from "../support/members/engines.ts";
import {
  condition,
  disposableSpec,
  startMillis,
  type TestedCluster,
  testedCluster,
} from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Tests clusters that are blocked by an administrator's settings or by Kubernetes. The status reports the cause and a
 * remedy, and the cluster proceeds automatically once the cause is removed. Three clusters wait at the same time, each
 * for a different reason, and two of them share a namespace.
 */
const namespaces = { quota: "jet-e2e-quota", others: "jet-e2e-refused" };
const storageClass = "jet-e2e-missing";
const version = "5.7.0";
const resources = { requests: { cpu: "50m", memory: "200Mi" }, limits: { memory: "400Mi" } };
const single = { ...disposableSpec, replicas: 1, backupCount: 0, version, resources };

let operator: Release | undefined;
let image: string;
const overQuota = testedCluster(namespaces.quota, "crowded");
const unschedulable = testedCluster(namespaces.others, "homeless");
const withoutVolume = testedCluster(namespaces.others, "diskless");

beforeAll(async () => {
  await up({}, console.log);
  image = await importEngineImage(version);
  operator = await installOperator({ name: "refused", watches: Object.values(namespaces) });
  for (const cluster of [overQuota, unschedulable, withoutVolume]) await cluster.remove();
  await removeVolume();
  await setQuota({ services: "1", pods: "1" });
  await overQuota.apply({ ...disposableSpec, replicas: 3, version, resources });
  await unschedulable.apply({ ...single, resources: { requests: { memory: "900Gi" }, limits: { memory: "900Gi" } } });
  await withoutVolume.apply(await specWithMissingStorageClass());
});
afterAll(async () => {
  await overQuota.kubectl("delete", "resourcequota", "few", "--ignore-not-found");
  for (const cluster of [overQuota, unschedulable, withoutVolume]) await cluster.remove();
  await operator?.end();
  await removeVolume();
});

async function setQuota(hard: Readonly<Record<string, string>>): Promise<void> {
  const body = { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "few" }, spec: { hard } };
  const input = JSON.stringify(body);
  await clusterHost.kubectl(["apply", "-n", namespaces.quota, "-f", "-"], { input });
}

async function specWithMissingStorageClass(): Promise<JetClusterSpecInput> {
  await withoutVolume.kubectl("delete", "secret", "license", "--ignore-not-found");
  await withoutVolume.kubectl("create", "secret", "generic", "license", "--from-literal=key=none");
  return {
    ...single,
    image: { repository: image.replace(/:[^:/]*$/, "") },
    licenseKeySecretRef: { name: "license", key: "key" },
    losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "1Gi", storageClassName: storageClass } } },
    deletion: { graceful: true, timeoutSeconds: 20 },
  };
}

/** Creates a PersistentVolume manually, as an administrator without a provisioner would. */
async function makeVolume(): Promise<void> {
  const path = `/var/lib/kubelet/${storageClass}`;
  await run(clusterHost.enter(["/bin/mkdir", "-p", path]));
  const onTheNode = [{ key: "kubernetes.io/hostname", operator: "In", values: [nodePlans[0].name] }];
  const body = {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: storageClass },
    spec: {
      storageClassName: storageClass,
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      persistentVolumeReclaimPolicy: "Retain",
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: onTheNode }] } },
    },
  };
  await clusterHost.kubectl(["create", "-f", "-"], { input: JSON.stringify(body) });
}

async function removeVolume(): Promise<void> {
  await withoutVolume.kubectl("delete", "pvc", "data-diskless-0", "--ignore-not-found");
  await clusterHost.kubectl(["delete", "pv", storageClass, "--ignore-not-found"]);
}

const findBlocker = ({ status }: JetCluster, check: string, pattern: RegExp): BlockedBy | undefined =>
  status?.blockedBy?.find((blocker) => blocker.check === check && pattern.test(blocker.observed));

/** Waits until `status.blockedBy` has a matching entry, and returns the entry. */
async function waitForBlocker(cluster: TestedCluster, check: string, pattern: RegExp): Promise<BlockedBy> {
  const seen = await cluster.waitFor(
    `${check} with ${pattern}`,
    (now) => findBlocker(now, check, pattern) !== undefined,
    180_000,
  );
  return findBlocker(seen, check, pattern)!;
}

test("reports a child object that a quota rejects, and creates no pod without it", async () => {
  const blocker = await waitForBlocker(overQuota, "ChildRefused", /Service\/crowded\S*: .*exceeded quota: few/);
  expect(blocker.remedy).toContain("ResourceQuota");
  const now = await overQuota.read();
  expect(condition(now, "Ready")).toMatchObject({ status: "False", reason: "ChildRefused" });
  expect(condition(now, "Stalled")).toMatchObject({ status: "True", reason: "ChildRefused" });
  expect(await overQuota.kubectl("get", "statefulsets,pods", "-o", "name")).toBe("");
  await setQuota({ services: "5", pods: "1" });
});

test("reports the scheduler's message for each reason that makes a pod unschedulable", async () => {
  const memoryBlocker = await waitForBlocker(
    unschedulable,
    "PodsNotReady",
    /homeless-0: Unschedulable: .*Insufficient memory/,
  );
  expect(memoryBlocker.remedy).toContain("spec.resources");
  await unschedulable.apply({ ...single, scheduling: { nodeSelector: { "jet-e2e/none": "yes" } } });
  const label = await waitForBlocker(
    unschedulable,
    "PodsNotReady",
    /homeless-0: Unschedulable: .*node affinity\/selector/,
  );
  expect(label.remedy).toContain("spec.scheduling");
});

test("reports an OOM-killed member with its memory limit instead of waiting silently", async () => {
  await unschedulable.apply({
    ...single,
    resources: { requests: { cpu: "50m", memory: "50Mi" }, limits: { memory: "90Mi" } },
  });
  const blocker = await waitForBlocker(unschedulable, "PodsNotReady", /homeless-0: .*90Mi.*OOMKilled/);
  expect(blocker.remedy).toContain("spec.resources.limits.memory");
});

const eviction = { "eviction-policy": "LRU", "max-size-policy": "PER_NODEE" };
test.each<[string, JetClusterSpecInput, RegExp]>([
  ["Java", { jvm: { options: ["-XX:NoSuchOption=1"] } }, /: Unrecognized VM option 'NoSuchOption=1'/],
  [
    "the engine",
    { config: { hazelcast: { map: { stock: { eviction } } } } },
    /: PER_NODEE is not a valid enum value; .*map\/stock\/eviction\/max-size-policy/,
  ],
])("reports the original error for a setting that %s rejects", async (_, setting, words) => {
  await unschedulable.apply({ ...single, ...setting });
  const blocker = await waitForBlocker(unschedulable, "PodsNotReady", words);
  expect(blocker.observed).toMatch(/homeless-0: .*\b\d: /);
  expect(blocker.remedy).toContain("spec.config");
  expect(blocker.command).toBe(`kubectl edit jetcluster -n ${namespaces.others} homeless`);
});

test("stops reporting the setting once it is corrected", async () => {
  await unschedulable.apply(single);
  await unschedulable.waitFor("other pods", (now) => !findBlocker(now, "PodsNotReady", /NoSuchOption|PER_NODEE/));
});

test("reports why a PVC does not bind, and proceeds once a volume exists", async () => {
  const blocker = await waitForBlocker(
    withoutVolume,
    "PodsNotReady",
    new RegExp(`data-diskless-0\\b.*: .*${storageClass}.* not found`),
  );
  expect(blocker.observed).toMatch(/diskless-0: Unschedulable/);
  expect(blocker.remedy).toContain("storage class");
  await makeVolume();
  const bound = async () => {
    const phase = await withoutVolume.kubectl("get", "pvc", "data-diskless-0", "-o", "jsonpath={.status.phase}");
    return phase === "Bound" ? true : undefined;
  };
  await until("the PVC to be bound", bound, { timeoutMillis: 180_000, everyMillis: 1_000 });
  await withoutVolume.waitFor(
    "the volume's blocker to clear",
    (now) => !findBlocker(now, "PodsNotReady", /data-diskless-0|Unschedulable/),
  );
});

test("reports pods that a quota rejects, and forms the cluster once the quota is raised", async () => {
  const blocker = await waitForBlocker(overQuota, "PodsNotReady", /crowded-[0-2]: FailedCreate: .*exceeded quota: few/);
  expect(blocker.remedy).toMatch(/ResourceQuota/);
  expect((await overQuota.pods()).length).toBe(1);
  await setQuota({ services: "5", pods: "5" });
  // After so many rejections, Kubernetes backs off for minutes unless the StatefulSet changes.
  await overQuota.kubectl("annotate", "statefulset", "crowded", "jet-e2e/room=yes");
  const { status } = await overQuota.ready(3, startMillis);
  expect(status?.blockedBy).toBeUndefined();
});

test("forms the cluster whose pod was unschedulable", async () => {
  const { status } = await unschedulable.ready(1);
  expect(status?.blockedBy).toBeUndefined();
});
