import { statusFieldManager } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import { jobBlockReasons } from "../../api/reasons/job-reasons.ts";
import { jetJobsOfCluster } from "../../jetcluster/controller/watch-jet-jobs.ts";
import type { Reconcile, ReconcileResult } from "../../kube/queue/reconcile-workers.ts";
import { backgroundPriority, livePriority } from "../../kube/queue/workqueue.ts";
import { keyOf, objectKey, splitKey } from "../../kube/resource-types.ts";
import type { PlannedStep } from "../../runtime/planned-step.ts";
import { trackedStep } from "../../runtime/progress-tracker.ts";
import { type ReconcileLog, withReconcileLog } from "../../runtime/reconcile-log.ts";
import { trackFailures } from "../../runtime/report-no-progress.ts";
import { planJob } from "../core/plan/plan.ts";
import type { EffectStep, JobStep } from "../core/plan/step/step.ts";
import { connectorWarning } from "../core/status/connector-warnings.ts";
import { programWarnings } from "../core/status/program-warnings.ts";
import { execute } from "./apply/execute.ts";
import { publishStamp } from "./apply/publish-stamp.ts";
import { publishStatus } from "./apply/publish-status.ts";
import { removeUnusedJars } from "./apply/remove-unused-jars.ts";
import type { EffectContext } from "./apply/write-children.ts";
import { commandAfterWrite } from "./command-after-write.ts";
import type { JobControllerDependencies } from "./dependencies.ts";
import { type ClusterJobLister, createClusterJobLister } from "./observe/list-cluster-jobs.ts";
import { observe } from "./observe/observer.ts";
import type { Depth } from "./observe/read-engine-facts.ts";
import { createJobState, type JobState, newestJetJob, rememberPatch } from "./per-job-state.ts";
import { expectsEffect, pollsWithoutLock, requeueMillis } from "./requeue.ts";
import { certificateWaitMillis, idleMillis, rejectedRetryMillis, waitingMillis } from "./timing.ts";

/**
 * Creates the reconcile function of JetJobs. One reconcile observes the job, plans a step, executes its effect
 * and writes the status. Only `commandAfterWrite` adds a second effect. The ledger is the only persistent state.
 */
export function createJobReconciler(deps: JobControllerDependencies): Reconcile {
  const states = new Map<string, JobState>();
  const lister = createClusterJobLister(deps);
  const polling = new Set<string>();
  const awaitsCertificate = createCertificateWait(deps);
  const forget = (key: string, { clusterKey }: JobState) => {
    const [namespace, cluster] = splitKey(clusterKey);
    states.delete(key);
    polling.delete(key);
    deps.onObserved(key, undefined);
    if (jetJobsOfCluster(deps.caches.jetJobs, namespace, cluster).length === 0) lister.forget(clusterKey);
  };
  const reporting = {
    client: deps.client,
    events: deps.events,
    resource: jetJobResource,
    fieldManager: statusFieldManager,
  };
  return withReconcileLog<ReconcileResult>(deps.logger, "jetjob", async (key, signal, log) => {
    const [namespace, name] = splitKey(key);
    const cached = deps.caches.jetJobs.get(namespace, name);
    const previous = states.get(key);
    if (previous && previous.uid !== cached?.metadata.uid) forget(key, previous);
    if (!cached) {
      log.skipped("JobDeleted");
      return {};
    }
    if (awaitsCertificate(namespace, cached.spec.cluster)) {
      log.skipped("NoCertificate");
      return { requeueAfterMillis: waitingMillis };
    }
    const state = states.get(key) ?? createJobState(deps, cached, objectKey(namespace, cached.spec.cluster));
    states.set(key, state);
    const found = newestJetJob(state, cached);
    const onWritten = (written: JetJob) => rememberPatch(state, found, written);
    return trackFailures({ ...reporting, object: found, state, signal, onWritten }, () =>
      reconcile(deps, { lister, polling }, { found, state, signal, log }),
    );
  });
}

/** A new operator gets a cluster's certificate in its first reconcile of that cluster. A query before that would fail. */
function createCertificateWait({ caches, clock, hasCertificate }: JobControllerDependencies) {
  let firstAt: number | undefined;
  return (namespace: string, cluster: string): boolean => {
    firstAt ??= clock.monotonic();
    if (clock.monotonic() - firstAt >= certificateWaitMillis) return false;
    const hasTls = caches.jetClusters.get(namespace, cluster)?.status?.tls !== undefined;
    return hasTls && hasCertificate?.(objectKey(namespace, cluster)) === false;
  };
}

/** What the reconciles of all JetJobs share. */
interface Shared {
  readonly lister: ClusterJobLister;
  /** The keys of the JetJobs that share one rate of polls. */
  readonly polling: Set<string>;
}

interface Request {
  readonly found: JetJob;
  readonly state: JobState;
  readonly signal: AbortSignal;
  readonly log: ReconcileLog;
}

interface Planned {
  readonly context: EffectContext;
  readonly step: JobStep;
  /** The monotonic time at which the observation began. */
  readonly observedAt: number;
}

