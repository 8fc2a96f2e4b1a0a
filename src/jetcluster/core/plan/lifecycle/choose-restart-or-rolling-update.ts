import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { anyPodStuck, noPodRuns } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { type NextWindow, nextWindow } from "../../model/spec/maintenance-windows.ts";
import { needsFullRestart, podSpecChanged } from "../../model/spec/stop-or-restart-needed.ts";
import { protectionNotRaisedAbove } from "../checks/split-brain-minimum-size.ts";
import { certificatesIssued, defaultTlsFitsSpec } from "../checks/tls-ready.ts";
import { anySidecarFails } from "../checks/when-to-ignore-unready-sidecars.ts";
import { beginRollingUpdate } from "../scaling/rolling-update.ts";
import { updateRemainingPods } from "../scaling/update-remaining-pods.ts";
import { blocked, type Postponed, type Step } from "../step/step.ts";
import { changeSettingsInPlace } from "./change-settings-in-place.ts";
import { fullRestart } from "./full-cluster-restart.ts";

/**
 * Applies a changed pod spec in place, with a full restart or with a rolling update. If maintenance windows are configured,
 * a restart begins only inside one of them. If the operator would refuse the edit, it does so immediately, so that the
 * user does not learn of the refusal only when the window opens.
 */
export function changePods(context: LedgerContext): Step | undefined {
  const change = pendingPodChange(context);
  return change && !windowToWaitFor(context, change) ? change.step : undefined;
}

/** Reports that nothing is left to do until the maintenance window opens. */
export function postponeChange(context: LedgerContext): Step | undefined {
  const change = pendingPodChange(context);
  const window = change && windowToWaitFor(context, change);
  return window && { kind: "done", postponed: { change: change.kind, window } };
}

function windowToWaitFor(context: ClusterContext, change: PodChange): NextWindow | undefined {
  return change.step.kind === "blocked" || !change.restartsMembers ? undefined : nextWindow(context);
}

interface PodChange {
  readonly kind: Postponed["change"];
  readonly step: Step;
  readonly restartsMembers: boolean;
}

function pendingPodChange(context: LedgerContext): PodChange | undefined {
  const size = context.replicas;
  const unusable = podSpecChanged(context)
    ? (protectionNotRaisedAbove(context, size) ?? defaultTlsFitsSpec(context) ?? certificatesIssued(context))
    : undefined;
  if (unusable) return { kind: "Rollout", step: blocked(unusable), restartsMembers: true };
  const inPlace = changeSettingsInPlace(context);
  if (inPlace) return { kind: "Rollout", step: inPlace, restartsMembers: false };
  if (needsFullRestart(context)) {
    return { kind: "Restart", step: fullRestart(context), restartsMembers: !noPodRuns(context) };
  }
  const step = podSpecChanged(context) ? beginRollingUpdate(context) : finishRollout(context);
  return step && { kind: "Rollout", step, restartsMembers: replacesOnlyWorkingMembers(context) };
}

/**
 * Updates the pods that still have the old template. They are left over from an update outside the maintenance windows,
 * which gives the new template only to pods that cannot run, or from an update that was interrupted.
 */
function finishRollout(context: LedgerContext): Step | undefined {
  const mayBeUnfinished = context.cluster.spec.maintenanceWindows?.length || context.ledger.rolloutInterrupted;
  return mayBeUnfinished ? updateRemainingPods(context) : undefined;
}

/**
 * Whether the change replaces only working members. It is false if no pod changes. It is also false if a pod is
 * failing, because that pod may need the new template, so the change counts as a repair.
 */
export function replacesOnlyWorkingMembers(context: ClusterContext): boolean {
  const replaces = context.pods.some((pod) => pod.templateHash !== context.templateHash);
  return replaces && !anyPodStuck(context) && !anySidecarFails(context);
}
