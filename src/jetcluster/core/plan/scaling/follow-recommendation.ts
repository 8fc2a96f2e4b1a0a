import { roundUpToOdd } from "../../../../hazelcast/majority-arithmetic.ts";
import { recommendForCluster, scaleDownRefusal } from "../../autoscaling/recommend-for-cluster.ts";
import { activeBackoff, nextBackoff } from "../../autoscaling/scale-up-backoff.ts";
import { isLedgerIdle } from "../../ledger/ledger.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { firstThatCannotJoin } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { targetReplicas, withAutoscaledSize } from "../../model/spec/desired-and-current-replicas.ts";
import { isStopRequested } from "../../model/spec/stop-or-restart-needed.ts";
import { sizeForRestore } from "../checks/archive/enough-members-for-archived-jobs.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";
import { newNodeMillis } from "./interrupt-change.ts";
import { holdAwaitsNewMembers } from "./scale-up.ts";

/**
 * Records the recommended size in the ledger, from where the usual rules scale to it with all their gates. A change
 * that has not begun is withdrawn when it is no longer recommended.
 */
export function followRecommendation(context: LedgerContext): Step | undefined {
  const withdrawal = withdrawScaleUp(context);
  if (withdrawal) return withdrawal;
  const size = context.cluster.spec.autoscaling?.mode === "Automatic" ? sizeToRecord(context) : undefined;
  if (size === context.ledger.autoscaledReplicas) return undefined;
  const { autoscaledReplicas: _, ...rest } = withNextEpoch(context.ledger);
  if (size === undefined)
    return planEffect(context, { kind: "WriteLedger", ledger: rest }, "spec.replicas decides the size again");
  const ledger = { ...rest, autoscaledReplicas: size };
  return planEffect(context, { kind: "WriteLedger", ledger }, `autoscaling chooses ${size} members`);
}

function sizeToRecord(context: LedgerContext): number | undefined {
  const { ledger, cluster } = context;
  if (ledger.formedSize === undefined || holdAwaitsNewMembers(context)) return ledger.autoscaledReplicas;
  if (isStopRequested(context)) {
    // The next start uses the size that the cluster has reached, because a larger one may find no room.
    const isFinal = ledger.stopped || ledger.operation || ledger.autoscaledReplicas === undefined;
    return isFinal ? ledger.autoscaledReplicas : roundUpToOdd(ledger.formedSize);
  }
  if (ledger.stopped)
    return ledger.archive && ledger.stopped.lossless
      ? sizeForRestore(context, ledger.archive)
      : targetReplicas(context);
  const result = isLedgerIdle(ledger) ? recommendForCluster(context) : undefined;
  if (result && result.recommendedMembers > targetReplicas(context) && activeBackoff(context))
    return targetReplicas(context);
  // A change waits until it is published, because the status holds the throughput by which it is judged afterwards.
  const accepted = [result?.members, cluster.status?.autoscaling?.recommendedMembers];
  return result && accepted.includes(result.recommendedMembers) ? result.recommendedMembers : targetReplicas(context);
}

/** Gives up the pods of an automatic scale-up that cannot start. A restore does not wait for the deadline. */
function withdrawScaleUp(context: LedgerContext): Step | undefined {
  const { changing, formedSize } = context.ledger;
  if (!changing || formedSize === undefined) return undefined;
  const room = firstThatCannotJoin(context, formedSize);
  const isDue = context.now - Date.parse(changing.at) >= newNodeMillis || hasLoss(context, "Total");
  if (room === undefined || !isDue) return undefined;
  const size = withAutoscaledSize(context.cluster.spec, room - 1);
  if (size >= targetReplicas(context)) return undefined;
  const removesMembers = context.podSlots.some(({ ordinal, membership }) => ordinal >= size && membership !== "None");
  if (removesMembers && (!context.jobs?.known || scaleDownRefusal(context, size) !== undefined)) return undefined;
  const ledger = { ...withNextEpoch(context.ledger), autoscaledReplicas: size, scaleUpBackoff: nextBackoff(context) };
  return planEffect(
    context,
    { kind: "WriteLedger", ledger },
    `autoscaling returns to ${size} members, because new pods cannot start`,
  );
}
