/**
 * Builds `status.flow`. The counts change with every sample, so they are written only with a change of the state, and
 * otherwise together with `status.lastSnapshot`.
 */

import type { JetJobStatus } from "../../../api/jetjob/jet-job.ts";
import type { FlowState } from "../../../api/jetjob/status.ts";
import type { SinkRetry } from "../../../hazelcast/blocked-jobs.ts";
import type { JobFlow } from "../../../hazelcast/job-flow.ts";
import { hasLagDoubledOrHalved, silentSource, totalLag } from "../../../hazelcast/kafka/kafka-lag.ts";
import type { Millis } from "../../../lib/millis.ts";
import { toApiTimestamp } from "../../../lib/truncate-text-and-format-time.ts";
import { type Blockage, type ProgressInputs, previousFlow } from "./job-progress.ts";
import { describeLateEvents, lateEventsStatus } from "./late-events.ts";

type FlowStatus = NonNullable<JetJobStatus["flow"]>;

/** A job takes a snapshot every few seconds. Writing each into the status would load the API server for nothing. */
export const refreshMillis: Millis = 300_000;

/** The time that the sources of a new revision get to connect. */
const firstInputMillis: Millis = 60_000;

export function flowStatus(
  inputs: ProgressInputs,
  blocked: Blockage | undefined,
  lastSnapshot: JetJobStatus["lastSnapshot"],
): FlowStatus | undefined {
  const { observation, ledger, owned } = inputs;
  const isExecuting = owned?.status === "RUNNING" || owned?.status === "COMPLETING";
  const { state, items } = isExecuting ? measure(inputs, blocked ?? owned.details?.retry, lastSnapshot) : {};
  const lastInputRevision = items?.in
    ? ledger.job?.revision.number
    : observation.jetJob.status?.flow?.lastInputRevision;
  const lateEvents = lateEventsStatus(observation, items);
  const previous = isExecuting || ledger.job?.completed ? undefined : previousFlow(inputs);
  const lastKafkaLag = previous?.items?.kafkaLag ?? previous?.lastKafkaLag;
  const flow = {
    ...(state !== undefined && { state }),
    ...(items && { items }),
    ...(lastKafkaLag && { lastKafkaLag }),
    ...(blocked && { blocked }),
    ...(lateEvents && { lateEvents }),
    ...(lastInputRevision !== undefined && { lastInputRevision }),
  };
  return Object.keys(flow).length > 0 ? flow : undefined;
}

function measure(
  inputs: ProgressInputs,
  blocked: Blockage | SinkRetry | undefined,
  lastSnapshot: JetJobStatus["lastSnapshot"],
): { readonly state?: string | undefined; readonly items?: FlowStatus["items"] } {
  const { flow, now, jetJob } = inputs.observation;
  const previous = flow === "Unavailable" ? undefined : previousFlow(inputs);
  const before = previous?.items;
  if (typeof flow !== "object") {
    const unblocked = previous?.state === "Blocked" ? undefined : previous?.state;
    return { state: blocked ? "Blocked" : unblocked, items: before };
  }
  const state = blocked ? "Blocked" : flowState(inputs, flow);
  const items = {
    in: flow.itemsIn,
    out: flow.itemsOut,
    ...(flow.kafkaLag && { kafkaLag: flow.kafkaLag }),
    countedAt: toApiTimestamp(now),
  };
  if (!before || state !== previous.state || isLagOutdated(before, flow, now) || (before.out === 0 && items.out > 0))
    return { state, items };
  // The next refresh of `lastSnapshot` comes first, unless the job takes snapshots rarely or never.
  const isOld = now - Date.parse(before.countedAt) >= (lastSnapshot ? 2 : 1) * refreshMillis;
  const hasChanged =
    items.in !== before.in || items.out !== before.out || totalLag(items.kafkaLag) !== totalLag(before.kafkaLag);
  const isWrittenAnyway = lastSnapshot?.completedAt !== jetJob.status?.lastSnapshot?.completedAt;
  return { state, items: isWrittenAnyway || (isOld && hasChanged) ? items : before };
}

const minLagRefreshSeconds = 30;

function isLagOutdated(before: NonNullable<FlowStatus["items"]>, { kafkaLag, itemsIn }: JobFlow, now: Millis): boolean {
  if ((kafkaLag && !before.kafkaLag) || silentSource(before.kafkaLag) !== silentSource(kafkaLag)) return true;
  const seconds = (now - Date.parse(before.countedAt)) / 1_000;
  return (
    seconds >= minLagRefreshSeconds && hasLagDoubledOrHalved(before.kafkaLag, kafkaLag, (itemsIn - before.in) / seconds)
  );
}

/** `quietMillis` starts again with the operator, so the published state stays for as long as its count does. */
function flowState(inputs: ProgressInputs, { itemsIn, quietMillis, kafkaLag }: JobFlow): FlowState | undefined {
  const previous = previousFlow(inputs);
  if (silentSource(kafkaLag) !== undefined && (quietMillis > 0 || previous?.state === "NoInput")) return "NoInput";
  if (itemsIn > 0) {
    const staysIdle = previous?.state === "Idle" && previous.items?.in === itemsIn;
    return staysIdle || quietMillis >= refreshMillis ? "Idle" : "Flowing";
  }
  // The counts start again with each execution.
  if (previous?.state === "Flowing" && quietMillis < firstInputMillis) return "Flowing";
  const lastReader = inputs.observation.jetJob.status?.flow?.lastInputRevision;
  const expectsInput = lastReader !== undefined && lastReader !== inputs.ledger.job?.revision.number;
  const wasQuiet = previous?.state === "Idle" || (expectsInput && previous?.state === "NoInput");
  // The input of a job that has just been started, resumed or unblocked may not have been counted yet.
  if (!wasQuiet && quietMillis < firstInputMillis) return undefined;
  return expectsInput && (previous?.state === "NoInput" || quietMillis >= firstInputMillis) ? "NoInput" : "Idle";
}

export function describeFlowWarnings(flow: FlowStatus | undefined): string | undefined {
  return [describeMissingInput(flow), describeLateEvents(flow)].filter(Boolean).join(" ") || undefined;
}

/** Returns the warning about a new revision that reads nothing. It is no failure, because the source may be quiet. */
export function describeMissingInput(flow: FlowStatus | undefined): string | undefined {
  if (flow?.state !== "NoInput") return undefined;
  const source = silentSource(flow.items?.kafkaLag);
  if (source !== undefined)
    return `The Kafka brokers of the source "${source}" do not answer. Check them, and the source's credentials.`;
  return (
    `The job has read nothing, although revision ${flow.lastInputRevision} did. ` +
    "Unless its source is quiet, check the source's address, name and credentials."
  );
}
