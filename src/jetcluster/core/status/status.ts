import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { BlockedBy, Condition, JetClusterStatus, MemberStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { annotation, label } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../ledger/ledger.ts";
import { operationStartTime } from "../ledger/transition-helpers.ts";
import { editCommand } from "../messages/kubectl-commands.ts";
import { secondsLeft } from "../model/archive/archive-job-progress.ts";
import { isJoining } from "../model/membership/group-members-by-view.ts";
import type { MemberFacts } from "../model/observation.ts";
import { placementInUse } from "../model/pods/pod-zone-and-public-address.ts";
import { currentClusterSize } from "../model/spec/desired-and-current-replicas.ts";
import { acceptCommand, ineffectiveAcceptance } from "../model/spec/risk-acceptance-annotation.ts";
import type { Blocker } from "../plan/step/step.ts";
import { type Assessment, largestView } from "./condition-inputs.ts";
import type { ConditionResult } from "./condition-result.ts";
import { allStateKept, notKeptStatus } from "./conditions/all-state-kept.ts";
import { backedUp, backupInBucketStatus, lastBackupFailureStatus } from "./conditions/backed-up.ts";
import { externalAccessReady } from "./conditions/external-access-ready.ts";
import { jobsHealthy } from "./conditions/jobs-healthy.ts";
import { jobsKeepingUp } from "./conditions/jobs-keeping-up.ts";
import { jobsProtected } from "./conditions/jobs-protected.ts";
import { losslessReady } from "./conditions/lossless-ready.ts";
import { archiveBytesPerSecond } from "./conditions/lossless-ready-in-archive-mode.ts";
import { memorySafe } from "./conditions/memory-safe.ts";
import { minorityLossSafe } from "./conditions/minority-loss-safe.ts";
import { partitionsSafe } from "./conditions/partitions-safe.ts";
import { quorumMet } from "./conditions/quorum-met.ts";
import { ready } from "./conditions/ready.ts";
import { reconciling } from "./conditions/reconciling.ts";
import { secretsCurrent } from "./conditions/secrets-current.ts";
import { singleView } from "./conditions/single-view.ts";
import { stalled } from "./conditions/stalled.ts";
import { stateLost } from "./conditions/state-lost.ts";
import { suspended } from "./conditions/suspended.ts";
import { zoneLossSafe } from "./conditions/zone-loss-safe.ts";
import { observedWithOperation } from "./describe-blocked-operation.ts";
import { jobsStatus } from "./job-list-status.ts";
import { jobsToSubmitStatus } from "./jobs-to-resubmit.ts";
import { loadStatus } from "./load-status.ts";
import { acceptancesStatus } from "./offered-acceptances.ts";
import { pendingTemplateStatus } from "./pending-pod-template.ts";
import { toApiTimestamp, truncateText } from "./truncate-text-and-format-time.ts";

const conditions = [
  ready,
  reconciling,
  stalled,
  suspended,
  singleView,
  partitionsSafe,
  quorumMet,
  jobsHealthy,
  jobsProtected,
  losslessReady,
  allStateKept,
  minorityLossSafe,
  memorySafe,
  stateLost,
];

/** Returns the conditions that apply only if the spec enables their feature. */
function optionalConditions({ cluster: { spec } }: Assessment) {
  return [
    ...(spec.backup ? [backedUp] : []),
    ...(spec.zoneAware ? [zoneLossSafe] : []),
    ...(spec.externalAccess ? [externalAccessReady] : []),
    ...(spec.config?.secrets?.length ? [secretsCurrent] : []),
    ...(spec.monitoring.loadSignals ? [jobsKeepingUp] : []),
  ];
}

/**
 * Builds the whole status. A timestamp changes only when the value it belongs to changes, so two reconciles in steady
 * state produce the same status.
 */
export function buildStatus(assessment: Assessment): JetClusterStatus {
  const { context, cluster } = assessment;
  const size = currentClusterSize(context);
  const divided = assessment.views.views.length > 1;
  const blockedBy = blockedByStatus(assessment);
  const clusterState = reportedClusterStates(assessment);
  return {
    ...(cluster.metadata.generation !== undefined && { observedGeneration: cluster.metadata.generation }),
    replicas: size,
    selector: `${label.cluster}=${cluster.metadata.name}`,
    version: assessment.ledger?.version ?? cluster.status?.version ?? context.engine.version,
    readyMembers: context.pods.filter((pod) => pod.ready && !pod.terminating).length,
    updatedMembers: updatedMembers(assessment),
    members: memberStatuses(assessment),
    ...(divided && { views: viewStatuses(assessment) }),
    ...clusterIdStatus(assessment),
    ...(clusterState !== undefined && { clusterState }),
    ...(assessment.quorum && {
      quorum: {
        ...assessment.quorum,
        ...(assessment.quorum.neededBy && { neededBy: truncateText(assessment.quorum.neededBy, statusLimit.name) }),
        live: assessment.live,
      },
      quorumSummary: `${assessment.live} of ${assessment.quorum.base}${assessment.quorum.neededBy === undefined ? "" : `, ${assessment.quorum.needed} needed`}`,
    }),
    ...jobsStatus(assessment),
    ...loadStatus(assessment),
    ...jobsToSubmitStatus(assessment),
    ...jobLockStatus(assessment),
    ...operationStatus(assessment),
    ...notKeptStatus(assessment),
    ...archiveStatus(assessment),
    ...backupInBucketStatus(assessment),
    ...lastBackupFailureStatus(assessment),
    ...(blockedBy.length > 0 && { blockedBy }),
    ...acceptancesStatus(assessment),
    ...pendingTemplateStatus(assessment),
    conditions: [...conditions, ...optionalConditions(assessment)].map((of) => toCondition(assessment, of(assessment))),
  };
}

function toCondition(assessment: Assessment, conditionResult: ConditionResult): Condition {
  const previous = assessment.cluster.status?.conditions?.find((c) => c.type === conditionResult.type);
  const lastTransitionTime =
    previous?.status === conditionResult.status ? previous.lastTransitionTime : toApiTimestamp(assessment.context.now);
  const message = truncateText(withIneffectiveAcceptanceNote(assessment, conditionResult.message), statusLimit.message);
  return {
    ...conditionResult,
    message,
    observedGeneration: assessment.cluster.metadata.generation ?? 0,
    lastTransitionTime,
  };
}

function blockedByStatus(assessment: Assessment): BlockedBy[] {
  const previous = assessment.cluster.status?.blockedBy ?? [];
  return assessment.blockers.map((blocker) => ({
    check: blocker.check,
    observed: truncateText(observedWithOperation(assessment, blocker), statusLimit.text),
    needed: truncateText(blocker.needed, statusLimit.text),
    remedy: truncateText(withIneffectiveAcceptanceNote(assessment, blocker.remedy), statusLimit.text),
    ...commandField(assessment, blocker),
    since: previous.find((p) => p.check === blocker.check)?.since ?? toApiTimestamp(assessment.context.now),
  }));
}

/** The checks that fail because the spec cannot be fulfilled. Their remedy is to edit the spec again. */
const checksResolvedByEdit: readonly string[] = [
  "ArchiveOfOtherVersion",
  "BelowProtectionMinimum",
  "ConfigurationLosesState",
  "JobsWouldStrand",
  "MinorVersionChanged",
  "RestartWaits",
];

/**
 * Returns the command that resolves a failed check. A command that is too long is omitted, because a truncated one
 * could do something else.
 */
function commandField({ context }: Assessment, { check, ...blocker }: Blocker): Pick<BlockedBy, "command"> {
  const [accepted] = blocker.accepts ?? [];
  const edit = checksResolvedByEdit.includes(check) ? editCommand("jetcluster", context.cluster.metadata) : undefined;
  const command = blocker.command ?? (accepted ? acceptCommand(context, accepted) : edit);
  return command === undefined || command.length > statusLimit.text ? {} : { command };
}

/**
 * If the text contains an accept command and the accept annotation is set to a value that accepts nothing, appends a
 * note with that value.
 */
function withIneffectiveAcceptanceNote({ context }: Assessment, text: string): string {
  if (!text.includes(`${annotation.accept}=`)) return text;
  const given = ineffectiveAcceptance(context);
  return given === undefined
    ? text
    : `${text} (the annotation is "${truncateText(given, 100)}" now, which accepts nothing)`;
}

function memberStatuses(assessment: Assessment): MemberStatus[] {
  const master = largestView(assessment.views)?.master;
  // A user may have scaled the StatefulSet manually to more pods than the status can list.
  return assessment.context.pods.slice(0, statusLimit.members).map((pod) => {
    const facts = assessment.context.members.find((m) => m.podUid === pod.uid);
    const [zone, publicAddress] = [placementInUse(pod, "zone"), placementInUse(pod, "public-address")];
    return {
      pod: pod.name,
      ...(pod.address !== undefined && { address: pod.address }),
      ...(zone !== undefined && { zone }),
      ...(publicAddress !== undefined && { publicAddress: truncateText(publicAddress, statusLimit.name) }),
      state: pod.terminating ? "Leaving" : memberState(assessment, facts),
      ...(facts?.known && {
        uuid: facts.uuid,
        master: facts.uuid === master,
        safe: facts.safe && facts.migrations === 0,
      }),
    };
  });
}

function memberState(assessment: Assessment, facts: MemberFacts | undefined): string {
  if (!facts?.known) return "Unknown";
  if (isJoining(facts, assessment.context)) return "Joining";
  return facts.nodeState === "PASSIVE" && facts.clusterState === "ACTIVE" ? "Leaving" : "Joined";
}

function viewStatuses(assessment: Assessment): NonNullable<JetClusterStatus["views"]> {
  return assessment.views.views.slice(0, statusLimit.members).map((view) => ({
    members: view.members.slice(0, statusLimit.members).map((m) => m.address),
    heldBy: view.heldBy.slice(0, statusLimit.members),
  }));
}

function reportedClusterStates(assessment: Assessment): string | undefined {
  const states = new Set(assessment.context.members.flatMap((m) => (m.known ? [m.clusterState] : [])));
  return states.size === 0 ? undefined : [...states].sort().join(", ");
}

/**
 * Without a ledger, the status keeps its previous cluster ID, so that a recreated cluster can be distinguished from the
 * original.
 */
function clusterIdStatus({ ledger, cluster }: Assessment): Pick<JetClusterStatus, "clusterId"> {
  const clusterId = ledger ? ledger.clusterId : cluster.status?.clusterId;
  return clusterId === undefined ? {} : { clusterId };
}

/** Without a ledger, the status keeps the lock, so that the rebuilt ledger can record it again. */
function jobLockStatus({ ledger, cluster }: Assessment): Pick<JetClusterStatus, "jobLock"> {
  const { jobLock } = ledger ?? cluster.status ?? {};
  return jobLock ? { jobLock } : {};
}

function updatedMembers(assessment: Assessment): number {
  const applied = assessment.context.statefulSet?.templateHash;
  return assessment.context.pods.filter((pod) => pod.templateHash === applied && !pod.terminating).length;
}

function operationStatus(assessment: Assessment): Pick<JetClusterStatus, "operation" | "lastOperation"> {
  const running = assessment.currentOperation;
  const last = assessment.ledger?.lastOperation;
  const first = assessment.blockers[0];
  return {
    ...(running && {
      operation: {
        kind: running.kind,
        from: running.from,
        to: running.to,
        step: jobStepName(assessment) ?? running.step,
        startedAt: operationStartTime(running),
        stepStartedAt: running.startedAt,
        ...(first && { waitingFor: truncateText(`${first.check}: ${first.observed}`, statusLimit.text) }),
        ...progressStatus(assessment),
      },
    }),
    ...(last && { lastOperation: lastOperationStatus(last) }),
  };
}

/**
 * Derives the step name from the planned effect, because the ledger does not record whether a membership change is
 * suspending jobs, refreshing their quorum or resuming them.
 */
function jobStepName({ ledger, step }: Assessment): string | undefined {
  if (!ledger?.changing || step.kind !== "effect") return undefined;
  const stepByEffectKind: Partial<Record<typeof step.effect.kind, string>> = {
    SuspendJob: "SuspendingJobs",
    SetJobProtection: "RefreshingQuorum",
    ResumeJob: "ResumingJobs",
  };
  return stepByEffectKind[step.effect.kind];
}

function progressStatus({ context: { archiveProgress } }: Assessment) {
  if (!archiveProgress?.known || !archiveProgress.progress) return {};
  const { millisLeft: _, ...progress } = archiveProgress.progress;
  const left = secondsLeft(archiveProgress.progress);
  return { progress: { ...progress, ...(left !== undefined && { secondsLeft: left }) } };
}

function lastOperationStatus({ kind, result, finishedAt, message }: NonNullable<Ledger["lastOperation"]>) {
  return {
    kind,
    result,
    finishedAt,
    ...(message !== undefined && { message: truncateText(message, statusLimit.text) }),
  };
}

function archiveStatus({ ledger }: Assessment): Pick<JetClusterStatus, "archive"> {
  if (!ledger?.archive) return {};
  const { generation, digest, at, version, entries, bytes, jobs, storedBytes, millis, live, location } = ledger.archive;
  const rate = archiveBytesPerSecond(ledger.archive);
  const verifiedAt = live ? new Date(Date.parse(at) + (millis ?? 0)).toISOString() : at;
  return {
    archive: {
      generation,
      digest,
      verifiedAt,
      version,
      entries,
      bytes,
      jobs: live?.jobs ?? jobs.length,
      ...(live && { copiedSince: at }),
      ...(location !== undefined && { location }),
      ...(storedBytes !== undefined && { storedBytes }),
      ...(millis !== undefined && { seconds: Math.ceil(millis / 1_000) }),
      ...(rate !== undefined && { bytesPerSecond: rate }),
    },
  };
}
