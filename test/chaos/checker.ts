/**
 * Checks the history of a chaos run. This file is pure. Each episode is checked separately, so that a fault or a report
 * in one episode cannot excuse a loss in another.
 */

import { type Anomaly, formatAnomalies } from "../consistency/checker.ts";
import { accounts, type Total } from "../e2e/support/jobs/kafka.ts";
import type { Checkpoint, EngineSample, EpisodeRecord, History, View } from "./history.ts";

export type Property =
  /** Every result of every job arrived exactly once. */
  | "ExactlyOnce"
  /** No acknowledged insert, update, delete, offer or poll was undone. */
  | "WritesKept"
  /** No protected job ran on two sides of a split. */
  | "OneSide"
  /** Every action finished, and the cluster and its jobs became Ready without help. */
  | "Recovered"
  /** The status reported each loss that the faults made possible. */
  | "LossReported";

export interface Violation {
  readonly property: Property;
  readonly episode: number;
  readonly message: string;
}

type Finding = Omit<Violation, "episode">;

/** A finished episode, with the parts of the history that concern it. */
interface CheckedEpisode extends EpisodeRecord {
  readonly checkpoint: Checkpoint;
  readonly earlier: readonly Checkpoint[];
  readonly samples: readonly EngineSample[];
  readonly exceedsBackups: boolean;
  /** Whether the JetCluster, or the JetJob with this name, reported a loss during the episode. */
  isReported(job?: string): boolean;
}

export function findViolations(history: History): Violation[] {
  return history.episodes.flatMap((record, index) => {
    if (!record.checkpoint) return [];
    const episode = checkedEpisode(history, { ...record, checkpoint: record.checkpoint }, index);
    const findings = [checkResults, checkWrites, checkBallast, checkSides, checkRecovery].flatMap((check) =>
      check(episode),
    );
    return findings.map((finding) => ({ ...finding, episode: index }));
  });
}

function checkedEpisode(history: History, record: Required<EpisodeRecord>, index: number): CheckedEpisode {
  const isDuring = ({ at }: { readonly at: number }) => at >= record.startedAt && at <= record.checkpoint.endedAt;
  const reports = history.statuses.filter((change) => change.reportsLoss && isDuring(change));
  return {
    ...record,
    earlier: history.episodes.slice(0, index).flatMap(({ checkpoint }) => checkpoint ?? []),
    samples: history.samples.filter(isDuring),
    exceedsBackups: new Set(record.steps.flatMap(({ victims = [] }) => victims)).size > history.backupCount,
    isReported: (job) => reports.some((report) => report.job === undefined || report.job === job),
  };
}

/** A split excuses nothing here, because a protected job commits no results on the minority side. */
function checkResults({ checkpoint, earlier, exceedsBackups, isReported }: CheckedEpisode): Finding[] {
  const outputs = [...earlier, checkpoint].flatMap((each) => each.outputs);
  return checkpoint.outputs.flatMap(({ job, rounds }): Finding[] => {
    const totals = outputs.filter((output) => output.job === job).flatMap((output) => output.totals);
    const errors = accounts.flatMap((account) => findResultErrors(account, totals, rounds));
    if (errors.length === 0) return [];
    const message = `the job ${job} has ${errors.join("; ")}`;
    if (!exceedsBackups) return [{ property: "ExactlyOnce", message }];
    return isReported(job) ? [] : [unreported(message)];
  });
}

/** The Nth payment of an account has the amount N, so its result has the count N and the sum of 1 to N. */
function findResultErrors(account: string, totals: readonly Total[], rounds: number): string[] {
  const results = totals.filter((each) => each.account === account);
  const byCount = Map.groupBy(results, ({ count }) => count);
  const errors = {
    missing: Array.from({ length: rounds }, (_, index) => index + 1).filter((count) => !byCount.has(count)),
    repeated: [...byCount].filter(([, same]) => same.length > 1).map(([count]) => count),
    wrong: results.filter(({ count, total }) => total !== (count * (count + 1)) / 2).map(({ count }) => count),
  };
  return Object.entries(errors)
    .filter(([, counts]) => counts.length > 0)
    .map(([error, counts]) => `${error} results of ${account}: ${formatSome(counts)}`);
}

