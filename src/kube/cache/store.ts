import { controllerOf, type KubeObject, keyOf, objectKey } from "../resource-types.ts";

/** A change to a store. After a relist, several intermediate changes may appear as one. */
export type StoreChange<T> =
  | { readonly type: "added"; readonly object: T; readonly previous?: undefined; readonly initial: boolean }
  | { readonly type: "updated"; readonly object: T; readonly previous: T; readonly initial: boolean }
  | { readonly type: "deleted"; readonly object?: undefined; readonly previous: T; readonly initial: boolean };

/** Returns the value by which an object can be looked up, or undefined to leave it out of the index. */
export type IndexFunction = (object: KubeObject) => string | undefined;

/** The read-only view of a store. The returned objects are shared and must never be mutated. */
export interface Lister<T> {
  get(namespace: string | undefined, name: string): T | undefined;
  /** Returns the objects controlled by the owner with this UID. */
  ownedBy(uid: string): T[];
  /**
   * Returns the objects for which the index function returns this value. The first call builds the index, and the store
   * then maintains it, so controllers that share a store can each bring their own index. The function identifies the
   * index and must therefore be a constant.
   */
  byIndex(index: IndexFunction, value: string): (T & KubeObject)[];
  list(namespace?: string): T[];
  readonly size: number;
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

const byController: IndexFunction = (object) => controllerOf(object)?.uid;

/** The keys of the objects that have each value. Most values have only one, for which a set would be four times as large. */
type Index = Map<string, readonly string[]>;

function addToIndex(index: Index, value: string | undefined, key: string): void {
  if (value !== undefined) index.set(value, index.get(value)?.concat(key) ?? [key]);
}

function removeFromIndex(index: Index, value: string | undefined, key: string): void {
  if (value === undefined) return;
  const keys = index.get(value)?.filter((other) => other !== key) ?? [];
  if (keys.length === 0) index.delete(value);
  else index.set(value, keys);
}

/** Creates a store that indexes objects by key and by controller. */
export function createStore<T = KubeObject>(): Store<T> {
  const objects = new Map<string, KubeObject>();
  const indexes = new Map<IndexFunction, Index>([[byController, new Map()]]);

  const index = (key: string, object: KubeObject) => {
    for (const [indexFunction, each] of indexes) addToIndex(each, indexFunction(object), key);
  };
  const unindex = (key: string, object: KubeObject) => {
    for (const [indexFunction, each] of indexes) removeFromIndex(each, indexFunction(object), key);
  };
  const buildIndex = (indexFunction: IndexFunction) => {
    const built: Index = new Map();
    for (const [key, object] of objects) addToIndex(built, indexFunction(object), key);
    indexes.set(indexFunction, built);
    return built;
  };
  const byIndex = (indexFunction: IndexFunction, value: string) => {
    const keys = (indexes.get(indexFunction) ?? buildIndex(indexFunction)).get(value) ?? [];
    return keys.map((key) => objects.get(key) as T & KubeObject);
  };
  const put = (object: KubeObject, initial = false): StoreChange<T> | undefined => {
    const key = keyOf(object);
    const previous = objects.get(key);
    if (previous && sameVersion(previous, object)) return undefined;
    if (previous) {
      unindex(key, previous);
      shareSpec(previous, object);
    }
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
    ownedBy: (uid) => byIndex(byController, uid),
    byIndex,
    list: (namespace) =>
      [...objects.values()].filter((o) => namespace === undefined || o.metadata.namespace === namespace) as T[],
    get size() {
      return objects.size;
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
