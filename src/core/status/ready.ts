import { desiredReplicas, presentSize } from "../evidence/sizes.ts";
import { isAtRest, type OperationKind } from "../ledger.ts";
import { healthy } from "../plan/gates.ts";
import type { Step } from "../plan/step.ts";
import { type Assessment, capital, explain, explainHeld, type Verdict } from "./assessment.ts";
import { reportedLoss } from "./state-lost.ts";

const type = "Ready";

/**
 * True only if every pod is ready, all members share one view and are safe, and no operation is running or blocked. An
 * unresponsive member makes the condition Unknown rather than False, because a missing response does not prove a
 * failure.
 */
export function ready(a: Assessment): Verdict {
  const { observation, ledger } = a;
  if (observation.cluster.metadata.deletionTimestamp) {
    return { type, status: "False", reason: "Deleting", message: "The JetCluster is being deleted." };
  }
  if (!observation.statefulSet && presentSize(observation) > 0 && a.step.kind === "effect") return aboutToAct(a.step);
  if (!observation.statefulSet || observation.statefulSet.replicas === 0) return withoutMembers(a);
  const unmet = healthy(observation);
  if (unmet) {
    const status = unmet.check === "MembersUnknown" ? "Unknown" : "False";
    if (a.underWay) return { type, status, reason: reasonOf(a), message: whatGoesOn(a) ?? explain(unmet) };
    return { type, status, reason: unmet.check, message: explain(unmet) };
  }
  if (a.underWay) {
    const message = whatGoesOn(a) ?? "The last step is being recorded.";
    return { type, status: "False", reason: reasonOf(a), message };
  }
  if (ledger?.formedSize === undefined) {
    return {
      type,
      status: "False",
      reason: "Forming",
      message: "All members are connected for the first time; the operator records them.",
    };
  }
  if (a.step.kind === "effect" && !onlyRemembers(a)) return aboutToAct(a.step);
  const refused = a.step.kind === "blocked" ? a.step.by[0] : undefined;
  // The cluster is settled and safe, but the planner is waiting, so the spec has not been fulfilled yet.
  if (a.step.kind === "wait")
    return { type, status: "False", reason: a.step.for.check, message: explainHeld(a, a.step.for) };
  if (refused && (refused.check !== "Paused" || !sizeAsWanted(a))) {
    return { type, status: "False", reason: refused.check, message: explainHeld(a, refused) };
  }
  // The cluster works, so clients and `kubectl wait` can continue. The reason is what `kubectl get` shows as STATUS.
  const loss = reportedLoss(a)?.unmet;
  if (loss) {
    const message = `All members are connected, but ${loss.observed}. See the condition StateLost.`;
    return { type, status: "True", reason: loss.check, message };
  }
  const size = observation.statefulSet.replicas;
  return {
    type,
    status: "True",
    reason: "Ready",
    message:
      size === 1 ? "The only member is ready." : `All ${size} members are connected, and all backups are in place.`,
  };
}

function aboutToAct({ says }: Pick<Extract<Step, { kind: "effect" }>, "says">): Verdict {
  return { type, status: "False", reason: "Reconciling", message: `About to act: ${says}.` };
}

/**
 * Returns whether the step only updates the ledger's records of members or jobs, which does not change the cluster.
 * Acknowledging a loss does not count, because the status reports the loss until that write is done.
 */
function onlyRemembers(a: Assessment): boolean {
  if (a.ledger?.stateLost) return false;
  if (a.step.kind !== "effect" || a.step.effect.kind !== "WriteLedger" || !sizeAsWanted(a)) return false;
  const { ledger } = a.step.effect;
  return isAtRest(ledger) && ledger.stateLost === undefined;
}

/** A paused cluster is ready if its size matches the spec, but not if the size was edited while it was paused. */
function sizeAsWanted({ cluster, observation }: Assessment): boolean {
  return !cluster.spec.suspend && observation.statefulSet?.replicas === desiredReplicas(cluster.spec);
}

function withoutMembers(a: Assessment): Verdict {
  if (a.underWay) {
    return { type, status: "False", reason: reasonOf(a), message: whatGoesOn(a) ?? "Scaled to zero." };
  }
  if (a.cluster.spec.suspend || a.cluster.spec.replicas === 0) {
    return { type, status: "False", reason: "Suspended", message: "Stopped on request." };
  }
  const first = a.unmet[0];
  return {
    type,
    status: "False",
    reason: first?.check ?? (a.ledger?.stopped ? "Starting" : "Forming"),
    message: first ? explainHeld(a, first) : "No member runs yet.",
  };
}

/**
 * Describes what the operation waits for, or else its next step. The members' health is not mentioned, because the
 * operation itself disturbs it.
 */
function whatGoesOn(a: Assessment): string | undefined {
  const { unmet, step } = a;
  const [first] = unmet;
  if (first) return explainHeld(a, first);
  return step.kind === "effect" ? `${capital(step.says)}.` : undefined;
}

const words: Record<OperationKind, string> = {
  Form: "Forming",
  Grow: "Growing",
  Shrink: "Shrinking",
  Roll: "Rolling",
  Stop: "Stopping",
  Start: "Starting",
};

function reasonOf(a: Assessment): string {
  return words[a.underWay?.kind ?? "Form"];
}
