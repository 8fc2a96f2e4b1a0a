import { blockReasons } from "../../../../api/reasons/cluster-block-reasons.ts";
import type { Step } from "./step.ts";

/** Whether the step only refuses an edit of the spec. Drains, rolling updates and resuming jobs continue meanwhile. */
export function isRefusedEdit(step: Step): boolean {
  return step.kind === "blocked" && step.by.every(({ check }) => blockReasons[check].resolution === "RefusedEdit");
}
