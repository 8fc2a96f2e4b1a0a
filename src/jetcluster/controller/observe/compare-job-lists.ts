import { sameJson } from "../../../lib/same-json.ts";
import type { JobFacts, JobsFacts } from "../../core/model/jobs/engine-job-facts.ts";

/**
 * Returns whether a reconcile would treat both job lists the same. The periodic snapshots of a running job do not count
 * as a change.
 */
export function areJobsEquivalent(before: JobsFacts, after: JobsFacts): boolean {
  if (!before.known || !after.known || before.clusterId !== after.clusterId) return false;
  return sameJson(before.jobs.map(withoutVolatileFields), after.jobs.map(withoutVolatileFields));
}

function withoutVolatileFields(job: JobFacts): object {
  const { kind } = job.completeness;
  if (job.status !== "RUNNING" || (kind !== "Small" && kind !== "Complete")) return job;
  const has = { snapshot: job.snapshot !== undefined, recordedAt: job.recordedAt !== undefined };
  return { ...job, ...has, completeness: kind, lastActive: undefined };
}
