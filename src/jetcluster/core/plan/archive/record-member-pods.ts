import { sameJson } from "../../../../lib/same-json.ts";
import type { MemberPod } from "../../ledger/restore-records.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { memberOfPod } from "../../model/membership/member-of-pod.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/**
 * Records where the members run, so that an automatic restore can check that all of them have ended. After a total
 * loss, the record keeps describing the lost cluster. Without the policy it is removed, because it would go stale.
 */
export function recordMemberPods(context: LedgerContext): Step | undefined {
  const { operation, stopped, memberPods: recorded = [] } = context.ledger;
  if (stopped || hasLoss(context, "Total") || (operation && operation.step !== "Releasing")) return undefined;
  const memberPods = context.cluster.spec.backup?.autoRestore ? podsToRecord(context) : [];
  if (sameJson(memberPods, recorded)) return undefined;
  const { memberPods: _, ...rest } = withNextEpoch(context.ledger);
  const ledger = { ...rest, ...(memberPods.length > 0 && { memberPods }) };
  return planEffect(context, { kind: "WriteLedger", ledger }, "recording where the members run");
}

/** A member is added as soon as it has joined. It is removed only when the cluster is complete without it. */
function podsToRecord(context: LedgerContext): MemberPod[] {
  const { members = [], memberPods: recorded = [] } = context.ledger;
  const joined = joinedMembers(context, new Set([...members, ...recorded.map(({ uuid }) => uuid)]));
  // A first record that lacks a member would let a restore overlook that member.
  const lacksMember = members.some((uuid) => !joined.some((member) => member.uuid === uuid));
  if (recorded.length === 0 && lacksMember) return [];
  const isComplete = !lacksMember && joined.length >= Math.max(1, context.replicas, context.pods.length);
  const absent = isComplete ? [] : recorded.filter(({ podUid }) => !joined.some((member) => member.podUid === podUid));
  return [...joined, ...absent].sort((a, b) => (a.podUid < b.podUid ? -1 : 1));
}

function joinedMembers(context: LedgerContext, knownUuids: ReadonlySet<string>): MemberPod[] {
  return context.pods.flatMap((pod) => {
    const member = memberOfPod(context, pod);
    const { name, uid, address, place, startedAt } = pod;
    if (!member?.known || address === undefined || !member.view.some(({ uuid }) => knownUuids.has(uuid))) return [];
    return {
      uuid: member.uuid,
      pod: name,
      podUid: uid,
      address,
      ...(place?.nodeName !== undefined && { node: place.nodeName }),
      ...(startedAt !== undefined && { startedAt }),
    };
  });
}
