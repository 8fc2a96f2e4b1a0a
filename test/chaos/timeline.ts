/** Formats the history of a chaos run for the reader. This file is pure. */

import { formatAnomalies } from "../consistency/checker.ts";
import type { Checkpoint, EngineSample, History, StepRecord } from "./history.ts";

interface Entry {
  readonly at: number;
  readonly text: string;
}

/**
 * Returns one line for each event, in time order.
 * @param detailsSince changes of the statuses and of the members' views are included from this time on
 */
export function formatTimeline(history: History, detailsSince: number): string {
  const episodes = history.episodes.flatMap(({ startedAt, steps, checkpoint }, index): Entry[] => [
    { at: startedAt, text: `episode ${index} begins` },
    ...steps.flatMap((step) => [
      { at: step.startedAt, text: `  ${step.kind} begins` },
      { at: step.endedAt, text: `  ${formatStep(step)}` },
    ]),
    ...(checkpoint ? [{ at: checkpoint.at, text: `  ${formatCheckpoint(checkpoint)}` }] : []),
  ]);
  const statuses = history.statuses.map(({ at, job, summary }) => ({
    at,
    text: `    ${job === undefined ? "JetCluster" : `JetJob ${job}`}: ${summary}`,
  }));
  const views = history.samples
    .map((sample) => ({ at: sample.at, text: `    members: ${formatViews(sample)}` }))
    .filter(({ text }, index, all) => text !== all[index - 1]?.text);
  return [...episodes, ...[...statuses, ...views].filter(({ at }) => at >= detailsSince)]
    .sort((a, b) => a.at - b.at)
    .map(({ at, text }) => `${formatTime(at)} ${text}`)
    .join("\n");
}

/** Returns the time of day in UTC, which the logs of the pods use too. */
export const formatTime = (at: number) => new Date(at).toISOString().slice(11, 21);

export function formatStep({ kind, outcome, detail }: StepRecord): string {
  return `${kind} ends (${outcome}): ${detail}`;
}

export function formatCheckpoint({ obstacle, data, outputs, missingBallast }: Checkpoint): string {
  const recovery = obstacle === undefined ? "recovered" : `not recovered, because ${obstacle}`;
  const results = outputs.map(({ job, totals }) => `${totals.length} new results of ${job}`);
  const ballast = missingBallast === undefined ? [] : [`${missingBallast} ballast entries missing`];
  const undone = data && `${formatAnomalies(data.anomalies)} of ${data.acknowledged} operations undone`;
  return [recovery, undone ?? "the data is unreadable", ...ballast, ...results].join("; ");
}

function formatViews({ views }: EngineSample): string {
  const groups = Map.groupBy(
    views,
    ({ members, runningJobs }) => `a view of ${members.length}, running ${runningJobs.join(" and ") || "no job"}`,
  );
  const described = [...groups].map(([view, same]) => `${same.map(({ pod }) => pod).join(" ")} in ${view}`);
  return described.join(" | ") || "no response";
}
