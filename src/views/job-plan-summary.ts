/** Puts the forecast for a JetJob into words. The texts contain values of the spec, so the caller must escape them. */

import type { JetJob } from "../api/jetjob/jet-job.ts";
import type { StartFromCopy } from "../api/jetjob/start-from-copy.ts";
import type { JobForecast, PredictedRollout } from "../jetjob/core/forecast/predict-job-change.ts";
import { importedSnapshotName } from "../jetjob/core/model/imported-state.ts";

export interface JobPlanSummary {
  readonly headline: string;
  readonly steps: readonly string[];
  /** What the change does to the job's state and output, if that needs the user's attention. */
  readonly warning: string | undefined;
  /** What only the preparation or the job itself will show. */
  readonly notKnown: readonly string[];
}

const headlines = {
  Nothing: "nothing to do: the job stays as it is",
  Suspend: "the operator would suspend the job with a final snapshot, if it takes snapshots",
  Resume: "the operator would resume the job from its last snapshot, if it has one",
  Blocked: "the change would not start",
} as const;

export function summarizeJobPlan(job: JetJob, { change, rollout, blocker }: JobForecast): JobPlanSummary {
  if (rollout) {
    const steps = listSteps(job, rollout);
    const notKnown = listUnknowns(job, rollout);
    return { headline: rolloutHeadline(job, rollout), steps, warning: stateWarning(job, rollout), notKnown };
  }
  const wasRolledBack = blocker?.check === "RolledBack";
  const headline = wasRolledBack
    ? "this spec was rolled back, and would not run again"
    : headlines[change === "Rollout" ? "Nothing" : change];
  return { headline, steps: [], warning: undefined, notKnown: [] };
}

/** Returns the request that the rollout would apply, if it is a start from a copy. */
function copyOf(job: JetJob, { snapshot }: PredictedRollout): StartFromCopy | undefined {
  return snapshot === importedSnapshotName(job) ? job.spec.startFrom?.copy : undefined;
}

function describeCopy({ name = "latest", cluster, s3, azure }: StartFromCopy): string {
  const place = cluster
    ? `on the volume of ${cluster}`
    : `in ${s3?.bucket ?? azure?.container}/${(s3 ?? azure)?.prefix}`;
  return `${name === "latest" ? "the newest copy" : name} ${place}`;
}

function rolloutHeadline(job: JetJob, rollout: PredictedRollout): string {
  const { kind, revision, state, snapshot, adoptsJob } = rollout;
  const copy = copyOf(job, rollout);
  const actions = {
    Deploy: "deploy revision",
    Upgrade: adoptsJob ? "adopt the running job and upgrade it to revision" : "upgrade the job to revision",
    Rollback: "roll the job back to revision",
    Resubmit: "resubmit revision",
  };
  const origins = {
    Kept: "keeping its state",
    Snapshot: `from ${copy ? describeCopy(copy) : `the snapshot ${snapshot}`}`,
    Empty: "without state",
  };
  return `the operator would ${actions[kind]} ${revision}, ${origins[state]}`;
}

function listSteps(job: JetJob, rollout: PredictedRollout): string[] {
  const { spec } = job;
  const copy = copyOf(job, rollout);
  const maps = copy?.maps?.map(({ name }) => name).join(", ");
  const { source, state, snapshot, replacesJob, canRollBack } = rollout;
  const preparation = spec.sql ? "creates the SQL mappings and validates the statement" : `runs main of ${source}`;
  const origins = { Kept: "from the copy", Snapshot: `from ${snapshot}`, Empty: "without state" };
  const stop = state === "Kept" ? "copies that snapshot" : "copies that snapshot for a rollback, if there is one";
  const failure = canRollBack ? "rolls back" : "has no stable revision to roll back to";
  return [
    `${preparation} in a helper pod${replacesJob ? ", while the current job is left alone" : ""}`,
    copy &&
      `imports the job's state as the snapshot ${snapshot}${maps ? ", and checks that the maps have no other entries" : ""}`,
    state !== "Empty" &&
      "checks that the new revision has a processing guarantee and a stage of the same name for all state",
    replacesJob && `suspends the current job with a final snapshot, ${stop}, and cancels the job`,
    maps ? `loads the maps ${maps}, which a rollback does not empty again` : undefined,
    `submits the new revision ${origins[state]}`,
    `waits for its first snapshot, or for a minute if it has no guarantee; if it fails before, the operator ${failure}`,
  ].filter((step) => typeof step === "string");
}

function stateWarning({ spec }: JetJob, { state, since, replacesJob, kind }: PredictedRollout): string | undefined {
  if (since !== undefined)
    return (
      `the job starts without state and reads Kafka from ${since} on; its sinks are not cleared and get that output again, ` +
      "and a program with windows waits until you accept that the earlier ones get partial results"
    );
  if (state === "Snapshot") return "output that was produced since that snapshot is produced again";
  if (state === "Empty" && (replacesJob || kind === "Upgrade"))
    return "the job's state is discarded, and its sources lose their positions, which can repeat or skip output";
  const { dropStateOf } = spec.upgrade;
  return state === "Kept" && dropStateOf.length > 0
    ? `the state of these stages is discarded if the new revision lacks them: ${dropStateOf.join(", ")}`
    : undefined;
}

function listUnknowns({ spec }: JetJob, { state }: PredictedRollout): string[] {
  const program = spec.sql
    ? "whether the mappings and the statement are valid"
    : "whether the jar can be fetched and its main defines exactly one job";
  const fit = spec.sql
    ? "whether the statement has window or join state, which may need your acceptance"
    : "whether a stage with state was renamed or removed, and whether the new code can read the state";
  return [
    program,
    ...(state === "Snapshot"
      ? [spec.startFrom?.copy ? "whether the copy has the job and its maps" : "whether the snapshot exists"]
      : []),
    ...(state === "Empty" ? [] : [fit]),
  ];
}
