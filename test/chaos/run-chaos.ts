/** One chaos run from start to end. It replaces the test cluster that `JET_CLUSTER` selects with an empty one. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { down, up } from "../cluster/cluster.ts";
import { keepPodLogs, saveLogs } from "../cluster/logs.ts";
import { startBucket } from "../e2e/support/archive/bucket.ts";
import { findViolations, type Violation } from "./checker.ts";
import { drive } from "./driver.ts";
import { backupCount, startEnvironment, startPipelines } from "./environment.ts";
import type { History } from "./history.ts";
import type { RemovedGate } from "./removed-gates.ts";
import type { Schedule } from "./schedule.ts";
import { formatTime, formatTimeline } from "./timeline.ts";
import { addWeight } from "./weight.ts";

export interface ChaosOptions {
  readonly schedule: Schedule;
  readonly removedGate?: RemovedGate | undefined;
  /** Whether the test cluster is removed after the run, which is the default, or kept for inspection. */
  readonly afterwards?: "Remove" | "Keep";
}

export interface ChaosResult {
  readonly history: History;
  readonly violations: readonly Violation[];
  /** The seed, the timeline and the cause. Absent if the run has passed. */
  readonly failure?: string;
}

const reports = join(import.meta.dirname, "../../test-reports/chaos");
const progress = (line: string) => console.log(`${formatTime(Date.now())} ${line}`);

export async function runChaos(options: ChaosOptions): Promise<ChaosResult> {
  const { seed } = options.schedule;
  const recorded = { episodes: [], statuses: [], samples: [] };
  const history: History = { seed, backupCount, startedAt: Date.now(), ...recorded };
  await down({ purge: true }, progress);
  try {
    const errors = await setUpAndDrive(options, history).then(
      () => [],
      (error: unknown) => [`The run could not continue: ${inspect(error)}`],
    );
    return await report(history, errors);
  } finally {
    if (options.afterwards !== "Keep") await down({ purge: true }, progress);
  }
}

async function setUpAndDrive({ schedule, removedGate }: ChaosOptions, history: History): Promise<void> {
  await up({}, progress);
  using _logs = keepPodLogs();
  progress("starting Kafka and the bucket");
  const startingPipelines = startPipelines(schedule.jobCount);
  // A failure is thrown below, once the bucket can be stopped.
  startingPipelines.catch(() => undefined);
  await using bucket = await startBucket();
  const environment = await startEnvironment({ pipelines: await startingPipelines, bucket, removedGate }, progress);
  await drive(schedule, schedule.weighted ? await addWeight(environment) : environment, history, progress);
}

async function report(history: History, errors: readonly string[]): Promise<ChaosResult> {
  const { seed, startedAt, episodes } = history;
  const directory = join(reports, `seed-${seed}-${new Date(startedAt).toISOString().replaceAll(/[-:]|\.\d+/g, "")}`);
  const violations = findViolations(history);
  const causes = [
    ...violations.map(({ property, episode, message }) => `${property} is violated in episode ${episode}: ${message}`),
    ...errors,
  ];
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "timeline.txt"), [formatTimeline(history, startedAt), ...causes, ""].join("\n"));
  if (causes.length === 0) {
    const operations = episodes.findLast(({ checkpoint }) => checkpoint?.data)?.checkpoint?.data?.acknowledged;
    progress(`seed ${seed} passed with ${episodes.length - 1} episodes and ${operations} operations; see ${directory}`);
    return { history, violations };
  }
  writeFileSync(join(directory, "history.json"), JSON.stringify(history));
  await saveLogs(directory, 0);
  const timeline = formatTimeline(history, episodes.at(-1)?.startedAt ?? startedAt);
  const summary = `The chaos run with --seed=${seed} failed. Its full timeline and logs are in ${directory}.`;
  return { history, violations, failure: [timeline, "", ...causes, summary].join("\n") };
}
