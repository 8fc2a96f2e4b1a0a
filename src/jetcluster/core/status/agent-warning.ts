import { isTestedVersion, newestTestedVersion } from "../../../api/common/tested-versions.ts";
import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { describeUntestedVersion } from "../messages/describe-untested-version.ts";
import { restartCommand } from "../messages/kubectl-commands.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { lacksJobClassesPatch } from "../model/jobs/job-classes-patch.ts";
import { jobsWithoutDryRuns } from "../model/jobs/managed-jobs.ts";
import { agentOf } from "../model/jobs/snapshot-patch.ts";
import { evictionMayFailJobs, mayLeaveAsLiteMember } from "../model/membership/outdated-agent.ts";
import { runningEngine } from "../model/observed-ledger.ts";

/** Describes the risk to jobs from members whose Java agent is outdated, missing or could not patch the engine. */
export function agentWarning(context: ClusterContext): string | undefined {
  const { version } = runningEngine(context);
  if (!isTestedVersion(version))
    return `${describeUntestedVersion(version)}. Upgrade the operator, or use Hazelcast ${newestTestedVersion} or earlier.`;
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
  if (jobs.every(({ keepsState }) => keepsState === false)) return unpatchedResults(context);
  return unpatchedSnapshots(context) ?? unpatchedJobClasses(context) ?? unpatchedResults(context);
}

/** A rolling update would restart the jobs on the very members that lack the patch. */
function loadCurrentAgent({ cluster: { metadata } }: ClusterContext): string {
  const target = `${metadata.name} -n ${metadata.namespace}`;
  return (
    `To load the current agent, stop and start the cluster: kubectl jet stop ${target} --wait && kubectl jet start ${target}. ` +
    `If the classes of all keys and state are Serializable, a rolling update is enough: ${restartCommand(metadata)}`
  );
}

const enablePatch = (property: string) =>
  `Use an image of Hazelcast ${newestTestedVersion} or earlier, without -Djetoperator.${property}=false. The start of the member's log names any other cause.`;

const firstAgentForJobClasses = 4;

function unpatchedJobClasses(context: ClusterContext): string | undefined {
  const unpatched = context.pods.filter((pod) => lacksJobClassesPatch(context, pod));
  if (unpatched.length === 0) return undefined;
  const remedy = unpatched.some((pod) => (agentOf(context, pod)?.version ?? 0) < firstAgentForJobClasses)
    ? loadCurrentAgent(context)
    : `${enablePatch("patchJobClasses")} Make that change while the cluster is stopped, because a rolling update restarts the jobs.`;
  const names = unpatched.map(({ name }) => name).join(", ");
  return (
    "A job whose keys or state are not Serializable, such as plain records, can lose its state when it restarts, " +
    `because these members lack the operator's patch for job classes: ${names}. ${remedy}`
  );
}

function unpatchedSnapshots(context: ClusterContext): string | undefined {
  const unpatched = context.pods.filter((pod) => agentOf(context, pod)?.snapshotsPatched === false);
  if (unpatched.length === 0) return undefined;
  const remedy = unpatched.some((pod) => agentOf(context, pod)?.version === undefined)
    ? loadCurrentAgent(context)
    : enablePatch("patchSnapshots");
  const names = unpatched.map(({ name }) => name).join(", ");
  return `Job snapshots can lose entries, because these members do not report the operator's snapshot patch: ${names}. ${remedy}`;
}

function unpatchedResults(context: ClusterContext): string | undefined {
  const unpatched = context.pods.filter((pod) => agentOf(context, pod)?.resultsPatched === false);
  if (unpatched.length === 0) return undefined;
  const names = unpatched.map(({ name }) => name).join(", ");
  return (
    `Map sinks, windows and timeouts can give wrong results, because these members do not report the operator's corrections: ${names}. ` +
    "Remove any option that turns them off, and load the current agent. If a job has a window over an event journal, stop and start the cluster. " +
    `Otherwise a rolling update is enough: ${restartCommand(context.cluster.metadata)}`
  );
}
