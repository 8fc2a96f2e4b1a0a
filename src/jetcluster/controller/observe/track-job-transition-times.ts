import type { JobId } from "../../../engine/jobs/job-id.ts";
import { showsProgress } from "../../../hazelcast/blocked-jobs.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { JobFacts, JobsFacts } from "../../core/model/jobs/engine-job-facts.ts";

/** A job that is starting or stopping, and the progress of its snapshot at the last poll. */
interface JobTransition {
  readonly since: Millis;
  readonly progressAt: Millis;
  readonly stored: number | undefined;
}

/** The transitions of one cluster, by job ID. */
export type JobTransitions = Map<string, JobTransition>;

/** Returns whether a job is neither running, suspended nor finished. */
function isTransitioning({ status }: Pick<JobFacts, "status">): boolean {
  return !["RUNNING", "SUSPENDED", "COMPLETED", "FAILED"].includes(status);
}

/**
 * Adds to each transitioning job how long the transition has lasted and when it last made progress. A large snapshot
 * may take many minutes, while a blocked one never finishes.
 * @param stored the number of entries in each job's current snapshot, if the engine reported it.
 */
export function withTransitionTimes(
  facts: JobsFacts,
  before: JobTransitions,
  stored: ReadonlyMap<JobId, number>,
  now: Millis,
): JobsFacts {
  if (!facts.known) return facts;
  const transitions = new Map(
    facts.jobs.filter(isTransitioning).map(({ id, status }): [string, JobTransition] => {
      const known = before.get(id);
      const entries = stored.get(id);
      if (!known) return [id, { since: now, progressAt: now, stored: entries }];
      // If no member reported the snapshot's progress, assume that it is progressing.
      const isProgressing = status === "COMPLETING" && (entries === undefined || showsProgress(known.stored, entries));
      return [id, isProgressing ? { ...known, progressAt: now, stored: entries } : known];
    }),
  );
  before.clear();
  for (const [id, each] of transitions) before.set(id, each);
  const jobs = facts.jobs.map((job) => {
    const known = transitions.get(job.id);
    if (!known) return job;
    return { ...job, transition: { forMillis: now - known.since, idleMillis: now - known.progressAt } };
  });
  return { ...facts, jobs };
}
