import { obstacleEntry } from "../../../api/common/condition-and-blocker-entries.ts";
import { acceptedBy } from "../../../api/common/obstacle.ts";
import type { BlockedBy } from "../../../api/common/shared-status-schemas.ts";
import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetJobStatus } from "../../../api/jetjob/jet-job.ts";
import { knownJobs } from "../../../hazelcast/job-status.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import { toApiTimestamp, truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import { recoverLedger } from "../ledger/recover-ledger.ts";
import { deletionPolicyInEffect } from "../model/deletion-policy.ts";
import type { EngineJob, JobObservation } from "../model/observation.ts";
import { formatStartTime, isRevisionPending } from "../model/requested-revision.ts";
import { acceptancesOn } from "../plan/checks/findings-accepted.ts";
import { isOfDeletedJetJob } from "../plan/inherited-state.ts";
import { pendingSeek } from "../plan/kafka-requests.ts";
import type { JobBlocker, JobStep } from "../plan/step/step.ts";
import { jobConditions } from "./conditions.ts";
import { flowStatus, refreshMillis } from "./flow-status.ts";
import { type Blockage, findBlockage, type ProgressInputs, progressBlocker } from "./job-progress.ts";
import { retentionWarnings, shortestRetention } from "./kafka-retention.ts";
import { stallWarnings } from "./kafka-stalls.ts";
import { jobPhase } from "./phase.ts";
import { lastingWarnings, lossWarnings } from "./program-warnings.ts";
import { skippedRecords, skipWarnings } from "./skipped-records.ts";
import { startFromStatus, unfinishedMapsStatus } from "./start-from-status.ts";

/** Builds the status from the observation and the planned step. It does not change while nothing happens. */
export function buildJobStatus(observation: JobObservation, step: JobStep): JetJobStatus {
  const { jetJob, engine, now } = observation;
  const ledger = observation.ledger.kind === "ledger" ? observation.ledger.ledger : recoverLedger(jetJob, now);
  const owned = knownJobs(engine).find(({ id }) => id === ledger.job?.id);
  const job = { observation, ledger, owned };
  const blockage = findBlockage(job);
  const blockers = listBlockers(observation, step, progressBlocker(job, blockage));
  const blockedBy = blockers.map((each) => obstacleEntry(jetJob, each, now));
  const [waitingFor] = blockers;
  const [blocker] = blockedBy;
  const [acceptance] = blockers.flatMap(acceptedBy);
  const inputs = { ...job, blockedBy: waitingFor?.check };
  const phase = jobPhase(inputs);
  const lastSnapshot = describeSnapshot(observation, ledger, owned, blockage);
  const flow = flowStatus(job, blockage, lastSnapshot);
  const kafkaRetention = shortestRetention(job);
  const skipped = skippedRecords(job);
  const isEnding = jetJob.metadata.deletionTimestamp !== undefined && jetJob.spec.deletionPolicy !== "Orphan";
  const lock = isEnding ? undefined : ledger.rollout?.lock;
  const jobStatus = describeJobStatus(ledger, owned);
  return {
    observedGeneration: jetJob.metadata.generation ?? 0,
    phase,
    ...(jobStatus && { jobStatus }),
    ...describeLedger(ledger),
    ...describeLastError(observation, ledger),
    ...(isRevisionPending(jetJob, ledger) && { revisionPending: true }),
    ...describeWarnings(job, lastSnapshot),
    ...(kafkaRetention && { kafkaRetention }),
    ...(skipped.length > 0 && { skipped }),
    ...startFromStatus(jetJob, ledger),
    ...unfinishedMapsStatus(observation, ledger, lock),
    ...describeSeek(observation, ledger),
    ...describeSnapshotRequest(ledger),
    ...(lastSnapshot && { lastSnapshot }),
    ...(flow && { flow }),
    inEffect: { ...describeSettings(observation, ledger, owned), deletionPolicy: deletionPolicyInEffect(observation) },
    ...describeRollout(ledger, blocker),
    ...(lock && { lockRequest: { token: lock.token, since: apiTime(lock.since) } }),
    ...(blocker && { blockedBy }),
    ...(acceptance !== undefined && { acceptance }),
    conditions: jobConditions({ ...inputs, step, phase, blocker, flow }),
  };
}

