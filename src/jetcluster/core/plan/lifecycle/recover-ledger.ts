import { keepsStateOnMemberVolumes, keepsStateWhenStopped } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { withRecoveredJobLock } from "../../ledger/job-lock-transitions.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import {
  type ReopenOptions,
  reopenFromVolumes,
  reopenLedger,
  reopenStopped,
} from "../../ledger/rebuild-transitions.ts";
import { openLedger } from "../../ledger/transitions.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { type RecoveredState, recoverState } from "../../model/reconstruct-lost-ledger.ts";
import { desiredReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { consumeExistingAcceptance } from "../../model/spec/risk-acceptance-annotation.ts";
import { isStopRequested } from "../../model/spec/stop-or-restart-needed.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { done, type Step } from "../step/step.ts";

/**
 * Rebuilds the ledger, the operator's record in an annotation of the StatefulSet, after it was removed or damaged
 * manually. The sources are the StatefulSet, the pods, the status and the PVCs. If there are no replicas and nothing
 * can be recovered, the cluster has never run and is bootstrapped from the beginning.
 */
export function recoverLedger(context: ClusterContext): Step | undefined {
  if (context.ledger) return undefined;
  const start = {
    uid: context.cluster.metadata.uid,
    at: observationTime(context),
    ...consumeExistingAcceptance(context),
  };
  const recovered = recoverState(context);
  if (!recovered && isStopRequested(context)) return done;
  const ledger = recovered
    ? withRecoveredJobLock(ledgerFromRecoveredState(context, recovered, start), context.cluster.status)
    : openLedger({ ...start, version: context.engine.version, size: desiredReplicas(context.cluster.spec) });
  return planEffect(
    context,
    { kind: "WriteLedger", ledger },
    "the operator's record in an annotation of the StatefulSet was missing: rebuilt from pods, PVCs and status",
  );
}

/**
 * Builds the ledger from the recovered state. A cluster without members had stopped, with its state on the members'
 * volumes or in the archive. Existing members may be coming back from a stop and still be PASSIVE. Members that were
 * being restored from the archive are stopped, and the restore begins again.
 */
function ledgerFromRecoveredState(context: ClusterContext, recovered: RecoveredState, start: ReopenOptions): Ledger {
  const lossless = keepsStateWhenStopped(context);
  // A cluster that was stopped with an archive starts from that archive, whatever `losslessRestart.mode` is now.
  if (recovered.stopped) return reopenStopped(recovered, true, start);
  if (context.statefulSet?.replicas === 0 && (lossless || isStopRequested(context))) {
    return reopenStopped(recovered, keepsStateOnMemberVolumes(context), start);
  }
  return lossless ? reopenFromVolumes(recovered, { ...start, alive: true }) : reopenLedger(recovered, start);
}
