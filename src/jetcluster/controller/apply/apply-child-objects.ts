/**
 * Creates, updates and deletes the children of a JetCluster, which are the Kubernetes objects that it owns, such as
 * Services, the ConfigMap and NetworkPolicies.
 */

import type { V1CronJob, V1Service, V1StatefulSet } from "@kubernetes/client-node";
import { childNames, fieldManager } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { createApplier } from "../../../kube/client/server-side-apply.ts";
import { type KubeObject, resources } from "../../../kube/resource-types.ts";
import {
  type ChildOutcome,
  type ChildOwner,
  ensureAbsent,
  ensureChild,
  getUncached,
} from "../../../runtime/ensure-child.ts";
import type { WriteTracker } from "../../../runtime/rejected-write-backoff.ts";
import type { DesiredContext } from "../../core/desired/desired-state-inputs.ts";
import {
  absentChildren,
  type Child,
  nonDisruptiveChildren,
  templateChildren,
} from "../../core/desired/list-child-objects.ts";
import { admitsClients, withLiveIpFamilies } from "../../core/desired/services.ts";
import { statefulSet } from "../../core/desired/stateful-set.ts";
import type { Observation } from "../../core/model/observation.ts";
import { belongsTo } from "../../core/model/pods/belongs-to-jetcluster.ts";
import { surplusServices } from "../../core/model/pods/pod-zone-and-public-address.ts";
import type { Caches } from "../informer-caches.ts";
import { createInSyncCache, type InSyncCache } from "./in-sync-children-cache.ts";
import { ensurePvcs } from "./reconcile-pvcs.ts";
import { replaceImportedCronJob } from "./replace-imported-cron-job.ts";
import { restoreManagedByLabel } from "./restore-managed-by-label.ts";
import { newDriftCache, revertManualChanges } from "./revert-stateful-set-drift.ts";
import { writePodPlacements } from "./write-pod-zone-and-address.ts";

/** What one reconcile did to the children that can be updated at any time. */
interface EnsureChildrenResult {
  readonly written: readonly KubeObject[];
  readonly deleted: readonly KubeObject[];
  /** Child names that are in use by foreign objects, as `Kind/name`. Those objects were not overwritten. */
  readonly taken: readonly string[];
  /** The parts of the StatefulSet whose manual changes were reverted. */
  readonly reverted: readonly string[];
}

export interface Children {
  /**
   * Creates, updates and deletes the children that can change without disrupting a member. It writes nothing in steady
   * state. If the API server rejects one child, the others are still reconciled.
   */
  ensure(
    context: DesiredContext,
    observation: Observation,
    writes: WriteTracker,
    signal: AbortSignal,
  ): Promise<EnsureChildrenResult>;
  /** Writes the configuration files of a new pod template. The WriteTemplate effect writes the template itself. */
  writeTemplateChildren(context: DesiredContext, signal: AbortSignal): Promise<void>;
  /** Builds the complete StatefulSet for a create request. */
  newStatefulSet(context: DesiredContext, replicas: number, ledger: string): V1StatefulSet;
}

export function createChildren(client: KubeClient, caches: Caches): Children {
  const applier = createApplier(client, fieldManager);
  const driftCache = newDriftCache();
  const inSyncCache = createInSyncCache(caches);
  const ensureContext = (context: DesiredContext, nameConflicts: readonly string[], signal: AbortSignal) => {
    const owns = (child: KubeObject) => belongsTo(context.cluster.metadata, child);
    return { client, applier, caches, context, owns, nameConflicts, signal };
  };
  return {
    newStatefulSet: (context, replicas, ledger) => statefulSet(context, { replicas, ledger }),
    async writeTemplateChildren(context, signal) {
      for (const child of templateChildren(context)) await applyChild(ensureContext(context, [], signal), child);
    },
    async ensure(context, observation, writes, signal) {
      const work = ensureContext(context, observation.nameConflicts, signal);
      const results = await ensureDesiredChildren(work, observation, writes, inSyncCache);
      const surplus = surplusServices(observation).map(({ name }) => ({ resource: "services" as const, name }));
      for (const { resource, name } of [...absentChildren(context), ...surplus]) {
        const object = qualifiedChildName(resource, name);
        results.push(
          (await writes.attempt({ object }, () => ensureAbsent(work, findChild(work, resource, name)))) ?? {},
        );
      }
      const placed = await writePodPlacements({ client, observation, signal }, writes);
      const claims = await ensurePvcs(client, context, observation, writes, signal);
      const attempt = () => revertManualChanges(client, caches, context, driftCache, signal);
      const reverted = await writes.attempt(
        { object: qualifiedChildName("statefulSets", context.cluster.metadata.name) },
        attempt,
      );
      const taken = await recheckNameConflicts(work, observation.nameConflicts);
      return {
        written: [...results.flatMap((r) => r.written ?? []), ...placed, ...claims, ...(reverted?.written ?? [])],
        deleted: results.flatMap((r) => r.deleted ?? []),
        taken: [...results.flatMap((r) => r.nameConflict ?? []), ...taken],
        reverted: reverted?.fields ?? [],
      };
    },
  };
}

