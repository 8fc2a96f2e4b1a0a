/**
 * Carries out an effect, which is the one action that the planner chose, as a Kubernetes write or an engine command.
 * Effects on the StatefulSet also write the ledger, which is the operator's persistent record in an annotation of the
 * StatefulSet.
 */

import type { V1Job, V1StatefulSet } from "@kubernetes/client-node";
import { jetClusterResource } from "../../../api/jetcluster/group-version-resource.ts";
import { annotation, fieldManager, finalizer } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { mapStoresFromSpec } from "../../../api/jetcluster/maps/detect-map-stores.ts";
import { annotationPath } from "../../../kube/client/annotation-json-pointer.ts";
import type { JsonPatchOperation, KubeClient, ObjectRef } from "../../../kube/client/client.ts";
import { ApiError, NotFoundError } from "../../../kube/errors.ts";
import { type KubeObject, type Resource, resources } from "../../../kube/resource-types.ts";
import { getUncached } from "../../../runtime/ensure-child.ts";
import { addFinalizerPatch, removeFinalizerPatch } from "../../../runtime/finalizers.ts";
import type { ArchiveAttempt } from "../../core/desired/archive/archive-job.ts";
import type { Ledger } from "../../core/ledger/ledger.ts";
import { writeLedger } from "../../core/ledger/ledger-annotation.ts";
import { isUpload } from "../../core/model/archive/find-archive-job.ts";
import { clusterContext } from "../../core/model/cluster-context.ts";
import type { ClusterState } from "../../core/model/membership/member-facts.ts";
import type { Observation } from "../../core/model/observation.ts";
import { belongsTo } from "../../core/model/pods/belongs-to-jetcluster.ts";
import { capturePreconditions } from "../../core/plan/step/build-effect-step.ts";
import { type Effect, type Preconditions, targetJobIds } from "../../core/plan/step/step.ts";
import {
  removesMembers,
  requirePodsStillReady,
  requireUnchanged,
  StaleObservationError,
} from "./recheck-preconditions.ts";
import { restoreManagedByLabel } from "./restore-managed-by-label.ts";
import type { EngineCommands } from "./send-engine-commands.ts";

export interface ExecutionContext {
  readonly client: KubeClient;
  readonly engine: EngineCommands;
  /** Rereads the caches immediately before the write. */
  readonly observeAgain: () => Observation;
  /** Builds the complete StatefulSet for a create request, including replicas and ledger. */
  readonly newStatefulSet: (replicas: number, ledger: string) => V1StatefulSet;
  readonly newArchiveJob: (attempt: ArchiveAttempt) => V1Job;
  /** Resolves to whether the pod has confirmed the request. */
  readonly beginRestore: (effect: Extract<Effect, { kind: "BeginRestore" }>) => Promise<boolean>;
  /** Writes the configuration files that belong to the new pod template. */
  readonly writeTemplateChildren: () => Promise<void>;
  readonly signal: AbortSignal;
}

/** The object that an effect wrote or deleted. The next reconcile waits until the informer cache shows this change. */
export interface ExecutionResult {
  readonly written?: KubeObject;
  readonly deleted?: KubeObject;
}

/**
 * Executes one effect if its preconditions still hold. Every write also has preconditions on content, so that a stale
 * cache, a second operator or a concurrent user edit makes it fail instead of doing harm.
 * @throws `StaleObservationError`, the errors of src/jetcluster/controller/apply/send-engine-commands.ts if the engine
 * rejects a command or does not respond, or the errors of src/kube/errors.ts. A failed `test` in a patch is an
 * InvalidError.
 */
export async function execute(
  effect: Effect,
  planned: Preconditions,
  execution: ExecutionContext,
): Promise<ExecutionResult> {
  const now = observeUnchanged(effect, planned, execution);
  if (effect.kind === "Scale" && effect.isGroup) {
    const group = now.pods.filter(({ ordinal }) => ordinal >= effect.to);
    await execution.engine.announceGroup(now, group, execution.signal);
    observeUnchanged(effect, planned, execution);
  }
  switch (effect.kind) {
    case "CreateStatefulSet": {
      const body = execution.newStatefulSet(effect.replicas, writeLedger(effect.ledger));
      const call = { signal: execution.signal };
      return {
        written: await execution.client.create<KubeObject>(statefulSetRef(now), body, templateWriteOptions(now), call),
      };
    }
    case "Scale":
      await requireClusterState(effect.requiredState, now, execution);
      return patch(execution, statefulSetRef(now), [
        ...statefulSetPatchTests(now, effect.from),
        replaceLedger(effect.ledger),
        { op: "replace", path: "/spec/replicas", value: effect.to },
      ]);
    case "WriteLedger":
      // Test the replicas too, because the sizes in the ledger are valid only for this replica count.
      return patch(execution, statefulSetRef(now), [
        ...statefulSetPatchTests(now, now.statefulSet?.replicas),
        replaceLedger(effect.ledger),
        ...settingsPatch(effect, now),
      ]);
    case "WriteTemplate":
      return writeTemplate(effect.ledger, now, execution);
    case "DeletePod":
      return deleteObject(execution, now, resources.pods, effect);
    case "CreateArchiveJob": {
      const ref = { ...statefulSetRef(now), resource: resources.jobs };
      const call = { signal: execution.signal };
      const job = execution.newArchiveJob(effect);
      // A download may need its ServiceAccount as the credential for the bucket.
      const downloads = effect.run.kind === "fetch" || effect.task.kind === "download";
      const body = downloads ? job : await withoutMissingServiceAccount(job, execution);
      return { written: await execution.client.create<KubeObject>(ref, body, { fieldManager }, call) };
    }
    case "BeginRestore":
      return (await execution.beginRestore(effect))
        ? {}
        : deleteObject(execution, now, resources.jobs, effect, "Foreground");
    case "DeleteArchiveJob":
      return deleteObject(execution, now, resources.jobs, effect, jobPropagation(now, effect.uid));
    case "DeleteClaim":
      return deleteObject(execution, now, resources.persistentVolumeClaims, effect);
    case "AddFinalizer":
      return patch(execution, jetClusterRef(now), addFinalizerPatch(now.cluster, finalizer));
    case "RemoveFinalizer":
      if (effect.unseen) await requireNoStatefulSet(now, execution);
      return patch(execution, jetClusterRef(now), removeFinalizerPatch(now.cluster, finalizer));
    default:
      await sendEngineCommand(effect, now, execution);
      return {};
  }
}

