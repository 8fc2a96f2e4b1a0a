import { keepsStateOnMemberVolumes, keepsStateWhenStopped } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import {
  openLedger,
  type ReopenOptions,
  reopenFromVolumes,
  reopenLedger,
  reopenStopped,
} from "../../ledger/transitions.ts";
import { type RecoveredState, recoverState } from "../../model/membership/recovered-state.ts";
import type { Observation } from "../../model/observation.ts";
import { consumeExistingAcceptance } from "../../model/spec/acceptance.ts";
import { desiredReplicas } from "../../model/spec/replicas.ts";
import { isStopRequested } from "../../model/spec/spec-diff.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { done, type Step } from "../step/step.ts";

/**
 * Rebuilds a ledger annotation that was removed or damaged manually, from the StatefulSet, the pods, the status and the
 * PVCs. If there are no replicas and nothing can be recovered, the cluster has never run and is bootstrapped from the
 * beginning.
 */
export function recoverLedger(observation: Observation): Step {
  const start = {
    uid: observation.cluster.metadata.uid,
    at: observationTime(observation),
    ...consumeExistingAcceptance(observation),
  };
  const recovered = recoverState(observation);
  if (!recovered && isStopRequested(observation)) return done;
  const ledger = recovered
    ? ledgerFromRecoveredState(observation, recovered, start)
    : openLedger({ ...start, version: observation.engine.version, size: desiredReplicas(observation.cluster.spec) });
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger },
    "the operator's record in an annotation of the StatefulSet was missing: rebuilt from pods, PVCs and status",
  );
}

/**
 * Builds the ledger from the recovered state. A cluster without members had stopped, with its state on the members'
 * volumes or in the archive. Existing members may be coming back from a stop and still be PASSIVE. Members that were
 * being restored from the archive are stopped, and the restore begins again.
 */
function ledgerFromRecoveredState(observation: Observation, recovered: RecoveredState, start: ReopenOptions): Ledger {
  const lossless = keepsStateWhenStopped(observation);
  // Like any stopped cluster, it starts from its archive, whatever its mode is now.
  if (recovered.stopped) return reopenStopped(recovered, true, start);
  if (observation.statefulSet?.replicas === 0 && (lossless || isStopRequested(observation))) {
    return reopenStopped(recovered, keepsStateOnMemberVolumes(observation), start);
  }
  return lossless ? reopenFromVolumes(recovered, { ...start, alive: true }) : reopenLedger(recovered, start);
}
