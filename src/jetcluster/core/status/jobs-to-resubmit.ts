import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { childNames, port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { shellQuote } from "../../../lib/shell-quote.ts";
import { unnamedJobsSuffix } from "../ledger/start-transitions.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { withInitialSnapshot } from "../model/jobs/create-job-sql-statements.ts";
import { jobsForUserToSubmit } from "../model/jobs/managed-jobs.ts";
import { runningEngine } from "../model/observed-ledger.ts";
import { acceptCommand } from "../model/spec/risk-acceptance-annotation.ts";
import { runningClusterName } from "../model/spec/stop-or-restart-needed.ts";
import type { Assessment } from "./condition-inputs.ts";

/**
 * Lists the jobs that could not be carried over to another minor version of the engine, each with the command or
 * statement that resubmits it.
 */
export function jobsToSubmitStatus({ context, ledger }: Assessment): Pick<JetClusterStatus, "jobsToSubmit"> {
  const { withoutState = [], statements = {}, operation, stopped } = ledger ?? {};
  // A job that is submitted before its state is fully restored would lose the rest.
  if (operation || stopped) return {};
  const jobsToSubmit = jobsForUserToSubmit(context)
    .filter((name) => !name.endsWith(unnamedJobsSuffix) && name.length <= statusLimit.name)
    .slice(0, statusLimit.jobs)
    .map((name) => {
      const snapshot = withoutState.includes(name) ? undefined : name;
      const job = { name, ...(snapshot !== undefined && { snapshot }) };
      if (Object.hasOwn(statements, name)) {
        const statement = withInitialSnapshot(statements[name] ?? "", snapshot);
        return { ...job, ...(statement !== undefined && statement.length <= statusLimit.text && { statement }) };
      }
      const command = submitCommand(context, name, snapshot);
      return { ...job, ...(command.length <= statusLimit.text && { command }) };
    });
  return jobsToSubmit.length > 0 ? { jobsToSubmit } : {};
}

/** Describes the jobs to resubmit for the JobsHealthy condition. */
export function describeJobsToSubmit({ context, ledger }: Assessment): string | undefined {
  const { withoutState = [] } = ledger ?? {};
  const toSubmit = jobsForUserToSubmit(context);
  if (toSubmit.length === 0) return undefined;
  const names = toSubmit.map((name) => (withoutState.includes(name) ? `${name} (has no state)` : name)).join(", ");
  if (ledger?.operation) return `These jobs must be submitted again when the cluster is Ready: ${toSubmit.join(", ")}.`;
  const confirm = `For those that are not needed: ${acceptCommand(context, "acknowledge-loss")}`;
  return (
    `These jobs came from another minor version of the engine: ${names}. ` +
    `Submit each again under its name, from its state (${engineCliName(context)} submit -s NAME); ` +
    `status.jobsToSubmit has the commands and the SQL statements. ${confirm}.`
  );
}

const engineCliName = (context: ClusterContext) => (runningEngine(context).line === "jet" ? "jet" : "hz-cli");

function submitCommand(context: ClusterContext, job: string, snapshot: string | undefined): string {
  const { name, namespace } = context.cluster.metadata;
  const target = `${runningClusterName(context)}@${childNames(name).clientService}.${namespace}:${port.member}`;
  const flags = [`--targets=${target}`, `--name=${job}`, ...(snapshot === undefined ? [] : [`--snapshot=${snapshot}`])];
  return [engineCliName(context), "submit", ...flags.map(shellQuote), "JAR"].join(" ");
}
