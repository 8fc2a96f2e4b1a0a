import { hash } from "node:crypto";
import type { KubeObject } from "../../../kube/resource-types.ts";
import type { DesiredContext } from "../../core/desired/desired-state-inputs.ts";
import { type Caches, cacheForObject } from "../informer-caches.ts";
import { hashKey } from "../observe/desired-hashes-cache.ts";

/**
 * Remembers the child objects that were found to match their desired state. Rebuilding and comparing them would be most
 * of the cost of a reconcile that writes nothing.
 */
export interface InSyncCache {
  /** @param extraInputs any other input that determines the desired children. */
  entryFor(context: DesiredContext, extraInputs: unknown): InSyncEntry;
}

interface InSyncEntry {
  /** True if the children were in sync for an equal context and the caches still hold the same object instances. */
  readonly isInSync: boolean;
  /**
   * Records that the children are in sync.
   * @param children all desired children, as the instances held by the caches.
   */
  record(children: readonly KubeObject[]): void;
}

export function createInSyncCache(caches: Caches): InSyncCache {
  const bySpec = new WeakMap<object, { readonly inputs: string; readonly children: readonly KubeObject[] }>();
  const isCached = (child: KubeObject) =>
    cacheForObject(caches, child).get(child.metadata.namespace, child.metadata.name) === child;
  return {
    entryFor(context, extraInputs) {
      const { cluster, engine } = context;
      const inputs = hash(
        "sha256",
        JSON.stringify([{ ...context, cluster: hashKey(cluster, engine) }, extraInputs]),
        "base64",
      );
      const known = bySpec.get(cluster.spec);
      return {
        isInSync: known?.inputs === inputs && known.children.every(isCached),
        record: (children) => void bySpec.set(cluster.spec, { inputs, children }),
      };
    },
  };
}
