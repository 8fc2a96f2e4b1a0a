import { nameAndId } from "../../model/jobs/job-status-queries.ts";
import { jobsWithoutDryRuns } from "../../model/jobs/managed-jobs.ts";
import { agentWarning } from "../agent-warning.ts";
import { previousCondition } from "../carry-over-previous-status.ts";
import type { Assessment } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";
import { unlistedJobs } from "../job-list-status.ts";

/**
 * False if any job lacks split-brain protection, because the engine would run it on both sides of a split. The message
 * names those jobs. It is also False if the members' agents put jobs at risk.
 */
export function jobsProtected(assessment: Assessment): ConditionResult {
  const { context, cluster, keepsPreviousJobs } = assessment;
  const type = "JobsProtected";
  if (!context.jobs?.known) {
    const before = keepsPreviousJobs ? previousCondition(cluster, type) : undefined;
    if (before) return before;
    return { type, status: "Unknown", reason: "JobsUnknown", message: "The jobs are not known." };
  }
  const unprotected = jobsWithoutDryRuns(context).filter((job) => job.protected === false);
  const unlisted = unlistedJobs(assessment).map(nameAndId);
  if (unprotected.length === 0 && unlisted.length > 0) {
    const message = `The engine does not list ${unlisted.join(", ")}: see JobsHealthy.`;
    return { type, status: "Unknown", reason: "JobsUnknown", message };
  }
  const warning = agentWarning(context);
  if (unprotected.length === 0) {
    if (warning) return { type, status: "False", reason: "MembersUnpatched", message: warning };
    const before = previousCondition(cluster, type);
    // A new operator process has not read the agents' reports yet.
    if (before?.reason === "MembersUnpatched" && context.memory?.pending && !context.memory.agents) return before;
    return { type, status: "True", reason: "AllProtected", message: "Every active job has split-brain protection." };
  }
  const names = unprotected.map(nameAndId).sort().join(", ");
  return {
    type,
    status: "False",
    reason: "JobsUnprotected",
    message:
      `If the network splits, these jobs would run on both sides: ${names}. ` +
      `Set splitBrainProtection in their configuration, and submit them again.${warning ? ` ${warning}` : ""}`,
  };
}
