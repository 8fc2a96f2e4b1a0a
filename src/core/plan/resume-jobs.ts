import { acceptCommand } from "../evidence/accept.ts";
import { jobById, nameAndId } from "../evidence/jobs.ts";
import type { Observation } from "../evidence/observation.ts";
import { majorityOf, oddAtLeast } from "../evidence/quorum.ts";
import { isAskedByStop, standsOn } from "../evidence/suspension.ts";
import { membershipViews, undividedView } from "../evidence/views.ts";
import type { Ledger, WaitingJob } from "../ledger.ts";
import { planEffect } from "./evidence.ts";
import { firstUnmet, healthy, jobsKnown } from "./gates.ts";
import type { Step, Unmet } from "./step.ts";

/**
 * Resumes the next job that was suspended by a member loss, or by the operator on the minority side of a split. A job
 * is resumed only if the cluster has more than half of its former members, and never if the user suspended it.
 * @returns undefined while no job may be resumed. That blocks nothing else, and the status reports what is missing.
 */
export function resumeNextWaiting(observation: Observation, ledger: Ledger): Step | undefined {
  const next = ledger.jobs?.waiting.find(
    (job) => jobById(observation, job.id)?.status === "SUSPENDED" && !waitsFor(observation, ledger, job),
  );
  if (!next) return undefined;
  return planEffect(observation, { kind: "ResumeJob", job: next.id }, `resuming job ${nameAndId(next)}`);
}

/** Returns what prevents the job from being resumed, or undefined if nothing does. */
export function waitsFor(observation: Observation, ledger: Ledger, job: WaitingJob): Unmet | undefined {
  return (
    knownSuspender(observation, job) ??
    wanted(observation) ??
    firstUnmet(observation, [healthy, jobsKnown]) ??
    enoughMembers(observation, ledger, job) ??
    viewStands(observation, ledger)
  );
}

function knownSuspender(observation: Observation, job: WaitingJob): Unmet | undefined {
  if (isAskedByStop(job)) return undefined;
  const facts = jobById(observation, job.id);
  if (facts ? standsOn(facts, job) : job.snapshots.length > 0) return undefined;
  return {
    check: "SuspendedByWhom",
    observed:
      "the operator cannot tell whether a person suspended it, or the engine when members were lost, disconnected or stopped",
    needed: "your decision",
    remedy: `resume or cancel it with the engine's own tools; or, to leave it suspended and end this message: ${acceptCommand(observation, "acknowledge-loss")}`,
    accepts: ["acknowledge-loss"],
  };
}

function wanted({ cluster }: Observation): Unmet | undefined {
  if (cluster.spec.jobs.resume === "Automatic") return undefined;
  return {
    check: "ResumeManual",
    observed: "spec.jobs.resume is Manual",
    needed: "your decision when it is to run again",
    remedy: "resume it with the engine's own tools, or set spec.jobs.resume to Automatic",
  };
}

/**
 * A scale-down may have lowered `quorumBase` since, so the size of the cluster in which the job was suspended counts
 * too.
 */
function enoughMembers(observation: Observation, ledger: Ledger, job: WaitingJob): Unmet | undefined {
  const base = Math.max(ledger.quorumBase, job.size);
  const live = undividedView(membershipViews(observation))?.members.length ?? 0;
  if (live >= majorityOf(base)) return undefined;
  return {
    check: "TooFewMembers",
    observed: `it ran in a cluster of ${job.size}, and only ${live} ${live === 1 ? "member is" : "members are"} connected`,
    needed: `${majorityOf(base)} connected members, more than half of ${base}`,
    remedy: `set spec.replicas to at least ${oddAtLeast(majorityOf(base))}, or resume it with the engine's own tools`,
  };
}

function viewStands({ cluster, now }: Observation, ledger: Ledger): Unmet | undefined {
  const { settleSeconds } = cluster.spec.splitBrain;
  const since = ledger.jobs?.settled?.since;
  if (since !== undefined && now - Date.parse(since) >= settleSeconds * 1_000) return undefined;
  return {
    check: "ViewSettling",
    observed:
      since === undefined ? "all members have only just connected" : `all members have been connected since ${since}`,
    needed: `${settleSeconds} s without a change (spec.splitBrain.settleSeconds)`,
    remedy: "wait: the job is resumed then",
  };
}
