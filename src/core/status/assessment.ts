import type { JetCluster } from "../../api/jet-cluster.ts";
import type { Observation } from "../evidence/observation.ts";
import { membershipViews, type View, type Views } from "../evidence/views.ts";
import type { Ledger, OperationRecord } from "../ledger.ts";
import { underWay } from "../ledger-record.ts";
import { ledgerOf } from "../plan/evidence.ts";
import { underRefusals } from "../plan/refused.ts";
import type { Step, Unmet } from "../plan/step.ts";
import { areJobsAsBefore, withEarlierSnapshots } from "./earlier-jobs.ts";
import { type Quorum, quorumAt } from "./needed-members.ts";
import { observedOf } from "./task.ts";

/**
 * The input of every condition: the observation, the planner's decision, and derived facts that several conditions
 * share.
 */
export interface Assessment {
  readonly observation: Observation;
  readonly cluster: JetCluster;
  /** The planned step. It is replaced by a blocked step if the API server has rejected it. */
  readonly step: Step;
  readonly ledger: Ledger | undefined;
  /** The current operation, as the status reports it. */
  readonly underWay: OperationRecord | undefined;
  readonly views: Views;
  /** The size of the largest view among the members that responded. */
  readonly live: number;
  readonly quorum: Quorum | undefined;
  /** The failed checks that the cluster currently waits for or is blocked by. */
  readonly unmet: readonly Unmet[];
  /** True if the job list is not confirmed yet and nothing contradicts the jobs in the status. */
  readonly jobsAsBefore: boolean;
}

export interface Verdict {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

export function assess(observed: Observation, planned: Step): Assessment {
  const { step, unmet } = underRefusals(observed, planned);
  const observation = withEarlierSnapshots(observed);
  const ledger = ledgerOf(observation);
  const views = membershipViews(observation);
  return {
    observation,
    cluster: observation.cluster,
    step,
    ledger,
    underWay: ledger && underWay(ledger),
    views,
    live: largest(views)?.members.length ?? 0,
    quorum: quorumOf(ledger, observation),
    unmet,
    jobsAsBefore: areJobsAsBefore(observation, ledger),
  };
}

/** Without a ledger, the status keeps its previous quorum base, because it is the last record of it. */
function quorumOf(ledger: Ledger | undefined, observation: Observation): Assessment["quorum"] {
  const base = ledger?.quorumBase ?? observation.cluster.status?.quorum?.base;
  return base === undefined ? undefined : quorumAt(base, observation);
}

/** Returns an Unknown condition if the cluster is stopped, because conditions about members do not apply then. */
export function ofStopped(a: Assessment, type: string): Verdict | undefined {
  if (!a.ledger?.stopped) return undefined;
  return { type, status: "Unknown", reason: "Stopped", message: "The cluster is stopped: there are no members." };
}

export function largest(views: Views): View | undefined {
  return views.views[0];
}

/** Formats a failed check as a message with what was observed, what is needed and the remedy. */
export function explain(unmet: Unmet): string {
  return `${capital(unmet.observed)}. Needed: ${unmet.needed}. ${capital(unmet.remedy)}.`;
}

/** Like `explainCheck`, but also names the operation that is on hold. */
export function explainHeld(a: Assessment, unmet: Unmet): string {
  return explain({ ...unmet, observed: observedOf(a, unmet) });
}

/**
 * Capitalizes the text, unless it starts with a command or with the name of a pod, job or field, which must keep its
 * spelling.
 */
export function capital(text: string): string {
  if (text.startsWith("kubectl ") || !/^[a-z]+[ :,;'](?!\()/.test(text)) return text;
  return text.charAt(0).toUpperCase() + text.slice(1);
}
