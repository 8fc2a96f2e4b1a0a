import { statusFieldManager } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJobStatus } from "../../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { NotFoundError } from "../../../kube/errors.ts";
import { keyOf } from "../../../kube/resource-types.ts";
import { sameJson } from "../../../lib/same-json.ts";
import { writeStatus } from "../../../runtime/status-writer.ts";
import type { JobStep } from "../../core/plan/step/step.ts";
import { buildJobStatus } from "../../core/status/status.ts";
import { rememberPatch } from "../per-job-state.ts";
import type { EffectContext } from "./write-children.ts";

/** How long a status that is about to be replaced may stay unwritten. */
const maxDelayMillis = 3_000;

/**
 * Writes the status if it has changed. It is delayed while effects follow each other, and while the job list is being
 * confirmed after an operator restart, so that conditions do not flap.
 * @param published The status that the API server has.
 */
export async function publishStatus(context: EffectContext, step: JobStep, published: JetJobStatus | undefined) {
  const { deps, state, observation, signal } = context;
  const { jetJob } = observation;
  const status = buildJobStatus(observation, step);
  const isCurrent = sameJson(published, status);
  const isShortLived = step.kind === "effect" || (step.kind === "wait" && step.for.check === "ClusterUnavailable");
  state.statusDelayedSince = isCurrent ? undefined : (state.statusDelayedSince ?? deps.clock.monotonic());
  if (isShortLived && deps.clock.monotonic() - (state.statusDelayedSince ?? Number.NEGATIVE_INFINITY) < maxDelayMillis)
    return;
  deps.onObserved(keyOf(jetJob), { jetJob, status, observation });
  if (isCurrent) return;
  const written = await writeStatus(jetJob, status, {
    client: deps.client,
    resource: jetJobResource,
    fieldManager: statusFieldManager,
    cache: state.statusCache,
    writes: state.rejectedWrites.begin("status", { now: observation.now, generation: jetJob.metadata.generation }),
    signal,
  }).catch((error: unknown) => {
    if (!(error instanceof NotFoundError)) throw error;
  });
  if (!written) return;
  state.statusDelayedSince = undefined;
  rememberPatch(state, jetJob, written);
  recordStalledEvent(context, status);
}

function recordStalledEvent({ deps, observation: { jetJob } }: EffectContext, status: JetJobStatus): void {
  const stalled = stalledCondition(status);
  // A failure or a rollback is skipped here, because the step that recorded it has already emitted an event.
  if (
    !stalled ||
    stalled.reason === stalledCondition(jetJob.status)?.reason ||
    /Failed$|^RolledBack$/.test(stalled.reason)
  )
    return;
  deps.events.record({ involved: jetJob, type: "Warning", reason: stalled.reason, message: stalled.message });
}

function stalledCondition(status: JetJobStatus | undefined) {
  return status?.conditions?.find((condition) => condition.type === "Stalled" && condition.status === "True");
}
