import { countText } from "../evidence/amounts.ts";
import { jobById, nameAndId, strandedAt, stricterThan, unfinishedJobs } from "../evidence/jobs.ts";
import type { JobFacts, Observation } from "../evidence/observation.ts";
import { majorityOf, oddAtLeast } from "../evidence/quorum.ts";
import { type Ledger, type SuspendedJob, suspendedJobs } from "../ledger.ts";
import { changeMembers } from "../ledger-transitions.ts";
import { ledgerOf, planEffect, runningEngine, timeOf } from "./evidence.ts";
import { firstUnmet, type Gate, healthy, jobsKnown, quorumsKnownBut, quorumUnknown } from "./gates.ts";
import { holdForSnapshots } from "./snapshots.ts";
import { type Step, type Unmet, waitFor, waitOrBlocked } from "./step.ts";

/**
 * Jobs that a change of members suspends first and lets go on afterwards: all that keep state, where the user wants that
 * (`jobs.duringDisruption: Suspend`), those whose quorum is refreshed, which the engine does only while suspended, and
 * those without auto-scaling: when the master leaves, the engine would suspend them and not let them go on by itself.
 * A job that somebody else has suspended is never among them; those that are suspended for it already are.
 * @param target members after the change; undefined where the size stays, so that no quorum needs to be refreshed.
 */
export function jobsToSuspend(observation: Observation, target: number | undefined): SuspendedJob[] {
  const { jobs } = observation.cluster.spec;
  const ledger = ledgerOf(observation);
  const listed = ledger ? suspendedJobs(ledger) : [];
  const refreshable = jobs.quorumRefresh === "Automatic" && runningEngine(observation).jobConfigUpdate;
  const strict = refreshable && target !== undefined ? stricterThan(observation, target) : [];
  const refreshed = new Set(strict.map((job) => job.id));
  const others = unfinishedJobs(observation)
    .filter((job) => job.status === "RUNNING" && !listed.some(({ id }) => id === job.id))
    .filter((job) => {
      const asWished = jobs.duringDisruption === "Suspend" && job.keepsState !== false;
      return refreshed.has(job.id) || asWished || job.autoScaling === false;
    });
  return [
    ...listed.map(({ id, refresh }) => ({ id, refresh: refresh || refreshed.has(id) })),
    ...others.map(({ id }) => ({ id, refresh: refreshed.has(id) })),
  ];
}

/**
 * Jobs that could never start again with `target` members, unless their quorum is refreshed on the way.
 * @param listed the jobs that the operation suspends, where it has begun.
 */
export function jobsWouldStrand(
  observation: Observation,
  target: number,
  listed: readonly SuspendedJob[] = jobsToSuspend(observation, target),
): Unmet | undefined {
  const saved = new Set(listed.flatMap((job) => (job.refresh ? [job.id] : [])));
  const stranded = strandedAt(observation, target).filter((job) => !saved.has(job.id));
  if (stranded.length === 0) return firstUnmet(observation, [quorumsKnownBut([...saved])]);
  const canRefresh = runningEngine(observation).jobConfigUpdate;
  return {
    check: "JobsWouldStrand",
    observed: stranded
      .map((job) => `${nameAndId(job)} cannot restart with fewer than ${countText(job.quorum ?? 0, "member")}`)
      .join(", "),
    needed: `jobs that can restart with ${countText(target, "member")}`,
    remedy: `keep at least ${oddAtLeast(Math.max(...stranded.map((job) => job.quorum ?? 0)))} members, or cancel the jobs${
      canRefresh
        ? ", or set spec.jobs.quorumRefresh to Automatic while they run: the operator then adapts them to the new size"
        : ""
    }`,
  };
}

/**
 * Before a member goes, one job after the other: jobs that take their snapshots together can make the engine lose entries of them.
 * @returns undefined when every job that is to be suspended for it rests, or starts again, which the caller waits for
 */
export function suspendFirst(
  observation: Observation,
  ledger: Ledger,
  {
    jobs,
    size,
    accepted,
  }: { readonly jobs: SuspendedJob[]; readonly size: number; readonly accepted?: string | undefined },
): Step | undefined {
  if (jobs.length === 0) return undefined;
  const listed = suspendedJobs(ledger);
  if (jobs.every((job) => listed.some(({ id, refresh }) => id === job.id && refresh === job.refresh))) {
    return suspendListed(observation, ledger, size, { gates: [], isLeft: ({ status }) => status === "NOT_RUNNING" });
  }
  const next = changeMembers(ledger, { to: size, suspended: jobs }, timeOf(observation), accepted);
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "jobs are suspended before members leave");
}

