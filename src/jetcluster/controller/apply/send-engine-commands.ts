import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { TerminationClient } from "../../../engine/instruct-terminating-member.ts";
import type { EngineJobs } from "../../../engine/jobs/client.ts";
import type { Answer } from "../../../engine/known-or-unknown.ts";
import type { EngineRest } from "../../../engine/rest/client.ts";
import { WriteRejectedError } from "../../../runtime/rejected-write-backoff.ts";
import { clusterContext } from "../../core/model/cluster-context.ts";
import { isJoining, memberIp } from "../../core/model/membership/group-members-by-view.ts";
import type { ClusterState, KnownMember } from "../../core/model/membership/member-facts.ts";
import { findMasterPod } from "../../core/model/membership/member-of-pod.ts";
import type { Observation } from "../../core/model/observation.ts";
import type { PodFacts } from "../../core/model/pods/pod-facts.ts";
import { runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";
import { isExcludedFromSave } from "../../core/plan/checks/archive/save-with-absent-pods.ts";
import type { RequestedClusterState } from "../../core/plan/step/step.ts";
import { selectMemberTarget } from "../observe/select-member-to-query.ts";
import { stateChangeTimeoutMillis } from "../timing.ts";

/**
 * The commands that the reconciler sends to the engine. A response does not prove that a command took effect; only the
 * next observation does.
 */
export interface EngineCommands {
  changeState(observation: Observation, to: RequestedClusterState, signal: AbortSignal): Promise<void>;
  /**
   * @param which.through the UUID of the member that receives the command. When the cluster is split, this selects the
   * side on which the job is suspended.
   */
  suspendJob(
    observation: Observation,
    which: { job: string; through?: string; mode?: "SuspendForcefully" },
    signal: AbortSignal,
  ): Promise<void>;
  resumeJob(observation: Observation, job: string, signal: AbortSignal): Promise<void>;
  setProtection(observation: Observation, job: string, to: "On" | "Off", signal: AbortSignal): Promise<void>;
  /** Does not fail without an answer, because the planner then falls back to suspending the jobs. */
  lowerQuorums(observation: Observation, size: number, signal: AbortSignal): Promise<void>;
  /** Releases the members before their pods are deleted, because several that get no instruction skip the demotion. */
  announceGroup(observation: Observation, group: readonly PodFacts[], signal: AbortSignal): Promise<void>;
  /**
   * A read-only query. Returns the pods whose members currently report a different cluster state or do not respond.
   * Pods that are not members are excluded.
   */
  contradicting(observation: Observation, state: ClusterState, signal: AbortSignal): Promise<string[]>;
}

/** No member reported whether it accepted the command. The reconcile fails and is retried with backoff. */
class EngineUnreachableError extends Error {
  constructor(command: string, reason: string) {
    super(`${command}: ${reason}`);
    this.name = "EngineUnreachableError";
  }
}

/** The engine rejected the command. Status shows the engine's message, and the command is retried with backoff. */
export class CommandRejectedError extends WriteRejectedError {
  constructor(command: string, reason: string, job?: string) {
    super(`${command}: ${reason}`);
    this.subject = job;
    this.name = "CommandRejectedError";
  }
}

export function createEngineCommands(rest: EngineRest, jobs: EngineJobs, agents: TerminationClient): EngineCommands {
  return {
    async changeState(observation, to, signal) {
      // Prefer a member that is not in the target state yet, because each side of a split has its own cluster state.
      const candidates = joinedMembers(observation);
      const member = candidates.find((m) => m.clusterState !== to) ?? candidates[0];
      const own = member?.view.find((seen) => seen.uuid === member.uuid);
      if (!own) throw new EngineUnreachableError(`cluster state ${to}`, "no member has joined");
      const address = { host: memberIp(own.address), port: port.member };
      const change = { clusterName: runningClusterName(observation), to, deadlineMillis: stateChangeTimeoutMillis };
      const response = await rest.changeState(address, change, signal);
      // Neither a timeout nor a success proves anything. The next observation shows the actual state.
      if (!response.known && response.why === "Refused")
        throw new CommandRejectedError(`cluster state ${to}`, response.reason);
    },
    async suspendJob(observation, { job, through, mode }, signal) {
      requireAccepted(
        `suspend job ${job}`,
        await jobs.suspend(selectCommandTarget(observation, through), job, signal, mode),
        job,
      );
    },
    async resumeJob(observation, job, signal) {
      requireAccepted(`resume job ${job}`, await jobs.resume(selectCommandTarget(observation), job, signal));
    },
    async setProtection(observation, job, to, signal) {
      requireAccepted(
        `protection of job ${job} ${to}`,
        await jobs.setProtection(selectCommandTarget(observation), job, to, signal),
      );
    },
    async lowerQuorums(observation, size, signal) {
      const master = findMasterPod(clusterContext(observation));
      if (master) await agents.lowerQuorums(agentIn(observation, master), size, signal);
    },
    async announceGroup(observation, group, signal) {
      const announce = async (pod: PodFacts) => {
        const answer = await agents.instruct(agentIn(observation, pod), "allow", signal);
        if (!answer.known) throw new EngineUnreachableError(`the release of ${pod.name}`, answer.reason);
      };
      await Promise.all(group.map(announce));
    },
    async contradicting(observation, state, signal) {
      const context = clusterContext(observation);
      const slots = context.podSlots.filter((slot) => !isExcludedFromSave(slot, context));
      const pods = slots.flatMap(({ pod }) => pod ?? []);
      const readState = async ({ address }: PodFacts) => {
        if (address === undefined) return "no response";
        const health = await rest.health({ host: address, port: port.member }, signal);
        return health.known ? health.value.clusterState : "no response";
      };
      const reportedStates = await Promise.all(pods.map(async (pod) => ({ pod, state: await readState(pod) })));
      return reportedStates
        .filter((each) => each.state !== state)
        .map((each) => `${each.pod.name} reports ${each.state}`);
    },
  };
}

function agentIn(observation: Observation, { address: host = "" }: PodFacts) {
  return { address: { host, port: port.member }, clusterName: runningClusterName(observation) };
}

function joinedMembers(observation: Observation): KnownMember[] {
  return observation.members.filter((m): m is KnownMember => m.known && !isJoining(m, observation));
}

function selectCommandTarget(observation: Observation, through?: string) {
  const members = joinedMembers(observation).filter((member) => through === undefined || member.uuid === through);
  const target = selectMemberTarget(members, runningClusterName(observation));
  if (!target) throw new EngineUnreachableError("jobs", "no member has joined");
  return target;
}

function requireAccepted(command: string, response: Answer<unknown>, job?: string): void {
  if (response.known) return;
  throw response.why === "Refused"
    ? new CommandRejectedError(command, response.reason, job)
    : new EngineUnreachableError(command, response.reason);
}
