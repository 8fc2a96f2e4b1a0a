import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { MemberTarget } from "../../../engine/jobs/client.ts";
import { memberIp } from "../../core/model/membership/group-members-by-view.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";

/**
 * Selects the member to query. Any member works, but the master is preferred because it responds without forwarding the
 * request.
 */
export function selectMemberTarget(members: readonly KnownMember[], clusterName: string): MemberTarget | undefined {
  const first = members[0];
  const master = first && members.find((member) => member.uuid === first.view[0]?.uuid);
  const target = master ?? first;
  const own = target?.view.find((member) => member.uuid === target.uuid);
  return own && { address: { host: memberIp(own.address), port: port.member }, clusterName };
}
