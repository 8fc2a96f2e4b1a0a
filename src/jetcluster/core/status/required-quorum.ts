import { majorityOf } from "../../../hazelcast/majority-arithmetic.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { nameAndId, unfinishedJobs } from "../model/jobs/job-status-queries.ts";
import { vanishedStatus } from "../model/loss/detect-vanished-jobs.ts";

export interface Quorum {
  readonly base: number;
  /** The highest number of members that anything in the cluster needs in order to work. */
  readonly needed: number;
  /** The job or protection rule that needs more than a majority, if any. */
  readonly neededBy?: string;
  /** Whether `neededBy` is a job. */
  readonly isForJob?: boolean;
}

/**
 * Computes how many members the cluster needs, for `status.quorum`. A job with split-brain protection keeps the quorum
 * of the largest cluster that it has seen, and Hazelcast's protection of data structures has a minimum of its own.
 * Either can be more than a majority of the cluster.
 */
export function requiredQuorum(base: number, context: ClusterContext): Quorum {
  const { jobs, cluster, config } = context;
  const lastKnown = (cluster.status?.jobs ?? []).filter(({ status }) => status !== vanishedStatus);
  const protection = config?.running?.protection;
  const demands = [
    ...(jobs?.known ? unfinishedJobs(context) : lastKnown).map((job) => ({
      needed: job.quorum ?? 0,
      neededBy: `job ${nameAndId(job)}`,
      order: job.id,
      isForJob: true,
    })),
    ...(protection
      ? [
          {
            needed: protection.minimum,
            neededBy: `split-brain protection ${protection.name}`,
            order: "",
            isForJob: false,
          },
        ]
      : []),
  ];
  const [highest] = demands.sort((a, b) => b.needed - a.needed || (a.order < b.order ? -1 : 1));
  if (!highest || highest.needed <= majorityOf(base)) return { base, needed: majorityOf(base) };
  return { base, needed: highest.needed, neededBy: highest.neededBy, isForJob: highest.isForJob };
}
