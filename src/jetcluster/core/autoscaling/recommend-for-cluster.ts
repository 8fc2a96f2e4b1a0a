/** Runs the recommender on a cluster context. Both the status and the planner use the result. */

import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { AutoscalingStatus } from "../../../api/jetcluster/autoscaling-status.ts";
import type { JetClusterSpec } from "../../../api/jetcluster/jet-cluster.ts";
import { roundUpToOdd } from "../../../hazelcast/majority-arithmetic.ts";
import { contentHash } from "../../../lib/hash.ts";
import { parseQuantity } from "../../../lib/quantity.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import { isLedgerIdle } from "../ledger/ledger.ts";
import { describeHeapNeed, withAllBackups } from "../messages/explain-memory-shortage.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { nameAndId } from "../model/jobs/job-status-queries.ts";
import { jobsWithoutDryRuns } from "../model/jobs/managed-jobs.ts";
import { hasLoad, loadWindowMillis } from "../model/load/load-history.ts";
import { hasLoss } from "../model/loss/list-unresolved-losses.ts";
import {
  afterMemberLoss,
  canScaleUp,
  duringScaleUp,
  neededHeapBytes,
  smallestHeapBytes,
} from "../model/memory/predict-heap-use.ts";
import { runningEngine } from "../model/observed-ledger.ts";
import { desiredReplicas } from "../model/spec/desired-and-current-replicas.ts";
import { isStopRequested } from "../model/spec/stop-or-restart-needed.ts";
import { steadyStateGates } from "../plan/checks/cluster-health.ts";
import { firstBlocker } from "../plan/checks/gates.ts";
import { membershipChangeReliance, noUnacceptedSnapshotLoss } from "../plan/checks/job-snapshots-complete.ts";
import { jobsWouldStrand } from "../plan/checks/job-status-and-quorum.ts";
import { jobsLosingState } from "../plan/checks/jobs/unsaved-job-state.ts";
import { runningProtectionMet } from "../plan/checks/split-brain-minimum-size.ts";
import { noLossDuringChange, unacknowledgedPartialLoss } from "../plan/checks/unacknowledged-data-loss.ts";
import { recommend } from "./recommend.ts";
import type { JobInputs, RecommenderInputs } from "./recommender-types.ts";
import { activeBackoff } from "./scale-up-backoff.ts";

/** @returns undefined without `spec.autoscaling`, and until the cluster has formed */
export function recommendForCluster(context: ClusterContext): AutoscalingStatus | undefined {
  const {
    ledger,
    cluster: { spec, status },
  } = context;
  const settings = spec.autoscaling;
  const windowMillis = loadWindowMillis(spec);
  if (!settings || windowMillis === undefined) return undefined;
  if (ledger?.formedSize === undefined) return status?.autoscaling;
  const size = roundUpToOdd(ledger.changing?.to ?? ledger.formedSize);
  const resourcesHash = contentHash(spec.resources ?? {});
  const previous = status?.autoscaling;
  const { warning: _, ...result } = recommend({
    now: context.now,
    size,
    // Another autoscaler writes spec.replicas, which is then no minimum.
    minSize: settings.mode === "Automatic" ? Math.max(3, desiredReplicas(spec)) : Math.min(3, size),
    maxSize: settings.maxReplicas,
    targetUtilization: settings.targetUtilizationPercent / 100,
    windowMillis,
    scaleDownDelayMillis: 1_000 * settings.scaleDownDelaySeconds,
    previous: previous && previous.resourcesHash !== resourcesHash ? { ...previous, capacities: [] } : previous,
    isSpecNew: status?.observedGeneration !== context.cluster.metadata.generation,
    isScaleUpWithdrawn: activeBackoff(context) !== undefined,
    unsteady: whyUnsteady(context, size),
    jobs: jobInputs(context),
    cpu: context.cpu ?? [],
    heapShareAt: heapPrediction(context, size),
    scaleUpRefusalAt: (larger) => scaleUpRefusal(context, larger),
    refusalAt: (smaller) => scaleDownRefusal(context, smaller),
  });
  const warning = [...backoffWarning(context), ...unsuitableSettings(spec, settings.maxReplicas)].join(" ");
  return { ...result, resourcesHash, ...(warning && { warning }) };
}

