/** Builds the status fields that describe the members and their views. */

import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetClusterStatus, MemberStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import { isJoining, isLiteMember } from "../model/membership/group-members-by-view.ts";
import type { MemberFacts } from "../model/membership/member-facts.ts";
import { lacksJobClassesPatch, lacksKafkaPatch, workingAgentVersion } from "../model/pods/member-agents.ts";
import { placementInUse } from "../model/pods/pod-zone-and-public-address.ts";
import { membersBehind } from "../model/settings/edit-in-place.ts";
import { type Assessment, largestView } from "./condition-inputs.ts";

export function memberStatuses(assessment: Assessment): MemberStatus[] {
  const master = largestView(assessment.views)?.master;
  // A user may have scaled the StatefulSet manually to more pods than the status can list.
  return assessment.context.pods.slice(0, statusLimit.members).map((pod) => {
    const facts = assessment.context.members.find((m) => m.podUid === pod.uid);
    const zone = placementInUse(pod, "zone");
    const publicAddress = placementInUse(pod, "public-address");
    const agentVersion = workingAgentVersion(assessment.context, pod);
    return {
      pod: pod.name,
      ...(pod.address !== undefined && { address: pod.address }),
      ...(zone !== undefined && { zone }),
      ...(publicAddress !== undefined && { publicAddress: truncateText(publicAddress, statusLimit.name) }),
      state: pod.terminating || pod.isHeld ? "Leaving" : memberState(assessment, facts),
      ...(facts?.known && {
        uuid: facts.uuid,
        master: facts.uuid === master,
        safe: facts.safe && facts.migrations === 0,
      }),
      ...(lacksJobClassesPatch(assessment.context, pod) && { lacksJobClassesPatch: true }),
      ...(lacksKafkaPatch(assessment.context, pod) && { lacksKafkaPatch: true }),
      ...(agentVersion !== undefined && { agentVersion }),
    };
  });
}

function memberState(assessment: Assessment, facts: MemberFacts | undefined): string {
  if (!facts?.known) return "Unknown";
  if (isJoining(facts, assessment.context)) return "Joining";
  if (isLiteMember(assessment.views, facts)) return "Leaving";
  return facts.nodeState === "PASSIVE" && facts.clusterState === "ACTIVE" ? "Leaving" : "Joined";
}

export function viewStatuses(assessment: Assessment): NonNullable<JetClusterStatus["views"]> {
  return assessment.views.views.slice(0, statusLimit.members).map((view) => ({
    members: view.members.slice(0, statusLimit.members).map((m) => m.address),
    heldBy: view.heldBy.slice(0, statusLimit.members),
  }));
}

export function reportedClusterStates(assessment: Assessment): string | undefined {
  const states = new Set(assessment.context.members.flatMap((m) => (m.known ? [m.clusterState] : [])));
  return states.size === 0 ? undefined : [...states].sort().join(", ");
}

export function countUpdatedMembers(assessment: Assessment): number {
  const applied = assessment.context.statefulSet?.templateHash;
  const behind = membersBehind(assessment.context).map(({ pod }) => pod);
  return assessment.context.pods.filter(
    (pod) => pod.templateHash === applied && !pod.terminating && !behind.includes(pod.name),
  ).length;
}
