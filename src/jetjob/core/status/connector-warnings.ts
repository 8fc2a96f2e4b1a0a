/** Warns about what a step can cause in a job's sources and sinks, which the operator can neither see nor repair. */

import { jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { mappingsThatSkipRecords } from "../../../hazelcast/kafka/kafka-offset-reset.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import { type JobContext, jobContext } from "../model/job-context.ts";
import type { JobObservation, Preparation } from "../model/observation.ts";
import type { Program } from "../model/program.ts";
import { type Acceptances, acceptancesOn, isFindingAccepted } from "../plan/checks/findings-accepted.ts";
import { findLoss } from "../plan/handle-missing-job.ts";
import { type JobEffect, type JobEvent, warning } from "../plan/step/step.ts";

type ConnectorWarning = JobEvent & { readonly message: string };

/** Returns the event to record in addition to the step's own, once its effect has been executed. */
export function connectorWarning(observation: JobObservation, effect: JobEffect): ConnectorWarning | undefined {
  const spec = acceptancesOn(observation.cluster, observation.jetJob.spec);
  if (effect.kind === "CreateHelper" && effect.task.task === "prepare")
    return inputWarning(describeSkippedInput(spec, effect.task.program));
  // The sources of a JAR are known only after its preparation.
  if (effect.kind === "Submit" && effect.preparation.guarantee !== "NONE")
    return inputWarning(describeSkippingSources(spec, effect.preparation));
  const { ledger } = observation;
  const context = ledger.kind === "ledger" ? jobContext(observation, ledger.ledger) : undefined;
  const job = context?.ledger.job;
  if (!context || !job?.revision.xaSink || job.completed || !leavesJobWithoutFinalSnapshot(context, effect))
    return undefined;
  const message =
    `job ${job.id} has a JDBC or JMS sink and stopped without a final snapshot, so it may have left prepared XA transactions that hold locks; ` +
    'unless this job is resumed, resolve them as "Prepared transactions" in docs/guide/sources-and-sinks.md describes';
  return { ...warning("TransactionsMayRemain"), message };
}

function inputWarning(message: string | undefined): ConnectorWarning | undefined {
  return message === undefined ? undefined : { ...warning("InputMayBeSkipped"), message };
}

const skippedInputRisk =
  "members lack the operator's current agent, so records that arrive during a restart are skipped in Kafka partitions from which the job has never read; " +
  "restart the JetCluster to load that agent, except in HotRestart mode";

const kind = "KafkaStartsAtLatest";
const riskAndAcceptance = `${skippedInputRisk}; or add "${kind}" to spec.acceptFindings`;

function unaccepted(spec: Acceptances, sources: readonly string[]): string[] {
  return sources.filter((stage) => !isFindingAccepted(spec, { kind, stage }));
}

/** A job without a guarantee saves no offsets at all, so the remedy would make it read everything again. */
export function describeSkippedInput(
  spec: Acceptances,
  { sql, config }: Pick<Program, "sql" | "config">,
): string | undefined {
  if (!sql || config?.processingGuarantee === "None") return undefined;
  const names = unaccepted(spec, mappingsThatSkipRecords(sql.statement, sql.mappings ?? []));
  if (names.length === 0) return undefined;
  return `${riskAndAcceptance}, or set 'auto.offset.reset' = 'earliest' in spec.sql.mappings for ${names.join(", ")}`;
}

export function describeSkippingSources(
  spec: Acceptances,
  { skippingSources = [] }: Pick<Preparation, "skippingSources">,
): string | undefined {
  const names = unaccepted(spec, skippingSources).map((name) => `"${withoutSecrets(name)}"`);
  if (names.length === 0) return undefined;
  return `${riskAndAcceptance}, or set auto.offset.reset to earliest in the properties or the data connection of ${names.join(", ")}`;
}

/** A failure alone does not count, because the job is resumed and then resolves its own transactions. */
function leavesJobWithoutFinalSnapshot(context: JobContext, effect: JobEffect): boolean {
  const { ledger, cluster, jetJob, active, owned } = context;
  // The deletion of the previous JetJob has suspended its job, or has warned.
  if (ledger.awaitsState && !active) return false;
  const hasFailed = owned?.status === "SUSPENDED" && owned.error !== undefined;
  if (effect.kind === "SuspendForcefully") return true;
  if (effect.kind === "CreateHelper") return effect.task.task !== "copy";
  if (effect.kind === "Cancel") return hasFailed || owned?.status !== "SUSPENDED";
  if (effect.kind === "RemoveFinalizer") return hasFailed || (ledger.retainedIn !== undefined && !!findLoss(context));
  if (effect.kind !== "WriteLedger" || effect.ledger.job?.id === ledger.job?.id) return false;
  // The job is gone. It was lost, unless a rollout has canceled it or an engine upgrade has saved it.
  const wasSaved = cluster.awaitingResubmission.some(({ name }) => name === jobNameOf(jetJob));
  return active !== undefined || !(wasSaved || ledger.rollout?.step === "Canceling");
}
