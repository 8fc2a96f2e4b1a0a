import {
  type ClusterStates,
  createClusterStates,
  type PerClusterState,
} from "../../../../src/jetcluster/controller/per-cluster-state.ts";

/** Returns a store without clusters. Its informer caches never see a write. */
export function emptyStates(): ClusterStates {
  const cache = { get: () => undefined, reachedVersion: () => undefined };
  return createClusterStates({ cacheFor: () => cache, onRejected: () => {}, elapsed: () => 0, now: () => 0 });
}

export function newState(key = "shop/orders"): PerClusterState {
  return emptyStates().get(key);
}

/** Returns a store with the cluster `shop/orders`, which never waits for the caches to see a write. */
export function statesWith(overrides: Partial<PerClusterState> = {}): ClusterStates {
  const states = emptyStates();
  const expectations = { satisfied: () => true, expect: () => {}, expectGone: () => {} };
  Object.assign(states.get("shop/orders"), { expectations }, overrides);
  return states;
}