async function ensureDesiredChildren(
  work: EnsureContext,
  observation: Observation,
  writes: WriteTracker,
  inSyncCache: InSyncCache,
): Promise<ChildOutcome[]> {
  const { caches, context } = work;
  const { namespace, name } = context.cluster.metadata;
  // The configuration files are left unchanged while the StatefulSet does not have the desired pod template yet. If
  // they are missing they are written anyway, because no member could restart without them.
  const hasFiles = caches.configMaps.get(namespace, childNames(name).config) !== undefined;
  const live = hasFiles ? observation.statefulSet : undefined;
  const inSyncEntry = inSyncCache.entryFor(
    context,
    live === undefined || live.templateHash === observation.templateHash,
  );
  if (inSyncEntry.isInSync) return [];
  const results: ChildOutcome[] = [];
  // Apply the children sequentially, because their order matters (see
  // src/jetcluster/core/desired/list-child-objects.ts).
  for (const child of nonDisruptiveChildren(context, live, observation.templateHash)) {
    const object = qualifiedChildName(child.resource, child.object.metadata?.name ?? "");
    results.push((await writes.attempt({ object }, () => applyChild(work, child))) ?? {});
  }
  const found = results.flatMap((outcome) => outcome.inSync ?? []);
  if (found.length === results.length) inSyncEntry.record(found);
  return results;
}

const qualifiedChildName = (resource: Child["resource"] | "statefulSets", name: string) =>
  `${resources[resource].kind}/${name}`;

interface EnsureContext extends ChildOwner {
  readonly caches: Caches;
  readonly context: DesiredContext;
}

function findChild({ caches, context }: EnsureContext, resource: Child["resource"], name: string) {
  const { namespace } = context.cluster.metadata;
  const ref = { resource: resources[resource], namespace, name };
  return { ref, cached: caches[resource].get(namespace, name) as KubeObject | undefined };
}

function applyChild(work: EnsureContext, { resource, object, ownedWhole }: Child): Promise<ChildOutcome> {
  const adaptService = (live: KubeObject) => {
    const service = withLiveIpFamilies((live as object as V1Service).spec, object as V1Service);
    return admitsClients(service) ? withVersionOf(live, service) : (service as object as KubeObject);
  };
  const found = findChild(work, resource, object.metadata?.name ?? "");
  const outcome = ensureChild(work, {
    ...found,
    desired: object as object as KubeObject,
    ownedWhole,
    ...(resource === "services" && { adaptTo: adaptService }),
    ...(resource === "cronJobs" && {
      adaptTo: (live: KubeObject) => withResumePrecondition(object as V1CronJob, live),
    }),
  });
  if (resource !== "cronJobs") return outcome;
  return outcome.catch(async (error) => ({
    written: await replaceImportedCronJob(work, object as V1CronJob, found.cached, error),
  }));
}

/** Pausing backups is always safe. */
export function withResumePrecondition(cronJob: V1CronJob, live: KubeObject): KubeObject {
  return cronJob.spec?.suspend ? (cronJob as object as KubeObject) : withVersionOf(live, cronJob);
}

/** A delayed request must not admit the clients or resume the backups that a later one has stopped. */
export function withVersionOf(
  { metadata: { resourceVersion } }: KubeObject,
  desired: V1CronJob | V1Service,
): KubeObject {
  return { ...desired, metadata: { ...desired.metadata, resourceVersion } } as object as KubeObject;
}

/**
 * Checks whether objects of another owner still have the name of the StatefulSet or the archive Job. The effect that
 * creates either one is not retried while its name conflict is recorded. An object without the operator's label is not
 * cached, so only a direct read shows when the name is free.
 */
async function recheckNameConflicts(work: EnsureContext, known: readonly string[]): Promise<string[]> {
  const { namespace, name } = work.context.cluster.metadata;
  const taken: string[] = [];
  for (const ref of [
    { resource: resources.statefulSets, namespace, name },
    { resource: resources.jobs, namespace, name: childNames(name).archiveJob },
  ]) {
    const object = `${ref.resource.kind}/${ref.name}`;
    const live = known.includes(object) ? await getUncached(work.client, ref, work.signal) : undefined;
    if (live && !work.owns(live)) taken.push(object);
    else if (live && ref.resource === resources.statefulSets)
      await restoreManagedByLabel(work.client, ref, live, work.signal);
  }
  return taken;
}
