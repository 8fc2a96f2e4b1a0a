import { objectKey } from "../../kube/resource-types.ts";
import { sameJson } from "../../lib/same-json.ts";
import type { OverviewMessage, OverviewRow } from "../api-types.ts";
import { awaitCatalog } from "../sources/catalog.ts";
import { clusterRow, jobRows } from "../views/overview-rows.ts";
import { type ClusterObjects, createPresenter } from "../views/presenter.ts";
import { createChangeFilter, type PageSources, sessionMessage } from "./page-parts.ts";

/** Rows by their path. */
type Rows = ReadonlyMap<string, OverviewRow>;

/** Returns a function that gives the current rows. It rebuilds only the rows of clusters whose objects have changed. */
export function createOverviewRows({ catalog, api }: PageSources): () => Rows {
  let built = new Map<string, ClusterObjects & { readonly rows: readonly OverviewRow[] }>();
  const build = (objects: ClusterObjects) => {
    const presenter = createPresenter(objects, api.commands);
    const own = objects.cluster ? [clusterRow(objects.cluster, presenter, objects.jetJobs)] : [];
    return { ...objects, rows: [...own, ...jobRows(objects, presenter)] };
  };
  return () => {
    const { clusters, jetJobs, verified } = catalog.current();
    const byKey = new Map(
      clusters.objects.list().map((each) => [objectKey(each.metadata.namespace, each.metadata.name), verified(each)]),
    );
    const jobsByKey = Map.groupBy(
      jetJobs.objects.list().map((each) => verified(each)),
      ({ metadata, spec }) => objectKey(metadata.namespace, spec.cluster),
    );
    const entries = [...new Set([...byKey.keys(), ...jobsByKey.keys()])].map((key) => {
      const objects = { cluster: byKey.get(key), jetJobs: jobsByKey.get(key) ?? [] };
      const previous = built.get(key);
      return [key, previous && areSameObjects(previous, objects) ? previous : build(objects)] as const;
    });
    built = new Map(entries);
    return new Map(entries.flatMap(([, { rows }]) => rows.map((row) => [row.path, row] as const)));
  };
}

/** A cache replaces an object when it changes, so comparing identities is enough. */
function areSameObjects(a: ClusterObjects, b: ClusterObjects): boolean {
  const hasSameJobs =
    a.jetJobs.length === b.jetJobs.length && a.jetJobs.every((job, index) => job === b.jetJobs[index]);
  return a.cluster === b.cluster && hasSameJobs;
}

export function openOverviewPage(sources: PageSources, currentRows: () => Rows): () => OverviewMessage[] {
  const isChanged = createChangeFilter();
  let sent: Rows | undefined;
  return () => {
    const scope = sources.catalog.current();
    const pending = awaitCatalog(scope);
    const states: OverviewMessage[] = [
      sessionMessage(sources),
      { type: "sources", clusters: pending ?? scope.clusters.state, jetJobs: scope.jetJobs.state },
    ];
    const previous = sent;
    const rows = pending ? sent : currentRows();
    sent = rows;
    return [...states.filter(isChanged), ...(rows ? rowMessages(previous, rows) : [])];
  };
}

function rowMessages(previous: Rows | undefined, rows: Rows): OverviewMessage[] {
  if (!previous) return [{ type: "snapshot", rows: [...rows.values()] }];
  const changed = [...rows.values()].filter((row) => !sameJson(previous.get(row.path), row));
  const removed = [...previous.keys()].filter((path) => !rows.has(path));
  return changed.length + removed.length > 0 ? [{ type: "delta", changed, removed }] : [];
}
