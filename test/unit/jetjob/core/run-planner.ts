/** Runs the planner in surroundings in which every effect works and everything that it waits for succeeds. */

import { jobFinalizer } from "../../../../src/api/jetjob/labels-annotations-and-names.ts";
import type { JobBlockReason } from "../../../../src/api/reasons/job-reasons.ts";
import { readJobLedger } from "../../../../src/jetjob/core/ledger/ledger.ts";
import type { JobObservation } from "../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../src/jetjob/core/plan/plan.ts";
import type { JobEffect } from "../../../../src/jetjob/core/plan/step/step.ts";
import { type Change, canceled, edit, foundCopy, ledgerOf, nextStep, runningJob, snapshot } from "./job-fixture.ts";

/** Takes one step. It returns undefined if nothing happens without the user. */
export function advance(observation: JobObservation): JobObservation | undefined {
  const step = planJob(observation);
  if (step.kind === "done") return undefined;
  const change = step.kind === "wait" ? endWait(observation, step.for.check) : applyEffect(observation, step.effect);
  const written = step.kind === "effect" && "ledger" in step.effect ? step.effect.ledger : undefined;
  if (!change) return undefined;
  const after = edit(observation, change);
  if (!written) return after;
  // The reports are read for the attempts that the ledger names.
  const before = observation.ledger.kind === "ledger" ? observation.ledger.ledger.rollout : undefined;
  const engine = {
    ...(written.rollout?.preparation !== before?.preparation && { preparation: undefined }),
    ...(written.rollout?.step !== "Copying" && { copy: undefined }),
    imported: undefined,
  };
  return edit(after, { engine, observation: { ledger: readJobLedger(JSON.stringify(written)) } });
}

function applyEffect({ engine, helpers, now }: JobObservation, effect: JobEffect): Change {
  const { jobs = [], snapshots = [] } = engine.known ? engine : {};
  switch (effect.kind) {
    case "WriteLedger":
    case "BeginPreparation":
      return {};
    case "AddFinalizer":
      return { metadata: { finalizers: [jobFinalizer] } };
    case "RemoveFinalizer":
      return { metadata: { finalizers: [] } };
    case "AdoptConfigMap":
      return { observation: { unownedConfigMap: undefined } };
    case "CreateHelper": {
      const { task, attempt } = { attempt: 0, ...effect.task };
      const name = `fraud-${task}-${attempt}`;
      const state = { deleting: false, createdAt: now, succeeded: false, failure: undefined, pinnedImage: undefined };
      return { observation: { helpers: [...helpers, { name, uid: name, task, attempt, ...state }] } };
    }
    case "DeleteHelper":
      return { observation: { helpers: helpers.filter(({ uid }) => uid !== effect.uid) } };
    case "Suspend":
      return {
        job: { status: "SUSPENDED" },
        details: { snapshot: snapshot((jobs.at(-1)?.details?.snapshot?.id ?? 0) + 1) },
      };
    case "SuspendForcefully":
      return { job: { status: "SUSPENDED" } };
    case "Resume":
      return { job: { status: "RUNNING", error: undefined } };
    case "Cancel":
      return { job: canceled };
    case "Submit": {
      const { jobId, marker } = effect.submission;
      return { engine: { jobs: [...jobs, runningJob(jobId ?? `sql-${marker}`, { marker, submittedAt: now })] } };
    }
    case "DeleteSnapshot":
      return { engine: { snapshots: snapshots.filter((name) => name !== effect.name) } };
  }
}

function endWait(observation: JobObservation, check: JobBlockReason): Change | undefined {
  const { engine, jetJob } = observation;
  const rollout = observation.ledger.kind === "ledger" ? ledgerOf(observation).rollout : undefined;
  if (!engine.known || !rollout) return undefined;
  const isImporting = rollout.import && !rollout.import.members && engine.preparation;
  if (isImporting && (check === "Preparing" || check === "Copying")) return finishImport(observation);
  if (check === "Copying" && rollout.step !== "Copying") return undefined;
  switch (check) {
    case "Preparing": {
      const jobId = jetJob.spec.sql ? undefined : `job-${rollout.preparation}`;
      const prepared = {
        jobId,
        vertices: ["source", "count"],
        snapshotIntervalMillis: 10_000,
        startRisks: [{ stage: "source", kind: "KafkaSource" }],
        jarSha256: uploadedChecksum(observation) ?? "a".repeat(64),
      };
      return { engine: { preparation: { ...prepared, guarantee: "EXACTLY_ONCE" } } };
    }
    case "WaitingForLock":
      return { cluster: { lock: { name: "fraud", uid: jetJob.metadata.uid, token: rollout.lock?.token ?? "" } } };
    case "Copying": {
      if (!engine.copy) return { engine: { copy: { kind: "Connected" } } };
      const copy = { kind: "Copied", snapshotId: engine.jobs.at(-1)?.details?.snapshot?.id ?? 0 } as const;
      return { engine: { copy, snapshots: [...(engine.snapshots ?? []), `fraud.r${rollout.revision.number}`] } };
    }
    case "Submitting":
      return { seconds: 20 };
    case "Verifying":
      return { details: { snapshot: snapshot(1) } };
    default:
      return undefined;
  }
}

function finishImport(observation: JobObservation): Change {
  const { engine, cluster } = observation;
  const { snapshot: name = "", source } = ledgerOf(observation).imported ?? {};
  const maps = (source?.maps ?? []).map((map) => ({ name: map.name, entries: 5 }));
  const snapshots = [...new Set([...((engine.known && engine.snapshots) || []), name])];
  return { engine: { snapshots, imported: { members: cluster?.members ?? [], copy: { ...foundCopy, maps } } } };
}

/** Returns every observation from the given one until the planner is done or waits for the user. */
export function run(first: JobObservation): JobObservation[] {
  const observations = [first];
  for (let next = advance(first); next; next = advance(next)) {
    if (observations.push(next) > 100)
      throw new Error(`the planner does not come to rest: ${observations.slice(-10).map(nextStep)}`);
  }
  return observations;
}

export function settle(observation: JobObservation, ...changes: readonly Change[]): JobObservation {
  return run(edit(observation, ...changes)).at(-1) ?? observation;
}

/** Returns the first observation for which the planner takes the given step, as `nextStep` describes it. */
export function runUntil(step: string, observation: JobObservation, ...changes: readonly Change[]): JobObservation {
  const observations = run(edit(observation, ...changes));
  const found = observations.find((one) => nextStep(one) === step);
  if (!found) throw new Error(`"${step}" is not among the steps: ${observations.map(nextStep).join(", ")}`);
  return found;
}

/** Lists the engine commands of a run, and its last step. A submission is listed with its revision and its snapshot. */
export function commands(observation: JobObservation, ...changes: readonly Change[]): string[] {
  const observations = run(edit(observation, ...changes));
  const sent = observations.map(planJob).flatMap((step) => {
    if (step.kind !== "effect" || /Ledger|Helper|Finalizer/.test(step.effect.kind)) return [];
    const { effect } = step;
    if (effect.kind === "DeleteSnapshot") return [`Delete ${effect.name}`];
    if (effect.kind !== "Submit") return [effect.kind];
    return [`Submit ${effect.submission.revision.number} from ${effect.submission.snapshot ?? "nothing"}`];
  });
  return [...sent, ...observations.slice(-1).map(nextStep)];
}

function uploadedChecksum(observation: JobObservation): string | undefined {
  const { programs, rollout } = ledgerOf(observation);
  const { upload, sha256 } = programs[rollout?.revision.hash ?? ""]?.jar ?? {};
  return upload && sha256;
}
