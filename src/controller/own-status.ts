import type { JetCluster, JetClusterStatus } from "../api/jet-cluster.ts";
import { keyOf } from "../kube/objects.ts";
import { sameJson } from "./same-json.ts";

/** What this operator has written into status, and seen there. */
export interface OwnStatus {
  /** With the status that it had last, where somebody has wiped it: what it said of jobs is how it is noticed that one is gone. */
  restored(found: JetCluster): JetCluster;
  /** To be told before the request leaves: the watch may be quicker than its answer. Undefined: whatever comes is news. */
  expect(key: string, status: JetClusterStatus | undefined): void;
  /** Is this, which differs from the object before in its status alone, our own write coming back? True once for each. */
  isEcho(cluster: JetCluster): boolean;
  forget(key: string): void;
}

export function createOwnStatus(): OwnStatus {
  const seen = new Map<string, JetCluster>();
  const expected = new Map<string, JetClusterStatus>();
  return {
    restored(found) {
      const before = seen.get(keyOf(found));
      const status = before?.metadata.uid === found.metadata.uid ? before.status : undefined;
      const cluster = found.status || !status ? found : { ...found, status };
      seen.set(keyOf(found), cluster);
      return cluster;
    },
    expect: (key, status) => void (status ? expected.set(key, status) : expected.delete(key)),
    isEcho(cluster) {
      const key = keyOf(cluster);
      const status = expected.get(key);
      expected.delete(key);
      if (!status || !sameJson(status, cluster.status)) return false;
      seen.set(key, cluster);
      return true;
    },
    forget(key) {
      seen.delete(key);
      expected.delete(key);
    },
  };
}
