import type { JetCluster, JetClusterStatus } from "../api/jet-cluster.ts";
import { childNames, finalizer, statusFieldManager } from "../api/names.ts";
import { archiveJob } from "../core/desired/archive-job.ts";
import type { DesiredContext, OperatorsPart } from "../core/desired/context.ts";
import { eventOf } from "../core/event-reason.ts";
import { clientAccess } from "../core/evidence/client-access.ts";
import { disruptionsOf } from "../core/evidence/disruptions.ts";
import { runningFamily } from "../core/evidence/ip-families.ts";
import type { Observation } from "../core/evidence/observation.ts";
import { memberServicesWanted } from "../core/evidence/placement.ts";
import { isAtRest } from "../core/ledger.ts";
import { endings } from "../core/plan/endings.ts";
import { ledgerOf } from "../core/plan/evidence.ts";
import { isHealthy } from "../core/plan/gates.ts";
import { plan as planOf } from "../core/plan/plan.ts";
import { objectOf, underRefusals, waitsForChildren } from "../core/plan/refused.ts";
import { isRefusedEdit } from "../core/plan/refused-edit.ts";
import { backupSource } from "../core/plan/running-backups.ts";
import type { Step } from "../core/plan/step.ts";
import { assess } from "../core/status/assessment.ts";
import { changesOf } from "../core/status/changes.ts";
import { statusOf } from "../core/status/status.ts";
import type { KubeClient } from "../kube/client.ts";
import { AlreadyExistsError } from "../kube/errors.ts";
import type { EventRecorder } from "../kube/events.ts";
import type { Expectations } from "../kube/expectations.ts";
import { resources } from "../kube/objects.ts";
import { livePriority } from "../kube/workqueue.ts";
import type { Logger } from "../observability/logger.ts";
import { createBriefStatus, type StatusTiming } from "./brief-status.ts";
import type { Children } from "./children.ts";
import type { EngineCommands } from "./engine-commands.ts";
import { EvidenceChanged, type Executed, execute } from "./execute.ts";
import type { NameConflicts } from "./name-conflicts.ts";
import { movingMillis, nextLook } from "./next-look.ts";
import type { Observer } from "./observer.ts";
import type { OwnStatus } from "./own-status.ts";
import { type PassResult, restMillis } from "./quiet-looks.ts";
import { type ReconcileLog, withReconcileLog } from "./reconcile-log.ts";
import type { Refusals } from "./refusals.ts";
import { sameJson } from "./same-json.ts";

/** The requeue delay while the cache has not yet seen the operator's last write. */
const staleMillis = 200;

