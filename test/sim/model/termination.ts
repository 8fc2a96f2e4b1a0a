/** Models src/agent/jetagent/leaving/Termination.java, which keeps a member running after SIGTERM. */

import type { TerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { known, unknown } from "../../../src/engine/known-or-unknown.ts";
import { changeState } from "./change-state.ts";
import { demoteAndShutDown } from "./demotion.ts";
import type { Engine } from "./engine.ts";
import type { RestFaults } from "./engine-rest.ts";
import type { Member } from "./member.ts";
import { isAlive, isInCluster } from "./member.ts";

/** Rules of the agent of operator 0.4.0, which serve as mutants. */
export interface AgentMutation {
  /** Without an instruction, a member leaves early only if all others stay. */
  readonly leavesOnlyAlone?: boolean;
  /** A held member counts on the grace period in the spec. */
  readonly ignoresDeadline?: boolean;
}

const limitMillis = 600_000;

const othersOf = (member: Member) =>
  member.subcluster?.members.filter((other) => other !== member && isInCluster(other)) ?? [];
const stays = ({ signaledAt }: Member) => signaledAt === undefined;

export function awaitRelease(engine: Engine, member: Member): void {
  member.signaledAt ??= engine.timeline.now;
  if (member.hasSigterm) return;
  const canWait = member.phase === "joined" || (member.isRejoining && isAlive(member));
  if (!canWait || mayLeave(engine, member)) demoteAndShutDown(engine, member);
  else if (isOutOfTime(engine, member)) leaveWithoutRelease(engine, member);
  else engine.timeline.after(500, () => awaitRelease(engine, member));
}

function isOutOfTime({ timeline: { now }, options }: Engine, member: Member): boolean {
  const isDue = now >= (member.instruction?.handoverAt ?? Number.POSITIVE_INFINITY) && !options.agent?.ignoresDeadline;
  return now - (member.signaledAt ?? now) >= limitMillis || (isDue && othersOf(member).some(stays));
}

function leaveWithoutRelease(engine: Engine, member: Member): void {
  if (member.subcluster && othersOf(member).some(stays)) changeState(engine, member.subcluster, "ACTIVE", () => 0);
  member.isUrgent = true;
  demoteAndShutDown(engine, member);
}

function mayLeave({ timeline: { now }, options }: Engine, member: Member): boolean {
  const { instruction, subcluster, signaledAt = now } = member;
  const waited = now - signaledAt;
  const age = now - (instruction?.at ?? 0);
  const isActive = subcluster?.state === "ACTIVE";
  if (instruction?.kind === "hold") return isActive && age > 120_000;
  if (instruction && age < 30_000) return instruction.kind === "leave" || waited >= 1_000;
  if (waited >= 30_000) return true;
  const others = othersOf(member);
  const latestSignalAt = Math.max(signaledAt, ...others.map((other) => other.signaledAt ?? 0));
  if (now - latestSignalAt < 3_000 || !isActive || !others.some(stays)) return false;
  if (options.agent?.leavesOnlyAlone) return others.every(stays);
  member.isUrgent = !others.every(stays);
  return true;
}

export function createSimTermination(engine: Engine, faults: RestFaults): TerminationClient {
  return {
    // The model has no restart for a new member that this could postpone.
    postponeRescale: async () => undefined,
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
