/** Simulates pods and cluster membership for the forecast. */

import { memberIp, membershipViews } from "../model/membership/group-members-by-view.ts";
import type { ClusterState, SeenMember } from "../model/membership/member-facts.ts";
import type { Observation } from "../model/observation.ts";
import type { PodFacts } from "../model/pods/pod-facts.ts";

/**
 * Returns a pod as it will be once it runs. The timestamp in its UID distinguishes it from earlier pods of the same
 * name.
 */
export function simulatedPod({ cluster, now, statefulSet }: Observation, ordinal: number): PodFacts {
  const name = `${cluster.metadata.name}-${ordinal}`;
  const uid = `${name}@${now}`;
  return {
    name,
    ordinal,
    uid,
    address: uid,
    ready: true,
    terminating: false,
    deletionDeadline: undefined,
    node: undefined,
    nodeLost: false,
    down: false,
    createdAt: now,
    startedAt: now,
    templateHash: statefulSet?.templateHash,
    waitingReason: undefined,
    limitedElsewhere: false,
    ended: undefined,
  };
}

/**
 * Returns the observation with exactly these pods. The members of the ready pods form one view and are safe. Existing
 * members come first in the view, followed by the new ones.
 */
export function withMembers(
  observation: Observation,
  pods: readonly PodFacts[],
  clusterState: ClusterState,
): Observation {
  const before = membershipViews(observation).views[0]?.members ?? [];
  const addresses = new Set(pods.map(({ address }) => address));
  const staying = before.filter(({ address }) => addresses.has(memberIp(address)));
  const known = new Set(staying.map(({ address }) => memberIp(address)));
  const joining = pods.filter((pod) => pod.ready && !known.has(pod.address ?? ""));
  const view = [...staying, ...joining.map(simulatedMember)];
  const byAddress = new Map(view.map((member) => [memberIp(member.address), member]));
  const members = pods.flatMap((pod) => {
    const own = byAddress.get(pod.address ?? "");
    if (!own) return [];
    return {
      pod: pod.name,
      podUid: pod.uid,
      known: true as const,
      uuid: own.uuid,
      view,
      reportsJoined: true,
      nodeState: "ACTIVE",
      clusterState,
      safe: true,
      migrations: 0,
    };
  });
  return { ...observation, pods, members };
}

function simulatedMember({ uid, address }: PodFacts): SeenMember {
  return { uuid: uid, address: `[${address}]:5701` };
}

/** Returns the cluster state that the members report, or ACTIVE if no member responds. */
export function reportedClusterState({ members }: Observation): ClusterState {
  return members.find((member) => member.known)?.clusterState ?? "ACTIVE";
}
