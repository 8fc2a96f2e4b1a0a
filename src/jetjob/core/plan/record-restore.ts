import { toApiTimestamp } from "../../../lib/truncate-text-and-format-time.ts";
import type { OwnedJob } from "../ledger/job-records.ts";
import type { JobContext } from "../model/job-context.ts";
import { type JobStep, record, warning } from "./step/step.ts";

const repeatedWrites =
  "; if the job ran during the backup, the restored data is newer than its snapshot, so a list, a map sink that merges or updates, " +
  "or a reader of that map's journal counts some results twice; for a consistent backup, suspend the job first";

/** Reports each restore that has set the job back. The job keeps its ID, so only the cluster's record shows it. */
export function recordRestore(context: JobContext): JobStep | undefined {
  const { cluster, ledger, active, engine } = context;
  const { job } = ledger;
  if (!cluster.lastRestore) return undefined;
  const { source, ...restored } = cluster.lastRestore;
  if (!job || active?.id !== job.id || job.restored?.at === restored.at) return undefined;
  const wasSubmittedLater = job.clusterId === engine.clusterId || active.submittedAt > Date.parse(restored.at);
  if (wasSubmittedLater) return undefined;
  const message = `job ${job.id} ${describeRestore(restored)}${source === "backup" ? repeatedWrites : ""}`;
  return record(context, { job: { ...job, restored } }, message, warning("JobRestored"));
}

export function describeRestore({ copy, stateAt }: NonNullable<OwnedJob["restored"]>): string {
  return (
    `was restored from ${copy} of ${toApiTimestamp(Date.parse(stateAt))}, ` +
    "so output since that time may be repeated, and sources such as JMS or CDC skip the input since then"
  );
}
