/** The JetClusters and JetJobs that the dashboard shows. All pages share these two watches. */

import { setTimeout as sleep } from "node:timers/promises";
import { jetClusterResource } from "../../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import type { StoreChange } from "../../kube/cache/store.ts";
import { findOperators, type InstalledOperator, operatorOf } from "../../kube/leader/find-operators.ts";
import { type Contradiction, compareWithPods, markOutdated, type PodReadiness } from "../../views/outdated-status.ts";
import type { Part, Problem } from "../api-types.ts";
import type { ObjectName } from "../views/page-paths.ts";
import type { ClusterObjects } from "../views/presenter.ts";
import { createRecentEdits } from "./recent-edits.ts";
import { type Api, awaitFirstList, type Watched, watchResource } from "./watch-resource.ts";

export interface CatalogScope {
  /** Undefined for all namespaces. */
  readonly namespace: string | undefined;
  /** Explains why only the current namespace is shown, although the user asked for all. */
  readonly fallback?: Problem;
  readonly clusters: Watched<JetCluster>;
  readonly jetJobs: Watched<JetJob>;
  /** Returns the evidence that no operator works for a namespace. */
  outageIn(namespace: string): Contradiction | undefined;
  /** Returns the object as it is shown, which depends on whether an operator keeps its status up to date. */
  verified<T extends JetCluster | JetJob>(object: T, contradiction?: Contradiction): T;
}

export interface Catalog {
  current(): CatalogScope;
  /** Calls `notify` after every change, until the signal aborts. */
  subscribe(notify: () => void, signal: AbortSignal): void;
}

/** An operator that dies causes no event, and neither does an edit that stays unseen. */
const operatorPollMillis = 15_000;

export function watchCatalog(
  api: Api,
  wanted: { readonly namespace: string; readonly allNamespaces: boolean },
  signal: AbortSignal,
): Catalog {
  const subscribers = new Set<() => void>();
  const first = new AbortController();
  signal.addEventListener("abort", () => first.abort(), { once: true });
  let operators: readonly InstalledOperator[] = [];
  const edits = createRecentEdits(() => performance.now());
  const outageIn = (namespace: string) => operatorOf(operators, namespace)?.outage;
  const watch = (namespace: string | undefined, until: AbortSignal): CatalogScope => ({
    namespace,
    outageIn,
    verified: (object, contradiction = outageIn(object.metadata.namespace)) =>
      markOutdated(edits.assumeSeen(object), contradiction),
    clusters: watchResource<JetCluster>(api, { resource: jetClusterResource, namespace }, onChange, until),
    jetJobs: watchResource<JetJob>(api, { resource: jetJobResource, namespace }, onChange, until),
  });
  const onChange = (change?: StoreChange<JetCluster | JetJob>) => {
    if (change) edits.record(change);
    const { state } = scope.clusters;
    if (scope.namespace === undefined && state.state === "forbidden") {
      first.abort();
      const message = `${state.message} Only namespace ${wanted.namespace} is shown.`;
      const remedy = "To see another namespace, start the dashboard with --namespace.";
      scope = { ...watch(wanted.namespace, signal), fallback: { message, remedy } };
    }
    for (const notify of subscribers) notify();
  };
  let scope = watch(wanted.allNamespaces ? undefined : wanted.namespace, first.signal);
  const pause = (millis: number) => sleep(millis, undefined, { signal }).catch(() => undefined);
  const pollOperators = async () => {
    while (!signal.aborted) {
      operators = await findOperators({ client: api.client, namespace: wanted.namespace, pause }, Date.now());
      if (!signal.aborted) onChange();
      await pause(operatorPollMillis);
    }
  };
  void pollOperators();
  return {
    current: () => scope,
    subscribe(notify, until) {
      subscribers.add(notify);
      until.addEventListener("abort", () => subscribers.delete(notify), { once: true });
    },
  };
}

/** Returns what to show until both kinds have been read, because their specs hold values that must be masked. */
export function awaitCatalog({ clusters, jetJobs }: CatalogScope): Part<never> | undefined {
  return awaitFirstList(clusters) ?? awaitFirstList(jetJobs);
}

export function findClusterObjects(
  { clusters, jetJobs, outageIn, verified }: CatalogScope,
  { namespace, name }: ObjectName,
  pods: readonly PodReadiness[] = [],
): ClusterObjects {
  const own = jetJobs.objects.list(namespace).filter(({ spec }) => spec.cluster === name);
  const cluster = clusters.objects.get(namespace, name);
  return {
    cluster:
      cluster && verified(cluster, compareWithPods(cluster, { pods, now: Date.now(), outage: outageIn(namespace) })),
    jetJobs: own.map((job) => verified(job)).sort((a, b) => a.metadata.name.localeCompare(b.metadata.name)),
  };
}
