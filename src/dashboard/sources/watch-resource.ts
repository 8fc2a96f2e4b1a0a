import { createInformer, type InformerOptions } from "../../kube/cache/informer.ts";
import type { Lister, StoreChange } from "../../kube/cache/store.ts";
import type { KubeClient } from "../../kube/client/client.ts";
import type { PodLogs } from "../../kube/client/pod-logs.ts";
import { GoneError } from "../../kube/errors.ts";
import type { CommandFormatter } from "../../views/suggested-commands.ts";
import type { Part } from "../api-types.ts";
import { explainFailure } from "./explain-failure.ts";

/** The dashboard's access to the API server. */
export interface Api {
  readonly client: KubeClient;
  readonly logs: PodLogs;
  readonly commands: CommandFormatter;
}

export interface Watched<T> {
  /** The objects stay while the watch is disconnected. */
  readonly objects: Lister<T>;
  readonly state: Part<null>;
  /** False until the objects have been read once. */
  readonly hasListed: boolean;
}

export interface WatchRequest<T> extends Pick<InformerOptions<T>, "resource" | "labelSelector" | "drop"> {
  /** Undefined for all namespaces. */
  readonly namespace: string | undefined;
}

/** A connection that died silently is noticed only when the watch is reopened, and the user is waiting for that. */
const silenceMillis = 20_000;

/** Keeps a cache of a resource until the signal aborts, and calls `notify` when its objects or its state change. */
export function watchResource<T>(
  { client, commands }: Api,
  { namespace, ...request }: WatchRequest<T>,
  notify: (change?: StoreChange<T>) => void,
  signal: AbortSignal,
): Watched<T> {
  const { plural, group } = request.resource;
  const access = { verbs: ["list", "watch"], resource: group === "" ? plural : `${plural}.${group}`, namespace };
  const setState = (state: Part<null>) => {
    watched.state = state;
    notify();
  };
  const informer = createInformer<T>({
    ...{ ...request, client, silenceMillis, onChange: notify },
    namespaces: namespace === undefined ? undefined : [namespace],
    observer: {
      listed() {
        watched.hasListed = true;
      },
      watchStarted: () => setState({ state: "ready", data: null }),
      // An expired watch is routine, and a new list follows.
      failed: (_, error) => error instanceof GoneError || setState(explainFailure(error, access, commands)),
    },
  });
  const watched = { objects: informer, state: { state: "loading" } as Part<null>, hasListed: false };
  void informer.run(signal);
  return watched;
}

/** Returns why the objects are not known yet, or undefined if they are known or there is no point in waiting. */
export function awaitFirstList({ state, hasListed }: Watched<unknown>): Part<never> | undefined {
  if (state.state === "loading") return state;
  return state.state === "disconnected" && !hasListed ? { ...state, data: undefined } : undefined;
}

/** Gives a part the state of the source that its data was read from. */
export function withData<Data>(source: Part<unknown>, data: Data): Part<Data> {
  return source.state === "ready" || source.state === "disconnected" ? { ...source, data } : source;
}
