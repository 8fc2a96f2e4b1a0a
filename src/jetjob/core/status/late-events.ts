/**
 * Builds `status.flow.lateEvents`, which tells whether a restart made a job drop late events. The engine does not say why
 * an event was late, so the beginning of each execution is compared with the execution before it. The status holds that
 * comparison, because a drained node can restart the job and the operator together.
 */

import type { JetJobStatus } from "../../../api/jetjob/jet-job.ts";
import type { JobFlow } from "../../../hazelcast/job-flow.ts";
import { formatCount } from "../../../lib/format-numbers.ts";
import type { Millis } from "../../../lib/millis.ts";
import { toApiTimestamp } from "../../../lib/truncate-text-and-format-time.ts";
import type { JobObservation } from "../model/observation.ts";

type FlowStatus = NonNullable<JetJobStatus["flow"]>;
type LateEvents = NonNullable<FlowStatus["lateEvents"]>;

/** The time in which a job is taken to restore its state and to read its backlog. */
const catchUpMillis: Millis = 15 * 60_000;
/** An overflowed journal is reported for the same time. */
const warningMillis: Millis = 60 * 60_000;
/** A job that always drops some events must exceed its usual share by this factor, and by this many events. */
const tolerance = { factor: 3, events: 10 };
const million = 1_000_000;

/** @param items The counts that are about to be published. A small change waits for their next refresh. */
export function lateEventsStatus(
  { flow, jetJob, now }: JobObservation,
  items: FlowStatus["items"],
): LateEvents | undefined {
  const published = jetJob.status?.flow;
  const before = published?.lateEvents && withoutOldWarning(published.lateEvents, now);
  if (typeof flow !== "object") return before;
  if (flow.lateEvents === undefined) return before?.warning && before;
  const start = before?.execution === flow.executionId ? before : beginExecution(flow, before, now);
  const next = withRestartVerdict({ ...start, read: flow.itemsIn, dropped: flow.lateEvents }, now);
  const hasDoubled = next.dropped > 2 * start.dropped || next.excess > 2 * start.excess;
  return start !== before || hasDoubled || items?.countedAt !== published?.items?.countedAt ? next : before;
}

function withoutOldWarning({ warning, ...rest }: LateEvents, now: Millis): LateEvents {
  return warning && now - Date.parse(warning.restartSeenAt) < warningMillis ? { ...rest, warning } : rest;
}

/** The warning stays, because one operation can restart a job several times. */
function beginExecution({ executionId }: JobFlow, before: LateEvents | undefined, now: Millis): LateEvents {
  const usualPerMillion = before && usualShare(before, now);
  return {
    execution: executionId,
    firstSeenAt: toApiTimestamp(now),
    read: 0,
    dropped: 0,
    excess: 0,
    ...(usualPerMillion !== undefined && { usualPerMillion }),
    ...(before?.warning && { warning: before.warning }),
  };
}

/** A short execution says less about the job's input than the one before it. */
function usualShare(ended: LateEvents, now: Millis): number | undefined {
  const { read, dropped, excess, usualPerMillion } = ended;
  const own = read === 0 ? undefined : Math.ceil((million * Math.max(0, dropped - excess)) / read);
  return isCatchingUp(ended, now) ? (usualPerMillion ?? own) : (own ?? usualPerMillion);
}

const isCatchingUp = ({ firstSeenAt }: LateEvents, now: Millis) => now - Date.parse(firstSeenAt) <= catchUpMillis;

function withRestartVerdict(counts: LateEvents, now: Millis): LateEvents {
  const { usualPerMillion, read, dropped, firstSeenAt } = counts;
  if (usualPerMillion === undefined || !isCatchingUp(counts, now)) return counts;
  const expected = Math.round((read * usualPerMillion) / million);
  if (dropped <= (usualPerMillion === 0 ? 0 : tolerance.factor * expected + tolerance.events)) return counts;
  const excess = Math.max(counts.excess, dropped - expected);
  return { ...counts, excess, warning: { restartSeenAt: firstSeenAt, events: excess } };
}

export function describeLateEvents(flow: FlowStatus | undefined): string | undefined {
  const warning = flow?.lateEvents?.warning;
  return (
    warning &&
    `After the restart that was seen at ${warning.restartSeenAt}, the job dropped at least ${formatCount(warning.events, "late event")} ` +
      'more than usual, which its results lack. See "Late events" in docs/guide/monitoring.md.'
  );
}
