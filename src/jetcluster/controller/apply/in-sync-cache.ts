import { hash } from "node:crypto";
import type { KubeObject } from "../../../kube/objects.ts";
import type { DesiredContext } from "../../core/desired/context.ts";
import { type Caches, cacheForObject } from "../caches.ts";
import { hashKey } from "../observe/observer.ts";

/**
 * Remembers children that were found in sync. Rebuilding and comparing them would be most of the cost of a reconcile
 * that writes nothing.
 */
export interface InSyncCache {
  /** @param extraInputs any other input that determines the desired children. */
  of(context: DesiredContext, extraInputs: unknown): InSyncEntry;
}

interface InSyncEntry {
  /** True if the children were in sync for an equal context and the caches still hold the same object instances. */
  readonly holds: boolean;
  /**
   * Records that the children are in sync.
   * @param children all desired children, as the instances held by the caches.
   */
  keep(children: readonly KubeObject[]): void;
}

export function createInSyncCache(caches: Caches): InSyncCache {
  const bySpec = new WeakMap<object, { readonly of: string; readonly children: readonly KubeObject[] }>();
  const isCached = (child: KubeObject) =>
    cacheForObject(caches, child).get(child.metadata.namespace, child.metadata.name) === child;
  return {
    of(context, extraInputs) {
      const { cluster, engine } = context;
      const of = hash(
        "sha256",
        JSON.stringify([{ ...context, cluster: hashKey(cluster, engine) }, extraInputs]),
        "base64",
      );
      const known = bySpec.get(cluster.spec);
      return {
        holds: known?.of === of && known.children.every(isCached),
        keep: (children) => void bySpec.set(cluster.spec, { of, children }),
      };
    },
  };
}
