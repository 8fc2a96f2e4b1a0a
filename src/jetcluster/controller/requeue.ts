import type { JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import { areJetJobsLoading } from "../core/model/jobs/managed-jobs.ts";
import type { Observation } from "../core/model/observation.ts";
import { observedLedger } from "../core/model/observed-ledger.ts";
import { withRejectedWrites } from "../core/plan/step/block-on-rejected-writes.ts";
import type { Step } from "../core/plan/step/step.ts";
import { millisUntilFileRefresh } from "./apply/refresh-mounted-files.ts";
import { pollDelayForWait } from "./engine-polling.ts";
import type { ClusterReconcileResult } from "./health-poller.ts";
import type { Observer } from "./observe/observer.ts";
import type { PerClusterState } from "./per-cluster-state.ts";
import { mapRestoreToBegin } from "./restore/begin-map-restore.ts";
import { computeResyncInterval } from "./resync-interval.ts";
import { idlePollMillis, progressRequeueMillis } from "./timing.ts";
import { areReportsAwaited } from "./tls/report-schedule.ts";

interface FinishedReconcile {
  readonly state: PerClusterState;
  readonly observation: Observation;
  readonly step: Step;
  /** The status computed from the observation. */
  readonly status: JetClusterStatus;
  /** The status that the API server currently has. */
  readonly publishedStatus: JetClusterStatus | undefined;
}

/** Computes when to requeue after a reconcile that changed nothing except status. */
export function computeRequeue(
  observer: Pick<Observer, "millisUntilEventRead">,
  finished: FinishedReconcile,
): ClusterReconcileResult & { readonly requeueAfterMillis: number } {
  const { state, observation, publishedStatus, step, status } = finished;
  const assessed = withRejectedWrites(observation, step).step;
  if (assessed.kind === "wait") {
    return {
      requeueAfterMillis: waitsForFirstPod(observation)
        ? Math.max(progressRequeueMillis, observer.millisUntilEventRead(state))
        : Math.min(
            pollDelayForWait(state, observation, assessed.for),
            Math.max(progressRequeueMillis, millisUntilSettled(observation)),
          ),
    };
  }
  if (isJobListUnconfirmed(finished) || areJetJobsLoading(observation) || mapRestoreToBegin(state, observation))
    return { requeueAfterMillis: progressRequeueMillis };
  if (areReportsAwaited(observation.tls?.record, observation.now)) return { requeueAfterMillis: progressRequeueMillis };
  const dueInMillis = Math.min(
    millisUntilWindow(finished),
    millisUntilSettled(observation),
    millisUntilFileRefresh(state, observation.now),
  );
  const isDone = step.kind === "done" && state.rejectedWrites.current().length === 0;
  const cluster = { ...observation.cluster, ...(publishedStatus && { status: publishedStatus }) };
  const resyncMillis = isDone ? computeResyncInterval({ ...observation, cluster }, status) : undefined;
  return {
    requeueAfterMillis: Math.min(idlePollMillis, dueInMillis),
    ...(resyncMillis !== undefined && { resyncAfterMillis: Math.min(resyncMillis, dueInMillis) }),
  };
}

/**
 * Returns whether a new cluster has no member to poll yet. A pod update triggers a reconcile when there is one, so
 * until then only Kubernetes events can provide new information.
 */
function waitsForFirstPod(observation: Observation): boolean {
  const { pods, rejectedRequests } = observation;
  const isForming = observedLedger(observation)?.operation?.kind === "Form";
  return isForming && rejectedRequests.length === 0 && pods.every(({ address }) => address === undefined);
}

/** Returns the time until the maintenance window opens, which is when a postponed change begins. */
function millisUntilWindow({ observation, step }: FinishedReconcile): number {
  const opensAt = step.kind === "done" ? step.postponed?.window.opensAt : undefined;
  return opensAt === undefined ? Number.POSITIVE_INFINITY : opensAt - observation.now;
}

/** Returns the time until the membership counts as settled, which is when jobs that wait after a loss are resumed. */
function millisUntilSettled(observation: Observation): number {
  const since = observedLedger(observation)?.jobs?.settled?.since;
  if (since === undefined) return Number.POSITIVE_INFINITY;
  const remaining = Date.parse(since) + observation.cluster.spec.splitBrain.settleSeconds * 1_000 - observation.now;
  return remaining > 0 ? remaining : Number.POSITIVE_INFINITY;
}

/**
 * Returns whether the job list still needs confirmation. Status reports the jobs as unknown until the next reconcile.
 */
function isJobListUnconfirmed({ observation: { jobs } }: FinishedReconcile): boolean {
  return jobs?.known === false && jobs.unconfirmed !== undefined;
}
