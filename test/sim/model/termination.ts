/** Models src/agent/jetagent/leaving/Termination.java, which keeps a member running after SIGTERM. */

import type { TerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { known, unknown } from "../../../src/engine/known-or-unknown.ts";
import { changeState } from "./change-state.ts";
import { demoteAndShutDown } from "./demotion.ts";
import type { Engine } from "./engine.ts";
import type { RestFaults } from "./engine-rest.ts";
import { decideLeave, type LeaveAction } from "./leave-decision.ts";
import type { Member } from "./member.ts";
import { isAlive, isInCluster, isLite } from "./member.ts";
import { countDataMembers, currentMaster } from "./subcluster.ts";

/** Faulty rules of the agent, which serve as mutants. */
export interface AgentMutation {
  /** Without an instruction, a member leaves early only if all others stay. */
  readonly leavesOnlyAlone?: boolean;
  /** A held member counts on the grace period in the spec. */
  readonly ignoresDeadline?: boolean;
  /** A job restarts before a leave although it needs that member for its quorum. */
  readonly ignoresQuorum?: boolean;
  /** The master ignores the request to lower the jobs' quorums. */
  readonly keepsQuorums?: boolean;
  /** The master lowers them as it restarts the jobs, while the empty members are still present. */
  readonly lowersQuorumsEarly?: boolean;
}

const limitMillis = 600_000;

const othersOf = (member: Member) =>
  member.subcluster?.members.filter((other) => other !== member && isInCluster(other) && !isLite(other)) ?? [];
const stays = ({ signaledAt }: Member) => signaledAt === undefined;

export function awaitRelease(engine: Engine, member: Member): void {
  member.signaledAt ??= engine.timeline.now;
  if (member.hasSigterm) return;
  const canWait = member.phase === "joined" || (member.isRejoining && isAlive(member));
  const action = canWait ? decide(engine, member) : "LEAVE";
  if (action === "LEAVE") demoteAndShutDown(engine, member);
  else if (action === "HAND_OVER") handOver(engine, member);
  else engine.timeline.after(500, () => awaitRelease(engine, member));
}

function handOver(engine: Engine, member: Member): void {
  if (member.subcluster && othersOf(member).some(stays)) changeState(engine, member.subcluster, "ACTIVE", () => 0);
  member.isUrgent = true;
  demoteAndShutDown(engine, member);
}

/** Facts cost the model no time, so it provides all of them at once. */
function decide({ timeline: { now }, options: { agent, usage } }: Engine, member: Member): LeaveAction {
  const { instruction, subcluster, signaledAt = now, signaledPeers = [] } = member;
  const others = othersOf(member);
  const signaled = [...new Set([...signaledPeers, ...others.filter((other) => !stays(other))])];
  member.signaledPeers = signaled;
  const staying = agent?.leavesOnlyAlone && !others.every(stays) ? 0 : others.filter(stays).length;
  return decideLeave({
    waitedMillis: now - signaledAt,
    limitMillis,
    instruction: instruction?.kind,
    instructionAgeMillis: now - (instruction?.at ?? 0),
    isHandoverDue: instruction !== undefined && now >= instruction.handoverAt && !agent?.ignoresDeadline,
    isClusterActive: subcluster?.state === "ACTIVE",
    staying,
    signaled: signaled.length,
    quietMillis: now - Math.max(signaledAt, ...signaled.map((other) => other.signaledAt ?? 0)),
    heapShare: usage?.heapShareOn(staying) ?? 0,
  });
}

export function createSimTermination(engine: Engine, faults: RestFaults): TerminationClient {
  return {
    // The model has no restart for a new member that this could postpone.
    postponeRescale: async () => undefined,
    async lowerQuorums({ address: { host } }, dataMembers) {
      const subcluster = engine.subclusters.find((each) => currentMaster(each)?.address === host);
      if (!subcluster || faults.unanswered() || !engine.network.reachedByOperator(host))
        return unknown("NoAnswer", "no answer");
      if (engine.options.agent?.keepsQuorums) return known(false);
      if (countDataMembers(subcluster) === dataMembers) subcluster.jobs.lowerQuorums(dataMembers);
      return known(true);
    },
    async instruct({ address: { host }, handoverInMillis = Number.POSITIVE_INFINITY }, kind) {
      if (!engine.options.holdsMembers) return known(false);
      const member = engine.members.find((each) => each.address === host && isInCluster(each));
      if (!member || faults.unanswered() || !engine.network.reachedByOperator(host))
        return unknown("NoAnswer", "no answer");
      const at = engine.timeline.now;
      member.instruction = { kind, at, handoverAt: at + handoverInMillis };
      return known(!member.hasSigterm);
    },
  };
}
