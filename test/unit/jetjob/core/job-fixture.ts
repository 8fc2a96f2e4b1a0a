/** Builds observations of the JetJob `fraud`, whose cluster `orders` is healthy unless a test says otherwise. */

import { obstacleEntry } from "../../../../src/api/common/condition-and-blocker-entries.ts";
import { acceptedBy } from "../../../../src/api/common/obstacle.ts";
import { annotation } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob, JetJobSpecInput, JetJobStatus } from "../../../../src/api/jetjob/jet-job.ts";
import { jetJobKind, jobFinalizer } from "../../../../src/api/jetjob/labels-annotations-and-names.ts";
import { spec } from "../../../../src/api/jetjob/spec.ts";
import type { JobLedger } from "../../../../src/jetjob/core/ledger/ledger.ts";
import type {
  ClusterFacts,
  EngineJob,
  HelperFacts,
  JobDetails,
  JobObservation,
  KnownEngine,
  Preparation,
} from "../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../src/jetjob/core/plan/plan.ts";

const start = Date.parse("2026-01-01T12:00:00Z");

export const jar = (version: number) => ({ image: `example.com/fraud:${version}`, path: "/fraud.jar" });
export const sql = (table: string) => ({
  jar: undefined,
  sql: { statement: `SINK INTO ${table} SELECT * FROM payments` },
});

type SpecChange = { readonly [Key in keyof JetJobSpecInput]?: JetJobSpecInput[Key] | undefined };

/** An edit of an observation. */
export interface Change {
  readonly spec?: SpecChange;
  readonly metadata?: Partial<JetJob["metadata"]>;
  readonly status?: JetJobStatus;
  readonly accept?: string;
  readonly cluster?: Partial<ClusterFacts>;
  readonly engine?: Partial<KnownEngine>;
  /** Applies to the newest job in the engine's list. */
  readonly job?: Partial<EngineJob>;
  readonly details?: Partial<JobDetails>;
  readonly preparation?: Partial<Preparation>;
  readonly helperFailure?: string;
  /** Applies to the newest helper. */
  readonly helper?: Partial<HelperFacts>;
  readonly seconds?: number;
  readonly observation?: Partial<JobObservation>;
}

/** A JetJob that has just been created. */
export const created: JobObservation = {
  now: start,
  jetJob: {
    apiVersion: jetJobKind.apiVersion,
    kind: jetJobKind.kind,
    metadata: { name: "fraud", namespace: "shop", uid: "uid", resourceVersion: "1", generation: 1 },
    spec: spec.parse({ cluster: "orders", jar: jar(1) }),
  },
  ledger: { kind: "absent" },
  cluster: {
    ...{ ledgerEpoch: 1, version: "5.7.0", clusterName: "orders", size: 3, members: [], clusterId: "c1" },
    ...{
      unavailable: undefined,
      pendingVersion: undefined,
      lock: undefined,
      clusterResumedJobs: [],
      awaitingResubmission: [],
    },
    ...{ allowsJetJobs: true, settleMillis: 30_000, hasOperatorImage: true, olderJetJobs: 0, doubtfulSnapshots: {} },
    agents: [{ pod: "orders-0", version: 7 }],
  },
  engine: {
    ...{ known: true, clusterId: "c1", problem: undefined, stableSince: start - 3_600_000, jobs: [], snapshots: [] },
    ...{ preparation: undefined, copy: undefined, statefulVertices: [] },
  },
  helpers: [],
  refusal: undefined,
  rejectedRequests: [],
};

export function runningJob(id: string, change: Partial<EngineJob> = {}): EngineJob {
  return {
    ...{ id, status: "RUNNING", marker: undefined, submittedAt: start, endedAt: undefined, wasCanceled: false },
    error: undefined,
    details: { takesSnapshots: true, snapshotIntervalMillis: 10_000, snapshot: undefined, recordedAt: 1 },
    ...change,
  };
}

