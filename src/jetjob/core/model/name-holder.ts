import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";

const creationOrder = ({ metadata: { creationTimestamp, name } }: JetJob) => `${creationTimestamp} ${name}`;

export const isOlder = (one: JetJob, other: JetJob) => creationOrder(one) < creationOrder(other);

/**
 * Finds the other JetJob that manages a job of the same name. One with a job goes first, and then the older one. Both have
 * a job if a deleted JetJob returns to its retained ledger after another one has adopted its job.
 */
export function findNameHolder(jetJob: JetJob, others: readonly JetJob[]): JetJob | undefined {
  const hasJob = ({ status }: JetJob) => status?.jobId !== undefined;
  return others.find(
    (other) =>
      other.metadata.uid !== jetJob.metadata.uid &&
      jobNameOf(other) === jobNameOf(jetJob) &&
      (hasJob(other) === hasJob(jetJob) ? isOlder(other, jetJob) : hasJob(other)),
  );
}
