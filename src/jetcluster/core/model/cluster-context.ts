/**
 * The planner and the status work on a cluster context, which is an observation together with the values that most
 * decisions derive from it. Those values are computed once, when the context is created.
 */

import { knownJobs } from "../../../hazelcast/job-status.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { JobFacts } from "./jobs/engine-job-facts.ts";
import { membershipViews, type Views } from "./membership/group-members-by-view.ts";
import type { MemberFacts } from "./membership/member-facts.ts";
import type { Observation } from "./observation.ts";
import { observedLedger } from "./observed-ledger.ts";
import { withHeldPods } from "./pods/held-pods.ts";
import { computePodSlots, type PodSlot } from "./pods/pod-state-per-ordinal.ts";

/**
 * A spread does not copy private members, so `{ ...context, pods }` does not compile as a context. Its derived values
 * would be stale. Pass the changed copy to `clusterContext` instead.
 */
declare class Derived {
  private readonly derived: true;
}

export interface ClusterContext extends Observation, Derived {
  /** The ledger as it was observed. Undefined if there is no StatefulSet or its ledger cannot be read. */
  readonly ledger: Ledger | undefined;
  /** The replicas of the StatefulSet, or 0 if there is none. */
  readonly replicas: number;
  /** True if the JetCluster is being deleted. */
  readonly deleting: boolean;
  readonly views: Views;
  /** Sorted by ordinal. */
  readonly podSlots: readonly PodSlot[];
  readonly membersByPodUid: ReadonlyMap<string, MemberFacts>;
  /** Empty unless the job list is known. */
  readonly jobsById: ReadonlyMap<string, JobFacts>;
}

/** The context of a cluster whose ledger is readable, which most rules require. */
export interface LedgerContext extends ClusterContext {
  readonly ledger: Ledger;
}

export function clusterContext(observed: Observation): ClusterContext {
  const observation = withHeldPods(observed);
  const { cluster, statefulSet, members, jobs } = observation;
  const views = membershipViews(observation);
  const context: Pick<ClusterContext, keyof ClusterContext> = {
    ...observation,
    ledger: observedLedger(observation),
    replicas: statefulSet?.replicas ?? 0,
    deleting: cluster.metadata.deletionTimestamp !== undefined,
    views,
    podSlots: computePodSlots(observation, views),
    membersByPodUid: new Map(members.map((member) => [member.podUid, member])),
    jobsById: new Map(knownJobs(jobs).map((job) => [job.id, job])),
  };
  return context as ClusterContext;
}

export function hasLedger(context: ClusterContext): context is LedgerContext {
  return context.ledger !== undefined;
}