/** @returns undefined when every job on the ledger's list is suspended, or ended, or is not waited for. */
export function suspendListed(
  observation: Observation,
  ledger: Ledger,
  size: number,
  { gates, isLeft = () => false }: { readonly gates: readonly Gate[]; readonly isLeft?: (job: JobFacts) => boolean },
): Step | undefined {
  const unmet = firstUnmet(observation, [...gates, jobsKnown]);
  if (unmet) return waitOrBlocked(unmet);
  const jobs = listed(observation, ledger).flatMap(({ facts }) => (facts && !isLeft(facts) ? [facts] : []));
  // A job that somebody has let go on may stand before the one that is being suspended.
  for (const job of [...jobs.filter(isBeingSuspended), ...jobs]) {
    const step = suspend(observation, ledger, job, size);
    if (step) return step;
  }
  return undefined;
}

/** @returns undefined for a job that is suspended, or that nothing is done to. */
function suspend(observation: Observation, ledger: Ledger, job: JobFacts, size: number): Step | undefined {
  if (isOnItsWay(job)) return waitFor(jobMoving(job, "SUSPENDED"));
  if (job.status !== "RUNNING") return undefined;
  const held = holdForSnapshots(observation, ledger, { size, snapshots: "OneByOne" });
  return held ?? planEffect(observation, { kind: "SuspendJob", job: job.id }, `suspending job ${nameAndId(job)}`);
}

/**
 * Protection off and on again: the engine then sets the job's quorum from the members that there are. One that somebody has
 * let go on in between runs unprotected because of us: it is suspended once more.
 * @returns undefined when quorums are as the size needs them
 */
export function refreshNext(observation: Observation, ledger: Ledger, size: number): Step | undefined {
  const unmet = firstUnmet(observation, [healthy, jobsKnown]);
  if (unmet) return waitOrBlocked(unmet);
  for (const { job, facts } of listed(observation, ledger)) {
    if (!job.refresh || !facts) continue;
    const isPending =
      facts.protected === false || (facts.status !== "NOT_RUNNING" && (facts.quorum ?? 0) > majorityOf(size));
    const suspension = isPending ? suspend(observation, ledger, facts, size) : undefined;
    if (suspension) return suspension;
    if (facts.status !== "SUSPENDED") continue;
    const unread = facts.protected !== false && facts.quorum === undefined;
    if (unread) return waitOrBlocked(quorumUnknown([facts]));
    const protection = facts.protected === false ? "On" : "Off";
    if (protection === "On" || (facts.quorum ?? 0) > majorityOf(size)) {
      return planEffect(
        observation,
        { kind: "SetJobProtection", job: job.id, protection },
        `refreshing the quorum of job ${nameAndId(facts)}: protection ${protection.toLowerCase()}`,
      );
    }
  }
  return undefined;
}

/**
 * Lets the jobs go on that the operator has suspended; the caller has seen one whole, safe view. A job that the engine has
 * suspended meanwhile, because its snapshot is damaged, is left as it is: it would be suspended again at once, for ever.
 * One that was let go on and does not get to RUNNING (a source that is away, a quorum) is not waited for: the operation
 * would stand in the way of whatever helps it. JobsHealthy names it.
 * @param isLeft a job that is being suspended and is not waited for: the caller keeps it in mind.
 */
export function resumeNext(
  observation: Observation,
  ledger: Ledger,
  isLeft: (job: JobFacts) => boolean = () => false,
): Step | undefined {
  const unmet = firstUnmet(observation, [jobsKnown]);
  if (unmet) return waitFor(unmet);
  const jobs = listed(observation, ledger).flatMap(({ facts }) => facts ?? []);
  const next = jobs.find((job) => job.status === "SUSPENDED" && !job.suspension);
  if (next) return planEffect(observation, { kind: "ResumeJob", job: next.id }, `resuming job ${nameAndId(next)}`);
  const moving = jobs.find((job) => isBeingSuspended(job) && !isLeft(job));
  return moving && waitFor(jobMoving(moving, "SUSPENDED"));
}

/** The last step of an operation that suspended jobs, where all members are one safe view; `end` is what comes after it. */
export function letJobsGoOn(observation: Observation, ledger: Ledger, end: () => Step): Step {
  const unmet = healthy(observation);
  if (unmet) return waitOrBlocked(unmet);
  return resumeNext(observation, ledger) ?? end();
}

function listed(observation: Observation, ledger: Ledger) {
  return suspendedJobs(ledger).map((job) => ({ job, facts: jobById(observation, job.id) }));
}

/** A resume sent now would be answered ok and lost (seen on real engines). */
function isBeingSuspended({ status }: JobFacts): boolean {
  return status === "COMPLETING" || status === "SUSPENDED_EXPORTING_SNAPSHOT";
}

/** A command sent to a job in one of these is answered ok and lost (seen on real engines). */
function isOnItsWay({ status }: JobFacts): boolean {
  return ["NOT_RUNNING", "STARTING", "COMPLETING", "SUSPENDED_EXPORTING_SNAPSHOT"].includes(status);
}

function jobMoving(job: JobFacts, to: string): Unmet {
  return {
    check: "JobMoving",
    observed: `job ${nameAndId(job)} is ${job.status}`,
    needed: `the job ${to}`,
    remedy: "wait: it takes as long as the job's snapshot; a job that failed or was cancelled meanwhile is left alone",
  };
}
