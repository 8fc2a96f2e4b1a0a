import { isTestedVersion, newestTestedVersion } from "../../../api/common/tested-versions.ts";
import { keepsStateOnMemberVolumes, usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { describeUntestedVersion } from "../messages/describe-untested-version.ts";
import { restartCommand } from "../messages/kubectl-commands.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { jobsWithoutDryRuns } from "../model/jobs/managed-jobs.ts";
import { runningEngine } from "../model/observed-ledger.ts";
import {
  agentOf,
  committedReadsAgentVersion,
  hasAgentBefore,
  lacksJobClassesPatch,
  minimumAgent,
} from "../model/pods/member-agents.ts";
import type { PodFacts } from "../model/pods/pod-facts.ts";

/** Describes the risk to jobs from members whose Java agent is outdated, missing or could not patch the engine. */
export function agentWarning(context: ClusterContext): string | undefined {
  const { version } = runningEngine(context);
  if (!isTestedVersion(version))
    return `${describeUntestedVersion(version)}. Upgrade the operator, or use Hazelcast ${newestTestedVersion} or earlier.`;
  // HotRestart mode has no agent, so the warning would have no remedy.
  if (keepsStateOnMemberVolumes(context)) return undefined;
  const unsupported = describeUnsupportedAgents(context);
  const jobs = jobsWithoutDryRuns(context);
  if (unsupported || jobs.length === 0) return unsupported;
  const hasState = jobs.some(({ keepsState }) => keepsState !== false);
  const patches = hasState ? [...statePatches, resultsPatch] : [resultsPatch];
  return describeMissingPatches(context, patches) ?? describeOlderAgents(context);
}

const formatNames = (pods: readonly PodFacts[]) => pods.map(({ name }) => name).join(", ");

function describeUnsupportedAgents(context: ClusterContext): string | undefined {
  const pods = context.pods.filter((pod) => hasAgentBefore(context, pod, minimumAgent.version));
  if (pods.length === 0) return undefined;
  return (
    `These members run the agent of an operator before ${minimumAgent.release}, which this one does not support: ${formatNames(pods)}. ` +
    `Jobs can lose state or give wrong results. ${describeReplacement(context, pods)}`
  );
}

function describeOlderAgents(context: ClusterContext): string | undefined {
  const pods = context.pods.filter((pod) => hasAgentBefore(context, pod, committedReadsAgentVersion));
  if (pods.length === 0) return undefined;
  return (
    `These members run the agent of an earlier operator: ${formatNames(pods)}. ` +
    "Jobs that read Kafka count the records of aborted transactions, and can drop a backlog as late. " +
    `Restart the cluster: ${restartCommand(context.cluster.metadata)}`
  );
}

interface Patch {
  readonly risk: string;
  isMissing(context: ClusterContext, pod: PodFacts): boolean;
}

const statePatches: readonly Patch[] = [
  {
    risk: "Job snapshots can lose entries.",
    isMissing: (context, pod) => agentOf(context, pod)?.snapshotsPatched === false,
  },
  {
    risk: "A job whose keys or state are not Serializable, such as plain records, can lose its state when it restarts.",
    isMissing: lacksJobClassesPatch,
  },
];

const resultsPatch: Patch = {
  risk: "Map sinks, windows and timeouts can give wrong results.",
  isMissing: (context, pod) => agentOf(context, pod)?.resultsPatched === false,
};

function describeMissingPatches(context: ClusterContext, patches: readonly Patch[]): string | undefined {
  const pods = context.pods.filter((pod) => patches.some((patch) => patch.isMissing(context, pod)));
  if (pods.length === 0) return undefined;
  const risks = patches.filter((patch) => pods.some((pod) => patch.isMissing(context, pod))).map(({ risk }) => risk);
  return (
    `These members lack patches of the operator's agent: ${formatNames(pods)}. ${risks.join(" ")} ` +
    `Their agent is outdated or turned off, unless the start of their log names another cause. ${describeReplacement(context, pods)}`
  );
}

/** A rolling update would restart the jobs on the very members that put them at risk, so a stop comes first where it keeps the state. */
function describeReplacement(context: ClusterContext, pods: readonly PodFacts[]): string {
  const { metadata } = context.cluster;
  const restart = restartCommand(metadata);
  // Nothing is known about how an agent without a report lets its member leave.
  const isUnknown = pods.some((pod) => agentOf(context, pod)?.version === undefined);
  if (!usesArchive(context)) {
    const precaution = isUnknown
      ? " Suspend the jobs that read a ReplicatedMap, because a leaving member can fail them."
      : "";
    return `Remove any -Djetoperator option that turns patches off.${precaution} A stop would lose the state, so use a rolling update: ${restart}`;
  }
  const target = `${metadata.name} -n ${metadata.namespace}`;
  const stopAndStart = `kubectl jet stop ${target} --wait && kubectl jet start ${target}`;
  const stop = `Stop the cluster, remove any -Djetoperator option that turns patches off, and start it: ${stopAndStart}`;
  if (isUnknown) return stop;
  return `${stop}. If all keys and state are Serializable and no window reads an event journal, a rolling update is enough: ${restart}`;
}
