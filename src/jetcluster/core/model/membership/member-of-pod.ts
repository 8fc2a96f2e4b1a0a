import { memoize } from "../../../../lib/memoize.ts";
import type { MemberFacts, Observation, PodFacts } from "../observation.ts";

const membersByPodUid = memoize(
  ({ members }: Observation) => new Map(members.map((member) => [member.podUid, member])),
);

/**
 * Returns the response of the pod's member, or the reason why there was none. Returns undefined if the member was not
 * polled.
 */
export function memberOfPod(observation: Observation, { uid }: Pick<PodFacts, "uid">): MemberFacts | undefined {
  return membersByPodUid(observation).get(uid);
}
