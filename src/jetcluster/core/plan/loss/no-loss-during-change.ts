/** Gates that keep a scale-down or a rolling update from removing another member after it has lost data. */

import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import type { Gate } from "../checks/gates.ts";
import { noLossSinceArchive, unacknowledgedPartialLoss } from "../checks/unacknowledged-data-loss.ts";

/** It is known whether the last change of members lost partitions. */
export const markersCounted: Gate = (context) => {
  const { markers } = context;
  if (!stopPolicy(context).blocksOnLoss) return undefined;
  if (markers?.kind !== "Unconfirmed" && markers?.kind !== "Failed") return undefined;
  return {
    check: "PartitionsNotSafe",
    observed:
      markers.kind === "Failed"
        ? `the partition markers could not be counted: ${markers.reason}`
        : "some partition markers are missing and will be counted again",
    needed: "a count of the markers, which shows whether partitions were lost",
    remedy: "wait; if this lasts, check the members' logs",
  };
};

export const noLossDuringChange: Gate = (context) => {
  if (!stopPolicy(context).blocksOnLoss) return undefined;
  const loss =
    context.ledger?.partLost?.duringChange && (noLossSinceArchive(context) ?? unacknowledgedPartialLoss(context));
  return loss ? { ...loss, needed: "your decision, before another member is removed" } : markersCounted(context);
};
