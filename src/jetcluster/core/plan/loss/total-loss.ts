import { keepsStateWhenStopped } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import {
  type ClusterIdentity,
  recordClusterIdentity,
  recordLossAcknowledged,
  recordTotalLoss,
} from "../../ledger/transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { nameAndId } from "../../model/jobs/jobs.ts";
import { hasLoss } from "../../model/loss/losses.ts";
import { partitionGroupIndexes } from "../../model/membership/partition-groups.ts";
import { memberIp, undividedView } from "../../model/membership/views.ts";
import { zoneGroupIndexes } from "../../model/membership/zones.ts";
import { observationTime } from "../../model/observation.ts";
import { lossAcknowledgement } from "../../model/spec/acceptance.ts";
import { isStopRequested, needsFullRestart } from "../../model/spec/spec-diff.ts";
import { stopPolicy } from "../../model/spec/stop-policy.ts";
import { firstBlocker, jobsKnown } from "../checks/gates.ts";
import { planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { consumeEarlierAcceptance } from "./partial-loss.ts";

/**
 * Records the identity of the cluster and detects a total loss. The caller has checked that the cluster is settled and
 * safe.
 * The state is lost if no member of the last complete view is left, the cluster ID has changed, and the operator did
 * not stop the cluster in between. The new cluster then has the same name but none of the jobs' state. New members
 * alone prove nothing, because they may have been replaced one at a time while the operator was not watching.
 */
export function detectTotalLoss(context: LedgerContext): Step | undefined {
  const { ledger } = context;
  const acknowledgment = acknowledgeLoss(context);
  if (acknowledgment) return acknowledgment;
  const now = currentIdentity(context);
  const { clusterId } = now;
  const sameMembers = now.members.join() === [...(ledger.members ?? [])].sort().join();
  const sameGroups = now.groups === undefined || now.groups.join() === ledger.groups?.join();
  if (sameMembers && sameGroups && (clusterId === undefined || clusterId === ledger.clusterId)) return undefined;
  const survivors = now.members.some((uuid) => ledger.members?.includes(uuid));
  // The missing members identify the jobs that their loss suspended (src/jetcluster/core/plan/jobs/job-records.ts), so read the jobs
  // first.
  if (survivors && !context.jobs?.known && stopPolicy(context).waitsForJobFacts) return undefined;
  // If the cluster ID was never read, its jobs were never read either, so nothing is known to be lost. If the ledger
  // was lost, the members are unknown, but the status has kept the ID.
  if (survivors || ledger.clusterId === undefined) return recordIdentity(context, now);
  const blocker = firstBlocker(context, [jobsKnown]);
  if (blocker) return waitOrBlocked(blocker);
  if (clusterId !== undefined && clusterId === ledger.clusterId) return recordIdentity(context, now);
  const loss = { ...now, jobs: lastReportedJobs(context) };
  const next = {
    ...recordTotalLoss(ledger, loss, observationTime(context)),
    ...consumeEarlierAcceptance(context),
  };
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: next },
    "all members were replaced: the jobs' state is lost",
  );
}

/**
 * Records the user's acknowledgment of a total loss. This does not need a complete view, because whatever would
 * complete the cluster, such as a corrected spec, may be waiting for the acknowledgment. A stop that discards all state
 * needs lose-data for itself, and that acknowledges the loss too.
 */
export function acknowledgeLoss(context: LedgerContext): Step | undefined {
  const isForStop = isStopRequested(context) && !keepsStateWhenStopped(context);
  const acknowledged = lossAcknowledgement(context, isForStop);
  if (!hasLoss(context, "Total") || acknowledged === undefined) return undefined;
  const next = recordLossAcknowledged(context.ledger, acknowledged);
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "the loss of state is confirmed");
}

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

function recordIdentity(context: LedgerContext, now: ClusterIdentity): Step {
  const next = recordClusterIdentity(context.ledger, now);
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "the members have changed");
}

/**
 * Returns the jobs that the status last reported, because the engine no longer knows them. If the loss happened while a
 * restore was resuming them, the status may have reported none.
 */
function lastReportedJobs({ cluster, ledger: { archive, lastOperation } }: LedgerContext): string[] {
  const reported = cluster.status?.jobs ?? [];
  const restored = lastOperation?.kind === "Start" ? (archive?.jobs ?? []) : [];
  return (reported.length > 0 ? reported : restored).map((job) => nameAndId({ id: job.id, name: job.name }));
}