function whyUnsteady(context: ClusterContext, size: number): string | undefined {
  const { ledger } = context;
  if (!ledger || ledger.stopped || isStopRequested(context)) return "The cluster is stopped or stopping.";
  if (!isLedgerIdle(ledger) || context.replicas !== size) return "An operation is in progress.";
  if (ledger.jobLock) return "A JetJob is being rolled out.";
  if (firstBlocker(context, steadyStateGates)) return "Not all members are ready and connected.";
  if (hasLoss(context, "Total")) return "The cluster has lost its state, so its load is not the usual one.";
  return context.jobs?.known ? undefined : "The jobs are not known.";
}

function jobInputs(context: ClusterContext): JobInputs[] {
  return jobsWithoutDryRuns(context)
    .filter(({ status }) => status !== "FAILED" && status !== "COMPLETED")
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .map(({ id, name, keepsState, status }) => ({
      id,
      name: truncateText(name ?? id, statusLimit.name),
      takesSnapshots: keepsState === true,
      isSuspended: !hasLoad({ status }),
      history: context.load?.get(id),
    }));
}

function heapPrediction(context: ClusterContext, currentSize: number): RecommenderInputs["heapShareAt"] {
  const { usage, hasFailed } = context.memory ?? {};
  if (usage?.members.length !== currentSize || hasFailed) return undefined;
  return (size) =>
    neededHeapBytes(context, withAllBackups(context, usage), afterMemberLoss(usage, size)) / smallestHeapBytes(usage);
}

function scaleUpRefusal(context: ClusterContext, size: number): string | undefined {
  const [atRisk] = jobsLosingState(context);
  if (atRisk) return `job ${nameAndId(atRisk)} would lose its state, and is not in spec.losslessRestart.mayLose`;
  const usage = context.memory?.usage;
  return usage && !canScaleUp(context, usage, size)
    ? describeHeapNeed(context, usage, duringScaleUp(usage, size))
    : undefined;
}

/** Asks the gates that can refuse a scale-down for long, because a refused change would turn Ready off. */
export function scaleDownRefusal(context: ClusterContext, size: number): ReturnType<RecommenderInputs["refusalAt"]> {
  const fragile = jobInputs(context).find(({ takesSnapshots }) => !takesSnapshots);
  if (fragile) {
    const observed = `job ${fragile.name} is not known to take snapshots, so it could lose its state in the restart`;
    return { check: `NoSnapshots ${fragile.id}`, observed };
  }
  const refresh = context.cluster.spec.jobs.quorumRefresh === "Automatic" && runningEngine(context).jobConfigUpdate;
  const jobs = [...context.jobsById.keys()].map((id) => ({ id, refresh }));
  return firstBlocker(context, [
    noLossDuringChange,
    unacknowledgedPartialLoss,
    (seen) => jobsWouldStrand(seen, size, jobs),
    runningProtectionMet(size),
    noUnacceptedSnapshotLoss(membershipChangeReliance(context, size)),
  ]);
}

function backoffWarning(context: ClusterContext): string[] {
  const backoff = activeBackoff(context);
  return backoff
    ? [`The pods of the last scale-up could not start, so the next one waits until ${backoff.until}.`]
    : [];
}

function unsuitableSettings({ backupCount, resources }: JetClusterSpec, maxReplicas: number): string[] {
  const [request, limit] = [resources?.requests, resources?.limits].map((list) =>
    parseQuantity(String(list?.["cpu"] ?? "")),
  );
  const safeSize = 2 * backupCount + 1;
  return [
    ...(maxReplicas > safeSize
      ? [
          `With backupCount ${backupCount}, a network split can lose job state at sizes above ${safeSize}, and maxReplicas is ${maxReplicas}.`,
        ]
      : []),
    ...(request !== undefined && limit !== undefined && request < limit
      ? ["The CPU request is below the limit, so a member that is starved on a busy node looks idle."]
      : []),
  ];
}