function checkWrites(episode: CheckedEpisode): Finding[] {
  const lost = episode.checkpoint.data?.anomalies ?? [];
  const atRiskSince = episode.exceedsBackups ? Number.NEGATIVE_INFINITY : minoritySince(episode);
  const unexplained = lost.filter(({ at = episode.checkpoint.at }) => at < atRiskSince);
  const describe = (anomalies: readonly Anomaly[]) =>
    `acknowledged operations were undone (${formatAnomalies(anomalies)}): ${formatSome(anomalies.map(({ key }) => key))}`;
  if (unexplained.length > 0) return [{ property: "WritesKept", message: describe(unexplained) }];
  return lost.length === 0 || episode.isReported() ? [] : [unreported(describe(lost))];
}

/** The ballast is older than any fault, so a split does not excuse its loss. */
function checkBallast({ checkpoint, earlier, exceedsBackups, isReported }: CheckedEpisode): Finding[] {
  const lost = (checkpoint.missingBallast ?? 0) - Math.max(0, ...earlier.map((each) => each.missingBallast ?? 0));
  if (lost <= 0) return [];
  const message = `${lost} entries of the ballast are missing`;
  if (!exceedsBackups) return [{ property: "WritesKept", message }];
  return isReported() ? [] : [unreported(message)];
}

/**
 * Returns the time from which a minority side may have acknowledged writes, or infinity if there was none. A frozen
 * member becomes such a side when the others expel it. An overloaded machine can also cause a split without any fault,
 * but that is no excuse in an episode with resets, which would otherwise never fail.
 */
function minoritySince({ steps, samples, startedAt }: CheckedEpisode): number {
  const isolating = steps.filter(({ kind, victims }) => victims && ["splitNetwork", "freezeMember"].includes(kind));
  if (isolating.length > 0) return Math.min(...isolating.map((step) => step.startedAt));
  if (steps.some(({ kind }) => kind === "resetConnections")) return Number.POSITIVE_INFINITY;
  return samples.some(({ views }) => hasTwoSides(views)) ? startedAt : Number.POSITIVE_INFINITY;
}

/** A master lists a job as running for a moment after it has lost the other members, so one sample proves nothing. */
const samplesOnTwoSides = 3;

function checkSides({ checkpoint, samples }: CheckedEpisode): Finding[] {
  return checkpoint.outputs.flatMap(({ job }): Finding[] => {
    const running = samples.map(({ views }) => views.filter(({ runningJobs }) => runningJobs.includes(job)));
    const { length } = running.filter(hasTwoSides);
    if (length < samplesOnTwoSides) return [];
    return [{ property: "OneSide", message: `the job ${job} was running on two sides in ${length} samples` }];
  });
}

/** Views that overlap are not sides. They only show that some members have not noticed a change yet. */
function hasTwoSides(views: readonly View[]): boolean {
  return views.some((one) => views.some((other) => !one.members.some((uuid) => other.members.includes(uuid))));
}

/** After a reported loss beyond the backups, the operator is meant to wait for the user's decision. */
function checkRecovery({ steps, checkpoint, exceedsBackups, isReported }: CheckedEpisode): Finding[] {
  const failed = steps.filter(({ outcome }) => outcome === "Failed");
  const messages = failed.map(({ kind, detail }) => `the step ${kind} failed: ${detail}`);
  const mayNeedHelp = exceedsBackups && (isReported() || checkpoint.outputs.some(({ job }) => isReported(job)));
  if (checkpoint.obstacle !== undefined && !mayNeedHelp) messages.push(`no recovery, because ${checkpoint.obstacle}`);
  return messages.map((message) => ({ property: "Recovered", message }));
}

function unreported(loss: string): Finding {
  return { property: "LossReported", message: `the status reported no loss, but ${loss}` };
}

const maxListed = 5;

function formatSome(items: readonly (string | number)[]): string {
  const more = items.length > maxListed ? ` and ${items.length - maxListed} more` : "";
  return `${items.slice(0, maxListed).join(", ")}${more}`;
}
