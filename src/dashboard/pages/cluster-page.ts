import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { type KubeObject, resources } from "../../kube/resource-types.ts";
import type { ClusterMessage } from "../api-types.ts";
import { awaitCatalog, findClusterObjects } from "../sources/catalog.ts";
import { watchResource, withData } from "../sources/watch-resource.ts";
import { clusterView, type Pod } from "../views/cluster-view.ts";
import { clusterEventPattern, eventViews } from "../views/event-views.ts";
import type { ObjectName } from "../views/page-paths.ts";
import { createPresenter } from "../views/presenter.ts";
import {
  createChangeFilter,
  missingObject,
  type PageContext,
  sessionMessage,
  watchEvents,
  watchMemberPods,
} from "./page-parts.ts";

export function openClusterPage(context: PageContext, address: ObjectName): () => ClusterMessage[] {
  const pods = watchMemberPods(context, address);
  const { api, notify, signal } = context;
  const labelSelector = `${label.archiveOf}=${address.name}`;
  const archivePods = watchResource<Pod>(
    api,
    { resource: resources.pods, namespace: address.namespace, labelSelector },
    notify,
    signal,
  );
  const events = watchEvents(context, address.namespace, clusterEventPattern(address.name));
  const zoneOfNode = createZoneLookup(context);
  const isChanged = createChangeFilter();
  const parts = (): ClusterMessage[] => {
    const scope = context.catalog.current();
    const { cluster, jetJobs } = findClusterObjects(scope, address, pods.objects.list());
    const pending = awaitCatalog(scope);
    if (pending || !cluster) {
      const part = missingObject(context, pending ?? scope.clusters.state, { ...address, kind: "JetCluster" });
      return (["cluster", "pods", "events"] as const).map((type) => ({ type, part }));
    }
    const presenter = createPresenter({ cluster, jetJobs }, context.api.commands);
    const view = clusterView(
      { cluster, jetJobs, pods: pods.objects.list(), archivePods: archivePods.objects.list(), zoneOfNode },
      presenter,
    );
    return [
      { type: "cluster", part: withData(scope.clusters.state, view) },
      { type: "pods", part: pods.state },
      { type: "events", part: withData(events.state(), eventViews(events.list(), presenter)) },
    ];
  };
  return () => [sessionMessage(context), ...parts()].filter(isChanged);
}

/** Reads each node once. Many users may not read nodes, so a failure only leaves the zone unknown. */
function createZoneLookup({ api, notify, signal }: PageContext): (node: string) => string | undefined {
  const zones = new Map<string, string | undefined>();
  const read = async (name: string) => {
    const node = await api.client.get<KubeObject>({ resource: resources.nodes, name }, { signal });
    zones.set(name, node.metadata.labels?.[label.zone]);
    notify();
  };
  return (name) => {
    if (!zones.has(name)) {
      zones.set(name, undefined);
      read(name).catch(() => undefined);
    }
    return zones.get(name);
  };
}
