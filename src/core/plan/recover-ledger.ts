import { keepsStateOnMemberVolumes, keepsStateWhenStopped } from "../../api/lossless-restart.ts";
import { acceptedBefore } from "../evidence/accept.ts";
import { type Memory, memoryOf } from "../evidence/memory.ts";
import type { Observation } from "../evidence/observation.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { isStopRequested } from "../evidence/wishes.ts";
import type { Ledger } from "../ledger.ts";
import { openLedger, type Reopening, reopenLedger, reopenStopped, restoreStopped } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { done, type Step } from "./step.ts";

/**
 * Rebuilds a ledger annotation that was removed or damaged manually, from the StatefulSet, the pods, the status and the
 * PVCs. If there are no replicas and nothing can be recovered, the cluster has never run and is bootstrapped from the
 * beginning.
 */
export function recoverLedger(observation: Observation): Step {
  const start = { uid: observation.cluster.metadata.uid, at: timeOf(observation), ...acceptedBefore(observation) };
  const remembered = memoryOf(observation);
  if (!remembered && isStopRequested(observation)) return done;
  const ledger = remembered
    ? remembering(observation, remembered, start)
    : openLedger({ ...start, version: observation.engine.version, size: desiredReplicas(observation.cluster.spec) });
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger },
    "the operator's record in an annotation of the StatefulSet was missing: rebuilt from pods, claims and status",
  );
}

/**
 * Builds the ledger from the recovered state. A cluster without members had stopped, with its state on the members'
 * volumes or in the archive. Existing members may be coming back from a stop and still be PASSIVE. Members that were
 * being restored from the archive are stopped, and the restore begins again.
 */
function remembering(observation: Observation, remembered: Memory, start: Reopening): Ledger {
  const lossless = keepsStateWhenStopped(observation);
  // Like any stopped cluster, it starts from its archive, whatever its mode is now.
  if (remembered.stopped) return reopenStopped(remembered, true, start);
  if (observation.statefulSet?.replicas === 0 && (lossless || isStopRequested(observation))) {
    return reopenStopped(remembered, keepsStateOnMemberVolumes(observation), start);
  }
  return lossless ? restoreStopped(remembered, { ...start, alive: true }) : reopenLedger(remembered, start);
}
