import type { KubeClient } from "../client/client.ts";
import type { Clock } from "../clock.ts";
import { ForbiddenError } from "../errors.ts";
import type { KubeObject, Resource } from "../resource-types.ts";
import type { ExpectationCache } from "./expectations.ts";
import { type DropFields, type ReflectorObserver, type ReflectorSink, reflect } from "./reflector.ts";
import { createStore, type Lister, type StoreChange, sameVersion } from "./store.ts";

export interface InformerOptions<T> {
  readonly client: KubeClient;
  readonly resource: Resource;
  /** The namespaces to watch, with one watch each. When omitted, a single watch covers all namespaces. */
  readonly namespaces?: readonly string[] | undefined;
  readonly labelSelector?: string | undefined;
  /** If true, the informer counts as synced even if the operator is not permitted to read the resource anywhere. */
  readonly optional?: boolean | undefined;
  /** Removes unused fields from each object before it is cached. */
  readonly drop?: DropFields | undefined;
  /**
   * Called after the store has changed. An exception terminates the process, because a change must not be lost
   * silently.
   */
  readonly onChange?: ((change: StoreChange<T>) => void) | undefined;
  readonly observer?: ReflectorObserver | undefined;
  readonly clock?: Clock | undefined;
  /** A watch is reopened after this long without data. */
  readonly silenceMillis?: number | undefined;
}

/** A cache of one resource that stays in sync with the API server until its signal aborts. */
export interface Informer<T> extends Lister<T>, ExpectationCache {
  get(namespace: string | undefined, name: string): (T & KubeObject) | undefined;
  /** Runs until the signal aborts, and retries every failure. It can be started again afterward. */
  run(signal: AbortSignal): Promise<void>;
  /**
   * True once the initial list has arrived for every namespace that is not forbidden. Forbidden namespaces are retried
   * indefinitely. Deleting a namespace also deletes the operator's permissions in it, which must not block the other
   * namespaces. Use `reachedVersion` to check a single namespace.
   */
  readonly hasSynced: boolean;
  /**
   * Waits until `hasSynced` is true.
   * @throws the signal's reason.
   */
  synced(signal: AbortSignal): Promise<void>;
}

/** The scope key of the single watch across all namespaces. */
const allNamespacesScope = "";

/** @throws RangeError if the list of namespaces is empty. */
export function createInformer<T = KubeObject>(options: InformerOptions<T>): Informer<T> {
  if (options.namespaces?.length === 0) {
    throw new RangeError("namespaces: [] watches nothing; list at least one, or omit the option to watch all");
  }
  const scopes = options.namespaces ?? [allNamespacesScope];
  const store = createStore<T>();
  const reached = new Map<string, string>();
  const forbidden = new Set<string>();
  const waiting = new Set<() => void>();
  const hasSynced = () =>
    (options.optional || reached.size > 0) && scopes.every((scope) => reached.has(scope) || forbidden.has(scope));
  const wakeWhenSynced = () => {
    if (hasSynced()) for (const wake of waiting) wake();
  };
  const emitChange = (change: StoreChange<T> | undefined) => {
    if (change) notify(options.onChange, change);
  };
  const createSink = (scope: string): ReflectorSink => ({
    replace(objects, version) {
      const changes = store.replace(objects, scope === allNamespacesScope ? undefined : scope);
      reached.set(scope, version);
      for (const change of changes) emitChange(change);
      wakeWhenSynced();
    },
    known(object) {
      const stored = store.get(object.metadata.namespace, object.metadata.name) as KubeObject | undefined;
      return stored && sameVersion(stored, object) ? stored : undefined;
    },
    put: (object) => emitChange(store.put(object)),
    remove: (object) => emitChange(store.remove(object)),
    progressed: (version) => void reached.set(scope, version),
  });
  return {
    get: (namespace, name) => store.get(namespace, name) as (T & KubeObject) | undefined,
    ownedBy: (uid) => store.ownedBy(uid),
    byIndex: (index, value) => store.byIndex(index, value),
    list: (namespace) => store.list(namespace),
    get size() {
      return store.size;
    },
    reachedVersion: (namespace) =>
      reached.get(options.namespaces ? (namespace ?? allNamespacesScope) : allNamespacesScope),
    get hasSynced() {
      return hasSynced();
    },
    synced: (signal) => (hasSynced() ? Promise.resolve() : waitForWakeUp(waiting, signal)),
    async run(signal) {
      // Each run starts with a fresh list, and nothing counts as seen until that has arrived.
      reached.clear();
      forbidden.clear();
      const { client, resource, drop, labelSelector, clock, silenceMillis } = options;
      const observer: ReflectorObserver = {
        ...options.observer,
        failed(...args) {
          const [, error, , scope = allNamespacesScope] = args;
          if (error instanceof ForbiddenError) forbidden.add(scope);
          wakeWhenSynced();
          options.observer?.failed?.(...args);
        },
      };
      const common = { client, resource, drop, labelSelector, observer, clock, silenceMillis };
      await Promise.all(
        scopes.map((scope) => {
          const namespace = scope === allNamespacesScope ? undefined : scope;
          return reflect({ ...common, namespace, sink: createSink(scope) }, signal);
        }),
      );
    },
  };
}

function notify<T>(onChange: InformerOptions<T>["onChange"], change: StoreChange<T>): void {
  try {
    onChange?.(change);
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}

function waitForWakeUp(waiting: Set<() => void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) return reject(signal.reason);
    const abort = () => {
      waiting.delete(wake);
      reject(signal.reason);
    };
    const wake = () => {
      waiting.delete(wake);
      signal.removeEventListener("abort", abort);
      resolve();
    };
    waiting.add(wake);
    signal.addEventListener("abort", abort, { once: true });
  });
}
