/** Follows a JetJob's status until the submitted program is stable, or needs the user. */

import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { programOf } from "../../jetjob/core/model/program.ts";
import { sameJson } from "../../lib/same-json.ts";
import { findJetJobObstacles } from "../../views/jet-job-summaries.ts";
import { withConnectionFlags } from "../../views/suggested-commands.ts";
import type { Session } from "../api-server-session.ts";
import { createProgressPrinter } from "../backup/poll-and-print-progress.ts";
import { Refused } from "../errors.ts";
import { objectTitle } from "../fetch-clusters.ts";
import { formatObstacle } from "../format-obstacles.ts";
import { readJetJob } from "../jetjob/fetch-jet-jobs.ts";
import { durationText, type Terminal } from "../terminal-output-formatting.ts";
import { describeState } from "./summarize-rollout.ts";
import type { WrittenJob } from "./write-jet-job.ts";

const intervalMillis = 500;
/** A running operator reacts within a second, and a new leader takes over well within this time. */
const unseenMillis = 60_000;

/** A rollout has failed, and its obstacles are printed. */
export class RolloutFailed extends Refused {
  readonly job: JetJob;

  constructor(job: JetJob, failure: string) {
    super(`${objectTitle(job)} ${failure}`);
    this.job = job;
  }
}

/**
 * @returns the JetJob once it runs, has completed or is suspended as its spec asks
 * @throws Refused, after printing the obstacles
 */
export async function followRollout(
  session: Session,
  written: WrittenJob,
  terminal: Terminal,
  timeoutMillis: number,
): Promise<JetJob> {
  const show = createProgressPrinter(terminal);
  for (let waitedMillis = 0; ; waitedMillis += intervalMillis) {
    const job = await readJetJob(session, written.job.metadata.name);
    if (job.metadata.deletionTimestamp !== undefined || !sameJson(programOf(job.spec), programOf(written.job.spec))) {
      throw new Refused(`${objectTitle(job)} was changed or deleted before its rollout had a result`);
    }
    const isCurrent = describesWrite(job, written);
    if (isCurrent && hasSucceeded(job)) return job;
    const isLate = waitedMillis >= timeoutMillis || (!isCurrent && waitedMillis >= unseenMillis);
    const late = `has no result after ${durationText(waitedMillis)}; the rollout stays requested`;
    const failure = (isCurrent && describeFailure(job)) || (isLate && late);
    const state = describeState(written.job, job);
    if (failure) throw explainFailure(session, terminal, job, state ? `${failure}. ${state}` : failure);
    if (isCurrent) show(describeProgress(job));
    await session.pause(intervalMillis);
  }
}

/** A restart does not change the generation, so only a new revision shows that the operator has seen it. */
function describesWrite(job: JetJob, written: WrittenJob): boolean {
  if ((job.status?.observedGeneration ?? -1) < (written.job.metadata.generation ?? 0)) return false;
  return written.action !== "restarted" || newestRevision(job) > newestRevision(written.job);
}

export function newestRevision({ status = {} }: JetJob): number {
  return Math.max(
    ...[status.rollout, status.lastError, ...(status.revisions ?? [])].map((each) => each?.revision ?? 0),
  );
}

/** A JetJob is also at rest when its cluster was stopped before the rollout. It then has a blocker. */
export function hasSucceeded(job: JetJob): boolean {
  return findCondition(job, "Reconciling")?.reason === "UpToDate" && !job.status?.blockedBy?.length;
}

/** A stalled JetJob without a blocker is about to leave the failure of an earlier spec behind. */
export function describeFailure(job: JetJob): string | undefined {
  const { blockedBy: [blocker] = [], rollout, jobStatus, revision } = job.status ?? {};
  const needsUser = findCondition(job, "Stalled")?.status === "True" || (blocker?.check === "JobFailed" && !rollout);
  if (!blocker || !needsUser) return undefined;
  const cause = `did not become ready (${blocker.check})`;
  return jobStatus === "RUNNING" ? `${cause}; revision ${revision} is running` : cause;
}

function describeProgress({ status }: JetJob): string | undefined {
  const rollout = status?.rollout;
  const blocker = status?.blockedBy?.[0];
  const subject = rollout
    ? `${rollout.kind === "Rollback" ? "Rolling back to revision" : "Revision"} ${rollout.revision}`
    : "Waiting";
  const isOnlyWatched = blocker?.check === "Verifying" && status?.jobStatus === "RUNNING";
  const hint = isOnlyWatched ? ". Waiting to see whether it fails; it keeps running if you press Ctrl-C." : "";
  const seen = status?.blockedBy?.map(({ observed }) => observed).join("; ");
  return blocker && `${subject}: ${seen}${hint}`;
}

function explainFailure(session: Session, terminal: Terminal, job: JetJob, failure: string): Refused {
  for (const { since: _, ...obstacle } of findJetJobObstacles(job)) {
    terminal.printError(formatObstacle(terminal, job, withConnectionFlags(session, job, obstacle), 0));
  }
  return new RolloutFailed(job, failure);
}
