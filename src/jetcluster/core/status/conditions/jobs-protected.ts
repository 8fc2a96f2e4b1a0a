import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import { nameAndId } from "../../model/jobs/job-status-queries.ts";
import { jobsWithoutDryRuns } from "../../model/jobs/managed-jobs.ts";
import { agentWarning } from "../agent-warning.ts";
import { previousCondition } from "../carry-over-previous-status.ts";
import type { Assessment } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";
import { unlistedJobs } from "../job-list-status.ts";

/**
 * False if the engine would run a job on both sides of a split, because it lacks split-brain protection or its quorum
 * is too low. The message names those jobs. It is also False if the members' agents put jobs at risk.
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
  const risks = [withoutProtection(unprotected), withLowQuorum(assessment)].filter((risk) => risk !== undefined);
  if (risks.length === 0) {
    if (warning) return { type, status: "False", reason: "MembersUnpatched", message: warning };
    const before = previousCondition(cluster, type);
    // A new operator process has not read the agents' reports yet.
    if (before?.reason === "MembersUnpatched" && context.memory?.pending && !context.memory.agents) return before;
    return { type, status: "True", reason: "AllProtected", message: "Every active job has split-brain protection." };
  }
  const message = [...risks, ...(warning ? [warning] : [])].join(" ");
  return { type, status: "False", reason: "JobsUnprotected", message };
}

const formatNames = (jobs: readonly JobFacts[]) => jobs.map(nameAndId).sort().join(", ");

function withoutProtection(jobs: readonly JobFacts[]): string | undefined {
  if (jobs.length === 0) return undefined;
  return (
    `If the network splits, these jobs would run on both sides: ${formatNames(jobs)}. ` +
    "Set splitBrainProtection in their configuration, and submit them again."
  );
}

/** Finds jobs that were submitted while members were missing, or that an earlier release restored into a larger cluster. */
function withLowQuorum({ context, cluster, ledger }: Assessment): string | undefined {
  // The members that a scale-up adds count only at its end, because the engine raises the quorums a moment after each join.
  const size = Math.min(context.replicas, ledger?.formedSize ?? 0);
  const jobs = jobsWithoutDryRuns(context).filter(({ quorum = 0 }) => quorum > 0 && quorum < majorityOf(size));
  if (jobs.length === 0) return undefined;
  const { name, namespace } = cluster.metadata;
  return (
    `The quorum of these jobs is not a majority of the ${size} members, so both sides of a split could run them: ${formatNames(jobs)}. ` +
    `It rises when a member joins, so bring back any missing member, or restart the members (kubectl jet restart ${name} -n ${namespace}).`
  );
}
