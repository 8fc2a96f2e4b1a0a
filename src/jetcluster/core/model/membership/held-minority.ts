/** Members that get SIGTERM while the operator is down hand their data to those that stay, however few they are. */

import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { heldPods } from "../pods/held-pods.ts";
import { memberIp, undividedView } from "./group-members-by-view.ts";

/** Whether the members are too few for a stop, and the pods of all of them are held. */
export function isHeldMinority(context: ClusterContext): boolean {
  const members = undividedView(context.views)?.members;
  if (!context.ledger || !members || members.length >= majorityOf(context.ledger.quorumBase)) return false;
  const held = heldPods(context).map(({ address }) => address);
  return held.length === members.length && members.every(({ address }) => held.includes(memberIp(address)));
}
