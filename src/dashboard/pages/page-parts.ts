/** What the pages have in common. */

import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { operatorVersion } from "../../config/version.ts";
import { type KubeObject, resources } from "../../kube/resource-types.ts";
import type { KubeEvent } from "../../views/kubernetes-events.ts";
import type { Part, SessionMessage } from "../api-types.ts";
import type { Catalog } from "../sources/catalog.ts";
import type { LoadMonitors } from "../sources/load-monitors.ts";
import { type Api, type Watched, watchResource } from "../sources/watch-resource.ts";
import type { Pod } from "../views/cluster-view.ts";
import { involvedObject } from "../views/event-views.ts";
import type { ObjectName } from "../views/page-paths.ts";

export interface PageSources {
  readonly api: Api;
  readonly contextName: string;
  readonly catalog: Catalog;
  readonly loads: LoadMonitors;
}

/** One open stream of a page. */
export interface PageContext extends PageSources {
  notify(): void;
  readonly signal: AbortSignal;
}

export function sessionMessage({ contextName, catalog }: PageSources): SessionMessage {
  const { namespace, fallback } = catalog.current();
  return { type: "session", context: contextName, namespace, fallback, version: operatorVersion };
}

/** Creates a filter that passes a message only if it differs from the previous one of its type. */
export function createChangeFilter(): (message: { readonly type: string }) => boolean {
  const sent = new Map<string, string>();
  return (message) => {
    const json = JSON.stringify(message);
    const isNew = sent.get(message.type) !== json;
    sent.set(message.type, json);
    return isNew;
  };
}

/** Explains why the catalog lacks an object. */
export function missingObject(
  { catalog, api: { commands } }: PageSources,
  source: Part<null>,
  { kind, namespace, name }: ObjectName & { readonly kind: string },
): Part<never> {
  const shown = catalog.current().namespace;
  if (shown !== undefined && shown !== namespace) {
    return {
      state: "unavailable",
      message: `This dashboard shows only namespace ${shown}.`,
      remedy: `Start it for namespace ${namespace}.`,
      command: commands.plugin(`dashboard -n ${namespace}`),
    };
  }
  if (source.state === "disconnected") return { ...source, data: undefined };
  if (source.state !== "ready") return source;
  return {
    state: "unavailable",
    message: `There is no ${kind} ${name} in namespace ${namespace}.`,
    remedy: "It may have been deleted. This page shows it as soon as it exists.",
    command: commands.plugin(`status -n ${namespace}`),
  };
}

export function watchMemberPods({ api, notify, signal }: PageContext, { namespace, name }: ObjectName): Watched<Pod> {
  const labelSelector = `${label.cluster}=${name}`;
  return watchResource(api, { resource: resources.pods, namespace, labelSelector }, notify, signal);
}

export function watchStatefulSet({ api, notify, signal }: PageContext, { namespace, name }: ObjectName) {
  const request = { resource: resources.statefulSets, namespace, labelSelector: `${label.cluster}=${name}` };
  return watchResource<KubeObject>(api, request, notify, signal);
}

/** Watches the events whose `Kind/name` matches. The API server cannot select by pattern, so others are emptied. */
export function watchEvents({ api, notify, signal }: PageContext, namespace: string, pattern: RegExp) {
  const matches = (event: KubeEvent) => pattern.test(involvedObject(event));
  const drop = (event: KubeObject) => void (matches(event) || Object.assign(event, { message: "" }));
  const watched = watchResource<KubeEvent>(api, { resource: resources.events, namespace, drop }, notify, signal);
  return { state: () => watched.state, list: () => watched.objects.list().filter(matches) };
}
