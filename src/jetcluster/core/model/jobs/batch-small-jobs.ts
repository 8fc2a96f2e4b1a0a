/** Decides which jobs may take a snapshot at the same moment without losing entries (docs/design/results.md#snapshot-check). */

import type { ClusterContext } from "../cluster-context.ts";
import { dataMemberCount, undividedView } from "../membership/group-members-by-view.ts";
import { partitionShareCount } from "../membership/group-members-by-zone.ts";
import type { JobFacts } from "./engine-job-facts.ts";
import { isSmallSnapshot } from "./snapshot-completeness.ts";

/** Each job's command opens a connection of its own to the same member. */
const maxBatchSize = 32;

/**
 * Returns the candidates that may be suspended or resumed together with `first`. The snapshots of the whole batch must
 * be as small as a single snapshot that needs no check.
 * @param candidates may include `first`, which is never part of the result
 */
export function jobsAlongside(context: ClusterContext, first: JobFacts, candidates: readonly JobFacts[]): JobFacts[] {
  const connected = dataMemberCount(undividedView(context.views)) || 1;
  const members = Math.min(connected, partitionShareCount(context, context.replicas));
  const others: JobFacts[] = [];
  let chunks = expectedChunks(first);
  for (const job of candidates) {
    const total = chunks + expectedChunks(job);
    if (job.id === first.id || !isSmallSnapshot({ chunks: total, members })) continue;
    others.push(job);
    chunks = total;
  }
  return others.slice(0, maxBatchSize - 1);
}

/** The state of a job that has no snapshot yet may have any size. */
function expectedChunks({ keepsState, snapshot, completeness }: JobFacts): number {
  if (keepsState === false) return 0;
  return snapshot && completeness.kind === "Small" ? completeness.chunks : Number.POSITIVE_INFINITY;
}
