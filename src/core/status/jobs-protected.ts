import { nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { Assessment, Verdict } from "./assessment.ts";
import { saidBefore } from "./earlier-jobs.ts";
import { unlistedJobs } from "./jobs.ts";

/**
 * False if any job lacks split-brain protection, because the engine would run it on both sides of a split. The message
 * names those jobs.
 */
export function jobsProtected(a: Assessment): Verdict {
  const { observation, cluster, jobsAsBefore } = a;
  const type = "JobsProtected";
  if (!observation.jobs?.known) {
    const before = jobsAsBefore ? saidBefore(cluster, type) : undefined;
    if (before) return before;
    return { type, status: "Unknown", reason: "JobsUnknown", message: "The jobs are not known." };
  }
  const open = unfinishedJobs(observation).filter((job) => job.protected === false);
  const unlisted = unlistedJobs(a).map(nameAndId);
  if (open.length === 0 && unlisted.length > 0) {
    const message = `The engine does not list ${unlisted.join(", ")}: see JobsHealthy.`;
    return { type, status: "Unknown", reason: "JobsUnknown", message };
  }
  if (open.length === 0) {
    return { type, status: "True", reason: "AllProtected", message: "No active job lacks split-brain protection." };
  }
  const names = open.map(nameAndId).sort().join(", ");
  return {
    type,
    status: "False",
    reason: "JobsUnprotected",
    message: `If the network splits, these jobs would run on both sides: ${names}. Set splitBrainProtection in their configuration, and submit them again.`,
  };
}
