/** The type of a planner rule, and the functions that combine rules into the planner's ordered list. */

import { type ClusterContext, hasLedger, type LedgerContext } from "../model/cluster-context.ts";
import type { Gate } from "./checks/gates.ts";
import { startInterimBackup } from "./lifecycle/back-up-held-minority.ts";
import { unlessSettingsRefused } from "./lifecycle/keep-refused-settings-out.ts";
import { repair } from "./repair-stuck-pods.ts";
import { type Step, waitOrBlocked } from "./step/step.ts";

/** A rule handles one concern. It returns undefined if it has nothing to do, and the next rule is evaluated. */
export type Rule<Context = ClusterContext> = (context: Context) => Step | undefined;

/** Returns the step of the first rule that has one. */
export function firstStep<Context>(context: Context, rules: readonly Rule<Context>[]): Step | undefined {
  for (const rule of rules) {
    const step = rule(context);
    if (step) return step;
  }
  return undefined;
}

/** Returns a rule that holds up all later rules while the gate fails. */
export function requires(gate: Gate): Rule {
  return (context) => {
    const blocker = gate(context);
    return blocker && waitOrBlocked(blocker);
  };
}

export function unlessDeleting(rule: Rule): Rule {
  return (context) => (context.deleting ? undefined : rule(context));
}

/**
 * Returns a rule that evaluates the rules that need a ledger. If their step is held up by a pod that cannot run, the
 * repair of that pod replaces the step. If that leaves nothing to do, deleted members that wait for such a pod are backed up.
 */
export function withRepair(rules: readonly Rule<LedgerContext>[]): Rule {
  return (context) => {
    if (!hasLedger(context)) return undefined;
    const step = firstStep(context, rules);
    const repaired = step && unlessSettingsRefused(context, repair(context, step) ?? step);
    return repaired?.kind === "effect" ? repaired : (startInterimBackup(context) ?? repaired);
  };
}
