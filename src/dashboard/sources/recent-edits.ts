/** The status always follows an edit with a delay. That is worth showing only if it lasts. */

import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import type { StoreChange } from "../../kube/cache/store.ts";
import { unobservedSpecObstacles } from "../../views/blockers-and-risks.ts";
import { reportingMillis } from "../../views/outdated-status.ts";

type Edited = JetCluster | JetJob;

export interface RecentEdits {
  record(change: StoreChange<Edited>): void;
  /** Returns the object as if the operator had seen its edit, for as long as a working operator may take for that. */
  assumeSeen<T extends Edited>(object: T): T;
}

/** Only an edit that was watched counts as recent, because the age of any other is unknown. */
export function createRecentEdits(now: () => number): RecentEdits {
  const unseenSince = new WeakMap<Edited, number>();
  return {
    record({ object, previous }) {
      if (!object || previous?.metadata.uid !== object.metadata.uid || isSeen(object)) return;
      const since = isSeen(previous) ? now() : unseenSince.get(previous);
      if (since !== undefined) unseenSince.set(object, since);
    },
    assumeSeen(object) {
      const since = unseenSince.get(object);
      if (since === undefined || now() - since > reportingMillis) return object;
      return { ...object, status: { ...object.status, observedGeneration: object.metadata.generation } };
    },
  };
}

const isSeen = (object: Edited) => unobservedSpecObstacles(object).length === 0;
