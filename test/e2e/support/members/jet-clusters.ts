import { group } from "../../../../src/api/common/api-group-and-kind-names.ts";
import type { Condition, JetCluster, JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind, label } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { ApiError, connect, type KubeApi } from "../../../cluster/kube-watch.ts";
import { until } from "../../../cluster/run.ts";
import type { EnginePod } from "./member-processes.ts";
import { type MemberView, readMemberView } from "./member-views.ts";

interface MemberPod extends EnginePod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: { readonly containers: readonly { readonly image: string }[] };
  readonly status: EnginePod["status"] & {
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

/** A test's handle on one JetCluster in the disposable Kubernetes cluster. */
export interface TestedCluster {
  readonly name: string;
  readonly namespace: string;
  readonly api: KubeApi;
  /** The API path of the JetCluster. */
  readonly path: string;
  /**
   * Returns the API path of an object in the same namespace, for example `at("services", "orders")` or
   * `at("apps/statefulsets", "orders")`.
   */
  at(collection: string, name: string): string;
  /** Returns a manifest with these spec fields and the settings for low CPU usage. */
  manifest(spec: JetClusterSpecInput): string;
  /**
   * Runs `kubectl apply` with these spec fields and the settings for low CPU usage, as a user would.
   * @throws CommandFailed with the API server's message if it rejects the manifest.
   */
  apply(spec: JetClusterSpecInput): Promise<void>;
  /**
   * Runs kubectl in the cluster's namespace.
   * @throws CommandFailed.
   */
  kubectl(...args: readonly string[]): Promise<string>;
  read(): Promise<JetCluster>;
  pods(): Promise<MemberPod[]>;
  /**
   * Reads the cluster view of the member in this pod.
   * @throws if the member does not respond.
   */
  view(pod: string): Promise<MemberView>;
  /** Waits until the status reports Ready=True for the current generation, with this many members. */
  ready(members: number, timeoutMillis?: number): Promise<JetCluster>;
  waitFor(what: string, holds: (cluster: JetCluster) => boolean, timeoutMillis?: number): Promise<JetCluster>;
  /** Deletes the JetCluster and waits until it, its StatefulSet and its pods are gone. */
  remove(timeoutMillis?: number): Promise<void>;
}

/**
 * Spec fields for a cluster whose deletion is not under test. Nothing is saved, and no volume remains for the next
 * cluster with the same name.
 */
export const disposableSpec = {
  deletion: { graceful: false },
  persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
} as const satisfies JetClusterSpecInput;

const lowCpuJvmOptions = ["-XX:TieredStopAtLevel=1", "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2"];

/**
 * Adds settings that reduce the engine's CPU usage. With a small job on two processors, members spend two thirds of
 * their CPU time on compiling code that runs for only a few minutes, polling for work 2,000 times a second, and
 * starting a thread for each response. Three members use 8.4 s of CPU in 10 s by default, and 3.2 s with these settings
 * (docs/design/members.md#common-pool).
 */
export function withLowCpuSettings(spec: JetClusterSpecInput): JetClusterSpecInput {
  const { jvm, config } = spec;
  const idle = {
    "jet.idle.cooperative.max.microseconds": "20000",
    "jet.idle.noncooperative.max.microseconds": "50000",
  };
  return {
    ...spec,
    jvm: { ...jvm, options: [...lowCpuJvmOptions, ...(jvm?.options ?? [])] },
    config: { ...config, properties: { ...idle, ...config?.properties } },
  };
}

/** The time allowed for three member JVMs to start at once on a busy machine with two cores. */
export const startMillis = 480_000;

/**
 * A default backup would fall into a test by chance, and change which copy is restored. Earlier releases, which some tests
 * install, do not accept `Never`, so the schedule is the leap day.
 */
function withoutDefaultBackups(spec: JetClusterSpecInput): JetClusterSpecInput {
  const { mode = "Archive" } = spec.losslessRestart ?? {};
  return mode === "Archive" ? { ...spec, backup: { schedule: "0 0 29 2 *", ...spec.backup } } : spec;
}

/** Many tests leave a cluster behind that cannot be saved. Its deletion would otherwise wait for good. */
function withDeletionTimeout(spec: JetClusterSpecInput): JetClusterSpecInput {
  return { ...spec, deletion: { timeoutSeconds: 600, ...spec.deletion } };
}

/**
 * Returns a handle without creating the JetCluster.
 * @param defaults with `Default`, the cluster gets the operator's hourly backups, and its deletion has no timeout
 */
export function testedCluster(
  namespace: string,
  name: string,
  defaults: "Default" | "Predictable" = "Predictable",
): TestedCluster {
  const api = connect(clusterHost.kubeconfigPath);
  const path = `/apis/${group}/${jetClusterKind.version}/namespaces/${namespace}/jetclusters/${name}`;
  const read = async () => (await api.request("GET", path)) as JetCluster;
  const kubectl = (...args: readonly string[]) => clusterHost.kubectl(["-n", namespace, ...args]);
  const at = (collection: string, object: string) => objectPath(namespace, collection, object);
  const pods = () => listMemberPods(api, namespace, name);
  const manifest = (spec: JetClusterSpecInput) =>
    JSON.stringify({
      apiVersion: jetClusterKind.apiVersion,
      kind: jetClusterKind.kind,
      metadata: { name, namespace },
      spec: withLowCpuSettings(defaults === "Default" ? spec : withoutDefaultBackups(withDeletionTimeout(spec))),
    });
  const waitFor: TestedCluster["waitFor"] = (what, holds, timeoutMillis = startMillis) =>
    waitForStatus(`${namespace}/${name}: ${what}`, read, holds, timeoutMillis);
  return {
    name,
    namespace,
    api,
    path,
    at,
    kubectl,
    read,
    pods,
    waitFor,
    manifest,
    async apply(spec) {
      await clusterHost.kubectl(["apply", "-f", "-"], { input: manifest(spec) });
    },
    view: (pod) => readMemberView(api, namespace, pod),
    ready: (members, timeoutMillis) =>
      waitFor(`Ready with ${members} members`, (cluster) => isReady(cluster, members), timeoutMillis),
    async remove(timeoutMillis = 300_000) {
      await kubectl("delete", "jetcluster", name, "--ignore-not-found", "--wait=false");
      const gone = async () =>
        (await isGone(api, path)) && (await isGone(api, at("apps/statefulsets", name))) && (await pods()).length === 0
          ? true
          : undefined;
      await until(`${namespace}/${name} to be gone`, gone, { timeoutMillis, everyMillis: 1_000 });
    },
  };
}

/** True when the object does not exist. */
export async function isGone(api: KubeApi, path: string): Promise<boolean> {
  try {
    await api.request("GET", path);
    return false;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return true;
    throw error;
  }
}

export function condition(cluster: JetCluster, type: string): Condition | undefined {
  return cluster.status?.conditions?.find((each) => each.type === type);
}

function isReady(cluster: JetCluster, members: number): boolean {
  const readyCondition = condition(cluster, "Ready");
  return (
    readyCondition?.status === "True" &&
    readyCondition.observedGeneration === cluster.metadata.generation &&
    cluster.status?.readyMembers === members &&
    cluster.status.members?.length === members
  );
}

/** Waits until the predicate holds. On timeout, the error includes the last status, which is what a user would see. */
async function waitForStatus(
  what: string,
  read: () => Promise<JetCluster>,
  holds: (cluster: JetCluster) => boolean,
  timeoutMillis: number,
): Promise<JetCluster> {
  let last: JetCluster | undefined;
  const probe = async () => {
    last = await read();
    return holds(last) ? last : undefined;
  };
  try {
    return await until(what, probe, { timeoutMillis, everyMillis: 500 });
  } catch (error) {
    throw new Error(`${what}; status is ${JSON.stringify(last?.status, undefined, 1)}`, { cause: error });
  }
}

async function listMemberPods(api: KubeApi, namespace: string, name: string): Promise<MemberPod[]> {
  const selector = encodeURIComponent(`${label.cluster}=${name}`);
  const list = await api.request("GET", `/api/v1/namespaces/${namespace}/pods?labelSelector=${selector}`);
  return [...(list as { items: MemberPod[] }).items].sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
}

const groups: Readonly<Record<string, string>> = {
  apps: "apps/v1",
  policy: "policy/v1",
  "networking.k8s.io": "networking.k8s.io/v1",
};

function objectPath(namespace: string, collection: string, name: string): string {
  const [first = "", plural] = collection.split("/");
  if (plural === undefined) return `/api/v1/namespaces/${namespace}/${first}/${name}`;
  return `/apis/${groups[first] ?? first}/namespaces/${namespace}/${plural}/${name}`;
}
