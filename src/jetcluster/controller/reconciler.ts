import type { JetCluster, JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import { childNames, finalizer, statusFieldManager } from "../../api/jetcluster/names.ts";
import type { Expectations } from "../../kube/cache/expectations.ts";
import type { KubeClient } from "../../kube/client/client.ts";
import { AlreadyExistsError } from "../../kube/errors.ts";
import type { EventRecorder } from "../../kube/events/recorder.ts";
import { resources } from "../../kube/objects.ts";
import { livePriority } from "../../kube/queue/workqueue.ts";
import { sameJson } from "../../lib/same-json.ts";
import type { Logger } from "../../observability/logger.ts";
import { archiveJob } from "../core/desired/archive/archive-job.ts";
import type { DesiredContext, OperatorSettings } from "../core/desired/context.ts";
import { isLedgerIdle } from "../core/ledger/ledger.ts";
import { clusterContext } from "../core/model/cluster-context.ts";
import { clientAccess } from "../core/model/membership/client-access.ts";
import { allowedDisruptions } from "../core/model/membership/disruptions.ts";
import type { Observation } from "../core/model/observation.ts";
import { observedLedger } from "../core/model/observed-ledger.ts";
import { runningFamily } from "../core/model/pods/ip-families.ts";
import { desiredMemberServiceCount } from "../core/model/pods/placement.ts";
import { backupSource } from "../core/plan/archive/scheduled-backups.ts";
import { isHealthy } from "../core/plan/checks/gates.ts";
import { plan as planOf } from "../core/plan/plan.ts";
import { blockReasons } from "../core/plan/step/block-reasons.ts";
import { isRefusedEdit } from "../core/plan/step/refused-edit.ts";
import { effectTarget, waitsForChildren, withRejectedWrites } from "../core/plan/step/rejected-writes.ts";
import type { Step } from "../core/plan/step/step.ts";
import { assess } from "../core/status/assessment.ts";
import { eventForEffect } from "../core/status/effect-events.ts";
import { buildStatus } from "../core/status/status.ts";
import { eventsForStatusChange } from "../core/status/status-events.ts";
import type { Children } from "./apply/children.ts";
import type { EngineCommands } from "./apply/engine-commands.ts";
import { type ExecutionResult, execute, StaleObservationError } from "./apply/execute.ts";
import { type ClusterReconcileResult, idlePollMillis } from "./health-poller.ts";
import type { NameConflicts } from "./name-conflicts.ts";
import type { Observer } from "./observe/observer.ts";
import { type ReconcileLog, withReconcileLog } from "./reconcile-log.ts";
import type { RejectedWrites } from "./rejected-writes.ts";
import { computeRequeue, progressRequeueMillis } from "./requeue.ts";
import type { StatusCache } from "./status-cache.ts";
import { createStatusDebouncer, type StatusTiming } from "./status-debounce.ts";

/** The requeue delay while the cache has not yet seen the operator's last write. */
const staleCacheRequeueMillis = 200;

export interface ReconcilerDependencies {
  readonly client: KubeClient;
  readonly observer: Observer;
  readonly engine: EngineCommands;
  readonly children: Children;
  readonly nameConflicts: NameConflicts;
  readonly refusals: RejectedWrites;
  readonly expectations: Expectations;
  readonly ownStatus: StatusCache;
  readonly events: EventRecorder;
  readonly desired: OperatorSettings;
  /** Replaces the planner. The simulation uses this to show that its invariants catch faulty planners. */
  readonly plan?: (observation: Observation) => Step;
  /** Without a logger, nothing is logged. */
  readonly logger?: Logger;
  /** Reports each observation for metrics. `seen` is undefined if the cluster has been deleted. */
  readonly onObserved: (key: string, seen: { observation: Observation; status: JetClusterStatus } | undefined) => void;
}

/**
 * Creates the reconcile function. One reconcile observes the cluster, plans a step, writes status if it changed,
 * updates the non-disruptive children and executes at most one effect. Everything is derived anew each time, and the
 * ledger is the only persistent state.
 * A write that the API server rejects does not fail the reconcile. The next reconcile reports it in status.
 * @throws the errors of src/kube/errors.ts. The key is then requeued with backoff.
 */
export function createReconciler(deps: ReconcilerDependencies) {
  const plan = deps.plan ?? planOf;
  /**
   * The clusters for which this process has attempted its writes. Rejections are discovered only by trying, so until
   * then status keeps what the previous process found.
   */
  const attemptedClusters = new Set<string>();
  const statusDebouncer = createStatusDebouncer();
  return withReconcileLog(deps.logger, async (key, signal, log) => {
    const found = deps.observer.cluster(key);
    if (!found) {
      deps.ownStatus.forget(key);
      deps.observer.forget(key);
      deps.expectations.forget(key);
      deps.refusals.forget(key);
      attemptedClusters.delete(key);
      statusDebouncer.forget(key);
      deps.onObserved(key, undefined);
      log.skipped("ClusterDeleted");
      return {};
    }
    if (!deps.expectations.satisfied(key)) {
      // This reconcile may be waiting for the operator's own status write, so that event must not be filtered out.
      deps.ownStatus.expect(key, undefined);
      log.skipped("CacheStale");
      return { requeueAfterMillis: staleCacheRequeueMillis };
    }
    const cluster = deps.ownStatus.restored(found);
    const reconcile = {
      key,
      shown: found.status,
      observation: await deps.observer.observe(cluster, signal),
      signal,
      log,
    };
    const step = plan(reconcile.observation);
    log.planned(step);
    const status = buildStatus(assess(reconcile.observation, step));
    deps.onObserved(key, { observation: reconcile.observation, status });
    if (isRemovingFinalizer(reconcile, step)) {
      await attemptEffect(deps, reconcile, step);
      if (deps.refusals.of(key).length > 0) await writeStatus(deps, reconcile, status);
      return { requeueAfterMillis: progressRequeueMillis };
    }
    const hasUnverifiedRejection = !attemptedClusters.has(key) && statusReportsRejection(cluster);
    attemptedClusters.add(key);
    if (isStatusOnly(step)) {
      await writeStatus(deps, reconcile, status);
      return { requeueAfterMillis: idlePollMillis };
    }
    const timing = hasUnverifiedRejection
      ? deferUntilWritesAttempted
      : statusDebouncer.timingOf(key, reconcile.observation, step, status);
    return applyStep(deps, reconcile, { step, status, timing, onTold: () => statusDebouncer.forget(key) });
  });
}

interface StepDecision {
  readonly step: Step;
  readonly status: JetClusterStatus;
  readonly timing: StatusTiming;
  onTold(): void;
}

/** Publishes status, reconciles the children and executes the effect. */
async function applyStep(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  { step, status, timing, onTold }: StepDecision,
): Promise<ClusterReconcileResult> {
  const publishStatus = async () => {
    const shown = await writeStatus(deps, reconcile, status);
    onTold();
    return shown;
  };
  let shown = timing.write === "Now" ? await publishStatus() : reconcile.shown;
  const children = await ensureChildren(deps, reconcile, step).catch(async (error: unknown) => {
    // No reconcile follows immediately after an error, so publish the delayed status now.
    if (timing.write !== "Now" && timing !== deferUntilWritesAttempted) await publishStatus();
    throw error;
  });
  if (timing.write === "AfterChildren" && children !== "changed") shown = await publishStatus();
  const changed = children === "changed" || (children === "fit" && (await attemptEffect(deps, reconcile, step)));
  const next = changed
    ? { requeueAfterMillis: progressRequeueMillis }
    : computeRequeue(deps, { ...reconcile, shown, step, status });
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

interface ReconcileContext {
  readonly key: string;
  /** The status that the API server currently has. */
  readonly shown: JetClusterStatus | undefined;
  readonly observation: Observation;
  readonly signal: AbortSignal;
  readonly log: ReconcileLog;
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
  return step.kind === "blocked" && step.by.some(({ check }) => blockReasons[check] === "HandsOff");
}

function buildDesiredContext(
  deps: ReconcilerDependencies,
  { observation }: ReconcileContext,
  step: Step,
): DesiredContext {
  const context = clusterContext(observation);
  const { ledger } = context;
  const isDone = step.kind === "done" || withRejectedWrites(observation, step).step.kind === "done";
  const isSettled = isDone || (isRefusedEdit(step) && isHealthy(context) && !ledger?.stateLost);
  const isSteady = isSettled && (!ledger || isLedgerIdle(ledger));
  return {
    ...deps.desired,
    cluster: observation.cluster,
    engine: observation.engine,
    runningFamily: runningFamily(observation),
    clientAccess: clientAccess(ledger),
    worksOnArchive: ledger?.operation?.archive !== undefined,
    archiveHasLegacyOwner: observation.archive?.claim?.hasLegacyOwner,
    disruptionsAllowed: allowedDisruptions(context, isSteady, ledger?.quorumBase),
    hasUnreadySidecar: observation.pods.some((pod) => pod.readyButForSidecar),
    memberServices: desiredMemberServiceCount(observation),
    backups: backupSource(context),
  };
}

/**
 * The result of reconciling the children.
 * `changed`: the effect waits for a fresh observation, because a child was written, a name conflict appeared or
 * cleared, or the rejected writes changed.
 * `lacking`: the effect waits for a child that the API server rejects.
 * `fit`: the effect can run.
 */
type ChildrenState = "changed" | "lacking" | "fit";

async function ensureChildren(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  step: Step,
): Promise<ChildrenState> {
  // A cluster that is being deleted keeps the children that it needs to stop. Without the finalizer there is no stop,
  // and the garbage collector is already deleting them.
  const { deletionTimestamp, finalizers } = reconcile.observation.cluster.metadata;
  if (deletionTimestamp !== undefined && !finalizers?.includes(finalizer)) return "fit";
  const writes = deps.refusals.begin(reconcile.key, "children", writeAttemptContext(reconcile));
  const ensuring = deps.children.ensure(
    buildDesiredContext(deps, reconcile, step),
    reconcile.observation,
    writes,
    reconcile.signal,
  );
  const done = await ensuring.catch((error: unknown) => {
    writes.end(true);
    throw error;
  });
  for (const object of done.written) deps.expectations.expect(reconcile.key, object);
  for (const object of done.deleted) deps.expectations.expectGone(reconcile.key, object);
  if (done.reverted.length > 0) {
    deps.events.record({
      involved: reconcile.observation.cluster,
      type: "Warning",
      reason: "StatefulSetMended",
      message: `Reverted manual changes to the StatefulSet: ${done.reverted.join(", ")}. Change the JetCluster instead.`,
    });
  }
  const known = deps.nameConflicts.of(reconcile.key);
  deps.nameConflicts.set(reconcile.key, done.taken);
  const nameConflictsChanged = done.taken.length !== known.length || done.taken.some((name) => !known.includes(name));
  const rejectionsChanged = writes.end();
  if (done.written.length > 0 || done.deleted.length > 0 || nameConflictsChanged || rejectionsChanged) return "changed";
  return step.kind === "effect" && waitsForChildren(step.effect, writes.refused()) ? "lacking" : "fit";
}

const writeAttemptContext = ({ observation: { now, cluster } }: ReconcileContext) => ({
  now,
  generation: cluster.metadata.generation,
});

/**
 * Executes the step's effect, if any, and records the outcome.
 * @returns true if something was done or the cluster must be observed again right away.
 */
async function attemptEffect(deps: ReconcilerDependencies, reconcile: ReconcileContext, step: Step): Promise<boolean> {
  const writes = deps.refusals.begin(reconcile.key, "effect", writeAttemptContext(reconcile));
  if (step.kind !== "effect") return writes.end();
  const { key, observation } = reconcile;
  const { metadata } = observation.cluster;
  const what = { object: effectTarget(step.effect, metadata.name), effect: step.effect.kind };
  try {
    const executed = await writes.attempt(what, () => executeAndInvalidate(deps, reconcile, step));
    if (!executed) return writes.end();
    writes.end();
    if (executed.written) deps.expectations.expect(key, executed.written);
    if (executed.deleted) deps.expectations.expectGone(key, executed.deleted);
  } catch (error) {
    if (error instanceof StaleObservationError) return true;
    if (!(error instanceof AlreadyExistsError)) throw error;
    // The existing object lacks the operator's label, or it would be in the cache.
    const taken =
      step.effect.kind === "CreateArchiveJob"
        ? `${resources.jobs.kind}/${childNames(metadata.name).archiveJob}`
        : `${resources.statefulSets.kind}/${metadata.name}`;
    deps.nameConflicts.set(key, [...new Set([...deps.nameConflicts.of(key), taken])]);
    return true;
  }
  reconcile.log.acted(step.effect.kind, step.says);
  const event = eventForEffect(step, observedLedger(observation));
  if (event) deps.events.record({ ...event, involved: observation.cluster, message: toSentence(step.says) });
  return true;
}

async function executeAndInvalidate(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  step: Extract<Step, { kind: "effect" }>,
): Promise<ExecutionResult> {
  try {
    return await executeEffect(deps, reconcile, step);
  } finally {
    // Invalidate after a failure too, because an abandoned command may still take effect.
    deps.observer.outdated(reconcile.key);
  }
}

function executeEffect(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  step: Extract<Step, { kind: "effect" }>,
): Promise<ExecutionResult> {
  const { observation, signal } = reconcile;
  const context = buildDesiredContext(deps, reconcile, step);
  return execute(step.effect, step.because, {
    client: deps.client,
    engine: deps.engine,
    observeAgain: () => deps.observer.again(observation),
    newArchiveJob: (task) => archiveJob(context, task),
    newStatefulSet: (replicas, ledger) => deps.children.newStatefulSet(context, replicas, ledger),
    writeTemplateChildren: () => deps.children.writeTemplateChildren(context, signal),
    signal,
  });
}

/** @returns the status that the API server has afterward. */
async function writeStatus(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  status: JetClusterStatus,
): Promise<ReconcileContext["shown"]> {
  const { cluster } = reconcile.observation;
  if (sameJson(reconcile.shown, status)) return reconcile.shown;
  const { namespace, name, uid } = cluster.metadata;
  const body = {
    apiVersion: cluster.apiVersion,
    kind: cluster.kind,
    metadata: { name, namespace, uid },
    status,
  };
  const apply = () =>
    deps.client.apply<JetCluster>(
      { resource: resources.jetClusters, namespace, name },
      body,
      { fieldManager: statusFieldManager, force: true, subresource: "status" },
      { signal: reconcile.signal },
    );
  // A rejected status write is tolerated, so that an operator that is newer than its CustomResourceDefinition can still
  // manage clusters.
  const writes = deps.refusals.begin(reconcile.key, "status", writeAttemptContext(reconcile));
  deps.ownStatus.expect(reconcile.key, status);
  const written = await writes.attempt({ object: `JetCluster/${name}`, effect: "WriteStatus" }, apply);
  writes.end();
  if (!written) return reconcile.shown;
  deps.expectations.expect(reconcile.key, written);
  for (const change of eventsForStatusChange(cluster.status, status))
    deps.events.record({ involved: cluster, ...change });
  recordIncompleteSnapshotEvent(deps, cluster, status);
  return written.status;
}

/**
 * Emits a Warning event when a snapshot becomes incomplete. The missing entries are lost permanently when the job next
 * restarts, so the events must keep a record of it.
 */
function recordIncompleteSnapshotEvent(
  { events }: ReconcilerDependencies,
  cluster: JetCluster,
  status: JetClusterStatus,
): void {
  const findJobsHealthy = (of?: JetClusterStatus) => of?.conditions?.find(({ type }) => type === "JobsHealthy");
  const now = findJobsHealthy(status);
  if (now?.reason !== "SnapshotIncomplete" || findJobsHealthy(cluster.status)?.reason === now.reason) return;
  events.record({ involved: cluster, type: "Warning", reason: now.reason, message: now.message });
}

function toSentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
