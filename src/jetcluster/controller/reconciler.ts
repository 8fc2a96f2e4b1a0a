import { jetClusterResource } from "../../api/jetcluster/group-version-resource.ts";
import type { JetCluster, JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import { statusFieldManager } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { blockReasons } from "../../api/reasons/cluster-block-reasons.ts";
import { livePriority } from "../../kube/queue/workqueue.ts";
import { trackedStep } from "../../runtime/progress-tracker.ts";
import { withReconcileLog } from "../../runtime/reconcile-log.ts";
import { trackFailures, withProgress } from "../../runtime/report-no-progress.ts";
import { endStatusDelay } from "../../runtime/status-delay.ts";
import { plan } from "../core/plan/plan.ts";
import type { Step } from "../core/plan/step/step.ts";
import { assess } from "../core/status/condition-inputs.ts";
import { buildStatus } from "../core/status/status.ts";
import { hurrySave } from "./apply/hurry-save.ts";
import { attemptEffect } from "./apply/run-effect-phase.ts";
import { ensureChildren } from "./apply/update-children-phase.ts";
import { publishStatus } from "./apply/write-status-phase.ts";
import { resetEnginePolling } from "./engine-polling.ts";
import type { ClusterReconcileResult } from "./health-poller.ts";
import type { ReconcileContext, ReconcilerDependencies } from "./reconcile-context.ts";
import { computeRequeue } from "./requeue.ts";
import { beginMapRestore } from "./restore/begin-map-restore.ts";
import { debounceStatus, type StatusTiming } from "./status-debounce.ts";
import { idlePollMillis, progressRequeueMillis, staleCacheRequeueMillis } from "./timing.ts";

/**
 * Creates the reconcile function. One reconcile observes the cluster, plans a step, writes status if it changed,
 * updates the non-disruptive children and executes at most one effect. Everything is recomputed each time, and the
 * ledger is the only persistent state.
 * A write that the API server rejects does not fail the reconcile. The next reconcile reports it in status.
 * @throws the errors of src/kube/errors.ts. The key is then requeued with backoff.
 */
export function createReconciler(deps: ReconcilerDependencies) {
  const reporting = {
    client: deps.client,
    events: deps.events,
    resource: jetClusterResource,
    fieldManager: statusFieldManager,
  };
  return withReconcileLog<ClusterReconcileResult>(deps.logger, "jetcluster", async (key, signal, log) => {
    const found = deps.observer.cluster(key);
    const state = deps.states.get(key);
    if (!found) {
      deps.observer.invalidate(state);
      deps.observer.releaseMembers(state);
      deps.states.delete(key);
      deps.onObserved(key, undefined);
      log.skipped("ClusterDeleted");
      return {};
    }
    if (!state.expectations.satisfied()) {
      // This reconcile may be waiting for the cache to show the operator's own status write. The watch event for that
      // write is normally ignored, but must now trigger a reconcile.
      state.statusCache.expect(undefined);
      log.skipped("CacheStale");
      return { requeueAfterMillis: staleCacheRequeueMillis };
    }
    const cluster = state.statusCache.restore(found);
    const onWritten = (written: JetCluster) => state.expectations.expect(written);
    return trackFailures({ ...reporting, object: cluster, state, signal, onWritten }, async () => {
      const observation = await deps.observer.observe(state, cluster, signal);
      return planAndApply(deps, { state, publishedStatus: found.status, observation, signal, log });
    });
  });
}

async function planAndApply(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
): Promise<ClusterReconcileResult> {
  const { state, observation } = reconcile;
  const step = (deps.plan ?? plan)(observation);
  if (step.kind === "done") resetEnginePolling(state);
  const assessment = assess(observation, step);
  // Log the assessed step instead of the planned one, because it also reflects the writes that were rejected. They are
  // often the reason why nothing happens.
  reconcile.log.planned(assessment.step);
  state.progressTracker.planned(trackedStep(assessment.step));
  const status = withProgress(observation.cluster, buildStatus(assessment), state.progressTracker);
  deps.onObserved(state.key, { observation, status });
  if (isRemovingFinalizer(reconcile, step)) {
    await attemptEffect(deps, reconcile, step);
    if (state.rejectedWrites.current().length > 0) await publishStatus(deps, reconcile, status);
    return { requeueAfterMillis: progressRequeueMillis };
  }
  const hasUnverifiedRejection = !state.hasAttemptedWrites && statusReportsRejection(observation.cluster);
  state.hasAttemptedWrites = true;
  if (isStatusOnly(step)) {
    await publishStatus(deps, reconcile, status);
    return { requeueAfterMillis: idlePollMillis };
  }
  hurrySave(deps, assessment.context);
  beginMapRestore(deps.postToArchivePod, state, observation);
  const timing = hasUnverifiedRejection ? deferUntilWritesAttempted : debounceStatus(state, observation, step, status);
  return applyStep(deps, reconcile, { step, status, timing });
}

interface StepDecision {
  readonly step: Step;
  readonly status: JetClusterStatus;
  readonly timing: StatusTiming;
}

/** Publishes status, reconciles the children and executes the effect. */
async function applyStep(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  { step, status, timing }: StepDecision,
): Promise<ClusterReconcileResult> {
  const publish = async () => {
    const publishedStatus = await publishStatus(deps, reconcile, status);
    endStatusDelay(reconcile.state);
    return publishedStatus;
  };
  let publishedStatus = timing.write === "Now" ? await publish() : reconcile.publishedStatus;
  const children = await ensureChildren(deps, reconcile, step).catch(async (error: unknown) => {
    // No reconcile follows immediately after an error, so publish the delayed status now.
    if (timing.write !== "Now" && timing !== deferUntilWritesAttempted) await publish();
    throw error;
  });
  if (timing.write === "AfterChildren" && children !== "Changed") publishedStatus = await publish();
  const afterEffectMillis = children === "InSync" ? await attemptEffect(deps, reconcile, step) : undefined;
  const requeueAfterMillis = children === "Changed" ? progressRequeueMillis : afterEffectMillis;
  const next =
    requeueAfterMillis === undefined
      ? computeRequeue(deps.observer, { ...reconcile, publishedStatus, step, status })
      : { requeueAfterMillis };
  if (timing.write !== "Later") return next;
  // Status is out of date until the next reconcile.
  return { requeueAfterMillis: Math.min(next.requeueAfterMillis, timing.withinMillis), priority: livePriority };
}

const deferUntilWritesAttempted: StatusTiming = { write: "Later", withinMillis: progressRequeueMillis };

const rejectionChecks = ["ChildRefused", "StateRefused", "JobCommandRefused"];

function statusReportsRejection({ metadata, status }: JetCluster): boolean {
  const isCurrentGeneration = status?.observedGeneration === metadata.generation;
  return isCurrentGeneration && (status?.blockedBy ?? []).some(({ check }) => rejectionChecks.includes(check));
}

/**
 * Returns whether the step completes a deletion. Nothing that could fail permanently may run before it. A terminating
 * namespace rejects the recreation of every child that it has deleted, which would block the deletion of both the
 * JetCluster and the namespace.
 */
function isRemovingFinalizer({ observation }: ReconcileContext, step: Step): boolean {
  if (observation.cluster.metadata.deletionTimestamp === undefined) return false;
  return step.kind === "effect" && step.effect.kind === "RemoveFinalizer";
}

function isStatusOnly(step: Step): boolean {
  return step.kind === "blocked" && step.by.some(({ check }) => blockReasons[check].resolution === "StatusOnly");
}
