import type { KubeObject } from "../resource-types.ts";

/** The cache for objects of one kind, such as an informer. */
export interface ExpectationCache {
  get(namespace: string | undefined, name: string): KubeObject | undefined;
  /** Returns the resourceVersion up to which the cache has seen all changes, or undefined before the first list. */
  reachedVersion(namespace: string | undefined): string | undefined;
}

/**
 * Tracks the latest writes for one reconciled object. No decision may be made from a cache that has not seen them
 * yet, because a stale cache could lead to a destructive step. Expectations are held in memory only, since the caches
 * start from a fresh list after a restart.
 */
export interface Expectations {
  /** Expects the cache to see this object, as the API server returned it from a write. */
  expect(written: KubeObject): void;
  /** Expects a deleted object, identified by its UID, to leave the cache or to appear as terminating. */
  expectGone(deleted: KubeObject): void;
  /** Returns true if the cache has seen every expected write or something newer. */
  satisfied(): boolean;
}

interface Expected {
  readonly object: KubeObject;
  readonly gone: boolean;
}

/** @param cacheFor returns the cache for an object's kind. API server responses include `apiVersion` and `kind`. */
export function createExpectations(cacheFor: (written: KubeObject) => ExpectationCache): Expectations {
  const pending = new Map<string, Expected>();
  const remember = ({ object, gone }: Expected) => {
    const { name, namespace, uid, resourceVersion } = object.metadata;
    // Keep only the fields that are compared later, because the object may be large.
    const identity = {
      ...(object.apiVersion !== undefined && { apiVersion: object.apiVersion }),
      ...(object.kind !== undefined && { kind: object.kind }),
      metadata: {
        name,
        ...(namespace !== undefined && { namespace }),
        ...(uid !== undefined && { uid }),
        ...(resourceVersion !== undefined && { resourceVersion }),
      },
    };
    pending.set(`${object.kind}/${namespace}/${name}`, { object: identity, gone });
  };
  return {
    expect: (written) => remember({ object: written, gone: false }),
    expectGone: (deleted) => remember({ object: deleted, gone: true }),
    satisfied() {
      for (const [what, { object, gone }] of pending) {
        const cache = cacheFor(object);
        if (gone ? hasSeenDeletion(cache, object) : hasSeenWrite(cache, object)) pending.delete(what);
      }
      return pending.size === 0;
    },
  };
}

function hasSeenWrite(cache: ExpectationCache, { metadata }: KubeObject): boolean {
  const cached = cache.get(metadata.namespace, metadata.name);
  if (isVersionAtLeast(cached?.metadata.resourceVersion, metadata.resourceVersion)) return true;
  // The cache may be past the write without holding the object, if another client has deleted it since.
  return isVersionAtLeast(cache.reachedVersion(metadata.namespace), metadata.resourceVersion);
}

function hasSeenDeletion(cache: ExpectationCache, { metadata }: KubeObject): boolean {
  const cached = cache.get(metadata.namespace, metadata.name);
  return cached?.metadata.uid !== metadata.uid || cached?.metadata.deletionTimestamp !== undefined;
}

/**
 * Compares two resourceVersions of one resource. They are increasing decimal numbers, which Kubernetes guarantees from
 * 1.35 and etcd has always provided. Any other values match only if they are equal.
 */
export function isVersionAtLeast(version: string | undefined, minimum: string | undefined): boolean {
  if (version === undefined || minimum === undefined) return false;
  if (version === minimum) return true;
  return decimal.test(version) && decimal.test(minimum) && BigInt(version) > BigInt(minimum);
}

const decimal = /^[1-9]\d*$/;