function observeUnchanged(effect: Effect, planned: Preconditions, execution: ExecutionContext): Observation {
  const now = execution.observeAgain();
  const current = capturePreconditions(clusterContext(now));
  requireUnchanged(planned, current);
  if (removesMembers(effect)) requirePodsStillReady(planned, current);
  return now;
}

/** The pod of an upload only reads the volume, so the next Job need not wait for it, even if its node is lost. */
function jobPropagation({ archive }: Observation, uid: string): "Foreground" | "Background" {
  return archive?.work?.uid === uid && isUpload(archive.work) ? "Background" : "Foreground";
}

type EngineEffect = Extract<
  Effect,
  { kind: "ChangeClusterState" | "SuspendJob" | "ResumeJob" | "SetJobProtection" | "LowerQuorums" }
>;

async function sendEngineCommand(
  effect: EngineEffect,
  now: Observation,
  { engine, signal }: ExecutionContext,
): Promise<void> {
  switch (effect.kind) {
    case "ChangeClusterState":
      return engine.changeState(now, effect.to, signal);
    case "SuspendJob":
      return allSettled(targetJobIds(effect).map((job) => engine.suspendJob(now, { ...effect, job }, signal)));
    case "ResumeJob":
      // After a restore, the first job's status shows whether any job has been resumed (`noJobResumedYet`).
      await engine.resumeJob(now, effect.job, signal);
      return allSettled((effect.others ?? []).map((job) => engine.resumeJob(now, job, signal)));
    case "SetJobProtection":
      return engine.setProtection(now, effect.job, effect.protection, signal);
    case "LowerQuorums":
      return engine.lowerQuorums(now, effect.size, signal);
    default:
      return effect satisfies never;
  }
}

/** Throws the first error only after every command has ended, so that none is in flight during the next reconcile. */
async function allSettled(commands: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(commands);
  await Promise.all(commands);
}

/**
 * Rechecks the cluster state with the members. Their responses from this reconcile may be seconds old, and a state
 * change has no preconditions. If a user's change to ACTIVE was in flight, a stop that should keep all state would keep
 * only what was already on the volumes.
 */
async function requireClusterState(
  state: ClusterState | undefined,
  now: Observation,
  { engine, signal }: ExecutionContext,
): Promise<void> {
  const others = state === undefined ? [] : await engine.contradicting(now, state, signal);
  if (others.length > 0) throw new StaleObservationError(`the cluster state: ${others.join(", ")}`);
}

/**
 * Checks with the API server that the StatefulSet is gone. One that has lost its label is not cached, but still runs
 * with all its state. Its label is restored so that it is observed again.
 */
async function requireNoStatefulSet(now: Observation, { client, signal }: ExecutionContext): Promise<void> {
  const ref = statefulSetRef(now);
  const live = await getUncached(client, ref, signal);
  if (!live || live.metadata.deletionTimestamp !== undefined || !belongsTo(now.cluster.metadata, live)) return;
  await restoreManagedByLabel(client, ref, live, signal);
  throw new StaleObservationError("the StatefulSet's label");
}

const statefulSetRef = ({ cluster: { metadata } }: Observation): ObjectRef => ({
  resource: resources.statefulSets,
  namespace: metadata.namespace,
  name: metadata.name,
});

const jetClusterRef = (now: Observation): ObjectRef => ({ ...statefulSetRef(now), resource: jetClusterResource });

async function patch(
  { client, signal }: ExecutionContext,
  ref: ObjectRef,
  operations: readonly JsonPatchOperation[],
): Promise<ExecutionResult> {
  return { written: await client.jsonPatch<KubeObject>(ref, operations, { fieldManager }, { signal }) };
}

