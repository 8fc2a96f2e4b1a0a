import { keepsStateWhenStopped } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { recordLossAcknowledged, recordTotalLoss } from "../../ledger/loss-transitions.ts";
import { type ClusterIdentity, recordClusterIdentity } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { jobById, nameAndId } from "../../model/jobs/job-status-queries.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { currentIdentity } from "../../model/membership/current-cluster-identity.ts";
import { observationTime } from "../../model/observation.ts";
import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import { lossAcknowledgement } from "../../model/spec/risk-acceptance-annotation.ts";
import { isStopRequested } from "../../model/spec/stop-or-restart-needed.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown } from "../checks/job-status-and-quorum.ts";
import { noTotalLoss } from "../checks/unacknowledged-data-loss.ts";
import { acceptanceUsedByEviction } from "../lifecycle/end-eviction-acceptance.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { consumeEarlierAcceptance } from "./detect-partial-loss.ts";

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
  // The missing members identify the jobs that their loss suspended
  // (src/jetcluster/core/plan/jobs/sync-ledger-job-records.ts), so read the jobs first.
  if (survivors && !context.jobs?.known && stopPolicy(context).waitsForJobFacts) return undefined;
  // If the cluster ID was never read, its jobs were never read either, so nothing is known to be lost. If the ledger
  // was lost, the members are unknown, but the status has kept the ID.
  if (survivors || ledger.clusterId === undefined) return recordIdentity(context, now);
  const blocker = firstBlocker(context, [jobsKnown]);
  if (blocker) return waitOrBlocked(blocker);
  if (clusterId === ledger.clusterId) return recordIdentity(context, now);
  const loss = { ...now, jobs: lastReportedJobs(context) };
  // During a split, the operator may already have suspended jobs that were submitted to the new members.
  const waiting = ledger.jobs?.waiting.filter(({ id }) => jobById(context, id)) ?? [];
  const next = {
    ...recordTotalLoss(ledger, loss, observationTime(context)),
    ...(waiting.length > 0 && { jobs: { waiting, vanished: [] } }),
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
function acknowledgeLoss(context: LedgerContext): Step | undefined {
  const isForStop = isStopRequested(context) && !keepsStateWhenStopped(context);
  const acknowledged = lossAcknowledgement(context, isForStop);
  if (!hasLoss(context, "Total") || acknowledged === undefined) return undefined;
  const next = recordLossAcknowledged(context.ledger, acknowledged);
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "the loss of state is confirmed");
}

function recordIdentity(context: LedgerContext, now: ClusterIdentity): Step {
  const next = { ...recordClusterIdentity(context.ledger, now), ...acceptanceUsedByEviction(context, now.members) };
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

export function blockOnTotalLoss(context: LedgerContext): Step | undefined {
  const lost = firstBlocker(context, [noTotalLoss]);
  return lost && (acknowledgeLoss(context) ?? waitOrBlocked(lost));
}
