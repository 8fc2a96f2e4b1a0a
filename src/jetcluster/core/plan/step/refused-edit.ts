import type { BlockReason } from "./block-reasons.ts";
import type { Step } from "./step.ts";

/** These reasons reject a change of the spec. They do not indicate a problem with the running cluster. */
const editRefusalReasons: readonly BlockReason[] = [
  "BelowProtectionMinimum",
  "ConfigurationLosesState",
  "IPFamilyUnavailable",
  "JobsWouldStrand",
  "MinorVersionChanged",
  "NotLossless",
  "SnapshotsTooLarge",
];

/** Whether the step only refuses an edit of the spec. Drains, rolling updates and resuming jobs continue meanwhile. */
export function isRefusedEdit(step: Step): boolean {
  return step.kind === "blocked" && step.by.every(({ check }) => editRefusalReasons.includes(check));
}
