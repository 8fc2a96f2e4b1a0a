/** Gates for resuming a job that was suspended without its user's request. */

import { majorityOf, roundUpToOdd } from "../../../../hazelcast/majority-arithmetic.ts";
import type { WaitingJob } from "../../ledger/job-record-schemas.ts";
import { accepting } from "../../messages/common-remedies.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { isAtRecordedSnapshot, wasSuspensionRequestedByStop } from "../../model/jobs/infer-suspension-cause.ts";
import { jobById } from "../../model/jobs/job-status-queries.ts";
import { isResumeLeftToJetJob, managingJetJob } from "../../model/jobs/managed-jobs.ts";
import { dataMemberCount, undividedView } from "../../model/membership/group-members-by-view.ts";
import type { Blocker } from "../step/step.ts";
import { healthy } from "./cluster-health.ts";
import { firstBlocker } from "./gates.ts";
import { jetJobsLoaded } from "./jet-jobs-and-lock.ts";
import { jobsKnown } from "./job-status-and-quorum.ts";

/** Returns the waiting jobs that are suspended now, except those that only their JetJobs may resume. */
export function suspendedWaitingJobs(context: LedgerContext): WaitingJob[] {
  return (context.ledger.jobs?.waiting ?? []).filter(
    ({ id }) => jobById(context, id)?.status === "SUSPENDED" && !isResumeLeftToJetJob(context, id),
  );
}

/** Returns what prevents the job from being resumed, or undefined if nothing does. */
export function resumeBlocker(context: LedgerContext, job: WaitingJob): Blocker | undefined {
  return (
    jobsNotOnHold(context) ??
    jetJobsLoaded(context) ??
    checkSuspensionCauseKnown(context, job) ??
    checkAutomaticResume(context) ??
    firstBlocker(context, [healthy, jobsKnown]) ??
    checkMajorityPresent(context, job) ??
    checkViewStable(context)
  );
}

export function jobsNotOnHold(context: ClusterContext): Blocker | undefined {
  if (!context.ledger?.jobsOnHold) return undefined;
  return {
    check: "ResumeManual",
    observed: "the cluster was restored with its jobs suspended",
    needed: "your decision when they may write to their sinks",
    remedies: [accepting(context, "resume-jobs", "to resume them")],
    note: "if the copy's original still runs, they repeat its output and abort its Kafka transactions, so stop it first",
  };
}

function checkSuspensionCauseKnown(context: ClusterContext, job: WaitingJob): Blocker | undefined {
  // The cause does not matter for a managed job, because its JetJob's spec decides whether it runs.
  if (wasSuspensionRequestedByStop(job) || managingJetJob(context, job.id)) return undefined;
  const facts = jobById(context, job.id);
  if (facts ? isAtRecordedSnapshot(facts, job) : job.snapshots.length > 0) return undefined;
  return {
    check: "SuspendedByWhom",
    observed:
      "the operator cannot tell whether a user suspended it, or the engine did when members were lost, disconnected or stopped",
    needed: "your decision",
    remedies: [
      { action: "resume or cancel it with the engine's own tools" },
      accepting(context, "acknowledge-loss", "to leave it suspended and clear this message"),
    ],
  };
}

function checkAutomaticResume({ cluster }: ClusterContext): Blocker | undefined {
  if (cluster.spec.jobs.resume === "Automatic") return undefined;
  return {
    check: "ResumeManual",
    observed: "spec.jobs.resume is Manual",
    needed: "your decision when it is to run again",
    remedies: [{ action: "resume it with the engine's own tools, or set spec.jobs.resume to Automatic" }],
  };
}

/**
 * Requires that a majority of the members is connected. A scale-down may have lowered `quorumBase` since the job was
 * suspended, so the size of the cluster in which the job was suspended counts too.
 */
function checkMajorityPresent(context: LedgerContext, job: WaitingJob): Blocker | undefined {
  const base = Math.max(context.ledger.quorumBase, job.size);
  const live = dataMemberCount(undividedView(context.views));
  if (live >= majorityOf(base)) return undefined;
  return {
    check: "TooFewMembers",
    observed: `it ran in a cluster of ${job.size}, and only ${live} ${live === 1 ? "member is" : "members are"} connected`,
    needed: `${majorityOf(base)} connected members, more than half of ${base}`,
    remedies: [
      {
        action: `set spec.replicas to at least ${roundUpToOdd(majorityOf(base))}, or resume it with the engine's own tools`,
      },
    ],
  };
}

function checkViewStable({ cluster, now, ledger }: LedgerContext): Blocker | undefined {
  const { settleSeconds } = cluster.spec.splitBrain;
  const since = ledger.jobs?.settled?.since;
  if (since !== undefined && now - Date.parse(since) >= settleSeconds * 1_000) return undefined;
  return {
    check: "ViewSettling",
    observed:
      since === undefined ? "all members have only just connected" : `all members have been connected since ${since}`,
    needed: `${settleSeconds} s without a change (spec.splitBrain.settleSeconds)`,
    remedies: [{ action: "wait: the job is resumed then" }],
  };
}
