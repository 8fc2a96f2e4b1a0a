import type { KubeApi } from "../../../cluster/kube-watch.ts";
import { until } from "../../../cluster/run.ts";

/** A test's handle on the operator pod. */
export interface RunningOperator {
  /**
   * Returns the name of the only operator pod that is not terminating, or of the leader among several.
   * @throws Error if there is no such pod.
   */
  pod(): Promise<string>;
  /** Returns the container's restart count. The container restarts when the operator loses its lease. */
  restarts(): Promise<number>;
  /** Returns the metrics as Prometheus would scrape them. */
  metrics(): Promise<string>;
  /** Returns the last 200 log lines, or the error if the log cannot be read. */
  log(): Promise<string>;
}

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
}

/**
 * Returns a handle on the operator pod of a Helm release. Its `leads` method waits until the pod holds the lease, and
 * throws an Error after 2 minutes.
 */
export function runningOperator(
  api: KubeApi,
  namespace: string,
  release: string,
): RunningOperator & { leads(): Promise<void> } {
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  // Go through the API server, which runs on the node. The operator's NetworkPolicy otherwise admits only Prometheus.
  const metricsOf = async (name: string) => String(await api.request("GET", `${pods}/${name}:8080/proxy/metrics`));
  const pod = async () => {
    const selector = encodeURIComponent(`app.kubernetes.io/instance=${release}`);
    const { items } = (await api.request("GET", `${pods}?labelSelector=${selector}`)) as { items: readonly Pod[] };
    const running = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    for (const { metadata } of running) {
      if (running.length === 1 || isLeader(await metricsOf(metadata.name).catch(String))) return metadata.name;
    }
    throw new Error(`none of the operator's ${running.length} pods leads`);
  };
  const metrics = async () => metricsOf(await pod());
  const restarts = async () => {
    const { status } = (await api.request("GET", `${pods}/${await pod()}`)) as {
      status: { containerStatuses: readonly { restartCount: number }[] };
    };
    return status.containerStatuses[0]!.restartCount;
  };
  return {
    pod,
    restarts,
    metrics,
    log: async () => {
      const lines = async () => api.request("GET", `${pods}/${await pod()}/log?tailLines=200`);
      return lines().then(String, String);
    },
    async leads() {
      const probe = async () => (isLeader(await metrics()) ? true : undefined);
      await until("the operator to lead", probe, { timeoutMillis: 120_000, everyMillis: 500 });
    },
  };
}

const isLeader = (metrics: string) => /^leader_election_master_status\{[^}]*\} 1$/m.test(metrics);
