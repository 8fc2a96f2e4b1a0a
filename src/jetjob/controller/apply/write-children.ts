/** Writes the ledger and the helpers of a JetJob. */

import type { V1ConfigMap } from "@kubernetes/client-node";
import { childNames, fieldManager } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { jobChildNames, jobLabel } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { helperPodContext } from "../../../jetcluster/core/desired/desired-state-inputs.ts";
import { halfRestoredMaps, ownStatefulSet } from "../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import type { JsonPatchOperation } from "../../../kube/client/client.ts";
import { AlreadyExistsError, ConflictError, NotFoundError } from "../../../kube/errors.ts";
import { type KubeObject, resources } from "../../../kube/resource-types.ts";
import { sameJson } from "../../../lib/same-json.ts";
import { getUncached } from "../../../runtime/ensure-child.ts";
import type { ReconcileLog } from "../../../runtime/reconcile-log.ts";
import { WriteRejectedError } from "../../../runtime/rejected-write-backoff.ts";
import { copyJob } from "../../core/desired/copy-job.ts";
import type { HelperContext, HelperRequest } from "../../core/desired/helper-inputs.ts";
import { jobChildMetadata } from "../../core/desired/helper-pod.ts";
import { importJob } from "../../core/desired/import-job.ts";
import { launcherConfigMap } from "../../core/desired/launcher-config-map.ts";
import { forceJob, prepareJob } from "../../core/desired/prepare-job.ts";
import { type JobLedger, ledgerKey } from "../../core/ledger/ledger.ts";
import type { JobControllerDependencies } from "../dependencies.ts";
import type { Observed } from "../observe/observer.ts";
import { isUnownedChild } from "../observe/read-children.ts";
import type { JobState } from "../per-job-state.ts";

export interface EffectContext extends Observed {
  readonly deps: JobControllerDependencies;
  readonly state: JobState;
  readonly signal: AbortSignal;
  readonly log: ReconcileLog;
}

/** @throws ConflictError or AlreadyExistsError if the ledger is no longer the one that was observed. */
export async function writeLedger(context: EffectContext, ledger: JobLedger): Promise<void> {
  const { deps, state, ledgerConfigMap, observation } = context;
  const { jetJob } = observation;
  const owned = jobChildMetadata(jetJob, jobChildNames(jetJob.metadata.name).ledger);
  const metadata = ledger.retainedIn === undefined ? owned : { ...owned, ownerReferences: [] };
  const desired = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { [ledgerKey]: JSON.stringify(ledger) } };
  const configMap = await putConfigMap(context, desired, ledgerConfigMap);
  state.written = { configMap, epoch: ledger.epoch, at: deps.clock.monotonic() };
}

/** Creates the ConfigMap, or changes the observed version. The API server rejects the patch for any other version. */
function putConfigMap({ deps, signal }: EffectContext, desired: V1ConfigMap, live: V1ConfigMap | undefined) {
  const { namespace, name = "", labels, ownerReferences } = desired.metadata ?? {};
  const ref = { resource: resources.configMaps, namespace, name };
  if (!live) return deps.client.create<V1ConfigMap>(ref, desired, { fieldManager }, { signal });
  const content = desired.data
    ? { path: "/data", value: desired.data }
    : { path: "/binaryData", value: desired.binaryData };
  const patch: JsonPatchOperation[] = [
    { op: "replace", path: "/metadata/resourceVersion", value: live.metadata?.resourceVersion },
    { op: "add", path: "/metadata/labels", value: { ...live.metadata?.labels, ...labels } },
    { op: "add", path: "/metadata/ownerReferences", value: ownerReferences },
    { op: "add", ...content },
  ];
  return deps.client.jsonPatch<V1ConfigMap>(ref, patch, { fieldManager }, { signal });
}

