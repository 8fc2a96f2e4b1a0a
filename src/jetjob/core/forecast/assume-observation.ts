/**
 * Builds the observation from which `kubectl jet plan` predicts. The plugin cannot query the engine, so the facts come
 * from Kubernetes objects, and whatever is in progress is assumed to succeed.
 */

import type { V1StatefulSet } from "@kubernetes/client-node";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { jobFinalizer, jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { snapshotAnnotation } from "../../../api/jetjob/snapshot-request.ts";
import { describeClusterForJobs } from "../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { JobLedger, JobLedgerReading } from "../ledger/ledger.ts";
import { recoverLedger } from "../ledger/recover-ledger.ts";
import type { ClusterFacts, EngineJob, JobObservation, KnownEngine } from "../model/observation.ts";
import { isDeletedProgram } from "../plan/inherited-state.ts";

export interface JobForecastInputs {
  readonly now: Millis;
  /** The JetJob as it is now. Undefined if it does not exist yet. */
  readonly live: JetJob | undefined;
  /** The JetJob as it would be after the manifest is applied. */
  readonly jetJob: JetJob;
  readonly ledger: JobLedgerReading;
  /** The cluster as it would be after the manifest is applied. Undefined if it would not exist. */
  readonly cluster: JetCluster | undefined;
  readonly statefulSet: V1StatefulSet | undefined;
}

export function assumeObservation(inputs: JobForecastInputs): JobObservation {
  const { now, live, jetJob, ledger: reading, cluster } = inputs;
  const stored = reading.kind === "ledger" ? reading.ledger : recoverLedger(live ?? jetJob, now);
  // A named snapshot does not affect the job, so its request counts as done.
  const request = jetJob.metadata.annotations?.[snapshotAnnotation] ?? "";
  const ledger: JobLedger = { ...afterRollout(stored), snapshotRequest: { request, result: "Succeeded", message: "" } };
  const isUnusable = reading.kind === "tooNew" || reading.kind === "foreign";
  return {
    now,
    jetJob: { ...jetJob, metadata: { ...jetJob.metadata, finalizers: [jobFinalizer] } },
    ledger: isUnusable ? reading : { kind: "ledger", ledger },
    cluster: cluster && availableCluster(cluster, inputs.statefulSet),
    engine: assumeEngine(inputs, ledger, stored),
    helpers: [],
    refusal: undefined,
    rejectedRequests: [],
  };
}

/** Whether the rollout must end before another edit is applied. Until then, an edit replaces it. */
export function mustFinishFirst({ rollout }: JobLedger): boolean {
  return rollout !== undefined && (rollout.step !== "Preparing" || (rollout.kind === "Rollback" && !rollout.failure));
}

function afterRollout(ledger: JobLedger): JobLedger {
  const { rollout, usedStartFrom = [] } = ledger;
  if (!rollout) return ledger;
  if (!mustFinishFirst(ledger))
    return { ...ledger, rollout: { ...rollout, failure: undefined, lock: undefined, statefulVertices: undefined } };
  return {
    ...{
      ...ledger,
      rollout: undefined,
      saved: undefined,
      sent: undefined,
      copies: undefined,
      stable: rollout.revision,
    },
    job: { id: ledger.job?.id ?? "", revision: rollout.revision, verified: true },
    usedStartFrom: rollout.startFrom === undefined ? usedStartFrom : [...usedStartFrom, rollout.startFrom],
  };
}

/** The cluster is assumed to be available and to run the version in its spec. */
function availableCluster(cluster: JetCluster, statefulSet: V1StatefulSet | undefined): ClusterFacts {
  const facts = describeClusterForJobs(cluster, statefulSet);
  return {
    ...facts,
    version: cluster.spec.version ?? facts.version,
    pendingVersion: undefined,
    unavailable: facts.unavailable?.kind === "Deleting" ? facts.unavailable : undefined,
    clusterResumedJobs: [],
    awaitingResubmission: [],
    allowsJetJobs: cluster.spec.jobs.allowJetJobs ?? false,
    settleMillis: 0,
    hasOperatorImage: true,
    olderJetJobs: 0,
    doubtfulSnapshots: {},
    agents: cluster.status?.members?.map(({ pod, agentVersion }) => ({ pod, version: agentVersion })),
  };
}

function assumeEngine(inputs: JobForecastInputs, ledger: JobLedger, stored: JobLedger): KnownEngine {
  const { live, jetJob, cluster } = inputs;
  const isLost = live?.status?.blockedBy?.some(({ check }) => check === "StateLost") ?? false;
  const ownIds = [stored.job, ...(stored.history ?? [])].map((job) => job?.id);
  const other = cluster?.status?.jobs?.find(
    ({ id, name, status }) => name === jobNameOf(jetJob) && !ownIds.includes(id) && status !== "VANISHED",
  );
  const own = ledger.job && !ledger.job.completed && !isLost ? ledger.job : undefined;
  const active = own ?? (mustFinishFirst(stored) ? undefined : other);
  const isSuspended = live
    ? live.spec.suspend || isDeletedProgram({ jetJob: live, ledger }, own?.revision)
    : stored.retainedIn !== undefined;
  const status = own && isSuspended ? "SUSPENDED" : "RUNNING";
  return {
    known: true,
    clusterId: "",
    problem: undefined,
    stableSince: 0,
    jobs: active ? [assumeJob(active.id, status, own?.revision)] : [],
    // The cluster may have other exported snapshots, so the list is given only to show that the saved state is gone.
    snapshots: isLost && !jetJob.spec.startFrom ? remainingCopies(live, stored) : undefined,
    preparation: undefined,
    copy: undefined,
    statefulVertices: [],
  };
}

function remainingCopies(live: JetJob | undefined, { saved }: JobLedger): string[] {
  return (live?.status?.snapshotCopies ?? []).filter((name) => name !== saved?.snapshot);
}

function assumeJob(id: string, status: string, revision: JobLedger["stable"]): EngineJob {
  const takesSnapshots = revision?.takesSnapshots ?? true;
  const snapshot = takesSnapshots ? { id: 0, dataMapIndex: 0, stats: undefined } : undefined;
  return {
    ...{ id, status, marker: undefined, submittedAt: 0, endedAt: undefined, wasCanceled: false, error: undefined },
    details: { takesSnapshots, snapshot, snapshotIntervalMillis: 0, recordedAt: 0 },
  };
}
