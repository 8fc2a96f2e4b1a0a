import type { JetClusterStatus } from "../../api/jet-cluster.ts";
import { statusLimit } from "../../api/limits.ts";
import { childNames, port } from "../../api/names.ts";
import { acceptCommand } from "../evidence/accept.ts";
import type { Observation } from "../evidence/observation.ts";
import { withInitialSnapshot } from "../evidence/sql-statement.ts";
import { runningName } from "../evidence/wishes.ts";
import { othersToSubmit } from "../ledger-stop-transitions.ts";
import { runningEngine } from "../plan/evidence.ts";
import type { Assessment } from "./assessment.ts";

/**
 * Lists the jobs that could not be carried over to another minor version of the engine, each with the command or
 * statement that resubmits it.
 */
export function jobsToSubmitOf({ observation, ledger }: Assessment): Pick<JetClusterStatus, "jobsToSubmit"> {
  const { toSubmit = [], withoutState = [], statements = {}, operation, stopped } = ledger ?? {};
  // A job that is submitted before its state is fully restored would lose the rest.
  if (operation || stopped) return {};
  const jobsToSubmit = toSubmit
    .filter((name) => !name.endsWith(othersToSubmit) && name.length <= statusLimit.name)
    .slice(0, statusLimit.jobs)
    .map((name) => {
      const snapshot = withoutState.includes(name) ? undefined : name;
      const job = { name, ...(snapshot !== undefined && { snapshot }) };
      if (Object.hasOwn(statements, name)) {
        const statement = withInitialSnapshot(statements[name] ?? "", snapshot);
        return { ...job, ...(statement !== undefined && statement.length <= statusLimit.text && { statement }) };
      }
      const command = submitCommand(observation, name, snapshot);
      return { ...job, ...(command.length <= statusLimit.text && { command }) };
    });
  return jobsToSubmit.length > 0 ? { jobsToSubmit } : {};
}

/** Describes the jobs to resubmit for the JobsHealthy condition. */
export function toSubmitText({ observation, ledger }: Assessment): string | undefined {
  const { toSubmit = [], withoutState = [] } = ledger ?? {};
  if (toSubmit.length === 0) return undefined;
  const names = toSubmit.map((name) => (withoutState.includes(name) ? `${name} (has no state)` : name)).join(", ");
  if (ledger?.operation)
    return `These jobs are to be submitted again when the cluster is Ready: ${toSubmit.join(", ")}.`;
  const confirm = `For those that are not needed: ${acceptCommand(observation, "acknowledge-loss")}`;
  return `These jobs came from another minor version of the engine: ${names}. Submit each again under its name, from its state (${toolOf(observation)} submit -s NAME); status.jobsToSubmit has the commands and the SQL statements. ${confirm}.`;
}

const toolOf = (observation: Observation) => (runningEngine(observation).line === "jet" ? "jet" : "hz-cli");

function submitCommand(observation: Observation, job: string, snapshot: string | undefined): string {
  const { name, namespace } = observation.cluster.metadata;
  const target = `${runningName(observation)}@${childNames(name).clientService}.${namespace}:${port.member}`;
  const flags = [`--targets=${target}`, `--name=${job}`, ...(snapshot === undefined ? [] : [`--snapshot=${snapshot}`])];
  return [toolOf(observation), "submit", ...flags.map(quoted), "JAR"].join(" ");
}

/** Quotes an argument, because job names are arbitrary and the user pastes the command into a shell. */
function quoted(word: string): string {
  return /^[\w@=:.-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
