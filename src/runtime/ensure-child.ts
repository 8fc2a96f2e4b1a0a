/** Creates, updates and deletes one child of a reconciled object, without ever taking over a foreign object. */

import type { KubeClient, ObjectRef } from "../kube/client/client.ts";
import type { FullyOwnedPaths } from "../kube/client/compare-owned-fields.ts";
import type { Applier } from "../kube/client/server-side-apply.ts";
import { ConflictError, NotFoundError } from "../kube/errors.ts";
import type { KubeObject } from "../kube/resource-types.ts";

/** The reconciled object whose children are written. */
export interface ChildOwner {
  readonly client: KubeClient;
  readonly applier: Applier;
  readonly owns: (child: KubeObject) => boolean;
  /** Child names that were recently found in use by foreign objects, as `Kind/name`. */
  readonly nameConflicts: readonly string[];
  readonly signal: AbortSignal;
}

interface CachedChild {
  readonly ref: ObjectRef;
  /** The object of this name in the informer cache. */
  readonly cached: KubeObject | undefined;
}

interface DesiredChild extends CachedChild {
  readonly desired: KubeObject;
  /** The paths that the operator owns entirely. See `ownedFieldsDiffer`. */
  readonly ownedWhole: FullyOwnedPaths;
  /** Returns the desired object for an update, if that depends on the live object. */
  readonly adaptTo?: (live: KubeObject) => KubeObject;
}

/** At most one field is set. None is set for a child that is terminating or already absent. */
export interface ChildOutcome {
  /** The live child, if it needed no write. */
  readonly inSync?: KubeObject;
  readonly written?: KubeObject;
  readonly deleted?: KubeObject;
  /** The child's `Kind/name`, if a foreign object has that name. */
  readonly nameConflict?: string;
}

/** Creates or updates the child. It writes nothing if the child is in sync. */
export async function ensureChild(owner: ChildOwner, child: DesiredChild): Promise<ChildOutcome> {
  const { client, applier, signal } = owner;
  const { ref } = child;
  const qualifiedName = `${ref.resource.kind}/${ref.name}`;
  const hadConflict = owner.nameConflicts.includes(qualifiedName);
  const found = child.cached ?? (hadConflict ? await getUncached(client, ref, signal) : undefined);
  const { written, live } = found ? { live: found } : await createOrGet(owner, child);
  if (!live) return written ? { written } : {};
  if (!owner.owns(live)) return { nameConflict: qualifiedName };
  if (live.metadata.deletionTimestamp !== undefined) return {};
  const desired = withUid(child.adaptTo?.(live) ?? child.desired, live);
  const changed = await applier.ensure({ ref, desired, live, whole: child.ownedWhole }, { signal });
  return changed ? { written: changed } : { inSync: live };
}

/** Deletes the child if it exists and belongs to the owner. */
export async function ensureAbsent(owner: ChildOwner, { ref, cached }: CachedChild): Promise<ChildOutcome> {
  if (!cached || cached.metadata.deletionTimestamp !== undefined || !owner.owns(cached)) return {};
  await owner.client.delete(ref, { uid: cached.metadata.uid }, { signal: owner.signal });
  return { deleted: cached };
}

/**
 * Reads an object directly from the API server. The caches hold only objects with the operator's label.
 * @returns the object, with or without the label, or undefined if it does not exist.
 */
export async function getUncached(
  client: KubeClient,
  ref: ObjectRef,
  signal: AbortSignal,
): Promise<KubeObject | undefined> {
  try {
    return await client.get<KubeObject>(ref, { signal });
  } catch (error) {
    if (error instanceof NotFoundError) return undefined;
    throw error;
  }
}

/**
 * Creates the child, or returns the live object if the name exists. An existing object that is not in the cache lacks
 * the operator's label. It may belong to this operator or to another controller.
 */
async function createOrGet(
  { client, applier, signal }: ChildOwner,
  { ref, desired, ownedWhole }: DesiredChild,
): Promise<{ readonly written?: KubeObject | undefined; readonly live?: KubeObject }> {
  try {
    return { written: await applier.ensure({ ref, desired, live: undefined, whole: ownedWhole }, { signal }) };
  } catch (error) {
    const live = error instanceof ConflictError ? await getUncached(client, ref, signal) : undefined;
    if (!live) throw error;
    return { live };
  }
}

/** Adds the live UID, so that the API server rejects the write (409) if another object has taken the name by then. */
function withUid({ metadata, ...rest }: KubeObject, { metadata: { uid } }: KubeObject): KubeObject {
  return { ...rest, metadata: { ...metadata, ...(uid !== undefined && { uid }) } };
}
