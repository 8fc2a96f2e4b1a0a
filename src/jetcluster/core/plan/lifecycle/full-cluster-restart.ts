import { keepsStateWhenStopped, usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { acceptSubmitAgain } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { isOtherMinorVersion } from "../../model/spec/compare-minor-versions.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { fitsAfterFullRestart } from "../checks/data-fits-in-memory.ts";
import { firstBlocker } from "../checks/gates.ts";
import { ipFamilyAvailable } from "../checks/ip-family-available.ts";
import { noRestartBehindStuckPods } from "../checks/pods-ready-or-terminated.ts";
import { stateStaysReadable } from "../checks/upgrade/config-keeps-state-readable.ts";
import { minorVersionCompatible } from "../checks/upgrade/minor-version-compatible.ts";
import { versionTested } from "../checks/upgrade/version-tested.ts";
import { placementKnown } from "../checks/zone-and-address-assigned.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { checkNewImage } from "./check-new-image.ts";
import { stop } from "./stop.ts";

/**
 * Restarts the whole cluster for a setting that all members must share. The members are not stopped if they or their
 * state could not come back.
 */
export function fullRestart(context: LedgerContext): Step {
  const stateGates = keepsStateWhenStopped(context)
    ? [minorVersionCompatible, stateStaysReadable, noRestartBehindStuckPods, fitsAfterFullRestart]
    : [];
  const blocker = firstBlocker(context, [versionTested, ipFamilyAvailable, placementKnown, ...stateGates]);
  if (blocker) return waitOrBlocked(blocker);
  const step = stop(context, "Restart");
  return recordResubmitAcceptance(context) ?? (step.kind === "blocked" ? step : (checkNewImage(context) ?? step));
}

/**
 * Records in the ledger that the user has accepted resubmitting the jobs (`submit-again`). This happens before the
 * stop, because the stop may need another acceptance, which would replace this one in the accept annotation.
 */
function recordResubmitAcceptance(context: LedgerContext): Step | undefined {
  const { version } = context.engine;
  const needsResubmit = usesArchive(context) && isOtherMinorVersion(context, context.ledger);
  if (!needsResubmit || !userAccepted(context, "submit-again")) return undefined;
  const next = acceptSubmitAgain(context.ledger, version, requiredAcceptValue(context, "submit-again"));
  const message = `accepted: jobs must be submitted again with ${version}`;
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}
