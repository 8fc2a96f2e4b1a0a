/** What the members' Java agents report. An operator upgrade restarts no member, so an agent can be older than the operator. */

import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { AgentReport } from "../../../../hazelcast/heap-sample.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { findMasterPod, memberOfPod } from "../membership/member-of-pod.ts";
import type { Observation } from "../observation.ts";
import { runningEngine } from "../observed-ledger.ts";
import type { PodFacts } from "./pod-facts.ts";

/**
 * The operator has no special cases for an older agent, and asks for a stop and start instead. That request holds up
 * nothing, because the stop, and any repair that it needs, has to work on those members.
 */
export const minimumAgent = { version: 5, release: "0.7.0" } as const;

/** The first `VERSION` of AgentMetrics.java that reads only committed records. Later ones add features, which have their own checks. */
export const committedReadsAgentVersion = 6;

/** The first `VERSION` that lets members leave together, and that lowers a job's quorum without a restart. */
const groupsAgentVersion = 8;

type Facts = Pick<Observation, "pods" | "memory">;

/** @returns undefined until the member has been measured */
export function agentOf({ memory }: Facts, pod: PodFacts): AgentReport | undefined {
  return memory?.agents?.find(({ podUid }) => podUid === pod.uid);
}

/** False for a member that reports no version. It may have no agent at all, and then a restart would not give it one. */
export function hasAgentBefore(facts: Facts, pod: PodFacts, version: number): boolean {
  return (agentOf(facts, pod)?.version ?? version) < version;
}

/**
 * Whether a member is known to need and to lack the patch of docs/design/results.md#job-classes. Jet 4 has no Compact
 * serialization, and HotRestart mode has no agent.
 */
export function lacksJobClassesPatch(context: ClusterContext, pod: PodFacts): boolean {
  const isUnpatched = keepsStateOnMemberVolumes(context) || agentOf(context, pod)?.jobClassesPatched === false;
  return isUnpatched && runningEngine(context).line === "platform";
}

/** Returns 0 unless the agent has all its corrections of jobs, and undefined until the member has been measured. */
export function workingAgentVersion(context: ClusterContext, pod: PodFacts): number | undefined {
  if (keepsStateOnMemberVolumes(context)) return 0;
  const agent = agentOf(context, pod);
  if (agent) return agent.resultsPatched ? (agent.version ?? 0) : 0;
  // A restart of the operator forgets the measurement, but the same member still has the same agent.
  const member = memberOfPod(context, pod);
  return context.cluster.status?.members?.find(({ uuid }) => member?.known && uuid === member.uuid)?.agentVersion;
}

/** The work is done by the leaving members and the master. Any other member may be too new to have been measured. */
export function agentsSupportGroups(context: ClusterContext, leaving: readonly PodFacts[]): boolean {
  const master = findMasterPod(context);
  const isCapable = (pod: PodFacts) => {
    const version = workingAgentVersion(context, pod);
    return version === undefined ? pod !== master && !leaving.includes(pod) : version >= groupsAgentVersion;
  };
  return runningEngine(context).earlyRestart && master !== undefined && context.pods.every(isCapable);
}

/** Whether a member is known to lack the corrections of Kafka's default settings. HotRestart mode has no agent. */
export function lacksKafkaPatch(context: ClusterContext, pod: PodFacts): boolean {
  if (keepsStateOnMemberVolumes(context)) return true;
  return agentOf(context, pod)?.resultsPatched === false || hasAgentBefore(context, pod, minimumAgent.version);
}
