/**
 * The same function as src/agent/jetagent/leaving/LeaveDecision.java, which explains the facts and the rules. Both must
 * pass the cases in test/fixtures/leave-decisions.csv.
 */

import type { TerminationInstruction } from "../../../src/jetcluster/core/plan/lifecycle/decide-on-deleted-pods.ts";

export type LeaveAction = "HOLD" | "LEAVE" | "HAND_OVER" | "ASK_PEERS" | "MEASURE_DATA";

export interface LeaveFacts {
  readonly waitedMillis: number;
  readonly limitMillis: number;
  readonly instruction: TerminationInstruction | undefined;
  readonly instructionAgeMillis: number;
  readonly isHandoverDue: boolean;
  readonly isClusterActive: boolean;
  readonly staying: number | undefined;
  readonly signaled: number;
  readonly quietMillis: number;
  readonly heapShare: number | undefined;
}

const simultaneousMillis = 1_000;
const objectionMillis = 3_000;
const operatorMillis = 30_000;
const holdMillis = 120_000;
const fullHeapShare = 0.8;

export function decideLeave(facts: LeaveFacts): LeaveAction {
  const action = byInstruction(facts);
  return action === "HOLD" ? byDeadline(facts) : action;
}

function byInstruction(facts: LeaveFacts): LeaveAction {
  const { instruction, instructionAgeMillis, waitedMillis, isClusterActive } = facts;
  if (instruction === "hold") return isClusterActive && instructionAgeMillis > holdMillis ? "LEAVE" : "HOLD";
  if (instruction && instructionAgeMillis < operatorMillis)
    return instruction === "leave" || waitedMillis >= simultaneousMillis ? "LEAVE" : "HOLD";
  if (waitedMillis >= operatorMillis) return "LEAVE";
  return isClusterActive ? byPeers(facts) : "HOLD";
}

function byPeers(facts: LeaveFacts): LeaveAction {
  if (facts.staying === undefined) return "ASK_PEERS";
  if (facts.quietMillis < objectionMillis || facts.staying === 0) return "HOLD";
  return facts.signaled === 0 ? "LEAVE" : handOverIfDataFits(facts);
}

function byDeadline(facts: LeaveFacts): LeaveAction {
  if (facts.waitedMillis >= facts.limitMillis) return "HAND_OVER";
  return facts.isHandoverDue ? handOverIfDataFits(facts) : "HOLD";
}

function handOverIfDataFits({ staying, heapShare }: LeaveFacts): LeaveAction {
  if (staying === undefined) return "ASK_PEERS";
  if (staying === 0) return "HOLD";
  if (heapShare === undefined) return "MEASURE_DATA";
  return heapShare < fullHeapShare ? "HAND_OVER" : "HOLD";
}
