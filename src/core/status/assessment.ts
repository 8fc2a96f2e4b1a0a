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

/** What every condition is computed from: the observation, what the planner made of it, and a few facts used by several. */
export interface Assessment {
  readonly observation: Observation;
  readonly cluster: JetCluster;
  /** What the planner wants; blocked where the API server would not take it. */
  readonly step: Step;
  readonly ledger: Ledger | undefined;
  /** What the operator is doing, in the words of status. */
  readonly underWay: OperationRecord | undefined;
  readonly views: Views;
  /** Members of the largest view of members that answered. */
  readonly live: number;
  readonly quorum: Quorum | undefined;
  /** What holds the cluster up now, waited for or blocked. */
  readonly unmet: readonly Unmet[];
  /** The jobs are not known yet, and nothing contradicts what status says of them. */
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

/** Without a ledger status goes on saying what it said: it is the last place that remembers Q. */
function quorumOf(ledger: Ledger | undefined, observation: Observation): Assessment["quorum"] {
  const base = ledger?.quorumBase ?? observation.cluster.status?.quorum?.base;
  return base === undefined ? undefined : quorumAt(base, observation);
}

/** What is said of members where there are to be none: neither true nor false. */
export function ofStopped(a: Assessment, type: string): Verdict | undefined {
  if (!a.ledger?.stopped) return undefined;
  return { type, status: "Unknown", reason: "Stopped", message: "The cluster is stopped: there are no members." };
}

export function largest(views: Views): View | undefined {
  return views.views[0];
}

/** `observed; needed …; remedy` as one sentence for a message. */
export function explain(unmet: Unmet): string {
  return `${capital(unmet.observed)}. Needed: ${unmet.needed}. ${capital(unmet.remedy)}.`;
}

/** The same, with what is on hold for it. */
export function explainHeld(a: Assessment, unmet: Unmet): string {
  return explain({ ...unmet, observed: observedOf(a, unmet) });
}

/** A command, and what begins with the name of a pod, a job or a field, stays as it is to be typed. */
export function capital(text: string): string {
  if (text.startsWith("kubectl ") || !/^[a-z]+[ :,;'](?!\()/.test(text)) return text;
  return text.charAt(0).toUpperCase() + text.slice(1);
}
