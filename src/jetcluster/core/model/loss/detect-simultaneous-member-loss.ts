/**
 * Detects that more members were lost at once than there are partition backups, so that part of the data may be gone.
 */

import { minMapBackupCount } from "../../../../api/jetcluster/maps/min-partition-backup-count.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import type { LedgerContext } from "../cluster-context.ts";
import { replicasInGroups } from "../membership/custom-partition-groups.ts";
import { effectiveBackupCount, formatFewBackups } from "../membership/effective-backup-count.ts";
import { memberIp, membersMissingFrom, undividedView } from "../membership/group-members-by-view.ts";
import { memberOfPod } from "../membership/member-of-pod.ts";
import { observationTime } from "../observation.ts";
import { currentSplitRecord } from "./current-split-record.ts";

/**
 * Returns the lowest number of partition backups that protects any data. `backupCount` applies to the state of jobs,
 * while user maps have their own configuration. A map without backups is counted as having one, because its user has
 * chosen to risk its entries.
 */
function lowestBackupCount({ cluster: { spec }, stateSize, ledger: { groups } }: LedgerContext): number {
  const hasMaps = stateSize?.known === true && stateSize.users;
  const observed = (stateSize?.known && stateSize.fewBackups?.map(({ backups }) => backups)) || [];
  const dataBackupCounts = [...(hasMaps ? [minMapBackupCount(spec)] : []), ...observed].map((count) =>
    Math.max(1, count),
  );
  return Math.min(effectiveBackupCount(spec, groups), ...dataBackupCounts);
}

/**
 * Returns how many copies of an entry may have been lost with these members of the last complete view. A partition
 * group that is lost entirely takes one copy. A member that the operator removes loses nothing. Its group is still
 * counted, because it is not known which of the missing members the operator removed, and other members of that group
 * may have been lost.
 */
export function copiesLostWith(gone: readonly string[], { members = [], groups, ...ledger }: Ledger): number {
  const lost = gone.length - gracefulLeaveCount(ledger);
  if (!groups) return lost;
  const lostGroups = gone.map((uuid) => groups[members.indexOf(uuid)] ?? -1);
  return Math.min(lost, replicasInGroups(lostGroups, groups));
}

/**
 * Detects that more members are missing from the view than there are partition backups, while some earlier members
 * survive. This is visible only while it lasts. Afterward it looks the same as members that were replaced one at a
 * time, which loses nothing.
 */
export function tooManyMissing(context: LedgerContext): string | undefined {
  const { ledger } = context;
  const { members = [], formedSize = 0, operation, changing } = ledger;
  const view = undividedView(context.views)?.members ?? [];
  const backupCount = lowestBackupCount(context);
  const allowed = backupCount + gracefulLeaveCount(ledger);
  // Until a start has finished, `formedSize` is the size at the preceding stop.
  const formed = operation?.kind === "Start" ? operation.to : formedSize;
  const size = Math.min(members.length, formed, (operation ?? changing)?.replicas ?? formed);
  const gone = membersMissingFrom(view, members);
  if (size - view.length <= allowed || gone.length === members.length) return undefined;
  if (copiesLostWith(gone, ledger) <= backupCount) return undefined;
  // A pod that is ready, but neither responds to the operator nor is seen by the other members, may be on another side
  // of a split.
  const seen = view.map(({ address }) => memberIp(address));
  const hasUnresponsivePod = context.pods.some(
    (pod) => pod.ready && !memberOfPod(context, pod)?.known && !seen.includes(pod.address ?? ""),
  );
  if (hasUnresponsivePod) return undefined;
  return `${size - view.length} of ${size} members were missing at once (seen ${observationTime(context)}), ${formatFewBackups(backupCount)}`;
}

/**
 * Returns how many missing members are excused, because the operator removes them and they hand over their data first. The
 * callers leave out the pods above the replicas, so a scale-down's group needs no allowance for its size.
 */
function gracefulLeaveCount({ changing, formedSize = 0 }: Pick<Ledger, "changing" | "formedSize">): number {
  if (!changing || changing.replicas > formedSize) return 0;
  return changing.replicas < formedSize || changing.rollout ? 1 : 0;
}

/**
 * Detects a member that restarted while the cluster was PASSIVE or FROZEN. A restarted container keeps its address, so
 * the engine admits it as the owner of its predecessor's partitions, and their data is lost. With three members that is
 * a third of all entries, whatever the backup count (observed on 5.7.0, test/integration/engine/passive-crash.test.ts).
 * To prevent this, a starting pod waits for the cluster to be ACTIVE
 * (src/jetcluster/core/desired/pod/member-start-script.ts). This check reports the case in which the starting pod got
 * no response from the members.
 */
export function restartedWhilePassive({ members, ledger: { members: before } }: LedgerContext): string | undefined {
  const fresh = members.flatMap((member) => {
    const closed = member.known && (member.clusterState === "PASSIVE" || member.clusterState === "FROZEN");
    const joined = closed && member.view.length > 1;
    if (!joined || !before || before.includes(member.uuid)) return [];
    // If all earlier members are still present, the new one has replaced none of them. It is a pod that was
    // unschedulable until the last moment.
    return before.every((uuid) => member.view.some((seen) => seen.uuid === uuid)) ? [] : [member.pod];
  });
  if (fresh.length === 0) return undefined;
  return `${fresh.join(", ")} restarted while the cluster was PASSIVE, and the engine then drops what such a member held`;
}

/**
 * Pods that restart within this interval may come back before they are observed missing. Pods that are evicted one at a
 * time start further apart.
 */
const simultaneousStartMillis: Millis = 15_000;

/**
 * Detects that more members than there are partition backups are new since the last complete view and started together.
 * An unschedulable pod counts as started. Their predecessors are gone, and so is any data that only they held.
 */
function replacedAtOnce(context: LedgerContext): string | undefined {
  const { ledger } = context;
  const { members = [], changing, formedSize = 0 } = ledger;
  const backupCount = lowestBackupCount(context);
  const allowed = backupCount + gracefulLeaveCount(ledger);
  const view = undividedView(context.views)?.members ?? [];
  const gone = membersMissingFrom(view, members);
  if (copiesLostWith(gone, ledger) <= backupCount || gone.length === members.length) return undefined;
  const known = view.map(({ uuid, address }) => ({ address: memberIp(address), isFresh: !members.includes(uuid) }));
  // A ready pod that is in no view may be on another side of a split. Pods that scaling adds or removes replace no member.
  const starts = context.pods
    .filter(({ ordinal }) => !changing || ordinal < Math.min(formedSize, changing.replicas))
    .filter(({ address, ready }) => known.find((member) => member.address === address)?.isFresh ?? !ready)
    .map(({ startedAt, createdAt }) => startedAt ?? createdAt);
  const together = Math.max(
    0,
    ...starts.map((from) => starts.filter((at) => at >= from && at - from < simultaneousStartMillis).length),
  );
  if (together <= allowed) return undefined;
  // A merge gives a member a new UUID without restarting it.
  const splitAt = Date.parse(currentSplitRecord(context).notice?.since ?? "");
  const fate = starts.every((at) => at < splitAt) ? "cut off" : "replaced";
  return (
    `${Math.min(together, gone.length)} of ${members.length} members were ${fate} ` +
    `at once (seen ${observationTime(context)}), ${formatFewBackups(backupCount)}`
  );
}

/**
 * Detects that more members than there are partition backups were missing together, now or since the last complete
 * view.
 */
export function lostAtOnce(context: LedgerContext): string | undefined {
  return tooManyMissing(context) ?? replacedAtOnce(context);
}
