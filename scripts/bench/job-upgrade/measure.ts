/** Deploys a JetJob with one size of state, and measures its upgrades and the baseline in turn. */

import { isDeepStrictEqual } from "node:util";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { type JobBlockReason, jobBlockReasons } from "../../../src/api/reasons/job-reasons.ts";
import { PermanentFailure } from "../../../test/cluster/run.ts";
import type { EngineClient } from "../../../test/e2e/support/clients/clients.ts";
import type { TestedJob } from "../../../test/e2e/support/jobs/jet-jobs.ts";
import { historyAfterProgress, readResults, versionedSpec } from "../../../test/e2e/support/jobs/versioned-job.ts";
import type { RunningOperator } from "../../../test/e2e/support/operator/running-operator.ts";
import { type EngineControl, poll } from "./engine-control.ts";
import { divideGap, type Interval, longestGap } from "./gaps.ts";
import { type Round, seconds } from "./report.ts";
import type { Workload } from "./settings.ts";

export interface MeasuredJob {
  readonly job: TestedJob;
  readonly workload: Workload;
  readonly engine: EngineControl;
  readonly reader: EngineClient;
  readonly operator: RunningOperator;
  readonly signal: AbortSignal;
}

interface StableRevision {
  readonly jobId: string;
  readonly snapshotBytes: number;
}

/** A check for lost snapshot entries needs about five snapshot intervals. */
const maxUncheckedMillis = 180_000;
/** A result is in its map at most this long after it was computed. */
const sinkMillis = 500;

const versionLabel = (revision: number) => `v${revision}`;

/**
 * Yields each round when it is complete. Every measurement begins soon after a snapshot, because a suspension would
 * have to wait for one that is in progress.
 * @throws Error if the JetJob is blocked, or if state or results were lost or repeated
 */
export async function* measureRounds(measured: MeasuredJob, rounds: number): AsyncGenerator<Round> {
  const { job, workload, engine, reader, signal } = measured;
  let { jobId } = await rollOut(measured, 1, undefined);
  const hasAllKeys = async () => (await reader.size(job.name)) >= workload.keys || undefined;
  await poll("the state to fill up", { everyMillis: 500, signal }, hasAllKeys);
  await engine.waitForSnapshot(jobId, Date.now(), signal);
  for (let round = 1; round <= rounds; round++) {
    const baselineMillis = await measureBaseline(measured, round, jobId);
    console.error(`${job.name}, round ${round}: the baseline paused the output for ${seconds(baselineMillis)} s`);
    const { stable, gap, steps } = await measureUpgrade(measured, round + 1, jobId);
    const upgradeMillis = gap.to - gap.from;
    console.error(`${job.name}, round ${round}: the upgrade paused the output for ${seconds(upgradeMillis)} s`);
    jobId = stable.jobId;
    yield { snapshotBytes: stable.snapshotBytes, upgradeMillis, baselineMillis, steps };
  }
}

async function measureBaseline(measured: MeasuredJob, revision: number, jobId: string): Promise<number> {
  const { engine, signal } = measured;
  const requestedAt = Date.now();
  const suspendedAt = await engine.suspendAndResume(jobId, signal);
  await engine.waitForSnapshot(jobId, suspendedAt, signal);
  const gap = await verifiedGap(measured, revision, { requestedAt, suspendedAt });
  return gap.to - gap.from;
}

async function measureUpgrade(measured: MeasuredJob, revision: number, oldJobId: string) {
  const { engine, operator, signal } = measured;
  const finished = new AbortController();
  const requestedAt = Date.now();
  const [stable, suspendedAt] = await Promise.all([
    rollOut(measured, revision, oldJobId).finally(() => finished.abort()),
    // The rollout's own error is the more useful one, because it includes the JetJob's status.
    engine.waitForSuspension(oldJobId, AbortSignal.any([signal, finished.signal])).catch(() => undefined),
  ]);
  if (suspendedAt === undefined) throw new Error(`the suspension of job ${oldJobId} was not observed`);
  const log = await operator.log();
  const gap = await verifiedGap(measured, revision, { requestedAt, suspendedAt });
  return { stable, gap, steps: divideGap(gap, suspendedAt, log) };
}

/** Applies the revision, and waits until its job has completed a snapshot. */
async function rollOut(measured: MeasuredJob, revision: number, oldJobId: string | undefined): Promise<StableRevision> {
  const { job, workload, signal } = measured;
  const { snapshotIntervalSeconds, ...switches } = workload;
  const spec = versionedSpec(job.name, { version: versionLabel(revision), ...switches });
  await job.apply({ ...spec, config: { snapshotIntervalSeconds } });
  let lastCheck: string | undefined;
  const { status } = await job.waitFor(`revision ${revision} to be stable`, (now) => {
    if (signal.aborted) throw new PermanentFailure("stopped");
    requireProgress(now);
    const { phase, rollout, jobId, lastSnapshot, blockedBy } = now.status ?? {};
    const check = blockedBy?.[0]?.check;
    if (check !== undefined && check !== lastCheck) console.error(`  revision ${revision}: ${check}`);
    lastCheck = check;
    return phase === "Stable" && !rollout && jobId !== oldJobId && lastSnapshot !== undefined;
  });
  return { jobId: status?.jobId ?? "", snapshotBytes: status?.lastSnapshot?.bytes ?? Number.NaN };
}

/** @throws PermanentFailure with the blocker, if waiting will not help */
function requireProgress({ status }: JetJob): void {
  for (const { check, observed, remedy, since } of status?.blockedBy ?? []) {
    const isLongUnchecked = check === "SnapshotUnchecked" && Date.now() - Date.parse(since) > maxUncheckedMillis;
    if (isLongUnchecked || jobBlockReasons[check as JobBlockReason]?.resolution === "NeedsUser") {
      throw new PermanentFailure(`the benchmark stops, because the JetJob reports ${check}: ${observed}; ${remedy}`);
    }
  }
}

/**
 * Returns the longest gap from the request until every key has had a result again. That result shows whether the key's
 * state has survived.
 */
async function verifiedGap(
  measured: MeasuredJob,
  revision: number,
  { requestedAt, suspendedAt }: { readonly requestedAt: number; readonly suspendedAt: number },
): Promise<Interval> {
  const { job, workload, reader, signal } = measured;
  const gap = await poll("a result for every key", { everyMillis: 2_000, signal }, async () => {
    // A map is not read atomically, so the newest results could show gaps that the output does not have.
    const settledAt = Date.now() - sinkMillis;
    const times = (await readResults(reader, job.name)).map(({ writtenAt }) => writtenAt);
    const to = times.filter((time) => time > suspendedAt && time < settledAt)[workload.keys - 1];
    return to === undefined ? undefined : longestGap(times, { from: requestedAt, to });
  });
  const versions = Array.from({ length: revision }, (_, index) => versionLabel(index + 1));
  const expected = { versions, emptyStarts: 1, wrong: 0, missing: 0, repeated: 0 };
  const history = await historyAfterProgress(reader, job.name, versionLabel(revision));
  if (isDeepStrictEqual(history, expected)) return gap;
  throw new Error(`the results of ${job.name} are ${JSON.stringify(history)}; expected ${JSON.stringify(expected)}`);
}
