import type { MemberFacts, Observation, PodFacts } from "./observation.ts";
import { oncePerObservation } from "./once.ts";

const byPod = oncePerObservation(({ members }) => new Map(members.map((member) => [member.podUid, member])));

/**
 * Returns the response of the pod's member, or the reason why there was none. Returns undefined if the member was not
 * polled.
 */
export function memberOfPod(observation: Observation, { uid }: Pick<PodFacts, "uid">): MemberFacts | undefined {
  return byPod(observation).get(uid);
}
