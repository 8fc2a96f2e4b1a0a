/**
 * Decides how soon to observe the engine again. Kubernetes reports its changes through watches, but the engine reports
 * nothing, so every delay between two polls adds to an operation and often to the pause in the jobs' output.
 */

import type { BlockReason } from "../../api/reasons/cluster-block-reasons.ts";
import type { Millis } from "../../lib/millis.ts";
import type { GrowingInterval } from "../../runtime/poll-interval.ts";
import { pollInterval } from "../../runtime/poll-interval.ts";
import { isChangingFormedCluster, isLedgerIdle } from "../core/ledger/ledger.ts";
import { unfinishedJobs } from "../core/model/jobs/job-status-queries.ts";
import type { Observation } from "../core/model/observation.ts";
import { observedLedger } from "../core/model/observed-ledger.ts";
import { type Blocker, type Effect, targetJobIds } from "../core/plan/step/step.ts";
import {
  absentPodPolling,
  afterCommandMillis,
  commandPolling,
  jobStartMillis,
  memberPolling,
  progressRequeueMillis,
  settingsPolling,
} from "./timing.ts";

export interface EnginePollingState {
  /** When each wait began, since the last effect that made progress. */
  waitingSince?: Map<string, Millis> | undefined;
  /** When each engine command was last sent, since the cluster last had nothing to do. */
  commandsSentAt?: Map<string, Millis> | undefined;
}

/** The waits for the result of a command, which often takes only milliseconds. */
const commandChecks: readonly BlockReason[] = ["ClusterStateChanging", "JobMoving", "JobsNotSuspended", "JobsStarting"];

/** The waits that only a poll of the members can end. */
const engineChecks: readonly BlockReason[] = [
  ...commandChecks,
  "ForeignMembers",
  "JobsUnknown",
  "MembersJoining",
  "MembersLeaving",
  "MembersUnknown",
  "PartitionsNotSafe",
  "ViewsDiffer",
];

/** Returns the delay until the next poll of a wait, and records when the wait began. */
export function pollDelayForWait(state: EnginePollingState, observation: Observation, { check }: Blocker): Millis {
  const polling = pollingFor(observation, check);
  if (!polling) return progressRequeueMillis;
  // Another member that responds is progress. A wait that recurs keeps its start, so a flapping member slows polls too.
  const wait = `${check} ${observation.members.filter(({ known }) => known).length}`;
  state.waitingSince ??= new Map();
  const since = state.waitingSince.get(wait) ?? observation.now;
  state.waitingSince.set(wait, since);
  return Math.round(pollInterval(polling, Math.abs(observation.now - since)));
}

function pollingFor(observation: Observation, check: BlockReason): GrowingInterval | undefined {
  if (check === "SettingsPending") return settingsPolling;
  if (isWaitForEngine(observation, check)) return commandChecks.includes(check) ? commandPolling : memberPolling;
  const lacksPod = check === "PodsNotReady" && !observedLedger(observation)?.operation;
  return lacksPod && !observation.pods.some(({ terminating }) => terminating) ? absentPodPolling : undefined;
}

function isWaitForEngine(observation: Observation, check: BlockReason): boolean {
  const ledger = observedLedger(observation);
  if (!isChangingFormedCluster(ledger)) return false;
  if (check !== "PodsNotReady") return engineChecks.includes(check);
  // A restore begins as soon as the members have joined, which is before their pods become ready.
  const { kind, step, archive } = ledger?.operation ?? {};
  return kind === "Start" && step === "Joining" && archive !== undefined && observation.members.length > 0;
}

/** Records an effect that was executed, and returns the delay until the next reconcile. */
export function recordEffect(state: EnginePollingState, effect: Effect, now: Millis): Millis {
  const commands = commandKeys(effect);
  const isRepeated = commands.some((key) => state.commandsSentAt?.has(key));
  for (const key of spacingKeys(effect)) {
    state.commandsSentAt ??= new Map();
    state.commandsSentAt.set(key, now);
  }
  if (isRepeated) return progressRequeueMillis;
  state.waitingSince = undefined;
  // The watch event of a Kubernetes write triggers the next reconcile.
  return commands.length > 0 ? afterCommandMillis : progressRequeueMillis;
}

/**
 * Holds back a command that was sent a moment ago, because the engine may not show its result yet and would reject the
 * repetition.
 * @returns the delay until the next poll, or undefined if the effect may be executed now
 */
export function pollDelayForDelayedCommand(state: EnginePollingState, effect: Effect, now: Millis): Millis | undefined {
  const sentTimes = spacingKeys(effect).flatMap((key) => state.commandsSentAt?.get(key) ?? []);
  const age = Math.min(...sentTimes.map((at) => Math.abs(now - at)));
  if (age >= progressRequeueMillis) return undefined;
  return pollInterval({ ...commandPolling, share: 1, maxMillis: progressRequeueMillis - age }, age);
}

/**
 * Holds back the end of an operation while the jobs that it has just resumed are starting, so that they are normally
 * running when the cluster becomes Ready. The time is limited, because a job may never start.
 * @returns the delay until the next poll, or undefined if the effect may be executed now
 */
export function pollDelayForResumedJobs(
  state: EnginePollingState,
  effect: Effect,
  observation: Observation,
): Millis | undefined {
  const resumedAt = state.commandsSentAt?.get("ResumeJob");
  if (resumedAt === undefined || Math.abs(observation.now - resumedAt) >= jobStartMillis) return undefined;
  const endsOperation = effect.kind === "WriteLedger" && isLedgerIdle(effect.ledger);
  const isStarting = unfinishedJobs(observation).some(
    ({ status }) => status === "NOT_RUNNING" || status === "STARTING",
  );
  return endsOperation && isStarting && isChangingFormedCluster(observedLedger(observation))
    ? commandPolling.minMillis
    : undefined;
}

export function quorumsRequestedAt(state: EnginePollingState, size: number): Millis | undefined {
  const [key = ""] = commandKeys({ kind: "LowerQuorums", size });
  return state.commandsSentAt?.get(key);
}

export function resetEnginePolling(state: EnginePollingState): void {
  state.waitingSince = undefined;
  state.commandsSentAt = undefined;
}

/**
 * All resumes share one more key. Jobs that the planner resumes separately must not start at the same moment, because
 * they would then take all their periodic snapshots together (docs/design/results.md#snapshot-check).
 */
function spacingKeys(effect: Effect): string[] {
  return effect.kind === "ResumeJob" ? [effect.kind, ...commandKeys(effect)] : commandKeys(effect);
}

/** Identifies the engine commands of an effect. A Kubernetes write has none. */
function commandKeys(effect: Effect): string[] {
  switch (effect.kind) {
    case "ChangeClusterState":
      return [`${effect.kind} ${effect.to}`];
    case "SetJobProtection":
      return [`${effect.kind} ${effect.job} ${effect.protection}`];
    case "LowerQuorums":
      return [`${effect.kind} ${effect.size}`];
    default:
      return targetJobIds(effect).map((job) => `${effect.kind} ${job}`);
  }
}
