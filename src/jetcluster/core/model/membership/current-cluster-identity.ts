import type { ClusterIdentity } from "../../ledger/transitions.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { needsFullRestart } from "../spec/stop-or-restart-needed.ts";
import { partitionGroupIndexes } from "./custom-partition-groups.ts";
import { memberIp, undividedView } from "./group-members-by-view.ts";
import { zoneGroupIndexes } from "./group-members-by-zone.ts";

/**
 * Returns the identity of the cluster in this observation. The member list is empty unless the members form one view.
 */
export function currentIdentity(context: ClusterContext): ClusterIdentity {
  const { cluster, jobs } = context;
  const view = undividedView(context.views)?.members ?? [];
  const sorted = [...view].sort((a, b) => (a.uuid < b.uuid ? -1 : 1));
  const members = sorted.map(({ uuid }) => uuid);
  const hosts = sorted.map(({ address }) => memberIp(address));
  const wanted = partitionGroupIndexes(cluster.spec, hosts);
  const given = wanted && areGroupsInEffect(context, members, wanted) ? wanted : undefined;
  const groups = zoneGroupIndexes(context, hosts) ?? given;
  return { members, groups, clusterId: jobs?.known ? jobs.clusterId : undefined };
}

/**
 * Whether the configured partition groups are in effect. Members that have not restarted for a change yet do not know
 * the new groups. The recorded groups of the surviving members show whether the groups have changed.
 */
function areGroupsInEffect(context: ClusterContext, members: readonly string[], groups: readonly number[]): boolean {
  if (!needsFullRestart(context)) return true;
  const { members: known = [], groups: before = [] } = context.ledger ?? {};
  const groupChanges = members.map((uuid, index) => ({ before: before[known.indexOf(uuid)], now: groups[index] }));
  const staying = groupChanges.filter((group) => group.before !== undefined);
  return staying.length > 0 && staying.every((group) => group.before === group.now);
}
