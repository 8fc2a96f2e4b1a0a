import { hash } from "node:crypto";
import type { DesiredContext } from "../core/desired/context.ts";
import type { KubeObject } from "../kube/objects.ts";
import { type Caches, cacheOf } from "./caches.ts";
import { hashKey } from "./observer.ts";

/** Children that were found as they are to be. To build and compare them again is most of a pass that has nothing to write. */
export interface FitChildren {
  /** @param more whatever else decides which children there are to be */
  of(context: DesiredContext, more: unknown): FitMemory;
}

interface FitMemory {
  /** They were found so for an equal context, and the caches still have these very objects. */
  readonly holds: boolean;
  /** @param children all that are to be there, as the caches have them */
  keep(children: readonly KubeObject[]): void;
}

export function createFitChildren(caches: Caches): FitChildren {
  const bySpec = new WeakMap<object, { readonly of: string; readonly children: readonly KubeObject[] }>();
  const isCached = (child: KubeObject) =>
    cacheOf(caches, child).get(child.metadata.namespace, child.metadata.name) === child;
  return {
    of(context, more) {
      const { cluster, engine } = context;
      const of = hash("sha256", JSON.stringify([{ ...context, cluster: hashKey(cluster, engine) }, more]), "base64");
      const known = bySpec.get(cluster.spec);
      return {
        holds: known?.of === of && known.children.every(isCached),
        keep: (children) => void bySpec.set(cluster.spec, { of, children }),
      };
    },
  };
}
