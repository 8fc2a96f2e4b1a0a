/** Finds the StatefulSet, the pods and the data PVCs of a cluster in the informer caches. */
import { maxReplicas } from "../../../api/common/validation-limits.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { childNames, label } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateWhenStopped } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { Informer } from "../../../kube/cache/informer.ts";
import type { IndexFunction } from "../../../kube/cache/store.ts";
import { controllerOf, type KubeObject, objectKey } from "../../../kube/resource-types.ts";
import { belongsTo } from "../../core/model/pods/belongs-to-jetcluster.ts";
import type { Caches } from "../informer-caches.ts";

/**
 * Returns the StatefulSet only if this JetCluster controls it. One with the same name may belong to a predecessor or to
 * another owner.
 */
export function findOwnedStatefulSet(caches: Caches, { metadata }: JetCluster) {
  const object = caches.statefulSets.get(metadata.namespace, childNames(metadata.name).statefulSet);
  return object && belongsTo(metadata, object) ? object : undefined;
}

/**
 * Returns as `own` the pods that the StatefulSet controls or is about to adopt, since a matching name proves nothing.
 * `earlier` holds the pods of a previous StatefulSet. Kubernetes does not report that such a pod blocks the creation of
 * a new one with the same name.
 */
export function findClusterPods(caches: Caches, { metadata }: JetCluster) {
  const { namespace, name } = metadata;
  const owner = caches.statefulSets.get(namespace, childNames(name).statefulSet)?.metadata.uid;
  const named = findNumbered(caches.pods, namespace, name);
  if (owner === undefined) return { own: named, earlier: [] };
  const others = named.filter((pod) => controllerOf(pod)?.uid !== owner);
  const adopted = others.filter(isToBeAdopted);
  const earlier = others.filter((pod) => !isToBeAdopted(pod));
  return { own: [...caches.pods.ownedBy(owner), ...adopted], earlier };
}

/** A recreated StatefulSet adopts the pods that were orphaned when its predecessor was deleted. */
function isToBeAdopted(pod: KubeObject): boolean {
  const { deletionTimestamp, labels } = pod.metadata;
  return controllerOf(pod) === undefined && deletionTimestamp === undefined && labels?.[label.cluster] !== undefined;
}

export function findDataPvcs(caches: Caches, cluster: JetCluster) {
  const { metadata } = cluster;
  const template = childNames(metadata.name).dataClaimTemplate;
  if (!keepsStateWhenStopped({ cluster })) return [];
  return findNumbered(caches.persistentVolumeClaims, metadata.namespace, `${template}-${metadata.name}`);
}

/** Matches the name of a StatefulSet's pod or PVC, which is a prefix and an ordinal. */
const numberedName = /^(.+)-(0|[1-9]\d*)$/;

const byNamePrefix: IndexFunction = ({ metadata: { namespace, name } }) => {
  const [, prefix, ordinal] = numberedName.exec(name) ?? [];
  return prefix !== undefined && Number(ordinal) < maxReplicas ? objectKey(namespace, prefix) : undefined;
};

/** Returns the objects that are named `PREFIX-ORDINAL`, in the order of their ordinals. */
function findNumbered<T>(cache: Informer<T>, namespace: string, prefix: string): (T & KubeObject)[] {
  const ordinal = ({ metadata }: KubeObject) => Number(metadata.name.slice(prefix.length + 1));
  return cache.byIndex(byNamePrefix, objectKey(namespace, prefix)).sort((a, b) => ordinal(a) - ordinal(b));
}
