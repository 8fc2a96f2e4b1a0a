import type { V1Namespace } from "@kubernetes/client-node";
import { kindDescriptors } from "../../../../src/api/kinds.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { chart, helm } from "../../../cluster/helm.ts";
import { ApiError, connect, type KubeApi } from "../../../cluster/kube-watch.ts";
import { until } from "../../../cluster/run.ts";
import { ensureImage } from "../../../images/images.ts";
import { waitForApi } from "../../../integration/api/served.ts";
import { type Manifest, parseManifests } from "../../../unit/chart/manifests.ts";
import { injectSidecars, isMeshEverywhere } from "../kubernetes/sidecar-injector.ts";
import { type EnginePod, signalMembers } from "../members/member-processes.ts";
import { type RunningOperator, runningOperator } from "./running-operator.ts";

export interface ReleaseOptions {
  readonly name: string;
  /** Defaults to the name with the suffix `-system`. */
  readonly namespace?: string;
  /**
   * The namespaces that the operator watches, or an empty list for all namespaces. They are created and, like the
   * operator's own namespace, enforce the restricted Pod Security level.
   */
  readonly watches: readonly string[];
  /** Additional Helm arguments, such as `--set=log.level=debug`. */
  readonly values?: readonly string[];
}

/** The operator as a user runs it: an image built from source and installed with Helm. */
export interface Release extends RunningOperator {
  /** The operator's own namespace. */
  readonly namespace: string;
  /** The operator's user name in the API server's audit log. */
  readonly user: string;
  /**
   * Waits until the operator pod is the leader.
   * @throws Error after 2 minutes.
   */
  leads(): Promise<void>;
  /** Renders the chart with these values. The result may include kinds that this API server does not know. */
  rendered(values?: readonly string[]): Promise<Manifest[]>;
  /**
   * Upgrades with only the installation's values and these additional ones. Waits until the new Deployment is rolled
   * out and is the leader.
   */
  upgrade(values: readonly string[]): Promise<void>;
  uninstall(): Promise<void>;
  /** Reinstalls the uninstalled release with its original values. */
  install(): Promise<void>;
  /** Removes the release and every namespace that was created for it. */
  end(): Promise<void>;
}

/**
 * Installs the operator and resolves when it is the leader. Any earlier release with this name is uninstalled first,
 * because a killed run may have left one, and Helm refuses to upgrade a release whose last upgrade was killed.
 * @throws Error with Helm's output and the operator's log if the rollout does not finish within 5 minutes.
 */
export async function installOperator(options: ReleaseOptions): Promise<Release> {
  const { name, namespace = `${name}-system`, watches, values = [] } = options;
  const image = await operatorImage("operator");
  for (const each of [namespace, ...watches]) await restrictedNamespace(each);
  await updateDefinitions();
  const scope =
    watches.length === 0 ? [] : [`--set=scope.namespaces={${watches.join(",")}}`, "--set=rbac.aggregate=false"];
  // Tests stop the operator to see what happens without one, and a standby would compete for the processors.
  const settings = [`--set=fullnameOverride=${name}`, "--set=replicas=1", ...image, ...scope];
  const release = releaseHandle({ name, namespace, watches, settings, values });
  await uninstallAll(name);
  await release.install();
  if (!isMeshEverywhere) return release;
  const removeMesh = await injectSidecars(undefined, () => ({ kind: "native", startSeconds: 0 }));
  return { ...release, end: () => release.end().finally(removeMesh) };
}

interface KnownRelease extends Required<ReleaseOptions> {
  /** The Helm arguments for every installation and upgrade. */
  readonly settings: readonly string[];
}

/**
 * Uninstalls the releases with this name in all namespaces, because their cluster-scoped objects have the same names.
 */
export async function uninstallAll(name: string): Promise<void> {
  const list = ["list", "--all", "--all-namespaces", `--filter=^${name}$`, "--output=json"];
  const found = JSON.parse(await helm(list, clusterHost.kubeconfigPath)) as { namespace: string }[];
  for (const { namespace } of found) {
    await helm(["uninstall", name, `--namespace=${namespace}`, "--wait"], clusterHost.kubeconfigPath);
  }
}

/** Returns a handle on a release that exists or is about to be installed. */
export function releaseHandle({ name, namespace, watches, settings, values }: KnownRelease): Release {
  const run = (command: readonly string[], extra: readonly string[] = []) =>
    helm([...command, `--namespace=${namespace}`, ...extra], clusterHost.kubeconfigPath);
  const operator = runningOperator(connect(clusterHost.kubeconfigPath), namespace, name);
  const uninstall = async () => {
    await run(["uninstall", name, "--ignore-not-found", "--wait"]);
  };
  const roll = async (command: string, more: readonly string[]) => {
    try {
      await run([command, name, chart], [...settings, ...more, "--wait", "--timeout=5m"]);
      await operator.leads();
    } catch (error) {
      throw new Error(`helm ${command} ${name}: ${String(error)}\n${await operator.log()}`, { cause: error });
    }
  };
  return {
    ...operator,
    namespace,
    user: `system:serviceaccount:${namespace}:${name}`,
    uninstall,
    install: () => roll("install", values),
    async rendered(more = []) {
      const all = [...settings, ...values, ...more, "--kube-version=1.34.4"];
      return parseManifests(await run(["template", name, chart], all));
    },
    upgrade: (more) => roll("upgrade", [...values, ...more]),
    async end() {
      for (const each of watches) await removeClusters(each);
      await uninstall();
      for (const each of [namespace, ...watches]) await removeNamespace(each);
    },
  };
}

