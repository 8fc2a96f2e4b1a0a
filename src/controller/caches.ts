import type {
  V1ConfigMap,
  V1CronJob,
  V1Job,
  V1NetworkPolicy,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1Service,
  V1ServiceAccount,
  V1StatefulSet,
} from "@kubernetes/client-node";
import type { JetCluster } from "../api/jet-cluster.ts";
import { label, managedBy } from "../api/names.ts";
import type { Informer } from "../kube/informer.ts";
import { type KubeObject, keyOf, objectKey, type Resource, resources } from "../kube/objects.ts";
import type { Drop } from "../kube/reflector.ts";
import type { StoreChange } from "../kube/store.ts";
import type { SharedInformers } from "../runtime/shared-informers.ts";
import type { Urgency } from "./news.ts";

/** Everything that a pass reads of Kubernetes: one watch a kind, of our own children only. */
export interface Caches {
  readonly jetClusters: Informer<JetCluster>;
  readonly statefulSets: Informer<V1StatefulSet>;
  readonly pods: Informer<V1Pod>;
  readonly services: Informer<V1Service>;
  readonly configMaps: Informer<V1ConfigMap>;
  readonly serviceAccounts: Informer<V1ServiceAccount>;
  readonly podDisruptionBudgets: Informer<V1PodDisruptionBudget>;
  readonly networkPolicies: Informer<V1NetworkPolicy>;
  readonly persistentVolumeClaims: Informer<V1PersistentVolumeClaim>;
  /** Those that save and restore. */
  readonly jobs: Informer<V1Job>;
  /** Those that back up running clusters. */
  readonly cronJobs: Informer<V1CronJob>;
}

export interface CacheOptions {
  readonly informers: Pick<SharedInformers, "watch">;
  /** Called with the key of the JetCluster that a change may matter to; `initial` for what the first list brings. */
  readonly onChange: (key: string, change: { readonly initial: boolean; readonly urgency: Urgency }) => void;
  /** Default: each change is worth a pass at once. */
  readonly urgencyOf?: (change: StoreChange<KubeObject>) => Urgency;
}

export function createCaches(options: CacheOptions): Caches {
  const tell = (change: StoreChange<KubeObject>, keys: Iterable<string>) => {
    const urgency = options.urgencyOf?.(change) ?? "Now";
    for (const key of keys) options.onChange(key, { initial: change.initial, urgency });
  };
  const children = <T>(resource: Resource, drop?: Drop, optional = false): Informer<T> =>
    options.informers.watch<T>({
      resource,
      drop,
      optional,
      labelSelector: `${label.managedBy}=${managedBy}`,
      onChange: (change) => tell(change as StoreChange<KubeObject>, ownersOf(change as StoreChange<KubeObject>)),
    });
  return {
    jetClusters: options.informers.watch<JetCluster>({
      resource: resources.jetClusters,
      onChange: (change) => tell(change, [keyOf(change.object ?? change.previous)]),
    }),
    statefulSets: children(resources.statefulSets),
    pods: children(resources.pods, dropSpec),
    services: children(resources.services),
    configMaps: children(resources.configMaps),
    serviceAccounts: children(resources.serviceAccounts),
    podDisruptionBudgets: children(resources.podDisruptionBudgets),
    networkPolicies: children(resources.networkPolicies),
    persistentVolumeClaims: children(resources.persistentVolumeClaims),
    jobs: children(resources.jobs),
    // Who gave an earlier release its rights by hand need not add any.
    cronJobs: children(resources.cronJobs, undefined, true),
  };
}

/** Most of a pod, and there are more of them than of all else. What it was made from its template's hash says. */
const dropSpec: Drop = (pod) => {
  const whole = pod as { spec?: { nodeName?: string | undefined } };
  whole.spec = { nodeName: whole.spec?.nodeName };
};

/** The label names the cluster, of the object as it was and as it is: one that lost its label still has an owner. */
function ownersOf(change: StoreChange<KubeObject>): Set<string> {
  const keys = [change.previous, change.object].flatMap((object) => {
    const name = object?.metadata.labels?.[label.cluster] ?? object?.metadata.labels?.[label.archiveOf];
    return name === undefined ? [] : [objectKey(object?.metadata.namespace, name)];
  });
  return new Set(keys);
}

/**
 * Kinds of which nothing is known in a namespace, because they may not be read there: an empty cache is no evidence that there is
 * nothing. Of CronJobs nothing is decided.
 */
export function unreadIn(caches: Caches, namespace: string): string[] {
  return (Object.keys(caches) as (keyof Caches)[])
    .filter((name) => caches[name].reachedVersion(namespace) === undefined && name !== "cronJobs")
    .map((name) => resources[name].plural);
}

export function allCaches(caches: Caches): Informer<unknown>[] {
  return Object.values(caches) as Informer<unknown>[];
}

/** The cache that answers for an object as the API server returned it. @throws RangeError for a kind that is not cached. */
export function cacheOf(caches: Caches, { kind }: KubeObject): Informer<unknown> {
  const cache = caches[namesByKind.get(kind) as keyof Caches];
  if (!cache) throw new RangeError(`kind "${kind}" is not cached`);
  return cache as Informer<unknown>;
}

const namesByKind = new Map<string | undefined, string>(
  Object.entries(resources).map(([name, { kind }]) => [kind, name]),
);
