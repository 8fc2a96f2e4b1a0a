/** Models src/agent/jetagent/Termination.java, which keeps a member running after SIGTERM. */

import type { TerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { known, unknown } from "../../../src/engine/known-or-unknown.ts";
import { demoteAndShutDown } from "./demotion.ts";
import type { Engine } from "./engine.ts";
import type { RestFaults } from "./engine-rest.ts";
import type { Member } from "./member.ts";
import { isInCluster } from "./member.ts";

export function awaitRelease(engine: Engine, member: Member): void {
  const { timeline } = engine;
  member.signaledAt ??= timeline.now;
  if (member.phase !== "joined" || mayLeave(member, timeline.now)) demoteAndShutDown(engine, member);
  else timeline.after(500, () => awaitRelease(engine, member));
}

function mayLeave(member: Member, now: number): boolean {
  const { instruction, subcluster, signaledAt = now } = member;
  const waited = now - signaledAt;
  const age = now - (instruction?.at ?? 0);
  const isActive = subcluster?.state === "ACTIVE";
  if (instruction?.kind === "hold") return waited >= 600_000 || (isActive && age > 120_000);
  if (instruction && age < 30_000) return instruction.kind === "leave" || waited >= 1_000;
  const others = subcluster?.members.filter((other) => other !== member) ?? [];
  const isAnyStaying = others.some((other) => other.signaledAt === undefined);
  const latestSignalAt = Math.max(signaledAt, ...others.map((other) => other.signaledAt ?? 0));
  return waited >= 30_000 || (now - latestSignalAt >= 3_000 && isActive && isAnyStaying);
}

export function createSimTermination(engine: Engine, faults: RestFaults): TerminationClient {
  return {
    // The model has no restart for a new member that this could postpone.
    postponeRescale: async () => undefined,
    async instruct({ address: { host } }, kind) {
      if (!engine.options.holdsMembers) return known(false);
      const member = engine.members.find((each) => each.address === host && isInCluster(each));
      if (!member || faults.unanswered() || !engine.network.reachedByOperator(host))
        return unknown("NoAnswer", "no answer");
      member.instruction = { kind, at: engine.timeline.now };
      return known(!member.hasSigterm);
    },
  };
}
