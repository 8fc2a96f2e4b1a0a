import { acceptSnapshotLoss } from "../../ledger/loss-transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { checkSnapshotLoss, isAcceptedFor, type SnapshotReliance } from "../checks/job-snapshots-complete.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

/**
 * Rechecks the snapshots before each further step of an operation, because jobs have restarted on fewer or different
 * members since the last step. An acceptance is recorded first, so that it applies to the rest of this operation and to
 * no other.
 */
export function holdForSnapshots(context: LedgerContext, reliance: SnapshotReliance): Step | undefined {
  if (context.ledger.operation?.lossAccepted || isAcceptedFor(context.ledger, reliance)) return undefined;
  const blocker = checkSnapshotLoss(context, reliance);
  if (!blocker) return undefined;
  return (
    (blocker.check === "JobsUnknown" ? undefined : recordSnapshotLossAcceptance(context)) ?? waitOrBlocked(blocker)
  );
}

/** Records the user's acceptance of a snapshot loss. Returns undefined if there is none. */
export function recordSnapshotLossAcceptance(context: LedgerContext): Step | undefined {
  if (!userAccepted(context, "lose-data")) return undefined;
  const next = acceptSnapshotLoss(context.ledger, requiredAcceptValue(context, "lose-data"), observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "incomplete snapshots are accepted");
}
