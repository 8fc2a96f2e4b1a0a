/** The phase of a reconcile that writes the status and emits the events for its changes. */

import { newlyReportedLosses } from "../../../api/common/lost-records.ts";
import { jetClusterResource } from "../../../api/jetcluster/group-version-resource.ts";
import type { JetCluster, JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { statusFieldManager } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { sameJson } from "../../../lib/same-json.ts";
import { writeStatus } from "../../../runtime/status-writer.ts";
import { eventsForStatusChange } from "../../core/status/events-for-status-changes.ts";
import { beginWrites, type ReconcileContext, type ReconcilerDependencies } from "../reconcile-context.ts";

/** @returns the status that the API server has afterward. */
export async function publishStatus(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  status: JetClusterStatus,
): Promise<ReconcileContext["publishedStatus"]> {
  const { cluster } = reconcile.observation;
  if (sameJson(reconcile.publishedStatus, status)) return reconcile.publishedStatus;
  const written = await writeStatus(cluster, status, {
    client: deps.client,
    events: deps.events,
    published: reconcile.publishedStatus,
    resource: jetClusterResource,
    fieldManager: statusFieldManager,
    cache: reconcile.state.statusCache,
    writes: beginWrites(reconcile, "status"),
    signal: reconcile.signal,
  });
  if (!written) return reconcile.publishedStatus;
  reconcile.state.expectations.expect(written);
  for (const change of eventsForStatusChange(cluster.status, status))
    deps.events.record({ involved: cluster, ...change });
  recordJobLossEvents(deps, cluster, status);
  return written.status;
}

/**
 * Emits a Warning event when a snapshot becomes incomplete or a journal overflows. Such a loss outlasts its
 * condition, so the events must keep a record of it.
 */
function recordJobLossEvents({ events }: ReconcilerDependencies, cluster: JetCluster, status: JetClusterStatus): void {
  const findJobsHealthy = (of?: JetClusterStatus) => of?.conditions?.find(({ type }) => type === "JobsHealthy");
  const now = findJobsHealthy(status);
  for (const reason of newlyReportedLosses(findJobsHealthy(cluster.status)?.message, now?.message))
    events.record({ involved: cluster, type: "Warning", reason, message: now?.message ?? "" });
  if (now?.reason !== "SnapshotIncomplete" || findJobsHealthy(cluster.status)?.reason === now.reason) return;
  events.record({ involved: cluster, type: "Warning", reason: now.reason, message: now.message });
}
