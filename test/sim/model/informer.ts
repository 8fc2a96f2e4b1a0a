import type { Informer } from "../../../src/kube/cache/informer.ts";
import { createStore, type StoreChange } from "../../../src/kube/cache/store.ts";
import type { KubeObject, Resource } from "../../../src/kube/resource-types.ts";
import { deepFreeze } from "../../../src/lib/deep-freeze.ts";
import type { ApiServer, Commit } from "./api-server.ts";
import type { Timeline } from "./timeline.ts";

/** Returns the time until a change reaches a cache, in milliseconds. */
export type Lag = () => number;

/**
 * One operator process's cache for one kind. It starts with a list and then receives each change in order, each with
 * its own lag.
 */
export interface LaggingInformer<T> extends Informer<T> {
  /** Stops delivering changes when the process ends. */
  close(): void;
}

/**
 * Creates an informer that uses the real store and is fed by the simulated API server. Its objects are frozen, because
 * real caches share equal parts between objects, so that a controller which modified one would corrupt others.
 */
export function createLaggingInformer<T>(
  api: ApiServer,
  timeline: Timeline,
  resource: Resource,
  options: { readonly lag: Lag; readonly onChange: (change: StoreChange<KubeObject>) => void },
): LaggingInformer<T> {
  const store = createStore<T>();
  let reached = api.version;
  let due = timeline.now;
  let open = true;
  store.replace(api.list(resource).map(deepFreeze));
  const deliver = (commit: Commit) => {
    if (!open) return;
    // The store replaces the spec of the object that it receives.
    const change = commit.type === "DELETED" ? store.remove(commit.object) : store.put({ ...commit.object });
    deepFreeze(change?.object);
    reached = Number(commit.object.metadata.resourceVersion);
    if (change) options.onChange(change as StoreChange<KubeObject>);
  };
  api.listen((commit) => {
    if (!open || commit.resource.plural !== resource.plural) return;
    due = Math.max(due, timeline.now + options.lag());
    timeline.after(due - timeline.now, () => deliver(commit));
  });
  return {
    get: (namespace, name) => store.get(namespace, name) as (T & KubeObject) | undefined,
    ownedBy: (uid) => store.ownedBy(uid),
    byIndex: (index, value) => store.byIndex(index, value),
    list: (namespace) => store.list(namespace),
    get size() {
      return store.size;
    },
    reachedVersion: () => String(reached),
    run: () => Promise.resolve(),
    hasSynced: true,
    synced: () => Promise.resolve(),
    close() {
      open = false;
    },
  };
}
