/** Reads the clients' data and the jobs' results after an episode. Only the checker evaluates them. */

import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../cluster/run.ts";
import { findAnomalies, isAcknowledged } from "../consistency/checker.ts";
import type { Workload } from "../consistency/workload.ts";
import { accounts, type Total } from "../e2e/support/jobs/kafka.ts";
import { type Environment, type Pipeline, unlimitedRounds } from "./environment.ts";
import type { CheckedData, Checkpoint, History, JobOutput } from "./history.ts";
import { waitForRecovery } from "./recovery.ts";

/** An abandoned transaction holds back all later results until the Kafka example's timeout of five minutes. */
const resultsMillis = 420_000;
/** Members become safe before a merge has added the minority's entries, and the status needs time to report a loss. */
const missingWritesMillis = 45_000;

/** @throws Error if the cluster has recovered, but the clients cannot use it */
export async function takeCheckpoint(
  environment: Environment,
  workload: Workload,
  history: History,
): Promise<Checkpoint> {
  const obstacle = await waitForRecovery(environment, history);
  const at = Date.now();
  const readOutputs = (timeoutMillis: number) =>
    Promise.all(environment.jobs.map((job) => readOutput(job, history, timeoutMillis)));
  if (obstacle !== undefined) {
    const data = await checkData(workload, history).catch(() => undefined);
    const outputs = await readOutputs(10_000);
    const missingBallast = await countMissingBallast(environment).catch(() => undefined);
    return { at, endedAt: Date.now(), obstacle, outputs, missingBallast, data };
  }
  const [outputs, data] = await Promise.all([
    readOutputs(resultsMillis),
    workload.waitForProgress().then(() => checkData(workload, history)),
  ]);
  const missingBallast = await countMissingBallast(environment);
  return { at, endedAt: Date.now(), outputs, data, missingBallast };
}

async function countMissingBallast({ weight }: Environment): Promise<number | undefined> {
  if (!weight) return undefined;
  return await readUntilComplete(
    "the ballast",
    weight.countMissingBallast,
    (count) => count === 0,
    missingWritesMillis,
  );
}

function checkData(workload: Workload, { episodes }: History): Promise<CheckedData> {
  const known = episodes.flatMap(({ checkpoint }) => checkpoint?.data?.anomalies ?? []);
  const check = async () => {
    const audit = await workload.audit();
    return { acknowledged: audit.operations.filter(isAcknowledged).length, anomalies: findAnomalies(audit, known) };
  };
  return readUntilComplete("the clients' data", check, ({ anomalies }) => anomalies.length === 0, missingWritesMillis);
}

async function readOutput({ output, traffic }: Pipeline, history: History, timeoutMillis: number): Promise<JobOutput> {
  const rounds = await until(`the input of ${output}`, () => traffic.sendUntil(unlimitedRounds), requestRetries);
  const isComplete = (totals: Total[]) =>
    accounts.every((account) => totals.some((each) => each.account === account && each.count >= rounds));
  const totals = await readUntilComplete(`the results of ${output}`, traffic.totals, isComplete, timeoutMillis);
  const recorded = history.episodes
    .flatMap(({ checkpoint }) => checkpoint?.outputs ?? [])
    .filter(({ job }) => job === output)
    .reduce((sum, earlier) => sum + earlier.totals.length, 0);
  return { job: output, rounds, totals: totals.slice(recorded) };
}

const requestRetries = { timeoutMillis: 90_000, everyMillis: 1_000 };

/** Returns the first complete value, or the last one that was read in time. */
async function readUntilComplete<T>(
  what: string,
  read: () => Promise<T>,
  isComplete: (value: T) => boolean,
  timeoutMillis: number,
): Promise<T> {
  const end = Date.now() + timeoutMillis;
  for (;;) {
    const value = await until(what, read, requestRetries);
    if (isComplete(value) || Date.now() > end) return value;
    await sleep(2_000);
  }
}
