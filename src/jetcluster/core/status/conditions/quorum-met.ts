import { majorityOf, roundUpToOdd } from "../../../../hazelcast/majority-arithmetic.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import { runningEngine } from "../../model/observed-ledger.ts";
import { type Assessment, unknownIfStopped } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";
import type { Quorum } from "../required-quorum.ts";

const checkPods = "Check the pods that are not ready, and the network between them.";

/**
 * True when one view (member list) contains more than half of the cluster's members, and as many members as every
 * protected job and data structure needs.
 */
export function quorumMet(assessment: Assessment): ConditionResult {
  const type = "QuorumMet";
  const stopped = unknownIfStopped(assessment, type);
  if (stopped) return stopped;
  if (assessment.ledger?.operation?.step === "Halting")
    return { type, status: "Unknown", reason: "Stopping", message: "The operator is stopping all members." };
  if (!assessment.quorum)
    return { type, status: "Unknown", reason: "NotFormed", message: "The cluster has not formed yet." };
  const { base, needed, neededBy } = assessment.quorum;
  const connected = `${assessment.live} of ${formatCount(base, "member")} ${assessment.live === 1 ? "is" : "are"} connected`;
  const message =
    neededBy === undefined
      ? `${connected}; ${needed} ${needed === 1 ? "is" : "are"} needed (more than half).`
      : `${connected}; ${neededBy} needs ${needed}, which is more than a majority of ${majorityOf(base)}. ${quorumRemedy(assessment, assessment.quorum)}`;
  if (assessment.live >= needed) return { type, status: "True", reason: "Quorum", message };
  const silent = assessment.views.unknown.join(", ");
  if (silent !== "") {
    const uncounted = `Members that do not answer may be connected too: ${silent}.`;
    return { type, status: "Unknown", reason: "MembersUnknown", message: `${message} ${uncounted}` };
  }
  const effect = neededBy === undefined ? "Jobs with split-brain protection do not run." : "It is unavailable now.";
  return { type, status: "False", reason: "QuorumLost", message: `${message} ${effect} ${checkPods}` };
}

function quorumRemedy({ context, cluster }: Assessment, { needed, isForJob }: Quorum): string {
  const grow = `scale up to ${roundUpToOdd(2 * needed - 1)} members`;
  if (!isForJob) return `To tolerate more failures, lower its minimum-cluster-size or ${grow}.`;
  if (!runningEngine(context).jobConfigUpdate) return `To tolerate more failures, resubmit the job or ${grow}.`;
  const how =
    cluster.spec.jobs.quorumRefresh === "Automatic"
      ? "The operator lowers the job's quorum when the job is running with complete snapshots, the cluster is healthy and maintenance windows allow it."
      : "To lower the job's quorum, set spec.jobs.quorumRefresh to Automatic.";
  return `${how} A job without snapshots must be resubmitted instead.`;
}
