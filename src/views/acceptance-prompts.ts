import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../api/jetjob/jet-job.ts";
import { type AcceptedAction, acceptValueCommand } from "../jetcluster/core/model/spec/risk-acceptance-annotation.ts";
import type { JobAcceptedAction } from "../jetjob/core/model/requested-revision.ts";

/** The description of each action, shown to the user who is about to accept it. */
export const actionDescriptions: Record<AcceptedAction, string> = {
  "lose-data": "continue with the requested change, although it loses state or overwrites rows in MapStores",
  "submit-again": "change the engine's minor version; the operator resubmits JetJobs, and you resubmit other jobs",
  "acknowledge-loss": "continue with the current state after a loss; new backups will displace those from before it",
  "restore-archive": "restore the last good copy, and discard any state that the members have now",
  "lower-job-quorum": "let protected jobs from the archive run with fewer members than they require",
  "exceed-memory": "continue with the requested change, although members may run out of heap and lose data",
  "resume-jobs":
    "let the restored jobs and all JetJobs run, so that they write to their sinks and fence an original that still runs",
};

export interface OfferedAcceptance<Action = AcceptedAction> {
  readonly action: Action;
  /** The value to which the accept annotation must be set. */
  readonly value: string;
}

/**
 * Returns the acceptances (the user's consent to a risky action or a loss) that the operator currently requests.
 * Setting the accept annotation to any other value would accept the next loss before the user has seen it. Requests for
 * an earlier generation of the spec are ignored.
 * @param explainedBy limits the result to the acceptances of one failed check or condition
 */
export function offeredAcceptances({ metadata, status }: JetCluster, explainedBy?: string): OfferedAcceptance[] {
  const offers = new Map<AcceptedAction, OfferedAcceptance>();
  for (const { action, value, ...offer } of status?.acceptances ?? []) {
    const isCurrent = value.startsWith(`${metadata.uid}/${metadata.generation}/`);
    const matchesFilter = explainedBy === undefined || offer.explainedBy === explainedBy;
    if (isAction(action) && isCurrent && matchesFilter) offers.set(action, { action, value });
  }
  return [...offers.values()];
}

const isAction = (text: string): text is AcceptedAction => Object.hasOwn(actionDescriptions, text);

export function acceptanceCommand({ metadata }: JetCluster, { value }: OfferedAcceptance): string {
  return acceptValueCommand(metadata, value);
}

export const jobActionDescriptions: Record<JobAcceptedAction, string> = {
  "drop-row": "drop the one row that the database rejects, so that the sink continues",
  "exceed-memory": actionDescriptions["exceed-memory"],
  "keep-sql-state": "start the SQL job from its window or join state, although results may be wrong or repeated",
  "keep-state": "start the new program from the state and the source positions of the deleted one",
  "lose-snapshot-entries": "continue from a snapshot that lacks entries, which loses that part of the job's state",
  "skip-records": "start the new JetJob, and drop the records that spec.kafka.skip lists",
};

const isJobAction = (text: string): text is JobAcceptedAction => Object.hasOwn(jobActionDescriptions, text);

/**
 * Returns the acceptance that the operator currently requests for a JetJob. The value also repeats what was accepted
 * before, and the requested action is its last item.
 */
export function offeredJobAcceptances({ metadata, status }: JetJob): OfferedAcceptance<JobAcceptedAction>[] {
  const { acceptance: value = "", observedGeneration } = status ?? {};
  const [action = ""] = value.split(",").at(-1)?.split(":") ?? [];
  return observedGeneration === metadata.generation && isJobAction(action) ? [{ action, value }] : [];
}
