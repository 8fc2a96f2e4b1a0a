import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { formatLocalTime } from "../../../lib/time-zone.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import { isEditInPlace, whySettingsNeedRestart } from "../model/settings/edit-in-place.ts";
import { outdatedPods } from "../plan/checks/choose-next-outdated-pod.ts";
import type { Postponed } from "../plan/step/step.ts";
import type { Assessment } from "./condition-inputs.ts";

type Pending = Pick<JetClusterStatus, "pendingTemplate">;

const rolloutTriggerText = `with the next change of the spec, or by the annotation ${annotation.restartAt}`;

/**
 * Reports a pod template that has not been rolled out. The operator does not restart members unless the user asks, so a
 * template from an operator upgrade, and pods with an older template, wait for the next spec change or restart-at
 * annotation.
 */
export function pendingTemplateStatus(assessment: Assessment): Pending {
  const { statefulSet, specHash, templateHash } = assessment.context;
  if (!statefulSet?.templateHash || isEditInPlace(assessment.context)) return {};
  if (assessment.step.kind === "done" && assessment.step.postponed) {
    return {
      pendingTemplate: {
        hash: templateHash,
        reason: truncateText(
          `${explainPostponed(assessment.step.postponed)}${whySettingsNeedRestart(assessment.context)}`,
          statusLimit.text,
        ),
      },
    };
  }
  if (statefulSet.templateHash === templateHash) return outdatedPodsStatus(assessment, templateHash);
  const isOperatorChange = statefulSet.specHash === specHash;
  const reason = isOperatorChange
    ? `this version of the operator changes the pod template; members are updated ${rolloutTriggerText}`
    : "the spec or a requested restart changes the pod template";
  return { pendingTemplate: { hash: templateHash, reason } };
}

/** Describes which change waits for which maintenance window, in the window's time zone. */
export function explainPostponed({ change, window }: Postponed): string {
  const what = change === "Restart" ? "all members restart together" : "members restart one by one";
  if (window.opensAt === undefined) return `${what} in a maintenance window, and none ever opens`;
  const { name, timeZone, opensAt } = window;
  return `${what} when maintenance window ${name} opens: ${formatLocalTime(opensAt, timeZone)} (${timeZone})`;
}

/**
 * Reports outdated pods that a recreated StatefulSet adopted, or that remain from a rolling update whose ledger was
 * lost. A rolling update in progress is reported as an operation instead.
 */
function outdatedPodsStatus({ ledger, context }: Assessment, hash: string): Pending {
  const replaces = ledger === undefined || ledger.formedSize === undefined || ledger.changing?.rollout;
  const outdated = outdatedPods(context);
  if (replaces || outdated.length === 0) return {};
  const names = outdated.map((pod) => pod.name).sort();
  const trigger = ledger.rolloutInterrupted ? "when the cluster is healthy again" : rolloutTriggerText;
  const reason = `${outdated.length} of ${context.pods.length} pods were made from an earlier template (${names.join(", ")}); replaced ${trigger}`;
  return { pendingTemplate: { hash, reason: truncateText(reason, statusLimit.text) } };
}
