/**
 * Predicts what applying a manifest does to a JetJob. It runs the planner until its first step outside the ledger,
 * because everything after that depends on the result of the preparation.
 */

import { describeClusterForJobs } from "../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import { unknownProgram } from "../ledger/revision-record.ts";
import type { Rollout } from "../ledger/rollout-record.ts";
import { type JobContext, jobContext, type RolloutContext, snapshotToCheck } from "../model/job-context.ts";
import type { JobObservation } from "../model/observation.ts";
import { describeSource } from "../model/program.ts";
import { describeReplacedState, formatStartTime, requestedRevision } from "../model/requested-revision.ts";
import { clusterAvailable } from "../plan/checks/cluster-available.ts";
import { agentsSupportStart, programSuitsStart } from "../plan/checks/start-is-safe.ts";
import { stateFitsRevision } from "../plan/checks/state-fits-revision.ts";
import { isDeletedProgram } from "../plan/inherited-state.ts";
import { planJob } from "../plan/plan.ts";
import { startTime } from "../plan/replay.ts";
import type { JobBlocker, JobStep } from "../plan/step/step.ts";
import { describeSkippedInput } from "../status/connector-warnings.ts";
import { assumeObservation, type JobForecastInputs, mustFinishFirst } from "./assume-observation.ts";

export interface PredictedRollout {
  readonly kind: Rollout["kind"];
  readonly revision: number;
  readonly source: string;
  /** `Kept` is the state that the job has now. `Snapshot` replaces that state with `snapshot`. */
  readonly state: "Kept" | "Snapshot" | "Empty";
  readonly snapshot: string | undefined;
  /** The time from which the Kafka sources of an empty job read. */
  readonly since?: string;
  /** Whether a running or suspended job is replaced. */
  readonly replacesJob: boolean;
  readonly adoptsJob: boolean;
  readonly canRollBack: boolean;
}

export interface JobForecast {
  readonly change: "Nothing" | "Rollout" | "Suspend" | "Resume" | "Blocked";
  readonly rollout?: PredictedRollout;
  readonly blocker?: JobBlocker;
  /** Further facts about what happens first or later, each as a clause. */
  readonly notes: readonly string[];
}

/** No series of ledger writes without another step in between is this long. */
const maxLedgerWrites = 10;

export function forecastJob(inputs: JobForecastInputs): JobForecast {
  const assumed = assumeObservation(inputs);
  const { step, context } = planUntilFirstAction(assumed);
  const notes = listNotes(inputs, context);
  const rollout = context?.ledger.rollout;
  const refusal = step.kind === "wait" ? step.for : rollout && refusalKnownBeforehand({ ...context, rollout });
  if (refusal) return { change: "Blocked", blocker: refusal, notes };
  const change = rollout ? "Rollout" : changeWithoutRollout(step);
  const blocker = change === "Nothing" ? undefined : clusterNeedsUser(inputs, assumed);
  const predicted = rollout && describeRollout({ ...context, rollout });
  return { change, ...(predicted && { rollout: predicted }), ...(blocker && { blocker }), notes };
}

function planUntilFirstAction(first: JobObservation): { step: JobStep; context: JobContext | undefined } {
  let observation = first;
  for (let writes = 0; ; writes++) {
    const step = planJob(observation);
    if (step.kind === "effect" && step.effect.kind === "WriteLedger" && writes < maxLedgerWrites) {
      observation = { ...observation, ledger: { kind: "ledger", ledger: step.effect.ledger } };
      continue;
    }
    const { ledger } = observation;
    return { step, context: ledger.kind === "ledger" ? jobContext(observation, ledger.ledger) : undefined };
  }
}

function changeWithoutRollout(step: JobStep): JobForecast["change"] {
  const kind = step.kind === "effect" ? step.effect.kind : undefined;
  return kind === "Suspend" || kind === "Resume" ? kind : "Nothing";
}

/** Runs the checks on the most favorable preparation that the spec allows. */
function refusalKnownBeforehand(context: RolloutContext): JobBlocker | undefined {
  const guarantee = context.jetJob.spec.config?.processingGuarantee === "None" ? "NONE" : "EXACTLY_ONCE";
  const startRisks = [{ stage: "", kind: "KafkaSource" }];
  const preparation = { vertices: [], guarantee, snapshotIntervalMillis: 0, startRisks } as const;
  const agents = agentsSupportStart(context, context.rollout.start);
  return (
    programSuitsStart(context, preparation) ??
    stateFitsRevision(context, preparation) ??
    (agents?.check === "StartNotPossible" ? agents : undefined)
  );
}

function describeRollout(context: RolloutContext): PredictedRollout {
  const { ledger, rollout, active } = context;
  const { kind, revision, start } = rollout;
  const withoutSnapshot = snapshotToCheck(ledger, active) === undefined ? "Empty" : "Kept";
  const sinceMillis = startTime(context, start);
  const stableProgram = ledger.stable && ledger.programs[ledger.stable.hash];
  return {
    kind,
    revision: revision.number,
    source: describeSource(ledger.programs[revision.hash] ?? {}),
    state: start.kind === "Snapshot" ? "Snapshot" : withoutSnapshot,
    snapshot: start.kind === "Snapshot" ? start.name : undefined,
    ...(sinceMillis !== undefined && { since: formatStartTime(sinceMillis) }),
    replacesJob: active !== undefined,
    adoptsJob: active !== undefined && ledger.job?.revision.hash === unknownProgram,
    canRollBack: stableProgram !== undefined && kind !== "Rollback" && !isDeletedProgram(context, ledger.stable),
  };
}

/** A cluster that is forming, busy or about to start becomes available without the user. */
function clusterNeedsUser({ cluster, statefulSet }: JobForecastInputs, assumed: JobObservation) {
  if (!cluster || !assumed.cluster) return undefined;
  const { unavailable } = describeClusterForJobs(cluster, statefulSet);
  const staysStopped = unavailable?.kind === "Stopped" && (cluster.spec.suspend || cluster.spec.replicas === 0);
  const needsUser = staysStopped || unavailable?.kind === "Paused" || unavailable?.kind === "StateLost";
  return needsUser ? clusterAvailable({ ...assumed, cluster: { ...assumed.cluster, unavailable } }) : undefined;
}

function listNotes(inputs: JobForecastInputs, context: JobContext | undefined): string[] {
  const { cluster, statefulSet, jetJob, ledger: reading } = inputs;
  if (!cluster || !context) return [];
  const { pendingVersion } = describeClusterForJobs(cluster, statefulSet);
  const stored = reading.kind === "ledger" && mustFinishFirst(reading.ledger) ? reading.ledger.rollout : undefined;
  const { differs, program, start } = requestedRevision(jetJob, context.ledger);
  const { job, rollout } = context.ledger;
  return [
    stored && `the rollout of revision ${stored.revision.number} is finished first; this plan assumes that it succeeds`,
    pendingVersion !== undefined &&
      context.active &&
      `the cluster changes to ${pendingVersion} first, and the job is then submitted again`,
    jetJob.spec.suspend &&
      differs &&
      `the program is not deployed until spec.suspend is false${job ? describeReplacedState(start) : ""}`,
    !inputs.live &&
      reading.kind !== "ledger" &&
      context.active &&
      "if an earlier JetJob of this name submitted the existing job, it is taken over without spec.adopt",
    job?.completed &&
      !rollout &&
      "the job has completed, and does not run again until its program or startFrom changes",
    cluster.status?.members?.some((member) => member.lacksKafkaPatch) && describeSkippedInput(jetJob.spec, program),
  ].filter((note) => typeof note === "string");
}
