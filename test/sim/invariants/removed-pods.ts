import { resources } from "../../../src/kube/resource-types.ts";
import type { Commit, StoredObject } from "../model/api-server.ts";
import { podOrdinal, specReplicas } from "../model/stateful-set-controller.ts";
import { storedLedger } from "../stored-cluster.ts";
import type { World } from "../world.ts";
import { byOperator } from "./invariant.ts";

/**
 * Returns the pods that this write of the operator removes individually from a formed cluster. A stop of the whole
 * cluster has its own rules. Before the cluster has first formed, clients are kept out and there is nothing to lose.
 */
export function podsRemovedBy(world: World, commit: Commit): StoredObject[] {
  if (!byOperator(commit) || !commit.before) return [];
  if (commit.resource === resources.pods) {
    if (world.ledger?.formedSize === undefined) return [];
    const begins = commit.object.metadata.deletionTimestamp !== undefined;
    return begins && commit.before.metadata.deletionTimestamp === undefined ? [commit.object] : [];
  }
  if (commit.resource !== resources.statefulSets || storedLedger(commit.before)?.formedSize === undefined) return [];
  const before = specReplicas(commit.before);
  const after = specReplicas(commit.object);
  if (after === 0) return [];
  return world.pods.filter((pod) => podOrdinal(pod) >= after && podOrdinal(pod) < before);
}

/** True if the pod's member has been in the cluster for longer than the operator may lag behind. */
export function isSettledMember(world: World, pod: StoredObject): boolean {
  const { truth } = world;
  const member = truth.memberIn(pod.metadata.uid);
  const since = member && truth.joinedAt.get(member.uuid);
  if (since === undefined || truth.recently(since)) return false;
  if (!isNewPodInOtherCluster(world, pod)) return true;
  world.excuse("newPodInOtherCluster");
  return false;
}

/** True if a scale-up added the pod, and its member has formed a separate cluster instead of joining. */
function isNewPodInOtherCluster({ truth, engine }: World, pod: StoredObject): boolean {
  const member = truth.memberIn(pod.metadata.uid);
  const subcluster = engine.subclusters.find(({ members }) => members.some((each) => each === member));
  return podOrdinal(pod) >= truth.settledSize && subcluster?.clusterId !== truth.settledClusterId;
}
