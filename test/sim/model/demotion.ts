/** Models the agent in src/agent, which moves a member's data and jobs to the others before the member shuts down. */

import type { Engine } from "./engine.ts";
import type { Member } from "./member.ts";
import { countDataMembers, currentMaster, isSafe, type Subcluster, stayingMemberUuids } from "./subcluster.ts";

const migrationMillis = 120_000;
const jobStartMillis = 10_000;
const earlyRestartMillis = 20_000;
const pollMillis = 700;

/** Handles SIGTERM. Whichever step fails, the member shuts down as one without the agent does. */
export function demoteAndShutDown(engine: Engine, member: Member): void {
  if (member.hasSigterm) return;
  member.hasSigterm = true;
  const shutDown = () => engine.shutDown(member);
  if (member.isUrgent || !canDemote(member)) {
    shutDown();
    return;
  }
  const step = stepsOf(engine, member, shutDown);
  const moveJobs = (subcluster: Subcluster) => {
    if (!restartJobsEarly(engine, member, subcluster)) return shutDown();
    step(earlyRestartMillis, (now) => haveJobsStarted(now) || !isGroupEmpty(now), shutDown);
  };
  const isReady = (subcluster: Subcluster) =>
    haveJobsStarted(subcluster) && (!member.restartsJobsEarly || isGroupEmpty(subcluster));
  giveUpData(engine, member, step, (subcluster) =>
    isReady(subcluster) ? moveJobs(subcluster) : step(jobStartMillis, isReady, moveJobs),
  );
}

const isLeaving = ({ signaledAt, hasSigterm }: Member) => signaledAt !== undefined || hasSigterm === true;

/** All members with a signal form one group. Returns whether the jobs restart without it. */
function restartJobsEarly(engine: Engine, member: Member, subcluster: Subcluster): boolean {
  if (member.jobsMovedAt !== undefined) return true;
  const group = subcluster.members.filter(isLeaving);
  for (const each of group) each.isInGroup ||= group.length > 1;
  const members = countDataMembers(subcluster);
  const isNeeded = subcluster.jobs.all().some(({ quorum }) => quorum <= members && quorum > members - group.length);
  const hasMaster = group.some((each) => each === currentMaster(subcluster));
  if (!member.restartsJobsEarly || hasMaster || !isGroupEmpty(subcluster)) return false;
  if (isNeeded && !engine.options.agent?.ignoresQuorum) return false;
  for (const each of group) each.jobsMovedAt = engine.timeline.now;
  if (engine.options.agent?.lowersQuorumsEarly) subcluster.jobs.lowerQuorums(members - group.length);
  subcluster.jobs.restartUnblocked();
  engine.startJobs(subcluster);
  return true;
}

function isGroupEmpty(subcluster: Subcluster): boolean {
  const isEmpty = ({ givesUpData, phase }: Member) => givesUpData === true && phase === "joined";
  return isSafe(subcluster) && subcluster.members.filter(isLeaving).every(isEmpty);
}

function haveJobsStarted(subcluster: Subcluster): boolean {
  const members = countDataMembers(subcluster);
  return !subcluster.jobs.all().some(({ status, quorum }) => status === "NOT_RUNNING" && quorum <= members);
}

/** A demotion with the engine's own tools, after which the member stays. */
export function demoteByHand(engine: Engine, member: Member): void {
  const step = stepsOf(engine, member, () => {});
  giveUpData(engine, member, step, (subcluster) => becomeLite(engine, member, subcluster));
}

function canDemote({ demotes, phase, subcluster, givesUpData }: Member): boolean {
  if (!demotes || phase !== "joined" || givesUpData || subcluster?.state !== "ACTIVE") return false;
  const hasActiveJob = subcluster.jobs.all().some(({ status }) => status !== "SUSPENDED");
  return stayingMemberUuids(subcluster).length > 2 && hasActiveJob;
}

type Next = (subcluster: Subcluster) => void;
type Step = (limitMillis: number, isDone: (subcluster: Subcluster) => boolean, next: Next) => void;

/** Returns a function that waits for a condition for as long as the member lives. */
function stepsOf({ timeline }: Engine, member: Member, onFailure: () => void): Step {
  const step: Step = (limitMillis, isDone, next) => {
    timeline.after(pollMillis, () => {
      const { subcluster, phase } = member;
      if (phase !== "joined" || !subcluster) return;
      if (limitMillis <= 0 || subcluster.state !== "ACTIVE" || stayingMemberUuids(subcluster).length === 0) onFailure();
      else if (isDone(subcluster)) next(subcluster);
      else step(limitMillis - pollMillis, isDone, next);
    });
  };
  return step;
}

function giveUpData(engine: Engine, member: Member, step: Step, next: Next): void {
  member.givesUpData = true;
  if (member.subcluster) engine.move(member.subcluster);
  step(migrationMillis, ({ table }) => !table.holds(member.uuid), next);
}

function becomeLite(engine: Engine, member: Member, subcluster: Subcluster): void {
  member.liteSince = engine.timeline.now;
  engine.publish(subcluster);
}