async function reconcile(deps: JobControllerDependencies, shared: Shared, request: Request): Promise<ReconcileResult> {
  const { found, state } = request;
  const { context, step, isRejected } = await executePlanned(await observeAndPlan(deps, shared.lister, request));
  // The status can release the cluster's lock, after which a backup may begin, so the stamp comes first.
  if (!isRejected) await publishStamp(context, step);
  if (isRejected || step.kind !== "effect" || step.effect.kind !== "RemoveFinalizer") {
    await publishStatus(context, step, found.status);
  }
  await removeUnusedJars(context, step);
  const { observation } = context;
  if (pollsWithoutLock(observation, step)) shared.polling.add(keyOf(found));
  else shared.polling.delete(keyOf(found));
  const activity = { lastEffectAt: state.lastEffectAt, pollingJobs: shared.polling.size };
  const requeueAfterMillis = isRejected ? rejectedRetryMillis : requeueMillis(observation, step, activity);
  state.needsNewJobList = requeueAfterMillis < idleMillis;
  state.expectsEffect = !isRejected && expectsEffect(observation, step, activity);
  return {
    requeueAfterMillis,
    priority: step.kind === "effect" || requeueAfterMillis < waitingMillis ? livePriority : backgroundPriority,
  };
}

/** An effect is returned only if it was planned from a deep observation. */
async function observeAndPlan(
  deps: JobControllerDependencies,
  lister: ClusterJobLister,
  { found, state, signal, log }: Request,
): Promise<Planned> {
  const jetJob = state.statusCache.restore(found);
  const planAt = async (depth: Depth): Promise<Planned> => {
    const observedAt = deps.clock.monotonic();
    const observed = await observe(deps, lister, { jetJob, state, signal, depth });
    return {
      context: { ...observed, deps, state, signal, log },
      step: (deps.plan ?? planJob)(observed.observation),
      observedAt,
    };
  };
  if (state.expectsEffect) return planAt("BeforeEffect");
  const routine = await planAt("Routine");
  const needsDepth = routine.step.kind === "effect" || reportsNewLossOrConflict(jetJob, routine.step);
  return needsDepth ? planAt("BeforeEffect") : routine;
}

/** Executes the step and any command that may follow it at once, and returns the last of them. */
async function executePlanned(planned: Planned): Promise<Planned & { readonly isRejected: boolean }> {
  if ((await executeStep(planned)) === "Rejected") return { ...planned, isRejected: true };
  const { context, step, observedAt } = planned;
  const { deps, state, observation } = context;
  const ageMillis = deps.clock.monotonic() - observedAt;
  const command = commandAfterWrite({ observation, step, ageMillis }, deps.plan ?? planJob);
  if (!command) return { ...planned, isRejected: false };
  const afterWrite = { ...context, observation: command.observation, ledgerConfigMap: state.written?.configMap };
  const next = { context: afterWrite, step: command.step, observedAt };
  return { ...next, isRejected: (await executeStep(next)) === "Rejected" };
}

async function executeStep({ context, step }: Planned): Promise<"Done" | "Rejected"> {
  const { deps, state, observation } = context;
  const { name, generation } = observation.jetJob.metadata;
  const reported = reportedStep(step);
  context.log.planned(reported);
  state.progressTracker.planned(trackedStep(reported));
  const writes = state.rejectedWrites.begin("effect", { now: deps.now(), generation });
  if (step.kind === "effect") {
    await writes.attempt({ object: `JetJob/${name}`, effect: step.effect.kind }, () => executeAndRecord(context, step));
  }
  writes.end();
  return writes.rejected().length > 0 ? "Rejected" : "Done";
}

/** A wait that only the user can end is no lack of progress. */
function reportedStep(step: JobStep): PlannedStep {
  if (step.kind !== "wait") return step;
  const { check } = step.for;
  const needsUser = check === "ClusterStopped" || jobBlockReasons[check].resolution === "NeedsUser";
  return needsUser ? { kind: "blocked", by: [step.for] } : step;
}

/**
 * Returns whether the step newly reports that the job is lost or that another job has its name. Such a report needs a
 * second observation, because a cached ledger that is older than the job list can cause it by mistake.
 */
function reportsNewLossOrConflict({ status }: JetJob, step: JobStep): boolean {
  const check = step.kind === "wait" ? step.for.check : undefined;
  return (check === "StateLost" || check === "NameInUse") && status?.blockedBy?.[0]?.check !== check;
}

async function executeAndRecord(context: EffectContext, { effect, message, event }: EffectStep): Promise<void> {
  const { events } = context.deps;
  const { jetJob } = context.observation;
  await execute(context, effect);
  context.state.lastEffectAt = context.deps.now();
  context.log.effectExecuted(effect.kind, message);
  for (const each of programWarnings(context.observation, effect))
    events.record({ involved: jetJob, ...each, action: effect.kind });
  if (event) events.record({ involved: jetJob, ...event, action: effect.kind, message });
  const warning = connectorWarning(context.observation, effect);
  if (warning) events.record({ involved: jetJob, ...warning, action: effect.kind });
}
