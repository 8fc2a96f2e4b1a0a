/**
 * Members that get SIGTERM while the operator is down hand their data to those that stay, however few they are. If those
 * are then deleted too, only a save keeps the state, so it does not require a majority.
 */

import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import { droppedByStop } from "../archive/list-state-lost-by-stop.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { areMarkersMissing } from "../loss/partition-marker-facts.ts";
import { heldPods } from "../pods/held-pods.ts";
import { memberIp, undividedView } from "./group-members-by-view.ts";

/**
 * Whether the members are a minority whose pods are all held, and no scale-down can make them a complete cluster,
 * because a lower ordinal is missing.
 */
export function isHeldMinority(context: ClusterContext): boolean {
  const { ledger } = context;
  const members = undividedView(context.views)?.members;
  if (!ledger || ledger.changing || !members || members.length >= majorityOf(ledger.quorumBase)) return false;
  const held = heldPods(context).filter((pod) => members.some(({ address }) => memberIp(address) === pod.address));
  return held.length === members.length && held.some(({ ordinal }) => ordinal >= held.length);
}

/** Whether such a minority has all the data. The caller must check that no other pod runs a member. */
export function isIntactHeldMinority(context: ClusterContext): boolean {
  const { ledger, markers } = context;
  // A side of a split can have an outdated copy of every partition.
  if (!ledger || ledger.splits?.notice || !isHeldMinority(context)) return false;
  const members = undividedView(context.views)?.members ?? [];
  // No markers are counted during a stop, which has recorded its members beforehand.
  if (ledger.operation?.kind === "Stop")
    return ledger.members?.every((uuid) => members.some((member) => member.uuid === uuid)) === true;
  return markers?.kind === "Counted" && !areMarkersMissing(markers) && !handoverKeepsMore(context);
}

/** A replacement may still start in time. Jobs without snapshots lose their state either way, and a MapStore reloads its map. */
function handoverKeepsMore(context: ClusterContext): boolean {
  return droppedByStop(context).some((item) => !/^(job|light job|map)\//.test(item));
}
