/** A status stays as it is when the operator dies, so a program that shows it must compare it with other evidence. */

import { findCondition, obstacleEntry } from "../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../api/jetjob/jet-job.ts";
import { isNodeLost } from "../jetcluster/core/model/pods/kubernetes-objects-to-facts.ts";
import { operatorCommand } from "./blockers-and-risks.ts";
import type { ReportedObstacle } from "./reported-obstacle.ts";

export interface Contradiction {
  readonly observed: string;
  readonly since: string;
  readonly unreadyPods?: readonly string[];
}

export interface PodReadiness {
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
  readonly status?: {
    readonly phase?: string;
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly lastTransitionTime?: string;
    }[];
  };
}

/** A working operator can take this long to report a pod, because it first waits for the member's response. */
export const reportingMillis = 30_000;

/** Adds what the member pods show to what is known about the operator. */
export function compareWithPods(
  cluster: JetCluster,
  {
    pods,
    now,
    outage,
  }: { readonly pods: readonly PodReadiness[]; readonly now: number; readonly outage?: Contradiction | undefined },
): Contradiction | undefined {
  const { members = [], readyMembers = 0 } = cluster.status ?? {};
  const claimsReady = findCondition(cluster, "Ready")?.status === "True";
  const unready = pods.flatMap(({ metadata: { name, namespace }, status: reported }) => {
    if (namespace !== cluster.metadata.namespace || !members.some(({ pod }) => pod === name)) return [];
    const since = reported?.conditions?.find(
      (each) => each.type === "Ready" && each.status !== "True",
    )?.lastTransitionTime;
    if (since === undefined) return [];
    // Kubernetes reports a node only after most of a minute, in which a working operator notices a dead one.
    const hasMissedNode = claimsReady && isNodeLost({ status: reported });
    return outage || hasMissedNode || now - Date.parse(since) > reportingMillis ? [{ name, since }] : [];
  });
  if (!unready[0] || readyMembers + unready.length <= members.length) return outage;
  const unreadyPods = unready.map(({ name }) => name);
  const observed = `Kubernetes reports ${unreadyPods.join(", ")} as not ready`;
  return {
    observed: outage ? `${outage.observed}, and ${observed}` : observed,
    since: (outage ?? unready[0]).since,
    unreadyPods,
  };
}

/** Returns the object as it is shown: with the contradiction as its first blocker, and without a claim to be ready. */
export function markOutdated<T extends JetCluster | JetJob>(object: T, contradiction: Contradiction | undefined): T {
  if (!contradiction || !object.status) return object;
  const { conditions = [], blockedBy = [], observedGeneration = 0 } = object.status;
  const { since, unreadyPods } = contradiction;
  const obstacle = {
    check: "NotSeenByOperator",
    observed: `the status is outdated: ${contradiction.observed}`,
    needed: "a working operator",
    remedies: [{ action: "check the operator's pods", command: operatorCommand }],
    note: "if their node has failed, Kubernetes replaces them",
  };
  const blocker = { ...obstacleEntry({ metadata: {} }, obstacle, 0), since };
  const common = { reason: blocker.check, message: blocker.observed, observedGeneration, lastTransitionTime: since };
  const stalled = findCondition(object, "Stalled");
  const status = {
    ...object.status,
    ...(unreadyPods && "members" in object.status && withoutReadiness(object.status, unreadyPods)),
    blockedBy: [blocker, ...blockedBy],
    conditions: [
      { ...common, type: "Ready", status: "Unknown" },
      stalled?.status === "True" ? stalled : { ...common, type: "Stalled", status: "True" },
      ...conditions.filter(({ type }) => type !== "Ready" && type !== "Stalled"),
    ],
  };
  return { ...object, status };
}

function withoutReadiness({ members = [] }: NonNullable<JetCluster["status"]>, unreadyPods: readonly string[]) {
  return {
    readyMembers: members.length - unreadyPods.length,
    members: members.map((member) =>
      unreadyPods.includes(member.pod) ? { pod: member.pod, state: "Unknown" } : member,
    ),
    quorum: undefined,
    quorumSummary: undefined,
  };
}

/** Only `markOutdated` puts this check into `blockedBy`. */
export function isOutdatedStatus({ check, source }: ReportedObstacle): boolean {
  return check === "NotSeenByOperator" && source === "blockedBy";
}
