import { hash } from "node:crypto";
import type { V1Service, V1StatefulSet } from "@kubernetes/client-node";
import { childNames, fieldManager } from "../../../api/jetcluster/names.ts";
import { type Applier, createApplier } from "../../../kube/client/apply.ts";
import type { KubeClient, ObjectRef } from "../../../kube/client/client.ts";
import { ConflictError } from "../../../kube/errors.ts";
import { type KubeObject, resources } from "../../../kube/objects.ts";
import { absentChildren, type Child, nonDisruptiveChildren, templateChildren } from "../../core/desired/children.ts";
import type { DesiredContext } from "../../core/desired/context.ts";
import { withLiveIpFamilies } from "../../core/desired/services.ts";
import { statefulSet } from "../../core/desired/stateful-set.ts";
import type { Observation } from "../../core/model/observation.ts";
import { belongsTo } from "../../core/model/pods/ownership.ts";
import { surplusServices } from "../../core/model/pods/placement.ts";
import type { Caches } from "../caches.ts";
import { hashKey } from "../observe/observer.ts";
import type { WriteTracker } from "../rejected-writes.ts";
import { createInSyncCache, type InSyncCache } from "./in-sync-cache.ts";
import { getUncached, restoreManagedByLabel } from "./managed-by-label.ts";
import { writePodPlacements } from "./placement.ts";
import { ensurePvcs } from "./pvcs.ts";
import { desiredStatefulSet, detectStatefulSetDrift, serializeComparedFields } from "./stateful-set-drift.ts";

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
  const fit = createInSyncCache(caches);
  return {
    newStatefulSet: (context, replicas, ledger) => statefulSet(context, { replicas, ledger }),
    async writeTemplateChildren(context, signal) {
      for (const child of templateChildren(context))
        await ensureChild({ client, applier, caches, context, namesTaken: [], signal }, child);
    },
    async ensure(context, observation, writes, signal) {
      const work = { client, applier, caches, context, namesTaken: observation.namesTaken, signal };
      const results = await ensureDesiredChildren(work, observation, writes, fit);
      const surplus = surplusServices(observation).map(({ name }) => ({ resource: "services" as const, name }));
      for (const { resource, name } of [...absentChildren(context), ...surplus]) {
        const object = qualifiedChildName(resource, name);
        results.push((await writes.attempt({ object }, () => ensureAbsent(work, resource, name))) ?? {});
      }
      const placed = await writePodPlacements({ client, observation, signal }, writes);
      const claims = await ensurePvcs(client, context, observation, writes, signal);
      const attempt = () => revertManualChanges(client, caches, context, driftCache, signal);
      const reverted = await writes.attempt(
        { object: qualifiedChildName("statefulSets", context.cluster.metadata.name) },
        attempt,
      );
      const taken = await recheckNameConflicts(work, observation.namesTaken);
      return {
        written: [...results.flatMap((r) => r.written ?? []), ...placed, ...claims, ...(reverted?.written ?? [])],
        deleted: results.flatMap((r) => r.deleted ?? []),
        taken: [...results.flatMap((r) => r.taken ?? []), ...taken],
        reverted: reverted?.of ?? [],
      };
    },
  };
}

async function ensureDesiredChildren(
  work: EnsureContext,
  observation: Observation,
  writes: WriteTracker,
  fit: InSyncCache,
): Promise<ChildOutcome[]> {
  const { caches, context } = work;
  const { namespace, name } = context.cluster.metadata;
  // The configuration files are left unchanged while a new template is pending. If they are missing they are written
  // anyway, because no member could restart without them.
  const hasFiles = caches.configMaps.get(namespace, childNames(name).config) !== undefined;
  const live = hasFiles ? observation.statefulSet : undefined;
  const inSyncEntry = fit.of(context, live === undefined || live.templateHash === observation.templateHash);
  if (inSyncEntry.holds) return [];
  const results: ChildOutcome[] = [];
  // Apply the children sequentially, because their order matters (see src/jetcluster/core/desired/children.ts).
  for (const child of nonDisruptiveChildren(context, live, observation.templateHash)) {
    const object = qualifiedChildName(child.resource, child.object.metadata?.name ?? "");
    results.push((await writes.attempt({ object }, () => ensureChild(work, child))) ?? {});
  }
  const found = results.flatMap((outcome) => outcome.fit ?? []);
  if (found.length === results.length) inSyncEntry.keep(found);
  return results;
}

const qualifiedChildName = (resource: Child["resource"] | "statefulSets", name: string) =>
  `${resources[resource].kind}/${name}`;

/** Remembers StatefulSet comparisons, because rendering and comparing takes longer than the rest of a reconcile. */
export interface DriftCache {
  /** Maps each cached StatefulSet that needed no repair to the hash key of the spec that it was compared with. */
  readonly untouched: WeakMap<object, string>;
  /**
   * Maps each cached spec to a digest of the compared inputs when they had no drift. The digest stays valid across
   * status and ledger changes.
   */
  readonly fit: WeakMap<object, string>;
  /** The result of the last repair, by StatefulSet UID, if the API server or an admission webhook rewrote it. */
  readonly futile: Map<string, string>;
}

/** Far more than the number of StatefulSets that a webhook is likely to rewrite. */
const maxRewrittenEntries = 10_000;

export function newDriftCache(): DriftCache {
  return { untouched: new WeakMap(), fit: new WeakMap(), futile: new Map() };
}

/**
 * Reverts drift in the StatefulSet (see src/jetcluster/controller/apply/stateful-set-drift.ts). The planner's own writes use different
 * preconditions. A patch that an admission webhook rewrites, for example to change the image registry, is not retried,
 * because the result would always differ.
 */
