import { silentSource } from "../../../../hazelcast/kafka/kafka-lag.ts";
import { nameAndId } from "../../model/jobs/job-status-queries.ts";
import { jobsWithoutDryRuns } from "../../model/jobs/managed-jobs.ts";
import type { LoadState } from "../../model/load/assess-job-load.ts";
import { hasLoad } from "../../model/load/load-history.ts";
import { previousCondition } from "../carry-over-previous-status.ts";
import { type Assessment, unknownIfStopped } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";
import { loadStatus } from "../load-status.ts";

const type = "JobsKeepingUp";

/**
 * False if a job is falling behind its input. The message has no measurements, because they would cause a status write with
 * every sample.
 */
export function jobsKeepingUp(assessment: Assessment): ConditionResult {
  const stopped = unknownIfStopped(assessment, type);
  if (stopped) return stopped;
  if (!assessment.context.jobs?.known) {
    const before = assessment.keepsPreviousJobs ? previousCondition(assessment.cluster, type) : undefined;
    return before ?? { type, status: "Unknown", reason: "JobsUnknown", message: "The jobs are not known." };
  }
  const names = jobNamesByState(assessment);
  if (names("FallingBehind")) {
    const message =
      `These jobs are falling behind their input: ${names("FallingBehind")}. ` +
      "Make the slow stage or source faster, raise its parallelism, or add members.";
    return { type, status: "False", reason: "FallingBehind", message };
  }
  if (names("Unknown")) {
    const message = `These jobs have too few samples, or neither a watermark nor a Kafka lag: ${names("Unknown")}.`;
    return { type, status: "Unknown", reason: "TooFewSamples", message };
  }
  if (names("BackPressured")) {
    const message =
      `These jobs have full queues but no watermark: ${names("BackPressured")}. ` +
      "This is normal for a batch job or during a backlog, and otherwise means overload.";
    return { type, status: "Unknown", reason: "BackPressured", message };
  }
  if (names("CatchingUp")) {
    const message = `These jobs are behind, but their lag is falling: ${names("CatchingUp")}.`;
    return { type, status: "True", reason: "CatchingUp", message };
  }
  return { type, status: "True", reason: "KeepingUp", message: "No job is falling behind its input." };
}

/** Returns a function that lists the jobs in a state with their slow stages. A job that is not sampled is Unknown. */
function jobNamesByState(assessment: Assessment): (state: LoadState) => string {
  const loads = new Map(loadStatus(assessment).load?.jobs.map((load) => [load.id, load]));
  const jobs = jobsWithoutDryRuns(assessment.context).filter(hasLoad);
  return (state) =>
    jobs
      .filter(({ id }) => (loads.get(id)?.state ?? "Unknown") === state)
      .map((job) => {
        const source = silentSource(loads.get(job.id)?.measurements?.kafkaLag);
        if (source !== undefined) return `${nameAndId(job)} (the Kafka brokers of "${source}" do not answer)`;
        const stage = loads.get(job.id)?.slowStage;
        return stage === undefined ? nameAndId(job) : `${nameAndId(job)} at the stage "${stage}"`;
      })
      .sort()
      .join(", ");
}
