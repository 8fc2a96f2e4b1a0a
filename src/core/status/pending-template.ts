import type { JetClusterStatus } from "../../api/jet-cluster.ts";
import { statusLimit } from "../../api/limits.ts";
import { annotation } from "../../api/names.ts";
import { localTime } from "../evidence/time-zone.ts";
import { outdatedPods } from "../plan/outdated.ts";
import type { Postponed } from "../plan/step.ts";
import type { Assessment } from "./assessment.ts";
import { cut } from "./text.ts";

type Pending = Pick<JetClusterStatus, "pendingTemplate">;

const asked = `with the next change of the spec, or by the annotation ${annotation.restartAt}`;

/**
 * Reports a pod template that has not been rolled out. The operator does not restart members unless the user asks, so a
 * template from an operator upgrade, and pods with an older template, wait for the next spec change or restart-at
 * annotation.
 */
export function pendingTemplateOf(a: Assessment): Pending {
  const { statefulSet, specHash, templateHash } = a.observation;
  if (!statefulSet?.templateHash) return {};
  if (a.step.kind === "done" && a.step.postponed) {
    return { pendingTemplate: { hash: templateHash, reason: explainPostponed(a.step.postponed) } };
  }
  if (statefulSet.templateHash === templateHash) return earlierPodsOf(a, templateHash);
  const own = statefulSet.specHash === specHash;
  const reason = own
    ? `this version of the operator makes other pods than the one before; members get them ${asked}`
    : "the spec asks for other pods";
  return { pendingTemplate: { hash: templateHash, reason } };
}

/** Describes which change waits for which maintenance window, in the window's time zone. */
export function explainPostponed({ change, window }: Postponed): string {
  const what = change === "Restart" ? "all members restart together" : "members restart one by one";
  if (window.opensAt === undefined) return `${what} in a maintenance window, and none ever opens`;
  const { name, timeZone, opensAt } = window;
  return `${what} when maintenance window ${name} opens: ${localTime(opensAt, timeZone)} (${timeZone})`;
}

/**
 * Reports outdated pods that a recreated StatefulSet adopted, or that remain from a rolling update whose ledger was
 * lost. A rolling update in progress is reported as an operation instead.
 */
function earlierPodsOf({ ledger, observation }: Assessment, hash: string): Pending {
  const replaces = ledger === undefined || ledger.formedSize === undefined || ledger.changing?.rollout;
  const outdated = outdatedPods(observation);
  if (replaces || outdated.length === 0) return {};
  const names = outdated.map((pod) => pod.name).sort();
  const reason = `${outdated.length} of ${observation.pods.length} pods were made from an earlier template (${names.join(", ")}); replaced ${asked}`;
  return { pendingTemplate: { hash, reason: cut(reason, statusLimit.text) } };
}
