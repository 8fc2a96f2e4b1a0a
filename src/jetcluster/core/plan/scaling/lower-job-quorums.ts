import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import type { Millis } from "../../../../lib/millis.ts";
import { suspendedJobs } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import { noActionNeeded } from "../../messages/common-remedies.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { jobById, jobsNeedingMoreThanMajority, nameAndId, startingJobs } from "../../model/jobs/job-status-queries.ts";
import { observationTime } from "../../model/observation.ts";
import { runningEngine } from "../../model/observed-ledger.ts";
import { agentsSupportGroups } from "../../model/pods/member-agents.ts";
import { nextWindow } from "../../model/spec/maintenance-windows.ts";
import { healthy } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { snapshotsComplete } from "../checks/job-snapshots-complete.ts";
import { jobsKnown, jobsStarted } from "../checks/job-status-and-quorum.ts";
import { jobsToSuspend, restartsCleanly } from "../jobs/suspend-and-resume-for-operation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitFor, waitOrBlocked } from "../step/step.ts";

/**
 * Lowers the quorum of protected jobs that an earlier scale-down left too high, once `jobs.quorumRefresh` is Automatic.
 * The jobs restart from their snapshots, so the refresh waits for complete snapshots and for a maintenance window. A
 * job without snapshots would lose its state and is left alone.
 */
export function refreshQuorums(context: LedgerContext): Step | undefined {
  const step = listJobsForRefresh(context);
  return step && !nextWindow(context) ? step : undefined;
}

/** Lowers the quorum of the jobs that kept running during a scale-down. `refreshQuorums` handles any that are not ready. */
export function refreshQuorumsAfterScaleDown(context: LedgerContext): Step | undefined {
  const { ledger, replicas, cluster } = context;
  const refreshes = cluster.spec.jobs.quorumRefresh === "Automatic" && runningEngine(context).jobConfigUpdate;
  if (!refreshes || replicas >= (ledger.formedSize ?? 0) || ledger.changing?.loss !== undefined) return undefined;
  const starting = startingJobs(context);
  const isRestarting = jobsNeedingMoreThanMajority(context, replicas).some(
    (job) => !isListed(context, job.id) && (job.isRecovering || starting.includes(job)),
  );
  const blocker = firstBlocker(context, isRestarting ? [jobsStarted] : [jobsKnown]);
  return blocker ? waitOrBlocked(blocker) : (lowerWithoutRestart(context) ?? listJobsForRefresh(context));
}

/** The agent needs only a moment. A quorum that is still too high after this time is lowered by a suspension. */
const agentMillis: Millis = 5_000;

/** The caller has checked that the removed pods are gone, so that no other side of a split can reach the lower quorum. */
function lowerWithoutRestart(context: LedgerContext): Step | undefined {
  const { replicas: size, quorumsRequestedAt, now } = context;
  const jobs = jobsNeedingMoreThanMajority(context, size).filter(
    ({ id, status }) => status !== "SUSPENDED" && !isListed(context, id),
  );
  if (jobs.length === 0 || !agentsSupportGroups(context, [])) return undefined;
  const names = jobs.map(nameAndId).join(", ");
  if (quorumsRequestedAt === undefined)
    return planEffect(
      context,
      { kind: "LowerQuorums", size },
      `lowering the quorum of ${names} to ${majorityOf(size)}`,
    );
  if (Math.abs(now - quorumsRequestedAt) >= agentMillis) return undefined;
  return waitFor({
    check: "JobMoving",
    observed: `the quorum of ${names} is being lowered`,
    needed: `a quorum of ${majorityOf(size)}`,
    remedies: [noActionNeeded],
  });
}

function listJobsForRefresh(context: LedgerContext): Step | undefined {
  // Nothing waits for this refresh, so it does not justify a forceful suspension.
  const added = jobsToSuspend(context, context.replicas).filter(
    ({ id, refresh }) => refresh && !isListed(context, id) && restartsCleanly(jobById(context, id)),
  );
  if (added.length === 0 || firstBlocker(context, [healthy, snapshotsComplete])) return undefined;
  const suspended = [...suspendedJobs(context.ledger), ...added];
  const next = recordMembershipChange(context.ledger, { suspended }, observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "suspending jobs to lower their quorum");
}

function isListed({ ledger }: LedgerContext, id: string): boolean {
  return suspendedJobs(ledger).some((job) => job.id === id);
}
