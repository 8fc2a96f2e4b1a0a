import { recordLossReasons } from "../../../api/common/lost-records.ts";
import { statusFieldManager } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJobStatus } from "../../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../../api/jetjob/labels-annotations-and-names.ts";
import type { JobBlockReason } from "../../../api/reasons/job-reasons.ts";
import { NotFoundError } from "../../../kube/errors.ts";
import { keyOf } from "../../../kube/resource-types.ts";
import { sameJson } from "../../../lib/same-json.ts";
import { withProgress } from "../../../runtime/report-no-progress.ts";
import { delayStatus, endStatusDelay } from "../../../runtime/status-delay.ts";
import { writeStatus } from "../../../runtime/status-writer.ts";
import type { JobObservation } from "../../core/model/observation.ts";
import type { JobStep } from "../../core/plan/step/step.ts";
import { describeMissingInput } from "../../core/status/flow-status.ts";
import { describeLateEvents } from "../../core/status/late-events.ts";
import { describeSkipped } from "../../core/status/skipped-records.ts";
import { buildJobStatus } from "../../core/status/status.ts";
import { rememberPatch } from "../per-job-state.ts";
import { isReplacingJob } from "../requeue.ts";
import { maxStatusDelayMillis } from "../timing.ts";
import type { EffectContext } from "./write-children.ts";

/**
 * Writes the status if it has changed. It is delayed while effects follow each other, and while the job list is being
 * confirmed after an operator restart, so that conditions do not flap. It is also delayed while the job is being
 * replaced, so that the write does not prolong the pause of the output.
 * @param published The status that the API server has.
 */
export async function publishStatus(context: EffectContext, step: JobStep, published: JetJobStatus | undefined) {
  const { deps, state, observation, signal } = context;
  const { jetJob } = observation;
  const status = withProgress(jetJob, buildJobStatus(observation, step), state.progressTracker);
  const isCurrent = sameJson(published, status);
  if (isCurrent) endStatusDelay(state);
  const mayDelay = !isCurrent && delayStatus(state, deps.clock.monotonic(), maxStatusDelayMillis) > 0;
  if (mayDelay && isShortLived(observation, step)) return;
  deps.onObserved(keyOf(jetJob), { jetJob, status, observation });
  if (isCurrent) return;
  const written = await writeStatus(jetJob, status, {
    client: deps.client,
    events: deps.events,
    published,
    resource: jetJobResource,
    fieldManager: statusFieldManager,
    cache: state.statusCache,
    writes: state.rejectedWrites.begin("status", { now: observation.now, generation: jetJob.metadata.generation }),
    signal,
  }).catch((error: unknown) => {
    if (!(error instanceof NotFoundError)) throw error;
  });
  if (!written) return;
  endStatusDelay(state);
  rememberPatch(state, jetJob, written);
  recordStalledEvent(context, status);
  recordLossEvents(context, status);
  recordLateEvents(context, status);
  recordSkippedEvent(context, status);
  const message = jetJob.status?.flow?.state === "NoInput" ? undefined : describeMissingInput(status.flow);
  if (message) deps.events.record({ involved: jetJob, type: "Warning", reason: "NoInput", message });
}

/** The wait for the lock is not among these, because the lock is requested in the status. */
const replacementWaits: readonly JobBlockReason[] = ["Suspending", "Copying", "Canceling", "Submitting"];

export function isShortLived(observation: JobObservation, step: JobStep): boolean {
  if (step.kind !== "wait") return step.kind === "effect";
  const { check } = step.for;
  return check === "ClusterUnavailable" || (isReplacingJob(observation) && replacementWaits.includes(check));
}

function recordLossEvents({ deps, observation: { jetJob } }: EffectContext, status: JetJobStatus): void {
  for (const loss of newLosses(jetJob.status, status))
    deps.events.record({ involved: jetJob, type: "Warning", ...loss });
}

/** A loss that only grows keeps its entry, and gets no further event. */
export function newLosses(before: JetJobStatus | undefined, after: JetJobStatus) {
  return recordLossReasons.flatMap((reason) => {
    const entries = ({ warnings = [] }: JetJobStatus = {}) => warnings.filter((each) => each.reason === reason);
    return entries(after)
      .slice(entries(before).length)
      .map(({ message }) => ({ reason, message }));
  });
}

function recordLateEvents({ deps, observation: { jetJob } }: EffectContext, { flow }: JetJobStatus): void {
  const message = describeLateEvents(flow);
  const reported = jetJob.status?.flow?.lateEvents?.warning;
  if (!message || reported?.restartSeenAt === flow?.lateEvents?.warning?.restartSeenAt) return;
  deps.events.record({ involved: jetJob, type: "Warning", reason: "LateEventsDropped", message });
}

function recordSkippedEvent({ deps, observation: { jetJob } }: EffectContext, { skipped }: JetJobStatus): void {
  const message = describeSkipped(skipped);
  if (message && !sameJson(skipped, jetJob.status?.skipped))
    deps.events.record({ involved: jetJob, type: "Warning", reason: "RecordsSkipped", message });
}

/** The step that recorded such a failure or rollback has already emitted an event. */
const reasonsWithOwnEvent: readonly JobBlockReason[] = [
  "CopyFailed",
  "CopyUnavailable",
  "JobFailed",
  "PreparationFailed",
  "RolledBack",
  "SubmissionFailed",
];

function recordStalledEvent({ deps, observation: { jetJob } }: EffectContext, status: JetJobStatus): void {
  const stalled = stalledCondition(status);
  if (
    !stalled ||
    stalled.reason === stalledCondition(jetJob.status)?.reason ||
    reasonsWithOwnEvent.some((reason) => reason === stalled.reason)
  )
    return;
  deps.events.record({ involved: jetJob, type: "Warning", reason: stalled.reason, message: stalled.message });
}

function stalledCondition(status: JetJobStatus | undefined) {
  return status?.conditions?.find((condition) => condition.type === "Stalled" && condition.status === "True");
}