/** The engine reports a canceled job as FAILED, and every upgrade cancels one. */
function describeJobStatus({ job }: JobLedger, owned: EngineJob | undefined): string | undefined {
  if (owned) return owned.status === "FAILED" && owned.wasCanceled ? "CANCELED" : owned.status;
  return job?.completed ? "COMPLETED" : job && "UNKNOWN";
}

/** What the planner waits for comes first. An effect may be the repair of a blocked job, so it is not reported as blocked. */
function listBlockers(observation: JobObservation, step: JobStep, noProgress: JobBlocker | undefined): JobBlocker[] {
  if (step.kind === "done") return noProgress ? [noProgress] : [];
  const first = step.kind === "wait" ? step.for : rejectedRequest(observation, step);
  if (!first) return [];
  // Waiting does not help a new job whose stage is stuck, whereas an overdue first snapshot may only be slow.
  if (first.check === "Verifying" && noProgress?.check === "StageBlocked") return [noProgress, first];
  return noProgress && noProgress.check !== first.check ? [first, noProgress] : [first];
}

function rejectedRequest({ rejectedRequests: [rejected] }: JobObservation, step: JobStep): JobBlocker | undefined {
  if (!rejected || step.kind !== "effect") return undefined;
  // @foreign Kubernetes
  return {
    check: "RequestRejected",
    observed: `a request for ${rejected.object} was rejected: ${rejected.message}`,
    needed: `permission for this step: ${step.message}`,
    remedies: [
      {
        action: rejected.message.includes("cannot set an ownerRef")
          ? "set rbac.configMapOwners to true in the operator's Helm values"
          : "remove the cause, such as a quota or an admission policy",
      },
    ],
    note: "the operator keeps trying",
  };
}

function describeLedger({
  job,
  history = [],
  copies = [],
  namedSnapshots = [],
  usedStartFrom = [],
  rollout,
  imported,
}: JobLedger): JetJobStatus {
  const current = job ?? history[0];
  const unfinished = rollout?.step === "Copying" && rollout.copy !== undefined ? copies.at(-1) : undefined;
  const unread = imported?.copy ? undefined : imported?.snapshot;
  const snapshotCopies = [
    ...namedSnapshots,
    ...copies.filter((copy) => !copy.discarded && copy !== unfinished && copy.name !== unread).map(({ name }) => name),
  ];
  const packages = job?.revision.packages
    ?.slice(0, statusLimit.jobs)
    .map((name) => truncateText(name, statusLimit.name));
  const revisions = history.map(({ id, revision, source, startedFrom, sinceMillis, submittedAt }) => ({
    revision: revision.number,
    jobId: id,
    ...(source !== undefined && { source: truncateText(source, statusLimit.name) }),
    ...(startedFrom !== undefined && { startedFrom }),
    ...(sinceMillis !== undefined && { replayedFrom: formatStartTime(sinceMillis) }),
    ...(revision.droppedStages && {
      droppedState: truncateText(withoutSecrets(revision.droppedStages.join(", ")), statusLimit.name),
    }),
    submittedAt: apiTime(submittedAt),
  }));
  const replacement = history.find(({ startFrom }) => startFrom !== undefined && usedStartFrom.includes(startFrom));
  return {
    ...(current && { jobId: current.id, revision: current.revision.number, programHash: current.revision.hash }),
    ...(current && { restarts: job?.restarts ?? 0 }),
    ...(packages && { packages }),
    ...(revisions.length > 0 && { revisions }),
    ...(replacement && { stateReplacedAt: apiTime(replacement.submittedAt) }),
    ...(snapshotCopies.length > 0 && { snapshotCopies: snapshotCopies.slice(-statusLimit.jobs) }),
  };
}

