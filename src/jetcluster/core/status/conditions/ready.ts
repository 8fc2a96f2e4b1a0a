import { capitalizeSentence, describeRemedies, obstacleMessage } from "../../../../api/common/obstacle-text.ts";
import type { ConditionReason } from "../../../../api/reasons/cluster-conditions.ts";
import { isLedgerIdle } from "../../ledger/ledger.ts";
import { totalLoss } from "../../ledger/loss-record.ts";
import type { OperationKind } from "../../ledger/operation.ts";
import { policyNotEnforced } from "../../messages/describe-open-network.ts";
import { clientsNeedCertificates } from "../../messages/describe-tls.ts";
import { isUpload } from "../../model/archive/find-archive-job.ts";
import { heldPods } from "../../model/pods/held-pods.ts";
import { currentClusterSize, targetReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { mayRefuseClients } from "../../model/tls/client-gate.ts";
import { whyClientsAreRefused } from "../../model/tls/plain-clients-by-default.ts";
import { healthy } from "../../plan/checks/cluster-health.ts";
import { jobsNotOnHold } from "../../plan/checks/job-may-resume.ts";
import { noSuspicion } from "../../plan/checks/splits/merges-and-suspicions.ts";
import { listedClientsAdmitted } from "../../plan/checks/tls-ready.ts";
import type { Step } from "../../plan/step/step.ts";
import { previousCondition } from "../carry-over-previous-status.ts";
import { type Assessment, explainCheckWithOperation } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

const type = "Ready";

/**
 * True only if every pod is ready, all members share one view and have all partition backups in place, and no operation
 * is running or blocked. An unresponsive member makes the condition Unknown rather than False, because a missing
 * response does not prove a failure.
 */
export function ready(assessment: Assessment): ConditionResult {
  const { context, ledger } = assessment;
  if (context.deleting) {
    return { type, status: "False", reason: "Deleting", message: "The JetCluster is being deleted." };
  }
  if (!context.statefulSet && currentClusterSize(context) > 0 && assessment.step.kind === "effect")
    return aboutToAct(assessment.step);
  if (!context.statefulSet || context.statefulSet.replicas === 0) return readyWithoutMembers(assessment);
  const blockers = healthy(context) ?? noSuspicion(context);
  if (blockers) {
    const status = blockers.check === "MembersUnknown" ? "Unknown" : "False";
    if (assessment.currentOperation)
      return {
        type,
        status,
        reason: operationReason(assessment),
        message: describeOperationProgress(assessment) ?? obstacleMessage(blockers),
      };
    // The reason is the STATUS column, in which a missing pod must not hide a total loss.
    const shown =
      (blockers.check === "PodsNotReady" && assessment.blockers.find(({ check }) => check === "StateLost")) || blockers;
    return { type, status, reason: shown.check, message: obstacleMessage(shown) };
  }
  if (assessment.currentOperation) {
    const message = describeOperationProgress(assessment) ?? "The last step is being recorded.";
    return { type, status: "False", reason: operationReason(assessment), message };
  }
  if (ledger?.formedSize === undefined) {
    return {
      type,
      status: "False",
      reason: "Forming",
      message: "All members are connected for the first time; the operator records them.",
    };
  }
  return readyWhenHealthy(assessment, context.statefulSet.replicas);
}

/** A healthy cluster without an operation is ready, unless the planner has yet to fulfill the spec. */
function readyWhenHealthy(assessment: Assessment, size: number): ConditionResult {
  if (assessment.step.kind === "effect" && !isBookkeepingOnly(assessment)) return aboutToAct(assessment.step);
  const refused = assessment.step.kind === "blocked" ? assessment.step.by[0] : undefined;
  // The cluster is settled and safe, but the planner is waiting, so the spec has not been fulfilled yet.
  if (assessment.step.kind === "wait")
    return {
      type,
      status: "False",
      reason: assessment.step.for.check,
      message: explainCheckWithOperation(assessment, assessment.step.for),
    };
  if (refused && (refused.check !== "Paused" || !hasDesiredSize(assessment))) {
    return { type, status: "False", reason: refused.check, message: explainCheckWithOperation(assessment, refused) };
  }
  const awaited = listedClientsAdmitted(assessment.context);
  if (awaited) return { type, status: "False", reason: awaited.check, message: obstacleMessage(awaited) };
  if (mayRefuseClients(assessment.context)) {
    const message = "All members are connected, but some may not admit clients yet. See the condition TlsInEffect.";
    return { type, status: "False", reason: "TlsChanging", message };
  }
  // The cluster works, so clients and `kubectl wait` can continue. The reason is what `kubectl get` shows as STATUS.
  const loss = assessment.losses.reported?.blocker ?? assessment.losses.split;
  if (loss) {
    const message = `All members are connected, but ${loss.observed}. See the condition StateLost.`;
    return { type, status: "True", reason: loss.check, message };
  }
  const notice = openNetwork(assessment) ?? jobsOnHold(assessment);
  if (notice) {
    const message = `All members are connected, but ${notice.observed}. ${capitalizeSentence(describeRemedies(notice))}.`;
    return { type, status: "True", reason: notice.check, message };
  }
  return {
    type,
    status: "True",
    reason: "Ready",
    message:
      size === 1 ? "The only member is ready." : `All ${size} members are connected, and all backups are in place.`,
  };
}

function jobsOnHold({ context }: Assessment) {
  const hold = jobsNotOnHold(context);
  return hold && ({ ...hold, check: "JobsWaiting" } as const);
}

function openNetwork(assessment: Assessment) {
  const { context, cluster } = assessment;
  const cause = whyClientsAreRefused(cluster.spec, context.tls);
  if (cause === "Open" || cause === "Untested") return clientsNeedCertificates(cluster, cause);
  return isNetworkOpen(assessment) ? policyNotEnforced(context) : undefined;
}

/** A new operator process keeps the report until its own test has ended. */
function isNetworkOpen({ context: { network }, cluster }: Assessment): boolean {
  return (
    network === "Open" || (network === "Testing" && previousCondition(cluster, type)?.reason === "PolicyNotEnforced")
  );
}

function aboutToAct({ message }: Pick<Extract<Step, { kind: "effect" }>, "message">): ConditionResult {
  return { type, status: "False", reason: "Reconciling", message: `Next action: ${message}.` };
}

/**
 * Returns whether the step only updates the ledger's records of members or jobs, which does not change the cluster.
 * Acknowledging a loss does not count, because the status reports the loss until that write is done.
 */
function isBookkeepingOnly(assessment: Assessment): boolean {
  if (assessment.losses.total || heldPods(assessment.context).length > 0) return false;
  if (onlyUpdatesBucket(assessment)) return true;
  if (assessment.step.kind !== "effect" || assessment.step.effect.kind !== "WriteLedger" || !hasDesiredSize(assessment))
    return false;
  if (assessment.step.effect.settings) return false;
  const { ledger } = assessment.step.effect;
  // A change of the spec that waited for the lock, or that is refused, is not fulfilled by granting or releasing it.
  const movesLock = ledger.jobLock?.token !== assessment.ledger?.jobLock?.token;
  const wasReady = previousCondition(assessment.cluster, type)?.status !== "False";
  // Markers and notices are recorded before the spec is compared with the cluster, so that write does not fulfill it either.
  const changesMarkers = ledger.markers?.clusterId !== assessment.ledger?.markers?.clusterId;
  // The same holds for the autoscaled size, which is also written directly after an edit.
  if (ledger.autoscaledReplicas !== assessment.ledger?.autoscaledReplicas) return false;
  const changesNotices =
    ledger.uploadDue !== assessment.ledger?.uploadDue ||
    ledger.splits !== assessment.ledger?.splits ||
    ledger.partialRollback !== assessment.ledger?.partialRollback ||
    ledger.mapRestores !== assessment.ledger?.mapRestores;
  if ((movesLock || changesMarkers || changesNotices) && !wasReady) return false;
  return isLedgerIdle(ledger) && !totalLoss(ledger);
}

/** An upload starts only when the spec is fulfilled, but its Job may be deleted at any time. */
function onlyUpdatesBucket(assessment: Assessment): boolean {
  const { step, context, cluster } = assessment;
  if (step.kind !== "effect") return false;
  if (step.effect.kind === "CreateArchiveJob") return step.effect.run.kind === "upload";
  const wasReady =
    previousCondition(cluster, type)?.status === "True" &&
    cluster.status?.observedGeneration === cluster.metadata.generation;
  return step.effect.kind === "DeleteArchiveJob" && isUpload(context.archive?.work) && wasReady;
}

/** A paused cluster is ready if its size matches the spec, but not if the size was edited while it was paused. */
function hasDesiredSize({ cluster, context }: Assessment): boolean {
  return !cluster.spec.suspend && context.statefulSet?.replicas === targetReplicas(context);
}

function readyWithoutMembers(assessment: Assessment): ConditionResult {
  if (assessment.currentOperation) {
    return {
      type,
      status: "False",
      reason: operationReason(assessment),
      message: describeOperationProgress(assessment) ?? "Scaled to zero.",
    };
  }
  const { suspend, replicas, restoreFrom } = assessment.cluster.spec;
  const isCopying = restoreFrom?.cluster && !assessment.ledger && assessment.step.kind !== "done";
  if ((suspend || replicas === 0) && !isCopying) {
    return { type, status: "False", reason: "Suspended", message: "Stopped on request." };
  }
  const first = assessment.blockers[0];
  return {
    type,
    status: "False",
    reason: first?.check ?? (assessment.ledger?.stopped ? "Starting" : "Forming"),
    message: first ? explainCheckWithOperation(assessment, first) : "No member runs yet.",
  };
}

/**
 * Describes what the operation waits for, or else its next step. The members' health is not mentioned, because the
 * operation itself disturbs it.
 */
function describeOperationProgress(assessment: Assessment): string | undefined {
  const { blockers, step } = assessment;
  const [first] = blockers;
  if (first) return explainCheckWithOperation(assessment, first);
  return step.kind === "effect" ? `${capitalizeSentence(step.message)}.` : undefined;
}

const reasonByOperationKind: Record<OperationKind, ConditionReason> = {
  Form: "Forming",
  Grow: "Growing",
  Shrink: "Shrinking",
  Roll: "Rolling",
  Stop: "Stopping",
  Start: "Starting",
};

function operationReason(assessment: Assessment): ConditionReason {
  return reasonByOperationKind[assessment.currentOperation?.kind ?? "Form"];
}