/**
 * Builds the operator image and imports it into the nodes.
 * @returns the Helm arguments that select the image.
 */
export async function operatorImage(name: "operator" | "operator-next"): Promise<string[]> {
  const { reference, tar } = await ensureImage(name, console.log);
  await clusterHost.importImage(tar);
  const colon = reference.lastIndexOf(":");
  return [
    `--set=image.repository=${reference.slice(0, colon)}`,
    `--set-string=image.tag=${reference.slice(colon + 1)}`,
  ];
}

/** Updates the CRDs that an earlier run may have left. Helm installs CRDs but never updates them. */
export async function updateDefinitions(): Promise<void> {
  const known = await clusterHost.kubectl(["get", "crd", "-o", "name"]);
  if (known.includes("jetclusters.jet-operator.io")) await applyDefinitions();
}

/** Applies the CRDs for an operator that is not installed by the chart. Resolves when their kinds are served. */
export async function applyDefinitions(): Promise<void> {
  await clusterHost.kubectl(["apply", "--server-side", "--force-conflicts", "-f", `${chart}/crds`]);
  for (const { names } of kindDescriptors) await waitForApi(clusterHost.kubectl, names);
}

/**
 * Creates a namespace that enforces the `restricted` Pod Security level. Does nothing if that namespace already exists.
 */
export async function restrictedNamespace(name: string): Promise<void> {
  // The mesh's init container needs NET_ADMIN.
  const labels = isMeshEverywhere ? {} : { "pod-security.kubernetes.io/enforce": "restricted" };
  await connect(clusterHost.kubeconfigPath).request(
    "PATCH",
    `/api/v1/namespaces/${name}?fieldManager=test&force=true`,
    { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } },
    "application/apply-patch+yaml",
  );
}

/** Deletes the namespace and all its JetClusters, even if no operator is running to remove their finalizers. */
export async function removeWithClusters(namespace: string): Promise<void> {
  await removeClusters(namespace);
  await removeNamespace(namespace);
}

/** Deletes the JetJobs and JetClusters without waiting for a graceful stop, because the test is over. */
export async function removeClusters(namespace: string): Promise<void> {
  for (const plural of ["jetjobs", "jetclusters"]) await removeWithoutFinalizers(namespace, plural);
}

async function removeWithoutFinalizers(namespace: string, plural: string): Promise<void> {
  const api = connect(clusterHost.kubeconfigPath);
  const path = `/apis/jet-operator.io/v1beta1/namespaces/${namespace}/${plural}`;
  if (!(await succeedsUnlessMissing(api.request("GET", path)))) return;
  const { items } = (await api.request("GET", path)) as { items: { metadata: { name: string } }[] };
  for (const { metadata } of items) {
    await api.request("DELETE", `${path}/${metadata.name}`);
    const body = { metadata: { finalizers: null } };
    await succeedsUnlessMissing(api.request("PATCH", `${path}/${metadata.name}`, body, "application/merge-patch+json"));
  }
}

async function removeNamespace(name: string): Promise<void> {
  const api = connect(clusterHost.kubeconfigPath);
  const path = `/api/v1/namespaces/${name}`;
  if (!(await succeedsUnlessMissing(api.request("DELETE", path)))) return;
  const gone = async () => {
    await killPods(api, path);
    // When the namespace controller finds a pod, it waits for half of the grace period in that pod's spec, which is
    // 330 s for a member. A change to the namespace makes it check again.
    const change = { metadata: { annotations: { "checked-at": String(Date.now()) } } };
    if (!(await succeedsUnlessMissing(api.request("PATCH", path, change, "application/merge-patch+json")))) return true;
    const { status } = (await api.request("GET", path)) as V1Namespace;
    throw new Error(JSON.stringify(status?.conditions?.filter((each) => each.status === "True")));
  };
  await until(`namespace ${name} to be gone`, gone, { timeoutMillis: 300_000, everyMillis: 1_000 });
}

/** Deletes the pods with a short grace period, because the members do not need to hand over their data. */
async function killPods(api: KubeApi, namespacePath: string): Promise<void> {
  const { items } = (await api.request("GET", `${namespacePath}/pods`)) as {
    items: (EnginePod & { metadata: { name: string } })[];
  };
  for (const pod of items) {
    const path = `${namespacePath}/pods/${pod.metadata.name}`;
    await succeedsUnlessMissing(api.request("DELETE", `${path}?gracePeriodSeconds=1`));
    // The kubelet keeps the grace period with which it began to stop a container. A member with a blocked job uses all
    // of it.
    signalMembers([pod], "SIGKILL");
  }
}

/** Returns false if the request fails with 404. */
async function succeedsUnlessMissing(response: Promise<unknown>): Promise<boolean> {
  try {
    await response;
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return false;
    throw error;
  }
}
