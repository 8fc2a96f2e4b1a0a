import { hasEnded } from "../../../hazelcast/job-status.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import type { Rollout } from "../ledger/rollout-record.ts";
import { isRetainedOrUnset } from "./deletion-policy.ts";
import type { ClusterFacts, EngineJob, HelperFacts, JobObservation, KnownEngine } from "./observation.ts";

/** The observation of a JetJob whose ledger and cluster exist, and whose jobs could be listed. */
export interface JobContext extends Omit<JobObservation, "ledger" | "cluster" | "engine"> {
  readonly ledger: JobLedger;
  readonly cluster: ClusterFacts;
  readonly engine: KnownEngine;
  /** The job with the JetJob's name that has not ended. It may belong to someone else. */
  readonly active: EngineJob | undefined;
  /** The job that the ledger names, whether it has ended or not. */
  readonly owned: EngineJob | undefined;
}

export interface RolloutContext extends JobContext {
  readonly rollout: Rollout;
}

export function jobContext(observation: JobObservation, ledger: JobLedger): JobContext | undefined {
  const { cluster, engine } = observation;
  if (!cluster || !engine.known) return undefined;
  const active = engine.jobs.find((job) => !hasEnded(job));
  return {
    ...observation,
    ledger,
    cluster,
    engine,
    active,
    owned: engine.jobs.find(({ id }) => id === ledger.job?.id),
  };
}

export function isBeingRetained({ metadata, spec }: JobObservation["jetJob"]): boolean {
  return metadata.deletionTimestamp !== undefined && isRetainedOrUnset(spec);
}

export function timeOf({ now }: Pick<JobObservation, "now">): string {
  return new Date(now).toISOString();
}

/**
 * Returns the time that has passed since `time` while the cluster was available. It starts again after each
 * interruption, so that a deadline does not expire because of the cluster, an operator restart or a deleted JetJob.
 */
export function availableMillisSince({ now, engine, jetJob }: JobContext, time: string): number {
  return now - Math.max(Date.parse(time), engine.stableSince, Date.parse(jetJob.metadata.creationTimestamp ?? time));
}

/** A rollback whose jar was overwritten continues as a new revision, for which this is false. */
export function returnsToStableRevision({ rollout, ledger }: RolloutContext): boolean {
  return rollout.kind === "Rollback" && rollout.revision.number <= (ledger.stable?.number ?? rollout.revision.number);
}

export function findHelper({ helpers }: JobContext, attempt: number | undefined): HelperFacts | undefined {
  return attempt === undefined ? undefined : helpers.find((helper) => helper.attempt === attempt);
}

/** A job's own snapshot, or an exported one. */
export type SnapshotLocation =
  { readonly jobId: string; readonly dataMapIndex: number } | { readonly exported: string };

/** Returns the snapshot that the rollout's revision would start from now, or undefined if it would have no state. */
export function snapshotToCheck(
  ledger: JobLedger,
  active: EngineJob | undefined,
  start = ledger.rollout?.start,
): SnapshotLocation | undefined {
  if (start?.kind !== "Current") return start?.kind === "Snapshot" ? { exported: start.name } : undefined;
  const own = active?.details?.snapshot;
  if (active && own) return { jobId: active.id, dataMapIndex: own.dataMapIndex };
  const exported = active ? ledger.job?.startedFrom : ledger.saved?.snapshot;
  return exported === undefined ? undefined : { exported };
}
