/** Runs the episodes of a schedule against the environment, and records the history. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Progress } from "../cluster/binaries.ts";
import { startClientSides } from "../consistency/client-pod.ts";
import { startWorkload } from "../consistency/workload.ts";
import { actions } from "./actions.ts";
import { findViolations } from "./checker.ts";
import { takeCheckpoint } from "./checkpoint.ts";
import { clientLabels, type Environment } from "./environment.ts";
import { faults } from "./faults.ts";
import type { EpisodeRecord, History, StepRecord, StepResult } from "./history.ts";
import { lastingFaults } from "./lasting-faults.ts";
import { startObserver } from "./observer.ts";
import type { Episode, Schedule } from "./schedule.ts";
import { acknowledgeLoss } from "./statuses.ts";
import type { StepContext } from "./step-context.ts";
import { formatCheckpoint, formatStep } from "./timeline.ts";
import { weightedSteps } from "./weight.ts";

const runners = { ...actions, ...faults, ...weightedSteps };
/** The duration of a short episode. An episode begins only if this much time remains for it. */
const episodeMillis = 60_000;

/** Ends after the first episode that violates a property, so that the cluster's state still shows the cause. */
export async function drive(schedule: Schedule, environment: Environment, history: History, progress: Progress) {
  await using observer = startObserver(environment, history);
  using sides = await startClientSides(environment.cluster, clientLabels);
  using workload = await startWorkload(sides.clients, { operationsPerSecond: 5 });
  await workload.waitForProgress();
  if (schedule.lasting) await lastingFaults[schedule.lasting](environment);
  for (const steps of episodesInTime(schedule)) {
    await acknowledgeLoss(environment.cluster, progress);
    const record: EpisodeRecord = { startedAt: Date.now(), steps: [] };
    const episode = history.episodes.push(record) - 1;
    progress(`episode ${episode}: ${steps.map(({ kind }) => kind).join(", ") || "no steps"}`);
    const stepRuns = steps.map(async (step) => {
      const result = await runStep({ step, episode, environment, observer, sides });
      record.steps.push(result);
      progress(`  ${formatStep(result)}`);
    });
    await Promise.all(stepRuns);
    record.checkpoint = await takeCheckpoint(environment, workload, history);
    progress(`  ${formatCheckpoint(record.checkpoint)}`);
    if (findViolations(history).length > 0) return;
  }
}

/** The clock starts after the first episode, which has no steps. */
function* episodesInTime({ minutes, episodes, requiredEpisodes, finalEpisode }: Schedule): Generator<Episode> {
  yield [];
  const lastStart = Date.now() + minutes * 60_000 - episodeMillis * (finalEpisode ? 2 : 1);
  for (const [index, episode] of episodes.entries()) {
    if (index >= requiredEpisodes && Date.now() > lastStart) break;
    yield episode;
  }
  if (finalEpisode) yield finalEpisode;
}

async function runStep(context: StepContext): Promise<StepRecord> {
  const { kind, afterSeconds } = context.step;
  await sleep(afterSeconds * 1_000);
  const startedAt = Date.now();
  const failed = (error: unknown): StepResult => ({ outcome: "Failed", detail: String(error) });
  const result = await runners[kind](context).catch(failed);
  return { kind, startedAt, endedAt: Date.now(), ...result };
}