/** Makes the JetJob the ConfigMap's owner, so that Kubernetes deletes them together. */
export async function adoptConfigMap({ deps, observation: { jetJob }, signal }: EffectContext, name: string) {
  const ref = { resource: resources.configMaps, namespace: jetJob.metadata.namespace, name };
  const live = (await getUncached(deps.client, ref, signal)) as V1ConfigMap | undefined;
  if (!isUnownedChild(jetJob, live)) return;
  const patch: JsonPatchOperation[] = [
    { op: "replace", path: "/metadata/resourceVersion", value: live?.metadata?.resourceVersion },
    { op: "add", path: "/metadata/ownerReferences", value: jobChildMetadata(jetJob, name).ownerReferences },
  ];
  await deps.client.jsonPatch(ref, patch, { fieldManager }, { signal });
}

export async function createHelper(context: EffectContext, task: HelperRequest): Promise<void> {
  const { deps, jetCluster, observation, signal } = context;
  const { jetJob: job, cluster } = observation;
  if (!jetCluster || cluster?.version === undefined) throw new RangeError("a helper was planned without a cluster");
  const { clusterName } = cluster;
  const helper = { job, clusterName, cluster: helperPodContext(jetCluster, cluster.version, deps.settings) };
  if (task.task === "prepare" || task.task === "force") await ensureLauncher(context, helper);
  const body = buildHelper(context, helper, task);
  const ref = { resource: resources.jobs, namespace: job.metadata.namespace, name: body.metadata?.name ?? "" };
  try {
    await deps.client.create(ref, body, { fieldManager }, { signal });
  } catch (error) {
    if (!(error instanceof AlreadyExistsError)) throw error;
    // Usually the cache has not seen the Job yet. A Job without the JetJob's label would never appear in it.
    requireOwnChild(context, await getUncached(deps.client, ref, signal));
  }
}

function buildHelper({ deps }: EffectContext, helper: HelperContext, task: HelperRequest) {
  switch (task.task) {
    case "prepare":
      return prepareJob(helper, task);
    case "copy":
      return copyJob(helper, task);
    case "force":
      return forceJob(helper, task);
    case "import":
    case "load": {
      const { cluster: name } = task.imported.source;
      const { namespace } = helper.job.metadata;
      return importJob(helper, task, name === undefined ? undefined : readVolumeOwner(deps, namespace, name));
    }
  }
}

function readVolumeOwner({ caches }: JobControllerDependencies, namespace: string, name: string) {
  const cluster = caches.jetClusters.get(namespace, name);
  if (!cluster) return undefined;
  const statefulSet = ownStatefulSet(cluster, caches.statefulSets.get(namespace, childNames(name).statefulSet));
  return { cluster, halfRestored: halfRestoredMaps(statefulSet) };
}

/** The classes are written before each preparation, so that they are always those of the running operator. */
async function ensureLauncher(context: EffectContext, helper: HelperContext): Promise<void> {
  const desired = launcherConfigMap(helper);
  const { namespace, name = "" } = desired.metadata ?? {};
  const live = await getUncached(
    context.deps.client,
    { resource: resources.configMaps, namespace, name },
    context.signal,
  );
  requireOwnChild(context, live);
  const found = live as V1ConfigMap | undefined;
  const isOwned = sameJson(found?.metadata?.ownerReferences, desired.metadata?.ownerReferences);
  if (!isOwned || !sameJson(found?.binaryData, desired.binaryData)) await putConfigMap(context, desired, found);
}

function requireOwnChild({ observation }: EffectContext, live: KubeObject | undefined): void {
  if (!live || live.metadata.labels?.[jobLabel.job] === observation.jetJob.metadata.name) return;
  throw new WriteRejectedError(`the ${live.kind} ${live.metadata.name} exists and belongs to something else`);
}

/** The Job stays until its pod is gone, which tells the planner when another copy may begin. */
export async function deleteHelper({ deps, observation, signal }: EffectContext, name: string, uid: string) {
  const ref = { resource: resources.jobs, namespace: observation.jetJob.metadata.namespace, name };
  try {
    await deps.client.delete(ref, { uid, propagationPolicy: "Foreground" }, { signal });
  } catch (error) {
    if (!(error instanceof NotFoundError || error instanceof ConflictError)) throw error;
  }
}
