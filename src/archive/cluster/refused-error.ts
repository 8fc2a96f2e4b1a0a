import type { RefusalReason } from "../../api/reasons/archive-errors.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";

/**
 * A save or restore could not start or continue because of a cluster condition that an immediate retry would not
 * change.
 */
export class ArchiveRefusedError extends Error {
  /** The code under which docs/reference/reasons.md explains the problem. */
  readonly reason: RefusalReason;
  readonly observed: string;
  readonly remedy: string;
  /** The affected job, if the problem concerns a single job. */
  readonly job: JobId | undefined;

  constructor(reason: RefusalReason, observed: string, remedy: string, job?: JobId) {
    super(`${observed}; ${remedy}`);
    this.name = "ArchiveRefusedError";
    this.reason = reason;
    this.observed = observed;
    this.remedy = remedy;
    this.job = job;
  }
}