export interface ReconcilerParts {
  readonly client: KubeClient;
  readonly observer: Observer;
  readonly engine: EngineCommands;
  readonly children: Children;
  readonly nameConflicts: NameConflicts;
  readonly refusals: Refusals;
  readonly expectations: Expectations;
  readonly ownStatus: OwnStatus;
  readonly events: EventRecorder;
  readonly desired: OperatorsPart;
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
export function createReconciler(parts: ReconcilerParts) {
  const plan = parts.plan ?? planOf;
  /**
   * The clusters for which this process has attempted its writes. Rejections are discovered only by trying, so until
   * then status keeps what the previous process found.
   */
  const tried = new Set<string>();
  const briefly = createBriefStatus();
  return withReconcileLog(parts.logger, async (key, signal, log) => {
    const found = parts.observer.cluster(key);
    if (!found) {
      parts.ownStatus.forget(key);
      parts.observer.forget(key);
      parts.expectations.forget(key);
      parts.refusals.forget(key);
      tried.delete(key);
      briefly.forget(key);
      parts.onObserved(key, undefined);
      log.skipped("ClusterDeleted");
      return {};
    }
    if (!parts.expectations.satisfied(key)) {
      // This reconcile may be waiting for the operator's own status write, so that event must not be filtered out.
      parts.ownStatus.expect(key, undefined);
      log.skipped("CacheStale");
      return { requeueAfterMillis: staleMillis };
    }
    const cluster = parts.ownStatus.restored(found);
    const pass = { key, shown: found.status, observation: await parts.observer.observe(cluster, signal), signal, log };
    const step = plan(pass.observation);
    log.planned(step);
    const status = statusOf(assess(pass.observation, step));
    parts.onObserved(key, { observation: pass.observation, status });
    if (isLettingGo(pass, step)) {
      await actOn(parts, pass, step);
      if (parts.refusals.of(key).length > 0) await writeStatus(parts, pass, status);
      return { requeueAfterMillis: movingMillis };
    }
    const isUntried = !tried.has(key) && saysRefused(cluster);
    tried.add(key);
    if (isHandsOff(step)) {
      await writeStatus(parts, pass, status);
      return { requeueAfterMillis: restMillis };
    }
    const timing = isUntried ? untried : briefly.timingOf(key, pass.observation, step, status);
    return follow(parts, pass, { step, status, timing, onTold: () => briefly.forget(key) });
  });
}

interface Decided {
  readonly step: Step;
  readonly status: JetClusterStatus;
  readonly timing: StatusTiming;
  onTold(): void;
}

/** Publishes status, reconciles the children and executes the effect. */
async function follow(
  parts: ReconcilerParts,
  pass: Pass,
  { step, status, timing, onTold }: Decided,
): Promise<PassResult> {
  const tell = async () => {
    const shown = await writeStatus(parts, pass, status);
    onTold();
    return shown;
  };
  let shown = timing.write === "Now" ? await tell() : pass.shown;
  const children = await ensureChildren(parts, pass, step).catch(async (error: unknown) => {
    // No reconcile follows immediately after an error, so publish the delayed status now.
    if (timing.write !== "Now" && timing !== untried) await tell();
    throw error;
  });
  if (timing.write === "AfterChildren" && children !== "changed") shown = await tell();
  const changed = children === "changed" || (children === "fit" && (await actOn(parts, pass, step)));
  const next = changed ? { requeueAfterMillis: movingMillis } : nextLook(parts, { ...pass, shown, step, status });
  if (timing.write !== "Later") return next;
  // Status is out of date until the next reconcile.
  return { requeueAfterMillis: Math.min(next.requeueAfterMillis, timing.withinMillis), priority: livePriority };
}

const untried: StatusTiming = { write: "Later", withinMillis: movingMillis };

const refusals = ["ChildRefused", "StateRefused", "JobCommandRefused"];

function saysRefused({ metadata, status }: JetCluster): boolean {
  const isOfThisSpec = status?.observedGeneration === metadata.generation;
  return isOfThisSpec && (status?.blockedBy ?? []).some(({ check }) => refusals.includes(check));
}

interface Pass {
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
function isLettingGo({ observation }: Pass, step: Step): boolean {
  if (observation.cluster.metadata.deletionTimestamp === undefined) return false;
  return step.kind === "effect" && step.effect.kind === "RemoveFinalizer";
}

function isHandsOff(step: Step): boolean {
  return step.kind === "blocked" && step.by.some(({ check }) => endings[check] === "HandsOff");
}

function contextOf(parts: ReconcilerParts, { observation }: Pass, step: Step): DesiredContext {
  const ledger = ledgerOf(observation);
  const isDone = step.kind === "done" || underRefusals(observation, step).step.kind === "done";
  const atRest = isDone || (isRefusedEdit(step) && isHealthy(observation) && !ledger?.stateLost);
  const quiet = atRest && (!ledger || isAtRest(ledger));
  return {
    ...parts.desired,
    cluster: observation.cluster,
    engine: observation.engine,
    runningFamily: runningFamily(observation),
    clientAccess: clientAccess(ledger),
    worksOnArchive: ledger?.operation?.archive !== undefined,
    archiveHasLegacyOwner: observation.archive?.claim?.hasLegacyOwner,
    disruptionsAllowed: disruptionsOf(observation, quiet, ledger?.quorumBase),
    hasUnreadySidecar: observation.pods.some((pod) => pod.readyButForSidecar),
    memberServices: memberServicesWanted(observation),
    backups: backupSource(observation, ledger),
  };
}

/**
 * The result of reconciling the children.
 * `changed`: the effect waits for a fresh observation, because a child was written, a name conflict appeared or
 * cleared, or the rejected writes changed.
 * `lacking`: the effect waits for a child that the API server rejects.
 * `fit`: the effect can run.
 */
type ChildrenAre = "changed" | "lacking" | "fit";

async function ensureChildren(parts: ReconcilerParts, pass: Pass, step: Step): Promise<ChildrenAre> {
  // A cluster that is being deleted keeps the children that it needs to stop. Without the finalizer there is no stop,
  // and the garbage collector is already deleting them.
  const { deletionTimestamp, finalizers } = pass.observation.cluster.metadata;
  if (deletionTimestamp !== undefined && !finalizers?.includes(finalizer)) return "fit";
  const writes = parts.refusals.begin(pass.key, "children", seenIn(pass));
  const ensuring = parts.children.ensure(contextOf(parts, pass, step), pass.observation, writes, pass.signal);
  const done = await ensuring.catch((error: unknown) => {
    writes.end(true);
    throw error;
  });
  for (const object of done.written) parts.expectations.expect(pass.key, object);
  for (const object of done.deleted) parts.expectations.expectGone(pass.key, object);
  if (done.reverted.length > 0) {
    parts.events.record({
      involved: pass.observation.cluster,
      type: "Warning",
      reason: "StatefulSetMended",
      message: `Reverted manual changes to the StatefulSet: ${done.reverted.join(", ")}. Change the JetCluster instead.`,
    });
  }
  const known = parts.nameConflicts.of(pass.key);
  parts.nameConflicts.set(pass.key, done.taken);
  const isOtherNames = done.taken.length !== known.length || done.taken.some((name) => !known.includes(name));
  const news = writes.end();
  if (done.written.length > 0 || done.deleted.length > 0 || isOtherNames || news) return "changed";
  return step.kind === "effect" && waitsForChildren(step.effect, writes.refused()) ? "lacking" : "fit";
}

const seenIn = ({ observation: { now, cluster } }: Pass) => ({ now, generation: cluster.metadata.generation });

/**
 * Executes the step's effect, if any, and records the outcome.
 * @returns true if something was done or the cluster must be observed again right away.
 */
async function actOn(parts: ReconcilerParts, pass: Pass, step: Step): Promise<boolean> {
  const writes = parts.refusals.begin(pass.key, "effect", seenIn(pass));
  if (step.kind !== "effect") return writes.end();
  const { key, observation } = pass;
  const { metadata } = observation.cluster;
  const what = { object: objectOf(step.effect, metadata.name), effect: step.effect.kind };
  try {
    const executed = await writes.attempt(what, () => carryOut(parts, pass, step));
    if (!executed) return writes.end();
    writes.end();
    if (executed.written) parts.expectations.expect(key, executed.written);
    if (executed.deleted) parts.expectations.expectGone(key, executed.deleted);
  } catch (error) {
    if (error instanceof EvidenceChanged) return true;
    if (!(error instanceof AlreadyExistsError)) throw error;
    // The existing object lacks the operator's label, or it would be in the cache.
    const taken =
      step.effect.kind === "CreateArchiveJob"
        ? `${resources.jobs.kind}/${childNames(metadata.name).archiveJob}`
        : `${resources.statefulSets.kind}/${metadata.name}`;
    parts.nameConflicts.set(key, [...new Set([...parts.nameConflicts.of(key), taken])]);
    return true;
  }
  pass.log.acted(step.effect.kind, step.says);
  const event = eventOf(step, ledgerOf(observation));
  if (event) parts.events.record({ ...event, involved: observation.cluster, message: sentence(step.says) });
  return true;
}

async function carryOut(
  parts: ReconcilerParts,
  pass: Pass,
  step: Extract<Step, { kind: "effect" }>,
): Promise<Executed> {
  try {
    return await carryOutOn(parts, pass, step);
  } finally {
    // Invalidate after a failure too, because an abandoned command may still take effect.
    parts.observer.outdated(pass.key);
  }
}

function carryOutOn(parts: ReconcilerParts, pass: Pass, step: Extract<Step, { kind: "effect" }>): Promise<Executed> {
  const { observation, signal } = pass;
  const context = contextOf(parts, pass, step);
  return execute(step.effect, step.because, {
    client: parts.client,
    engine: parts.engine,
    observeAgain: () => parts.observer.again(observation),
    newArchiveJob: (task) => archiveJob(context, task),
    newStatefulSet: (replicas, ledger) => parts.children.newStatefulSet(context, replicas, ledger),
    writeTemplateChildren: () => parts.children.writeTemplateChildren(context, signal),
    signal,
  });
}

/** @returns the status that the API server has afterward. */
async function writeStatus(parts: ReconcilerParts, pass: Pass, status: JetClusterStatus): Promise<Pass["shown"]> {
  const { cluster } = pass.observation;
  if (sameJson(pass.shown, status)) return pass.shown;
  const { namespace, name, uid } = cluster.metadata;
  const body = {
    apiVersion: cluster.apiVersion,
    kind: cluster.kind,
    metadata: { name, namespace, uid },
    status,
  };
  const apply = () =>
    parts.client.apply<JetCluster>(
      { resource: resources.jetClusters, namespace, name },
      body,
      { fieldManager: statusFieldManager, force: true, subresource: "status" },
      { signal: pass.signal },
    );
  // A rejected status write is tolerated, so that an operator that is newer than its CustomResourceDefinition can still
  // manage clusters.
  const writes = parts.refusals.begin(pass.key, "status", seenIn(pass));
  parts.ownStatus.expect(pass.key, status);
  const written = await writes.attempt({ object: `JetCluster/${name}`, effect: "WriteStatus" }, apply);
  writes.end();
  if (!written) return pass.shown;
  parts.expectations.expect(pass.key, written);
  for (const change of changesOf(cluster.status, status)) parts.events.record({ involved: cluster, ...change });
  recordLosingJobs(parts, cluster, status);
  return written.status;
}

/**
 * Emits a Warning event when a snapshot becomes incomplete. The missing entries are lost permanently when the job next
 * restarts, so the events must keep a record of it.
 */
function recordLosingJobs({ events }: ReconcilerParts, cluster: JetCluster, status: JetClusterStatus): void {
  const jobsHealthyIn = (of?: JetClusterStatus) => of?.conditions?.find(({ type }) => type === "JobsHealthy");
  const now = jobsHealthyIn(status);
  if (now?.reason !== "SnapshotIncomplete" || jobsHealthyIn(cluster.status)?.reason === now.reason) return;
  events.record({ involved: cluster, type: "Warning", reason: now.reason, message: now.message });
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
