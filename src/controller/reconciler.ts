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

/** The cache has not seen our own last write yet. */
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
  /** Another planner than the product's: the simulation shows that its invariants catch faulty ones. */
  readonly plan?: (observation: Observation) => Step;
  /** Without a logger, nothing is logged. */
  readonly logger?: Logger;
  /** For metrics; without an observation the cluster is gone. */
  readonly onObserved: (key: string, seen: { observation: Observation; status: JetClusterStatus } | undefined) => void;
}

/**
 * One pass: observe, plan, write status if it differs, put the undisruptive children right, carry out at most one
 * effect. Everything is derived again each time; the only memory is the ledger.
 * What the API server refuses fails no pass: the next one's status says it.
 * @throws the errors of `kube/errors.ts`: the key then comes again after a back-off.
 */
export function createReconciler(parts: ReconcilerParts) {
  const plan = parts.plan ?? planOf;
  /** What is refused is found out by trying: before this operator has, status says what the one before it found. */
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
      // This pass may wait for just that.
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

/** Status, children and effect. */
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
    // No pass follows at once.
    if (timing.write !== "Now" && timing !== untried) await tell();
    throw error;
  });
  if (timing.write === "AfterChildren" && children !== "changed") shown = await tell();
  const changed = children === "changed" || (children === "fit" && (await actOn(parts, pass, step)));
  const next = changed ? { requeueAfterMillis: movingMillis } : nextLook(parts, { ...pass, shown, step, status });
  if (timing.write !== "Later") return next;
  // Status is behind until then.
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
  /** The status that the API server has. */
  readonly shown: JetClusterStatus | undefined;
  readonly observation: Observation;
  readonly signal: AbortSignal;
  readonly log: ReconcileLog;
}

/**
 * The end of a deletion. Nothing comes before it that could fail for ever: a namespace that goes refuses every child that
 * it has already taken away, and the JetCluster, and the namespace with it, would stay.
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
 * `changed`: the effect waits for the next, fresh look, because something was written, found taken or free, or newly refused.
 * `lacking`: it waits for a child that the API server refuses.
 */
type ChildrenAre = "changed" | "lacking" | "fit";

async function ensureChildren(parts: ReconcilerParts, pass: Pass, step: Step): Promise<ChildrenAre> {
  // A cluster that goes keeps the children it needs for its stop; without one the garbage collector is already at work.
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

/** @returns true when something was done, or is to be looked at again at once. */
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
    // It does not carry our label, or the cache would have it.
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
    // Also of a failure: a command that was given up may take effect all the same.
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

/** @returns the status that the API server has afterwards */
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
  // An operator newer than its CustomResourceDefinition can still look after clusters.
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

/** What a snapshot lacks is lost for good with the next restart of its job: it must be found in the events afterwards. */
function recordLosingJobs({ events }: ReconcilerParts, cluster: JetCluster, status: JetClusterStatus): void {
  const jobsHealthyIn = (of?: JetClusterStatus) => of?.conditions?.find(({ type }) => type === "JobsHealthy");
  const now = jobsHealthyIn(status);
  if (now?.reason !== "SnapshotIncomplete" || jobsHealthyIn(cluster.status)?.reason === now.reason) return;
  events.record({ involved: cluster, type: "Warning", reason: now.reason, message: now.message });
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