function describeLastError({ jetJob }: JobObservation, ledger: JobLedger): JetJobStatus {
  if (!ledger.lastError || isOfDeletedJetJob({ jetJob, ledger }, ledger.lastError.revision)) return {};
  const { at, revision, message } = ledger.lastError;
  return { lastError: { at: apiTime(at), revision, message: truncateText(message, statusLimit.text) } };
}

function describeWarnings(job: ProgressInputs, lastSnapshot: JetJobStatus["lastSnapshot"]): JetJobStatus {
  const { observation, ledger } = job;
  const findings = lastingWarnings(acceptancesOn(observation.cluster, observation.jetJob.spec), ledger).warnings ?? [];
  const warnings = [
    ...lossWarnings(observation),
    ...retentionWarnings(job, lastSnapshot),
    ...stallWarnings(job),
    ...skipWarnings(job),
    ...findings,
  ].slice(0, statusLimit.jobs);
  return warnings.length > 0 ? { warnings } : {};
}

function describeSeek({ jetJob }: JobObservation, ledger: JobLedger): JetJobStatus {
  const pending = pendingSeek({ jetJob, ledger });
  const waiting = "the seek begins when the job may run with the program in its spec";
  if (pending) return { seek: { token: pending.token, result: "Pending", message: waiting } };
  if (!ledger.seek) return {};
  const { token, result, message } = ledger.seek;
  return { seek: { token, result, message: truncateText(message, statusLimit.text) } };
}

function describeSnapshotRequest({ snapshotRequest }: JobLedger): JetJobStatus {
  if (!snapshotRequest) return {};
  const { request, result, message } = snapshotRequest;
  return { snapshotRequest: { request, result, message: truncateText(message, statusLimit.text) } };
}

function describeRollout({ rollout }: JobLedger, blocker: BlockedBy | undefined): JetJobStatus {
  if (!rollout) return {};
  const { kind, step, revision, startedAt, stepStartedAt } = rollout;
  const times = { startedAt: apiTime(startedAt), stepStartedAt: apiTime(stepStartedAt) };
  return {
    rollout: { kind, step, revision: revision.number, ...times, ...(blocker && { waitingFor: blocker.needed }) },
  };
}

function describeSnapshot(
  { jetJob: { status } }: JobObservation,
  { job }: JobLedger,
  owned: EngineJob | undefined,
  blockage: Blockage | undefined,
): JetJobStatus["lastSnapshot"] {
  const previous = job && status?.jobId === job.id ? status.lastSnapshot : undefined;
  const stats = owned?.details?.snapshot?.stats;
  if (!stats) return previous;
  const isRecent = previous && Math.abs(stats.endedAt - Date.parse(previous.completedAt)) < refreshMillis;
  if (isRecent && owned?.status === "RUNNING" && !blockage && !status?.flow?.blocked) return previous;
  const durationMillis = Math.max(0, stats.endedAt - stats.startedAt);
  return { completedAt: toApiTimestamp(stats.endedAt), bytes: stats.bytes, durationMillis };
}

const guaranteeNames = { EXACTLY_ONCE: "ExactlyOnce", AT_LEAST_ONCE: "AtLeastOnce", NONE: "None" } as const;

/** The engine knows the settings also of a job that was adopted. They stay in the status while it cannot be asked. */
function describeSettings(
  { jetJob: { status } }: JobObservation,
  { job }: JobLedger,
  owned: EngineJob | undefined,
): JetJobStatus["inEffect"] {
  const { settings, takesSnapshots, snapshotIntervalMillis = 0 } = owned?.details ?? {};
  if (!settings) return job && status?.jobId === job.id ? status.inEffect : undefined;
  return {
    processingGuarantee: guaranteeNames[settings.guarantee],
    splitBrainProtection: settings.splitBrainProtection,
    ...(takesSnapshots && { snapshotIntervalSeconds: Math.ceil(snapshotIntervalMillis / 1_000) }),
  };
}

function apiTime(time: string): string {
  return toApiTimestamp(Date.parse(time));
}
