/**
 * Decides when a job list can be trusted. A new master can return an incomplete list without an error, so a list is
 * trusted only after a second one confirms it. Every controller that acts on the absence of a job needs this rule.
 */

import { hasEnded } from "../../hazelcast/job-status.ts";
import type { JobList } from "./client.ts";
import type { JobId } from "./job-id.ts";

/**
 * A new master discovers jobs by scanning their records every 5 s, and until then may list none or only some of them.
 * Two scan periods after the master first responded, any job that is new in the list must have been newly submitted.
 */
const masterScanMillis = 10_000;

/**
 * Right after a master dies, the engine lists no jobs for roughly 100 ms without an error (observed on real engines).
 * Two such lists would confirm each other, so confirmation waits this long.
 */
const minConfirmationMillis = 1_000;

/**
 * The part of a list that the next list is compared with. It is kept small, because a cluster may have a thousand
 * finished jobs and an operator a thousand clusters.
 */
type JobListSummary = Pick<JobList, "clusterId" | "master"> & { readonly jobs: ReadonlyMap<JobId, "Active" | "Ended"> };

/** What the caller keeps for each cluster from one list to the next. Discard it when a request fails. */
export interface JobListHistory {
  readonly last: JobListSummary;
  /** When this cluster's master first responded. The time is reset when an unfinished job disappears from the list. */
  readonly masterSince: number;
}

/**
 * Adds a list to the history. The list is confirmed if it agrees with the previous one from the same cluster and
 * master, at least one second after that master first responded.
 * @param now monotonic time in milliseconds.
 */
export function confirmJobList(
  before: JobListHistory | undefined,
  list: JobList,
  now: number,
): { readonly history: JobListHistory; readonly isConfirmed: boolean } {
  const last = summarizeJobList(list);
  if (!before || !continuesPreviousList(before.last, last)) {
    return { history: { last, masterSince: now }, isConfirmed: false };
  }
  const { masterSince } = before;
  // Additional jobs are allowed once the master has finished scanning, because two lists are never equal when jobs
  // start and finish constantly.
  const isComplete = now - masterSince >= masterScanMillis || !hasAdditionalJobs(before.last, last);
  return { history: { last, masterSince }, isConfirmed: isComplete && now - masterSince >= minConfirmationMillis };
}

/** Returns whether the list has every unfinished job of the previous one and no additional job. */
export function repeatsJobList({ last }: JobListHistory, list: JobList): boolean {
  const next = summarizeJobList(list);
  return continuesPreviousList(last, next) && !hasAdditionalJobs(last, next);
}

/** Summarizes a job list. Light jobs (queries) are ignored. */
function summarizeJobList({ clusterId, master, jobs }: JobList): JobListSummary {
  const kept = jobs.filter((job) => !job.light);
  return { clusterId, master, jobs: new Map(kept.map((job) => [job.id, hasEnded(job) ? "Ended" : "Active"])) };
}

/**
 * Returns whether the list comes from the same master and still has every unfinished job. A missing job may be on the
 * other side of a split that the members have not reported yet, since their responses may be a second old.
 */
function continuesPreviousList(before: JobListSummary, now: JobListSummary): boolean {
  const gone = [...before.jobs].some(([id, was]) => was === "Active" && !now.jobs.has(id));
  return before.clusterId === now.clusterId && before.master === now.master && !gone;
}

function hasAdditionalJobs(before: JobListSummary, now: JobListSummary): boolean {
  return [...now.jobs.keys()].some((id) => !before.jobs.has(id));
}
