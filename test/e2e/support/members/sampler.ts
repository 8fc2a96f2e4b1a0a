import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { until } from "../../../cluster/run.ts";
import { condition, type TestedCluster } from "./jet-clusters.ts";

/** The state that the API server returned at one point in time. */
export interface Sample {
  /** When the reads for this sample began. */
  readonly at: number;
  readonly ready: string | undefined;
  /** The addresses behind the client Service, ready or not. They are read before `formed`. */
  readonly endpoints: readonly string[];
  /** Whether the operator has recorded a view that contains all members. */
  readonly formed: boolean;
  /** The cluster's pods, each with its UID, its readiness, and its address if it has one. */
  readonly pods: readonly {
    readonly name: string;
    readonly uid: string;
    readonly ready: boolean;
    readonly address: string | undefined;
  }[];
}

/** The members' views at one point in time. */
interface ViewSample {
  /** When the members were queried. */
  readonly at: number;
  /** Whether every pod has a member whose view consists of exactly the cluster's pods. */
  readonly whole: boolean;
}

interface Samples {
  readonly status: readonly Sample[];
  readonly views: readonly ViewSample[];
}

export interface Sampler {
  /**
   * Waits for a new sample in which all members have the same complete view.
   * @throws Error after 2 minutes.
   */
  whole(): Promise<void>;
  /** Waits until the samples so far satisfy the predicate. */
  until(what: string, holds: (samples: readonly Sample[]) => boolean): Promise<void>;
  /**
   * Stops sampling.
   * @returns all samples in order.
   * @throws the error of any failed read from the API server.
   */
  stop(): Promise<Samples>;
}

const everyMillis = 500;

/**
 * Samples a cluster of `size` members every half second until the sampler is stopped. The members are queried in a
 * separate loop, because a request to a missing member does not fail immediately.
 */
export function sample(cluster: TestedCluster, size: number): Sampler {
  const samples = { status: [] as Sample[], views: [] as ViewSample[] };
  let stopped = false;
  const repeat = async (step: (at: number) => Promise<void>): Promise<void> => {
    while (!stopped) {
      const at = Date.now();
      await step(at);
      await new Promise((resolve) => setTimeout(resolve, Math.max(0, at + everyMillis - Date.now())));
    }
  };
  const running = Promise.all([
    repeat(async (at) => void samples.status.push(await takeSample(cluster, at))),
    repeat(async (at) => void samples.views.push({ at, whole: await hasCompleteView(cluster, size) })),
  ]);
  running.catch(() => undefined);
  return {
    async whole() {
      const from = Date.now();
      const seen = async () => samples.views.find(({ at, whole }) => at >= from && whole);
      await until("a complete member view", seen, { timeoutMillis: 120_000, everyMillis: everyMillis });
    },
    async until(what, holds) {
      await until(what, async () => holds(samples.status) || undefined, { timeoutMillis: 120_000, everyMillis });
    },
    async stop() {
      stopped = true;
      await running;
      return samples;
    },
  };
}

async function takeSample(cluster: TestedCluster, at: number): Promise<Sample> {
  const endpoints = await readEndpoints(cluster);
  const [jetCluster, pods, formed] = await Promise.all([
    cluster.api.request("GET", cluster.path) as Promise<JetCluster>,
    cluster.pods(),
    isFormed(cluster),
  ]);
  return {
    at,
    ready: condition(jetCluster, "Ready")?.status,
    endpoints,
    formed,
    pods: pods.map((pod) => ({
      name: pod.metadata.name,
      uid: pod.metadata.uid,
      ready: pod.status.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false,
      address: pod.status.podIP,
    })),
  };
}

async function readEndpoints({ api, namespace, name }: TestedCluster): Promise<string[]> {
  const selector = encodeURIComponent(`kubernetes.io/service-name=${name}`);
  const path = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?labelSelector=${selector}`;
  const { items } = (await api.request("GET", path)) as {
    items: readonly { readonly endpoints?: readonly { readonly addresses: readonly string[] }[] | null }[];
  };
  return items.flatMap(({ endpoints }) => (endpoints ?? []).flatMap(({ addresses }) => [...addresses]));
}

async function isFormed({ api, at, name }: TestedCluster): Promise<boolean> {
  const set = (await api.request("GET", at("apps/statefulsets", name)).catch(() => undefined)) as
    | { metadata: { annotations?: Record<string, string> } }
    | undefined;
  const ledger = set?.metadata.annotations?.[annotation.ledger];
  return ledger !== undefined && (JSON.parse(ledger) as { formedSize?: number }).formedSize !== undefined;
}

const responseTimeoutMillis = 3_000;

async function hasCompleteView(cluster: TestedCluster, size: number): Promise<boolean> {
  const pods = await cluster.pods();
  const hosts = pods.map((pod) => pod.status.podIP ?? "").sort();
  if (pods.length !== size || hosts.includes("")) return false;
  const views = await Promise.all(pods.map((pod) => withResponseTimeout(cluster.view(pod.metadata.name))));
  return views.every((view) => view?.hosts.join() === hosts.join());
}

/**
 * Returns undefined if the request fails or takes too long. The API server's proxy waits a long time for a pod that no
 * longer exists.
 */
function withResponseTimeout<T>(response: Promise<T>): Promise<T | undefined> {
  const late = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), responseTimeoutMillis).unref());
  return Promise.race([response.catch(() => undefined), late]);
}
