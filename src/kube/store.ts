import { controllerOf, type KubeObject, keyOf, objectKey } from "./objects.ts";

/** A change of a store. After a relist several changes in between may have become one. */
export type StoreChange<T> =
  | { readonly type: "added"; readonly object: T; readonly previous?: undefined; readonly initial: boolean }
  | { readonly type: "updated"; readonly object: T; readonly previous: T; readonly initial: boolean }
  | { readonly type: "deleted"; readonly object?: undefined; readonly previous: T; readonly initial: boolean };

/** What readers see. Objects are shared: never change them. */
export interface Lister<T> {
  get(namespace: string | undefined, name: string): T | undefined;
  /** Objects whose controller is the owner with this uid, and Jobs that a person has made from this CronJob. */
  ownedBy(uid: string): T[];
  list(namespace?: string): T[];
  readonly size: number;
  /** No name ends in a dash and a higher number of one or two digits, as those of a StatefulSet's pods and claims do. */
  readonly highestOrdinal?: number | undefined;
}

export interface Store<T> extends Lister<T> {
  /** @returns undefined when the store already has this very version. */
  put(object: KubeObject, initial?: boolean): StoreChange<T> | undefined;
  remove(object: KubeObject): StoreChange<T> | undefined;
  /** Takes a full list of `namespace` (all, when undefined) and says what it changes. */
  replace(objects: readonly KubeObject[], namespace?: string): StoreChange<T>[];
}

/** `kubectl create job --from=cronjob/NAME` of most versions names the CronJob as an owner that controls nothing. */
function makerOf(object: KubeObject) {
  return controllerOf(object) ?? object.metadata.ownerReferences?.find(({ kind }) => kind === "CronJob");
}

/** Objects by key and by controller. */
export function createStore<T = KubeObject>(): Store<T> {
  const objects = new Map<string, KubeObject>();
  const owned = new Map<string, Set<string>>();
  let highestOrdinal = -1;

  const index = (key: string, object: KubeObject) => {
    const owner = makerOf(object)?.uid;
    if (owner === undefined) return;
    const keys = owned.get(owner) ?? new Set();
    owned.set(owner, keys.add(key));
  };
  const unindex = (key: string, object: KubeObject) => {
    const owner = makerOf(object)?.uid;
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
      const there = new Set(listed.map(keyOf));
      const gone = [...objects].filter(
        ([key, object]) => !there.has(key) && (namespace === undefined || object.metadata.namespace === namespace),
      );
      const changes = [...gone.map(([key]) => removeKey(key, true)), ...listed.map((object) => put(object, true))];
      return changes.filter((change) => change !== undefined);
    },
  };
}

/**
 * An object comes anew with each change of its status. Where its generation says that the spec has not changed, it has the one before:
 * what readers remember by it stays true, and memory has it once. Changes the object given.
 */
function shareSpec(previous: KubeObject, next: KubeObject & { spec?: unknown }): void {
  // A pod is given its node without a new generation.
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
