/** Puts the forecast for a JetJob into words. The texts contain values of the spec, so the caller must escape them. */

import type { JetJob } from "../api/jetjob/jet-job.ts";
import type { JobForecast, PredictedRollout } from "../jetjob/core/forecast/predict-job-change.ts";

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
    return { headline: rolloutHeadline(rollout), steps, warning: stateWarning(job, rollout), notKnown };
  }
  const wasRolledBack = blocker?.check === "RolledBack";
  const headline = wasRolledBack
    ? "this spec was rolled back, and would not run again"
    : headlines[change === "Rollout" ? "Nothing" : change];
  return { headline, steps: [], warning: undefined, notKnown: [] };
}

function rolloutHeadline({ kind, revision, state, snapshot, adoptsJob }: PredictedRollout): string {
  const actions = {
    Deploy: "deploy revision",
    Upgrade: adoptsJob ? "adopt the running job and upgrade it to revision" : "upgrade the job to revision",
    Rollback: "roll the job back to revision",
    Resubmit: "resubmit revision",
  };
  const origins = { Kept: "keeping its state", Snapshot: `from the snapshot ${snapshot}`, Empty: "without state" };
  return `the operator would ${actions[kind]} ${revision}, ${origins[state]}`;
}

function listSteps({ spec }: JetJob, rollout: PredictedRollout): string[] {
  const { source, state, snapshot, replacesJob, canRollBack } = rollout;
  const preparation = spec.sql ? "creates the SQL mappings and validates the statement" : `runs main of ${source}`;
  const origins = { Kept: "from the copy", Snapshot: `from ${snapshot}`, Empty: "without state" };
  const stop = state === "Kept" ? "copies that snapshot" : "copies that snapshot for a rollback, if there is one";
  const failure = canRollBack ? "rolls back" : "has no stable revision to roll back to";
  return [
    `${preparation} in a helper pod${replacesJob ? ", while the current job is left alone" : ""}`,
    state !== "Empty" &&
      "checks that the new revision has a processing guarantee and a stage of the same name for all state",
    replacesJob && `suspends the current job with a final snapshot, ${stop}, and cancels the job`,
    `submits the new revision ${origins[state]}`,
    `waits for its first snapshot, or for a minute if it has no guarantee; if it fails before, the operator ${failure}`,
  ].filter((step) => typeof step === "string");
}

function stateWarning({ spec }: JetJob, { state, replacesJob, kind }: PredictedRollout): string | undefined {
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
    ...(state === "Snapshot" ? ["whether the snapshot exists"] : []),
    ...(state === "Empty" ? [] : [fit]),
  ];
}