export const snapshot = (id: number) => ({
  id,
  dataMapIndex: id % 2,
  stats: { startedAt: start, endedAt: start + 50, bytes: 100 },
});

/** What the pod finds in the copy of `spec.startFrom.copy`. */
export const foundCopy = {
  ...{ id: "backup-7-0123456789abcdef", digest: "d".repeat(64), clusterUid: "staging" },
  ...{ copiedAt: "2026-01-01T11:50:05.000Z", snapshotAt: "2026-01-01T11:50:00.000Z" },
  ...{ wasRunning: true, hasJournals: false, maps: [] },
};

export const canceled = { status: "FAILED", wasCanceled: true, details: undefined } as const;
export const failed = (error: string) => ({ status: "SUSPENDED", error });
export const deleted = { deletionTimestamp: new Date(start - 5_000).toISOString(), finalizers: [jobFinalizer] };
export const discarded = { metadata: deleted, spec: { deletionPolicy: "Cancel" } } as const;
export const unavailable = (kind: NonNullable<ClusterFacts["unavailable"]>["kind"]) => ({
  unavailable: { kind, detail: `the cluster is ${kind}` },
});

export function edit(observation: JobObservation, ...changes: readonly Change[]): JobObservation {
  return changes.reduce(applyChange, observation);
}

function applyChange(before: JobObservation, change: Change): JobObservation {
  return {
    ...before,
    now: before.now + (change.seconds ?? 0) * 1_000,
    jetJob: editJetJob(before.jetJob, change),
    cluster: before.cluster && { ...before.cluster, ...change.cluster },
    engine: before.engine.known ? editEngine({ ...before.engine, ...change.engine }, change) : before.engine,
    helpers: before.helpers.map((helper, at) =>
      at === before.helpers.length - 1
        ? { ...helper, failure: change.helperFailure ?? helper.failure, ...change.helper }
        : helper,
    ),
    ...change.observation,
  };
}

function editJetJob(jetJob: JetJob, { spec: fields, metadata, status, accept }: Change): JetJob {
  const generation = (jetJob.metadata.generation ?? 0) + (fields ? 1 : 0);
  const annotations = accept === undefined ? {} : { annotations: { [annotation.accept]: accept } };
  return {
    ...jetJob,
    metadata: { ...jetJob.metadata, generation, ...annotations, ...metadata },
    spec: spec.parse(JSON.parse(JSON.stringify({ ...jetJob.spec, ...fields }))),
    ...(status && { status }),
  };
}

function editEngine(engine: KnownEngine, { job, details, preparation }: Change): KnownEngine {
  const jobs = engine.jobs.map((one, at) =>
    at === engine.jobs.length - 1 ? { ...one, details: one.details && { ...one.details, ...details }, ...job } : one,
  );
  return { ...engine, jobs, preparation: engine.preparation && { ...engine.preparation, ...preparation } };
}

export function ledgerOf({ ledger }: JobObservation): JobLedger {
  if (ledger.kind !== "ledger") throw new Error(`the ledger is ${ledger.kind}`);
  return ledger.ledger;
}

/** Returns `done`, `wait` with the reason, or the kind of the effect with the reason of its event. */
export function nextStep(observation: JobObservation): string {
  const step = planJob(observation);
  if (step.kind !== "effect") return step.kind === "done" ? "done" : `wait ${step.for.check}`;
  return step.event ? `${step.effect.kind} ${step.event.reason}` : step.effect.kind;
}

/** Returns what the planner waits for, as the status shows it. */
export function blockerOf(observation: JobObservation) {
  const step = planJob(observation);
  if (step.kind !== "wait") throw new Error(`expected a wait, but the next step is ${nextStep(observation)}`);
  const [acceptance] = acceptedBy(step.for);
  return { ...obstacleEntry(observation.jetJob, step.for, observation.now), check: step.for.check, acceptance };
}
