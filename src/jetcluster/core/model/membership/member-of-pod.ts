import type { ClusterContext } from "../cluster-context.ts";
import type { PodFacts } from "../pods/pod-facts.ts";
import { memberIp, undividedView } from "./group-members-by-view.ts";
import type { MemberFacts } from "./member-facts.ts";

/**
 * Returns the response of the pod's member, or the reason why there was none. Returns undefined if the member was not
 * polled.
 */
export function memberOfPod(context: ClusterContext, { uid }: Pick<PodFacts, "uid">): MemberFacts | undefined {
  return context.membersByPodUid.get(uid);
}

/** Returns the master's pod if there is a single view. */
export function findMasterPod(context: ClusterContext): PodFacts | undefined {
  const view = undividedView(context.views);
  const master = view?.members.find((member) => member.uuid === view.master);
  return master && context.pods.find((pod) => pod.address === memberIp(master.address));
}
