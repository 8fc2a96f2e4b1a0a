/**
 * Decides whether a requested restart has happened. The request is an annotation and does not change the generation, so
 * the `Ready` condition from before the restart looks the same as the one after it.
 */

import type { V1Pod } from "@kubernetes/client-node";
import { findCondition } from "../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { annotation, label } from "../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../api/jetjob/jet-job.ts";
import { type KubeObject, resources } from "../kube/resource-types.ts";
import type { Session } from "./api-server-session.ts";
import { Refused } from "./errors.ts";
import { isJetJob, objectTitle } from "./fetch-clusters.ts";
import { describeFailure, hasSucceeded, newestRevision } from "./submit/follow-rollout.ts";

const requestOf = ({ metadata }: Pick<KubeObject, "metadata">) => metadata.annotations?.[annotation.restartAt];

/**
 * @param edited the object as it was right after the request
 * @throws Refused if the restart has failed, or its request is gone
 */
export async function hasRestarted(
  session: Session,
  edited: JetCluster | JetJob,
  object: JetCluster | JetJob,
): Promise<boolean> {
  if (requestOf(object) !== requestOf(edited)) {
    throw new Refused(`${objectTitle(object)}: stopped waiting, because ${annotation.restartAt} was changed again`);
  }
  return isJetJob(object) ? isJetJob(edited) && hasJobRestarted(edited, object) : haveMembersRestarted(session, object);
}

function hasJobRestarted(edited: JetJob, job: JetJob): boolean {
  const hasBegun = newestRevision(job) > newestRevision(edited);
  const blocker = job.status?.blockedBy?.[0];
  // A restart can end an earlier failure, but it does not bring back lost state.
  const failure = (hasBegun || blocker?.check === "StateLost") && describeFailure(job);
  if (failure) throw new Refused(`${objectTitle(job)} ${failure}: ${blocker?.observed}`);
  return hasBegun && hasSucceeded(job);
}

/** Each new pod carries the value of the request. */
async function haveMembersRestarted({ client }: Session, cluster: JetCluster): Promise<boolean> {
  if (findCondition(cluster, "Ready")?.status !== "True") return false;
  const { namespace, name } = cluster.metadata;
  const { items } = await client.list<KubeObject & Pick<V1Pod, "status">>(resources.pods, {
    namespace,
    labelSelector: `${label.cluster}=${name}`,
  });
  const restarted = items
    .filter((pod) => requestOf(pod) === requestOf(cluster))
    .filter((pod) => pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True"));
  return restarted.length === cluster.status?.replicas;
}
