/** Records the statuses and the members' own views throughout a chaos run. */

import { setTimeout as sleep } from "node:timers/promises";
import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind, label, port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../src/api/jetjob/jet-job.ts";
import { createPooledJobsClient } from "../../src/engine/jobs/client.ts";
import { type KubeObject, watch } from "../cluster/kube-watch.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import type { Environment } from "./environment.ts";
import type { History, StatusChange, View } from "./history.ts";
import { clusterReportsLoss, jobReportsLoss, summarizeCluster, summarizeJob } from "./statuses.ts";

export interface Pod extends KubeObject {
  readonly spec: { readonly nodeName?: string };
  readonly status: {
    readonly podIP?: string;
    readonly containerStatuses?: readonly { readonly name: string; readonly containerID?: string }[];
  };
}

/** The pods come from a watch, so the last known ones remain available while the API server is down. */
export interface Observer extends AsyncDisposable {
  /** Returns the member pods that have an address, sorted by name. */
  memberPods(): Pod[];
  operatorPods(): Pod[];
}

const sampleIntervalMillis = 2_000;

export function startObserver({ cluster, operator }: Environment, history: History): Observer {
  const pods = watch<Pod>(cluster.api, "/api/v1/pods", () => {});
  const memberPods = () =>
    pods
      .items()
      .filter(({ metadata, status }) => metadata.labels?.[label.cluster] === cluster.name && status.podIP !== undefined)
      .sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
  const watches = [pods, ...watchStatuses(cluster, history)];
  const stopping = new AbortController();
  const sampling = sampleViews(cluster.name, memberPods, history, stopping.signal);
  return {
    memberPods,
    operatorPods: () => pods.items().filter(({ metadata }) => metadata.namespace === operator.namespace),
    async [Symbol.asyncDispose]() {
      for (const each of watches) each.stop();
      stopping.abort();
      await sampling;
    },
  };
}

/** Uses watches, so that even a status that is replaced at once is recorded. */
function watchStatuses({ api, namespace }: TestedCluster, { statuses }: History) {
  const record = (change: Omit<StatusChange, "at">) => {
    const previous = statuses.findLast(({ job }) => job === change.job);
    if (previous?.summary !== change.summary) statuses.push({ at: Date.now(), ...change });
  };
  const path = `/apis/${jetClusterKind.apiVersion}/namespaces/${namespace}`;
  const clusters = watch<JetCluster & KubeObject>(api, `${path}/jetclusters`, () => {
    for (const cluster of clusters.items())
      record({ summary: summarizeCluster(cluster), reportsLoss: clusterReportsLoss(cluster) });
  });
  const jobs = watch<JetJob & KubeObject>(api, `${path}/jetjobs`, () => {
    for (const job of jobs.items())
      record({ job: job.metadata.name, summary: summarizeJob(job), reportsLoss: jobReportsLoss(job) });
  });
  return [clusters, jobs];
}

/** Queries the members directly. A split affects only the traffic between pods, so both sides respond. */
async function sampleViews(clusterName: string, pods: () => Pod[], history: History, signal: AbortSignal) {
  const client = createPooledJobsClient();
  const hosts = new Set<string>();
  const readView = async ({ metadata, status: { podIP: host = "" } }: Pod): Promise<View[]> => {
    hosts.add(host);
    const list = await client.list({ address: { host, port: port.member }, clusterName }, AbortSignal.timeout(4_000));
    if (!list.known || list.value.members.length === 0) return [];
    const running = list.value.jobs.filter(({ status }) => status === "RUNNING").flatMap(({ name }) => name ?? []);
    return [{ pod: metadata.name, members: list.value.members, runningJobs: running.sort() }];
  };
  while (!signal.aborted) {
    const at = Date.now();
    history.samples.push({ at, views: (await Promise.all(pods().map(readView))).flat() });
    await sleep(sampleIntervalMillis);
  }
  for (const host of hosts) client.closeConnection({ host, port: port.member });
}
