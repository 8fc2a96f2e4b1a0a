/** Tells the agent of a member what to do about SIGTERM. The other side is src/agent/jetagent/leaving/Termination.java. */

import type { AddressPolicy } from "./allowed-address-policy.ts";
import { podAddressPolicy } from "./allowed-address-policy.ts";
import type { MemberTarget } from "./jobs/client.ts";
import { requester } from "./jobs/client.ts";
import type { Answer } from "./known-or-unknown.ts";
import { systemProperty } from "./protocol/messages/system-property.ts";

interface TerminatingMember extends MemberTarget {
  /** When a held member hands its data to those that stay, even if it has not been released. */
  readonly handoverInMillis?: number;
}

interface ExpectedProperty {
  readonly name: string;
  readonly value: string;
}

export interface TerminationClient {
  /** Resolves to whether the member still waits. It does not if it is already leaving, or has no agent that holds it. */
  instruct(
    target: TerminatingMember,
    instruction: "hold" | "allow" | "leave",
    signal: AbortSignal,
  ): Promise<Answer<boolean>>;
  /** Tells a member that stays that more will leave once the leaving ones are replaced (src/agent/jetagent/restarts/RescaleDelay.java). */
  postponeRescale(target: MemberTarget, signal: AbortSignal): Promise<unknown>;
  /**
   * Asks the master to lower the quorum of protected jobs without a restart (src/agent/jetagent/restarts/QuorumRequests.java).
   * No other member may be running anywhere. The master acts a moment later, and only if it sees that many members too.
   * Resolves to whether its agent understands the request.
   */
  lowerQuorums(master: MemberTarget, dataMembers: number, signal: AbortSignal): Promise<Answer<boolean>>;
}

export function createTerminationClient(addresses: AddressPolicy = podAddressPolicy()): TerminationClient {
  const ask = requester(addresses, { connectMillis: 1_200, totalMillis: 5_000, receivedBytes: 1024 * 1024 });
  const tell = (target: MemberTarget, labels: readonly string[], answer: ExpectedProperty, signal: AbortSignal) => {
    const labeled = { ...target, labels: labels.map((label) => `jet-operator.io/${label}`), sharesConnections: false };
    const property = systemProperty(`jetoperator.${answer.name}`);
    return ask(labeled, signal, async (session) => (await session.request(property)) === answer.value);
  };
  const instruct = ({ handoverInMillis, ...target }: TerminatingMember, instruction: string, signal: AbortSignal) => {
    const deadline = handoverInMillis === undefined ? [] : [`handover-in-millis=${Math.round(handoverInMillis)}`];
    return tell(target, [instruction, ...deadline], { name: "termination", value: "staying" }, signal);
  };
  return {
    instruct,
    postponeRescale: (target, signal) => instruct(target, "postpone-rescale", signal),
    lowerQuorums: (master, dataMembers, signal) =>
      tell(master, [`lower-quorums-for=${dataMembers}`], { name: "quorums", value: "adjustable" }, signal),
  };
}