/**
 * Writes the configuration files and then the pod template. A crash in between leaves the old template, so the effect
 * is planned again. A dry run comes first: if the template were rejected after the files were written, a restarting
 * member would read a different configuration than the other members.
 */
async function writeTemplate(ledger: Ledger, now: Observation, execution: ExecutionContext): Promise<ExecutionResult> {
  const { client, signal } = execution;
  const desired = execution.newStatefulSet(now.statefulSet?.replicas ?? 0, writeLedger(ledger));
  const annotations = Object.entries(desired.metadata?.annotations ?? {}).filter(
    ([name]) => name !== annotation.ledger,
  );
  const operations: JsonPatchOperation[] = [
    ...statefulSetPatchTests(now, now.statefulSet?.replicas),
    replaceLedger(ledger),
    ...annotations.map(([name, value]) => ({ op: "add" as const, path: annotationPath(name), value })),
    { op: "replace", path: "/spec/template", value: desired.spec?.template },
  ];
  await client
    .jsonPatch(statefulSetRef(now), operations, { ...templateWriteOptions(now), dryRun: "All" }, { signal })
    .catch((error: unknown) => {
      if (!isDryRunUnsupported(error)) throw error;
    });
  await execution.writeTemplateChildren();
  return patch(execution, statefulSetRef(now), operations);
}

/**
 * Returns whether the API server rejected the dry run itself, which it does when a webhook has side effects.
 * @foreign Kubernetes
 */
function isDryRunUnsupported(error: unknown): boolean {
  return error instanceof ApiError && error.status === 400 && /dry ?run/i.test(error.serverMessage);
}

/** Gracefully deletes the object with this UID. An object that is already gone counts as deleted. */
async function deleteObject(
  { client, signal }: ExecutionContext,
  now: Observation,
  resource: Resource,
  { name, uid }: { readonly name: string; readonly uid: string },
  propagationPolicy?: "Foreground" | "Background",
): Promise<ExecutionResult> {
  const { namespace } = now.cluster.metadata;
  try {
    await client.delete(
      { resource, namespace, name },
      { uid, ...(propagationPolicy && { propagationPolicy }) },
      { signal },
    );
  } catch (error) {
    if (!(error instanceof NotFoundError)) throw error;
  }
  return { deleted: { kind: resource.kind, metadata: { name, namespace, uid } } };
}

/**
 * Returns JSON patch tests on the UID, the old ledger and the old replicas. The resourceVersion is not tested, because
 * the StatefulSet's own status updates change it.
 */
function statefulSetPatchTests(now: Observation, replicas: number | undefined): JsonPatchOperation[] {
  const found = now.statefulSet;
  return [
    { op: "test", path: "/metadata/uid", value: found?.uid ?? "" },
    // Null tests that there is no ledger. A second operator may be recreating it at this moment.
    { op: "test", path: annotationPath(annotation.ledger), value: found?.ledgerText ?? null },
    ...(replicas === undefined ? [] : [{ op: "test" as const, path: "/spec/replicas", value: replicas }]),
  ];
}

function settingsPatch({ settings }: Extract<Effect, { kind: "WriteLedger" }>, now: Observation): JsonPatchOperation[] {
  if (!settings) return [];
  const annotations = {
    [annotation.settings]: JSON.stringify(settings.record),
    ...(settings.specHash !== undefined && {
      [annotation.specHash]: settings.specHash,
      // A new entry can take a map away from a pattern that has a MapStore.
      [annotation.mapStores]: JSON.stringify(mapStoresFromSpec(now.cluster.spec)),
    }),
  };
  return Object.entries(annotations).map(([name, value]) => ({ op: "add", path: annotationPath(name), value }));
}

function replaceLedger(ledger: Ledger): JsonPatchOperation {
  return { op: "add", path: annotationPath(annotation.ledger), value: writeLedger(ledger) };
}

/**
 * Requests strict field validation when `spec.podTemplate` is set, so that a typo in it is not silently dropped.
 * Clusters without that field are not validated strictly, because they may have been running for a long time with a
 * typo in `affinity`.
 */
function templateWriteOptions({ cluster }: Observation) {
  return { fieldManager, ...(cluster.spec.podTemplate && { fieldValidation: "Strict" as const }) };
}

/**
 * `kubectl delete -f` and `helm uninstall` delete the members' ServiceAccount together with the JetCluster. Kubernetes
 * rejects new pods that refer to it, so the last save falls back to the namespace's default ServiceAccount.
 */
async function withoutMissingServiceAccount(job: V1Job, { client, signal }: ExecutionContext): Promise<V1Job> {
  if (!job.spec?.template.spec) return job;
  const { serviceAccountName: name, ...spec } = job.spec.template.spec;
  if (name === undefined) return job;
  const ref = { resource: resources.serviceAccounts, namespace: job.metadata?.namespace ?? "", name };
  if (await getUncached(client, ref, signal)) return job;
  return { ...job, spec: { ...job.spec, template: { ...job.spec.template, spec } } };
}
