import { afterAll, beforeAll, expect, test } from "vitest";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { ApiError } from "../../cluster/kube-watch.ts";
import { until } from "../../cluster/run.ts";
import { importEngineImage } from "../support/members/engines.ts";
import { condition, isGone, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Persistence is a feature of Hazelcast Enterprise, which is not available here. These tests can still show two things.
 * The open-source engine itself rejects the rendered configuration, which proves that the engine knows its keys. And
 * nothing that a user, Kubernetes or the operator does to such a cluster deletes a volume.
 */
const namespace = "jet-e2e-volumes";
const version = "5.7.0";
const replicas = 3;
const losslessRestart = { mode: "HotRestart", hotRestart: { storage: { size: "1Gi" } } } as const;
const resources = { requests: { cpu: "50m", memory: "200Mi" }, limits: { memory: "450Mi" } };

const release = { name: "volumes", watches: [namespace] };

let operator: Release | undefined;
let cluster: TestedCluster;
/** The PVCs as they were first created. */
let originalPvcs: string;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator(release);
  cluster = testedCluster(namespace, "vault");
  await removeAll();
});
afterAll(async () => {
  await removeAll();
  await operator?.end();
});

async function removeAll(): Promise<void> {
  await cluster?.remove();
  await clusterHost.kubectl(["-n", namespace, "delete", "persistentvolumeclaims", "--all", "--wait=true"]);
}

/** Lists the name, UID, volume and phase of every PVC, one per line. */
async function listPvcs(): Promise<string> {
  const columns = "custom-columns=NAME:.metadata.name,UID:.metadata.uid,VOLUME:.spec.volumeName,PHASE:.status.phase";
  return cluster.kubectl("get", "persistentvolumeclaims", "--no-headers", "-o", columns);
}

test("the API server rejects HotRestart without a license and gives the reason", async () => {
  await expect(cluster.apply({ replicas, version, losslessRestart, resources })).rejects.toThrow(
    /HotRestart.*licenseKeySecretRef/,
  );
});

test("the open-source engine refuses to start with the rendered persistence settings, and names persistence as the cause", async () => {
  const repository = (await importEngineImage(version)).replace(/:[^:/]*$/, "");
  await cluster.kubectl("delete", "secret", "license", "--ignore-not-found");
  await cluster.kubectl("create", "secret", "generic", "license", "--from-literal=key=none");
  const licenseKeySecretRef = { name: "license", key: "key" };
  const deletion = { timeoutSeconds: 20 };
  await cluster.apply({
    replicas,
    version,
    losslessRestart,
    resources,
    licenseKeySecretRef,
    deletion,
    image: { repository },
  });
  // The exit code is not meaningful: the CLI of 5.7.0 exits with 0 after any failure, and a member started without the
  // CLI exits with 1.
  // Poll the log, because the pod status lags behind the kubelet, which may return the still empty log of the next
  // container.
  await expect
    .poll(() => terminatedContainerLog("vault-0"), { timeout: 300_000, interval: 1_000 })
    .toMatch(/(Lossless Restart|Hot Restart) requires Hazelcast Enterprise/);
  originalPvcs = await listPvcs();
  expect(originalPvcs.trim().split("\n")).toHaveLength(replicas);
});

interface PodState {
  readonly status: {
    readonly containerStatuses?: readonly {
      readonly state: object;
      readonly lastState: object;
    }[];
  };
}

/** Returns the log of the terminated container, or an empty string if none has terminated yet. */
async function terminatedContainerLog(pod: string): Promise<string> {
  const path = cluster.at("pods", pod);
  const { status } = (await cluster.api.request("GET", path)) as PodState;
  const [container] = status.containerStatuses ?? [];
  if (!container || !("terminated" in container.lastState || "terminated" in container.state)) return "";
  const query = "terminated" in container.state ? "" : "?previous=true";
  return String(await cluster.api.request("GET", `${path}/log${query}`));
}

test("the status reports why the members cannot run, and does not report Ready", async () => {
  const troubled = await cluster.waitFor("the reason in status", ({ status }) =>
    JSON.stringify(status?.blockedBy ?? []).includes("requires Hazelcast Enterprise"),
  );
  expect(condition(troubled, "Ready")?.status).not.toBe("True");
});

test("manually scaling the StatefulSet to 0 and deleting it keeps every volume", async () => {
  originalPvcs = await until(
    "bound PVCs",
    async () => ((await listPvcs()).includes("Pending") ? undefined : listPvcs()),
    {
      timeoutMillis: 60_000,
    },
  );
  await cluster.kubectl("annotate", "jetcluster", "vault", `${annotation.paused}=true`);
  await cluster.waitFor("the pause", (now) => JSON.stringify(now.status?.blockedBy ?? []).includes("Paused"));
  await cluster.kubectl(
    "patch",
    "statefulset",
    "vault",
    "--field-manager=accept-data-loss",
    '--patch={"spec":{"replicas":0}}',
  );
  const noPodsLeft = async () => ((await cluster.pods()).length === 0 ? true : undefined);
  await until("all pods to be gone", noPodsLeft, { timeoutMillis: 300_000, everyMillis: 1_000 });
  expect(await listPvcs()).toBe(originalPvcs);
  await cluster.kubectl("delete", "statefulset", "vault", "--wait=true");
  await new Promise((resolve) => setTimeout(resolve, 10_000));
  expect(await listPvcs()).toBe(originalPvcs);
});

test("the recreated StatefulSet uses the same volumes", async () => {
  await cluster.kubectl("annotate", "jetcluster", "vault", `${annotation.paused}-`);
  const set = cluster.at("apps/statefulsets", "vault");
  await until("the StatefulSet", async () => ((await isGone(cluster.api, set)) ? undefined : true), {
    timeoutMillis: 120_000,
  });
  await until("all pods", async () => ((await cluster.pods()).length === replicas ? true : undefined), {
    timeoutMillis: 120_000,
  });
  expect(await listPvcs()).toBe(originalPvcs);
});

test("helm uninstall leaves the JetCluster, its StatefulSet, its pods and every volume", async () => {
  const podsNow = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid).sort();
  const pods = await podsNow();
  await operator?.uninstall();
  await new Promise((resolve) => setTimeout(resolve, 10_000));
  expect((await cluster.read()).metadata.deletionTimestamp).toBeUndefined();
  expect(await isGone(cluster.api, cluster.at("apps/statefulsets", "vault"))).toBe(false);
  expect(await podsNow()).toEqual(pods);
  expect(await listPvcs()).toBe(originalPvcs);
  operator = await installOperator(release);
});

test("deleting the JetCluster completes although no member can stop gracefully, and keeps every volume", async () => {
  await cluster.remove();
  expect(await listPvcs()).toBe(originalPvcs);
  await expect(cluster.read()).rejects.toThrow(ApiError);
});
