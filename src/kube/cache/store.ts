import { controllerOf, type KubeObject, keyOf, objectKey } from "../objects.ts";

/** A change to a store. After a relist, several intermediate changes may appear as one. */
export type StoreChange<T> =
  | { readonly type: "added"; readonly object: T; readonly previous?: undefined; readonly initial: boolean }
  | { readonly type: "updated"; readonly object: T; readonly previous: T; readonly initial: boolean }
  | { readonly type: "deleted"; readonly object?: undefined; readonly previous: T; readonly initial: boolean };

/** The read-only view of a store. The returned objects are shared and must never be mutated. */
export interface Lister<T> {
  get(namespace: string | undefined, name: string): T | undefined;
  /**
   * Returns the objects controlled by the owner with this UID. For a CronJob, this includes Jobs that a user created
   * from it.
   */
  ownedBy(uid: string): T[];
  list(namespace?: string): T[];
  readonly size: number;
  /**
   * An upper bound for the ordinals in object names. An ordinal is a suffix of a dash and one or two digits, as on a
   * StatefulSet's pods and PVCs.
   */
  readonly highestOrdinal?: number | undefined;
}

export interface Store<T> extends Lister<T> {
  /** @returns undefined if the store already has this version of the object. */
  put(object: KubeObject, initial?: boolean): StoreChange<T> | undefined;
  remove(object: KubeObject): StoreChange<T> | undefined;
  /**
   * Replaces the contents of `namespace`, or of all namespaces if it is undefined, and returns the resulting changes.
   */
  replace(objects: readonly KubeObject[], namespace?: string): StoreChange<T>[];
}

/**
 * Returns the owner to index an object by. In most kubectl versions, `kubectl create job --from=cronjob/NAME` sets the
 * CronJob as an owner but not as the controller.
 */
function indexedOwner(object: KubeObject) {
  return controllerOf(object) ?? object.metadata.ownerReferences?.find(({ kind }) => kind === "CronJob");
}

/** Creates a store that indexes objects by key and by controller. */
export function createStore<T = KubeObject>(): Store<T> {
  const objects = new Map<string, KubeObject>();
  const owned = new Map<string, Set<string>>();
  let highestOrdinal = -1;

  const index = (key: string, object: KubeObject) => {
    const owner = indexedOwner(object)?.uid;
    if (owner === undefined) return;
    const keys = owned.get(owner) ?? new Set();
    owned.set(owner, keys.add(key));
  };
  const unindex = (key: string, object: KubeObject) => {
    const owner = indexedOwner(object)?.uid;
    const keys = owner === undefined ? undefined : owned.get(owner);
    keys?.delete(key);
    if (owner !== undefined && keys?.size === 0) owned.delete(owner);
  };
  const put = (object: KubeObject, initial = false): StoreChange<T> | undefined => {
    const key = keyOf(object);
    const previous = objects.get(key);
    if (previous && sameVersion(previous, object)) return undefined;
    if (previous) {
      unindex(key, previous);
      shareSpec(previous, object);
    } else highestOrdinal = Math.max(highestOrdinal, Number(/-(\d\d?)$/.exec(key)?.[1] ?? -1));
    objects.set(key, object);
    index(key, object);
    return previous
      ? { type: "updated", object: object as T, previous: previous as T, initial }
      : { type: "added", object: object as T, initial };
  };
  const removeKey = (key: string, initial = false): StoreChange<T> | undefined => {
    const previous = objects.get(key);
    if (!previous) return undefined;
    unindex(key, previous);
    objects.delete(key);
    return { type: "deleted", previous: previous as T, initial };
  };

  return {
    get: (namespace, name) => objects.get(objectKey(namespace, name)) as T | undefined,
    ownedBy: (uid) => [...(owned.get(uid) ?? [])].map((key) => objects.get(key) as T),
    list: (namespace) =>
      [...objects.values()].filter((o) => namespace === undefined || o.metadata.namespace === namespace) as T[],
    get size() {
      return objects.size;
    },
    get highestOrdinal() {
      return highestOrdinal;
    },
    put,
    remove: (object) => removeKey(keyOf(object)),
    replace(listed, namespace) {
      const listedKeys = new Set(listed.map(keyOf));
      const gone = [...objects].filter(
        ([key, object]) => !listedKeys.has(key) && (namespace === undefined || object.metadata.namespace === namespace),
      );
      const changes = [...gone.map(([key]) => removeKey(key, true)), ...listed.map((object) => put(object, true))];
      return changes.filter((change) => change !== undefined);
    },
  };
}

/**
 * Reuses the previous spec object if the generation is unchanged, by mutating `next`. Every status update delivers a
 * new object. Sharing the spec keeps caches that are keyed by it valid and stores it only once.
 */
function shareSpec(previous: KubeObject, next: KubeObject & { spec?: unknown }): void {
  // A pod is assigned its node without a new generation.
  if (next.kind === "Pod") return;
  const { uid, generation } = next.metadata;
  if (generation === undefined || generation !== previous.metadata.generation || uid !== previous.metadata.uid) return;
  const { spec } = previous as { spec?: unknown };
  if (spec !== undefined && next.spec !== undefined) next.spec = spec;
}

export function sameVersion(a: KubeObject, b: KubeObject): boolean {
  return (
    a.metadata.uid === b.metadata.uid &&
    a.metadata.resourceVersion !== undefined &&
    a.metadata.resourceVersion === b.metadata.resourceVersion
  );
}
