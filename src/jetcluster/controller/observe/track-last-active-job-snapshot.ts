import type { JobFacts, JobsFacts } from "../../core/model/jobs/engine-job-facts.ts";

/** Each job's snapshot at the last time that the job was seen neither suspended nor suspending. */
export type LastActive = Map<string, NonNullable<JobFacts["lastActive"]>>;

/**
 * Adds to each job the snapshot that it had when it was last seen active, and updates `lastActive`. These snapshots are
 * kept when a request for the job list fails, because what a job did before a member was lost shows who suspended it.
 */
export function withLastActive(facts: JobsFacts, lastActive: LastActive): JobsFacts {
  if (!facts.known) return facts;
  const jobs = facts.jobs.map((job) => ({ ...job, lastActive: lastActive.get(job.id) }));
  const listed = new Set(jobs.map((job) => job.id));
  for (const id of lastActive.keys()) if (!listed.has(id)) lastActive.delete(id);
  for (const { id, status, suspension, snapshot, recordedAt } of jobs) {
    const isActive = status === "RUNNING" || status === "NOT_RUNNING" || status === "STARTING";
    if (isActive && suspension === undefined && recordedAt !== undefined) lastActive.set(id, { snapshot });
  }
  return { ...facts, jobs };
}