export async function revertManualChanges(
  client: KubeClient,
  caches: Pick<Caches, "statefulSets">,
  context: DesiredContext,
  { untouched, fit, futile }: DriftCache,
  signal: AbortSignal,
): Promise<{ readonly written: readonly KubeObject[]; readonly of: readonly string[] }> {
  const { namespace, name } = context.cluster.metadata;
  const live = caches.statefulSets.get(namespace, name);
  const ours = live && belongsTo(context.cluster.metadata, live as object as KubeObject);
  const of = hashKey(context.cluster, context.engine);
  if (!live || !ours || live.metadata?.deletionTimestamp || untouched.get(live) === of) return { written: [], of: [] };
  const digest = hash("sha256", `${of} ${serializeComparedFields(live)}`, "base64");
  const desired = fit.get(context.cluster.spec) === digest ? undefined : desiredStatefulSet(context);
  const drift = desired && detectStatefulSetDrift(live, desired);
  if (!drift) fit.set(context.cluster.spec, digest);
  const liveUid = live.metadata?.uid ?? "";
  if (!drift || futile.get(liveUid) === `${of} ${serializeComparedFields(live)}`) {
    untouched.set(live, of);
    return { written: [], of: [] };
  }
  const ref = { resource: resources.statefulSets, namespace, name };
  const response = await client.jsonPatch<object>(ref, drift.operations, { fieldManager }, { signal });
  const written: V1StatefulSet = response;
  const remainingDrift = detectStatefulSetDrift(written, desired)?.of ?? [];
  futile.delete(liveUid);
  if (remainingDrift.length > 0) futile.set(liveUid, `${of} ${serializeComparedFields(written)}`);
  const [oldest] = futile.keys();
  if (futile.size > maxRewrittenEntries && oldest !== undefined) futile.delete(oldest);
  return { written: [response as KubeObject], of: drift.of.filter((part) => !remainingDrift.includes(part)) };
}

interface ChildOutcome {
  /** The live child, if it needed no write. */
  readonly fit?: KubeObject;
  readonly written?: KubeObject;
  readonly deleted?: KubeObject;
  readonly taken?: string;
}

interface EnsureContext {
  readonly client: KubeClient;
  readonly applier: Applier;
  readonly caches: Caches;
  readonly context: DesiredContext;
  /** Child names that were recently found in use by foreign objects, as `Kind/name`. */
  readonly namesTaken: readonly string[];
  readonly signal: AbortSignal;
}

async function ensureChild(work: EnsureContext, child: Child): Promise<ChildOutcome> {
  const { namespace } = work.context.cluster.metadata;
  const name = child.object.metadata?.name ?? "";
  const ref: ObjectRef = { resource: resources[child.resource], namespace, name };
  const cached = work.caches[child.resource].get(namespace, name) as KubeObject | undefined;
  const wasTaken = work.namesTaken.includes(`${ref.resource.kind}/${name}`);
  const found = cached ?? (wasTaken ? await getUncached(work.client, ref, work.signal) : undefined);
  const { written, live } = found ? { live: found } : await createOrGet(work, ref, child);
  if (!live) return written ? { written } : {};
  if (!isOwnedByCluster(live, work)) return { taken: `${ref.resource.kind}/${name}` };
  if (live.metadata.deletionTimestamp !== undefined) return {};
  const request = { ref, desired: adaptToLiveObject(child, live) as KubeObject, live, whole: child.ownedWhole };
  const changed = await work.applier.ensure(request, { signal: work.signal });
  return changed ? { written: changed } : { fit: live };
}

/**
 * Creates the child, or returns the live object if the name exists. An existing object that is not in the cache lacks
 * the operator's label, whoever owns it.
 */
async function createOrGet(
  { client, applier, signal }: EnsureContext,
  ref: ObjectRef,
  { object, ownedWhole }: Child,
): Promise<{ readonly written?: KubeObject | undefined; readonly live?: KubeObject }> {
  try {
    const request = { ref, desired: object as object as KubeObject, live: undefined, whole: ownedWhole };
    return { written: await applier.ensure(request, { signal }) };
  } catch (error) {
    const live = error instanceof ConflictError ? await getUncached(client, ref, signal) : undefined;
    if (!live) throw error;
    return { live };
  }
}

async function ensureAbsent(work: EnsureContext, resource: Child["resource"], name: string): Promise<ChildOutcome> {
  const { namespace } = work.context.cluster.metadata;
  const live = work.caches[resource].get(namespace, name) as KubeObject | undefined;
  if (!live || live.metadata.deletionTimestamp !== undefined || !isOwnedByCluster(live, work)) return {};
  const ref = { resource: resources[resource], namespace, name };
  await work.client.delete(ref, { uid: live.metadata.uid }, { signal: work.signal });
  return { deleted: live };
}

/**
 * Rechecks name conflicts for the objects that effects create. Such an effect is not retried while the conflict is
 * recorded. A foreign object without the operator's label is not cached, so only a direct read shows when the name is
 * free.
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
    if (live && !isOwnedByCluster(live, work)) taken.push(object);
    else if (live && ref.resource === resources.statefulSets)
      await restoreManagedByLabel(work.client, ref, live, work.signal);
  }
  return taken;
}

function isOwnedByCluster(object: KubeObject, { context }: EnsureContext): boolean {
  return belongsTo(context.cluster.metadata, object);
}

/**
 * Adapts the desired child to the existing object and adds its UID, so that the API server rejects the write (409) if
 * another object has taken the name by then.
 */
function adaptToLiveObject({ resource, object }: Child, live: object): object {
  const liveService: V1Service = live;
  const { metadata, ...rest } =
    resource === "services" ? withLiveIpFamilies(liveService.spec, object as V1Service) : object;
  return { ...rest, metadata: { ...metadata, uid: liveService.metadata?.uid } };
}
