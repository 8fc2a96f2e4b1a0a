import { countText } from "../evidence/amounts.ts";
import { nextWindow } from "../evidence/maintenance-windows.ts";
import type { Observation } from "../evidence/observation.ts";
import { type Changing, isSizeNoted, type Ledger } from "../ledger.ts";
import { finishOperation } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { healthy } from "./gates.ts";
import { grow, withdraw } from "./grow.ts";
import { isRolloutGivenUp, rollOut } from "./roll.ts";
import { rollRest } from "./roll-rest.ts";
import { shrink, sizeToKeep } from "./shrink.ts";
import { type Step, waitOrBlocked } from "./step.ts";
import { refreshNext, resumeNext } from "./suspend-jobs.ts";

/**
 * Adds, removes or replaces members, one step per reconcile, based on the current state and the current spec. When
 * nothing is left to change, it resumes the jobs that were suspended for the change. No other operation begins before
 * that.
 */
export function continueChange(observation: Observation, ledger: Ledger, changing: Changing): Step {
  const step = letGo(observation, ledger, changing) ?? rollOut(observation, ledger);
  const size = observation.statefulSet?.replicas ?? 0;
  const wanted = sizeToKeep(observation, ledger);
  // A scale-up waits for the rolling update, unless the update is blocked, for example by snapshots that need more
  // members.
  if (step?.kind !== "blocked" || wanted <= size || !isSizeNoted(ledger, size)) {
    return step ?? settle(observation, ledger, changing);
  }
  return changing.suspended ? settle(observation, ledger, changing) : grow(observation, ledger, wanted);
}

function letGo(observation: Observation, ledger: Ledger, { to }: Changing): Step | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  if (size > (ledger.formedSize ?? size)) return withdraw(observation, ledger);
  const left = Math.max(to, sizeToKeep(observation, ledger));
  return left < size ? shrink(observation, ledger, left) : undefined;
}

function settle(observation: Observation, ledger: Ledger, { suspended, rollout }: Changing): Step {
  const unmet = healthy(observation);
  if (unmet) return waitOrBlocked(unmet);
  const size = observation.statefulSet?.replicas ?? 0;
  const jobs = suspended && (refreshNext(observation, ledger, size) ?? resumeNext(observation, ledger));
  if (jobs) return jobs;
  // This is the only place where `quorumBase` decreases, because one safe view of exactly these members has been
  // observed.
  const next = finishOperation(ledger, size, timeOf(observation));
  const goesOn = rollout && !isRolloutGivenUp(observation) && !nextWindow(observation);
  const others = goesOn ? rollRest(observation, { ...next, epoch: ledger.epoch }) : undefined;
  const isRefreshOnly = suspended !== undefined && !rollout && isSizeNoted(ledger, size);
  const says = isRefreshOnly ? `jobs have resumed on ${countText(size, "member")}` : saidOf(next, size);
  return others ?? planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
}

const ended = { Grow: "scaled up to", Shrink: "scaled down to", Roll: "rolled out to" } as const;

function saidOf({ lastOperation }: Ledger, size: number): string {
  const { kind, result } = lastOperation ?? {};
  const said =
    result === "Succeeded" && kind !== undefined && kind in ended ? ended[kind as keyof typeof ended] : "back to";
  return `${said} ${countText(size, "member")}`;
}
