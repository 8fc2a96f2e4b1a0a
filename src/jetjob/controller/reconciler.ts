import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobsOfCluster } from "../../jetcluster/controller/watch-jet-jobs.ts";
import type { Reconcile, ReconcileResult } from "../../kube/queue/reconcile-workers.ts";
import { backgroundPriority, livePriority } from "../../kube/queue/workqueue.ts";
import { keyOf, objectKey, splitKey } from "../../kube/resource-types.ts";
import { forReconcile } from "../../observability/logger.ts";
import { planJob } from "../core/plan/plan.ts";
import type { EffectStep, JobStep } from "../core/plan/step/step.ts";
import { execute } from "./apply/execute.ts";
import { publishStatus } from "./apply/publish-status.ts";
import type { EffectContext } from "./apply/write-children.ts";
import type { JobControllerDependencies } from "./dependencies.ts";
import { type ClusterJobLister, createClusterJobLister } from "./observe/list-cluster-jobs.ts";
import { observe } from "./observe/observer.ts";
import { createJobState, type JobState, newestJetJob } from "./per-job-state.ts";
import { idleMillis, requeueMillis } from "./requeue.ts";

/**
 * Creates the reconcile function of JetJobs. One reconcile observes the job, plans a step, executes at most one effect
 * and writes the status. The ledger is the only persistent state.
 */
export function createJobReconciler(deps: JobControllerDependencies): Reconcile {
  const states = new Map<string, JobState>();
  const lister = createClusterJobLister(deps);
  const forget = (key: string, { clusterKey }: JobState) => {
    const [namespace, cluster] = splitKey(clusterKey);
    states.delete(key);
    deps.onObserved(key, undefined);
    if (jetJobsOfCluster(deps.caches.jetJobs, namespace, cluster).length === 0) lister.forget(clusterKey);
  };
  return async (key, signal) => {
    const [namespace, name] = splitKey(key);
    const cached = deps.caches.jetJobs.get(namespace, name);
    const previous = states.get(key);
    if (previous && previous.uid !== cached?.metadata.uid) forget(key, previous);
    if (!cached) return {};
    const state = states.get(key) ?? createJobState(deps, cached, objectKey(namespace, cached.spec.cluster));
    states.set(key, state);
    return reconcile(deps, lister, { found: newestJetJob(state, cached), state, signal });
  };
}

interface Request {
  readonly found: JetJob;
  readonly state: JobState;
  readonly signal: AbortSignal;
}

async function reconcile(
  deps: JobControllerDependencies,
  lister: ClusterJobLister,
  { found, state, signal }: Request,
): Promise<ReconcileResult> {
  const plan = deps.plan ?? planJob;
  const jetJob = state.statusCache.restore(found);
  let observed = await observe(deps, lister, { jetJob, state, signal, depth: "Routine" });
  let step = plan(observed.observation);
  if (step.kind === "effect" || reportsNewLossOrConflict(jetJob, step)) {
    observed = await observe(deps, lister, { jetJob, state, signal, depth: "BeforeEffect" });
    step = plan(observed.observation);
  }
  const context = { ...observed, deps, state, signal };
  const writes = state.rejectedWrites.begin("effect", { now: deps.now(), generation: jetJob.metadata.generation });
  if (step.kind === "effect") {
    const effectStep = step;
    await writes.attempt({ object: `JetJob/${jetJob.metadata.name}`, effect: step.effect.kind }, () =>
      executeAndRecord(context, effectStep),
    );
  }
  writes.end();
  const isRejected = writes.rejected().length > 0;
  if (isRejected || step.kind !== "effect" || step.effect.kind !== "RemoveFinalizer") {
    await publishStatus(context, step, found.status);
  }
  const requeueAfterMillis = isRejected ? rejectedRetryMillis : requeueMillis(observed.observation, step);
  state.needsNewJobList = requeueAfterMillis < idleMillis;
  return {
    requeueAfterMillis,
    priority: step.kind === "effect" || requeueAfterMillis < 1_000 ? livePriority : backgroundPriority,
  };
}

/**
 * Returns whether the step newly reports that the job is lost or that another job has its name. Such a report needs a
 * second observation, because a cached ledger that is older than the job list can cause it by mistake.
 */
function reportsNewLossOrConflict({ status }: JetJob, step: JobStep): boolean {
  const check = step.kind === "wait" ? step.for.check : undefined;
  return (check === "StateLost" || check === "NameInUse") && status?.blockedBy?.[0]?.check !== check;
}

const rejectedRetryMillis = 1_000;

async function executeAndRecord(context: EffectContext, { effect, message, event }: EffectStep): Promise<void> {
  const { logger, events } = context.deps;
  const { jetJob } = context.observation;
  await execute(context, effect);
  const key = keyOf(jetJob);
  if (logger) forReconcile(logger, "jetjob", key).info(message, { key, effect: effect.kind });
  if (event) events.record({ involved: jetJob, ...event, action: effect.kind, message });
}
