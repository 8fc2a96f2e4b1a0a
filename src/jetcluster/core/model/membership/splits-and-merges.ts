import type { ClusterContext } from "../cluster-context.ts";
import type { Observation } from "../observation.ts";
import { shareMember } from "./group-members-by-view.ts";
import type { MemberFacts } from "./member-facts.ts";

/** Returns the pods whose members have not yet copied all data of their side of a split into the merged cluster. */
export function mergingPods({ members }: Pick<Observation, "members">): string[] {
  return members.filter((member) => member.known && member.splitReport?.isMerging).map(({ pod }) => pod);
}

/** Whether separate groups of members accept writes, or are merging. */
export function isSplitNow(context: ClusterContext): boolean {
  const writable = context.members.filter((member) => acceptsWrites(context, member)).map(({ pod }) => pod);
  const sides = context.views.views.filter(({ heldBy }) => heldBy.some((pod) => writable.includes(pod)));
  return sides.some((one) => sides.some((other) => !shareMember(one, other))) || mergingPods(context).length > 0;
}

/** A member that is starting or shutting down also sees only itself, and Jet 4 does not say whether it has joined. */
function acceptsWrites({ ledger }: ClusterContext, member: MemberFacts): boolean {
  if (!member.known || member.nodeState !== "ACTIVE") return false;
  return member.reportsJoined ?? (member.view.length > 1 || ledger?.members?.includes(member.uuid) === true);
}

/** Lists who suspects whom. Suspects that do not answer are left out, because they may really have failed. */
export function findSuspicions({ members }: Pick<Observation, "members">): (readonly [pod: string, suspect: string])[] {
  const known = members.filter((member) => member.known);
  return known.flatMap(({ pod, splitReport }) =>
    (splitReport?.suspects ?? []).flatMap((suspect) =>
      known.filter(({ uuid }) => uuid === suspect).map((other) => [pod, other.pod] as const),
    ),
  );
}
