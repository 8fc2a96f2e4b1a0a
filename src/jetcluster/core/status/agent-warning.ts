import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { restartCommand } from "../messages/kubectl-commands.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { jobsWithoutDryRuns } from "../model/jobs/managed-jobs.ts";
import { agentOf } from "../model/jobs/snapshot-patch.ts";
import { evictionMayFailJobs, mayLeaveAsLiteMember } from "../model/membership/outdated-agent.ts";

/** Describes the risk to jobs from members whose Java agent is outdated, missing or could not patch the engine. */
export function agentWarning(context: ClusterContext): string | undefined {
  const jobs = jobsWithoutDryRuns(context);
  // HotRestart mode has no agent, so the warning would have no remedy.
  if (jobs.length === 0 || keepsStateOnMemberVolumes(context)) return undefined;
  const restart = restartCommand(context.cluster.metadata);
  if (mayLeaveAsLiteMember(context)) {
    const evictions =
      context.stateSize && evictionMayFailJobs(context) ? " No pod can be evicted (kubectl drain waits)." : "";
    return (
      `Members run the agent of operator 0.3.0, so deleting a pod fails the jobs that read a ReplicatedMap.${evictions} ` +
      `Restart the cluster, which suspends its jobs until all members are replaced: ${restart}`
    );
  }
  const unpatched = context.pods.filter((pod) => agentOf(context, pod)?.snapshotsPatched === false);
  if (unpatched.length === 0 || jobs.every(({ keepsState }) => keepsState === false)) return undefined;
  const remedy = unpatched.some((pod) => agentOf(context, pod)?.version === undefined)
    ? `Restart the cluster to load the current agent: ${restart}`
    : "Use an image of Hazelcast 5.7 or earlier, without -Djetoperator.patchSnapshots=false. The start of the member's log names any other cause.";
  const names = unpatched.map(({ name }) => name).join(", ");
  return `Job snapshots can lose entries, because these members do not report the operator's snapshot patch: ${names}. ${remedy}`;
}
