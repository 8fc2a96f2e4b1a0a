import type { JetCluster, JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import { keyOf } from "../../kube/objects.ts";
import { sameJson } from "../../lib/same-json.ts";

/** Remembers the status that this operator last wrote or saw for each cluster. */
export interface StatusCache {
  /**
   * Returns the cluster with its last known status if another client has cleared it. The jobs in the previous status
   * are needed to detect a lost job.
   */
  restored(found: JetCluster): JetCluster;
  /**
   * Registers a status write. Call it before sending the request, because the watch event may arrive before the
   * response. With undefined, the next status change triggers a reconcile whatever its content.
   */
  expect(key: string, status: JetClusterStatus | undefined): void;
  /**
   * Returns whether a status-only update is the result of the operator's own write. It returns true only once per
   * write.
   */
  isEcho(cluster: JetCluster): boolean;
  forget(key: string): void;
}

export function createStatusCache(): StatusCache {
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
