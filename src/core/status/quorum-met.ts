import { countText } from "../evidence/amounts.ts";
import { majorityOf, oddAtLeast } from "../evidence/quorum.ts";
import { runningEngine } from "../plan/evidence.ts";
import { type Assessment, ofStopped, type Verdict } from "./assessment.ts";

const checkPods = "Check the pods that are not ready, and the network between them.";

/** True when one view has more than half of the cluster, and as many members as every protected job and data structure needs. */
export function quorumMet(a: Assessment): Verdict {
  const type = "QuorumMet";
  const stopped = ofStopped(a, type);
  if (stopped) return stopped;
  if (!a.quorum) return { type, status: "Unknown", reason: "NotFormed", message: "The cluster has not formed yet." };
  const { base, needed, neededBy } = a.quorum;
  const connected = `${a.live} of ${countText(base, "member")} ${a.live === 1 ? "is" : "are"} connected`;
  const message =
    neededBy === undefined
      ? `${connected}; ${needed} ${needed === 1 ? "is" : "are"} needed (more than half).`
      : `${connected}; ${neededBy} needs ${needed}, which is more than a majority of ${majorityOf(base)}. ${howToLower(a, neededBy, needed)}`;
  if (a.live >= needed) return { type, status: "True", reason: "Quorum", message };
  if (a.views.unknown.length > 0) return { type, status: "Unknown", reason: "MembersUnknown", message };
  const effect = neededBy === undefined ? "Jobs with split-brain protection do not run." : "It is unavailable now.";
  return { type, status: "False", reason: "QuorumLost", message: `${message} ${effect} ${checkPods}` };
}

function howToLower({ observation, cluster }: Assessment, neededBy: string, needed: number): string {
  const grow = `scale up to ${oddAtLeast(2 * needed - 1)} members`;
  if (!neededBy.startsWith("job ")) return `To tolerate more failures, lower its minimum-cluster-size or ${grow}.`;
  if (!runningEngine(observation).jobConfigUpdate) return `To tolerate more failures, resubmit the job or ${grow}.`;
  const how =
    cluster.spec.jobs.quorumRefresh === "Automatic"
      ? "The operator lowers the job's quorum when the job is running with complete snapshots, the cluster is healthy and no maintenance window has to be awaited."
      : "To lower the job's quorum, set spec.jobs.quorumRefresh to Automatic.";
  return `${how} A job without snapshots must be resubmitted instead.`;
}
