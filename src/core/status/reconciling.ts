import { type Assessment, capital, explainHeld, type Verdict } from "./assessment.ts";
import { explainPostponed } from "./pending-template.ts";

/**
 * An abnormal-true condition (kstatus). True while the operator works toward the spec, or waits for something that
 * resolves without intervention.
 */
export function reconciling(a: Assessment): Verdict {
  const type = "Reconciling";
  if (a.step.kind === "effect") return { type, status: "True", reason: "Acting", message: `${a.step.says}.` };
  if (a.step.kind === "wait")
    return { type, status: "True", reason: a.step.for.check, message: explainHeld(a, a.step.for) };
  if (a.step.kind === "blocked") {
    return { type, status: "False", reason: "Blocked", message: "Blocked: see the condition Stalled." };
  }
  if (a.step.postponed) {
    return {
      type,
      status: "False",
      reason: "WaitingForWindow",
      message: `${capital(explainPostponed(a.step.postponed))}.`,
    };
  }
  return { type, status: "False", reason: "Settled", message: "The cluster is as its spec asks." };
}
