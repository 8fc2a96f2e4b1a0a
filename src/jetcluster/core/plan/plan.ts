import { clusterContext } from "../model/cluster-context.ts";
import type { Observation } from "../model/observation.ts";
import { checkRequestedBackup, selectBackup, trackCanceledRestore } from "./archive/apply-restore-request.ts";
import {
  discardOverlappingBackup,
  recordNewestBackup,
  recordPartialRollback,
} from "./archive/configure-and-record-backups.ts";
import { deleteUnwantedArchiveJob } from "./archive/manage-archive-job.ts";
import { recordLostVolume } from "./archive/record-lost-volume.ts";
import { recordMemberPods } from "./archive/record-member-pods.ts";
import { restoreAfterPartialLoss } from "./archive/restore-after-partial-loss.ts";
import { restoreAfterTotalLoss } from "./archive/restore-after-total-loss.ts";
import { adoptLedger, forgetSearch, searchForNewerCopy } from "./archive/search-for-copy.ts";
import { healthy } from "./checks/cluster-health.ts";
import { lockHolderKnown } from "./checks/jet-jobs-and-lock.ts";
import { ledgerReadable, namesFree, notPaused, statefulSetNotDeleting } from "./checks/preconditions.ts";
import { noSuspicion } from "./checks/splits/merges-and-suspicions.ts";
import { listedClientsAdmitted, whenTlsIsReady } from "./checks/tls-ready.ts";
import { continueOperation } from "./continue-operation.ts";
import { holdOnOpenNetwork, testNetworkOfNewMembers, withNetworkTest } from "./hold-on-open-network.ts";
import { grantJobLock, releaseJobLock, withJobLockRespected } from "./jobs/grant-and-release-job-lock.ts";
import { afterPartialRestore } from "./jobs/respect-partial-restore.ts";
import { resumeNextWaitingJob } from "./jobs/resume-jobs-after-member-loss.ts";
import { leaveJobsOnHoldToJetJobs, resumeJobsOnHold } from "./jobs/resume-jobs-on-hold.ts";
import { trackJetJobsToResubmit } from "./jobs/track-jet-jobs-to-resubmit.ts";
import { applySpecChanges } from "./lifecycle/apply-spec-changes.ts";
import { finishInterimBackup } from "./lifecycle/back-up-held-minority.ts";
import { bootstrap } from "./lifecycle/bootstrap.ts";
import { awaitSettings, awaitSettingsBeforeStop } from "./lifecycle/change-settings-in-place.ts";
import { deleteUnwantedImageCheck } from "./lifecycle/check-new-image.ts";
import { postponeChange } from "./lifecycle/choose-restart-or-rolling-update.ts";
import { finishDeletion, syncFinalizer } from "./lifecycle/deletion.ts";
import { endUnneededAcceptance } from "./lifecycle/end-eviction-acceptance.ts";
import { startUpload, trackUpload, uploadWhileStopped } from "./lifecycle/keep-bucket-current.ts";
import { trackRefusedSettings } from "./lifecycle/keep-refused-settings-out.ts";
import { overrideClusterState } from "./lifecycle/override-cluster-state.ts";
import { recordMemoryRisk } from "./lifecycle/record-memory-risk.ts";
import { recoverLedger } from "./lifecycle/recover-ledger.ts";
import { enforceReplicas } from "./lifecycle/revert-manual-scale.ts";
import { startIfStopped } from "./lifecycle/start.ts";
import { stopIfRequested } from "./lifecycle/stop.ts";
import { trackJobs } from "./lifecycle/track-lost-and-resubmitted-jobs.ts";
import { detectLostPartitions } from "./loss/detect-lost-partitions.ts";
import { detectPartialLoss } from "./loss/detect-partial-loss.ts";
import { releaseRepairSource } from "./loss/keep-repair-source.ts";
import { identifyCluster, recordMembers } from "./loss/record-current-members.ts";
import { blockOnTotalLoss } from "./loss/total-loss.ts";
import { trackLostRecords } from "./loss/track-lost-records.ts";
import { trackMapRestores } from "./loss/track-map-restores.ts";
import { trackSplits } from "./loss/track-splits.ts";
import { firstStep, type Rule, requires, unlessDeleting, withRepair } from "./rule-combinators.ts";
import { deleteSurplusClaim } from "./scaling/delete-surplus-pvcs.ts";
import { followRecommendation } from "./scaling/follow-recommendation.ts";
import { withDefaultResourcesRecorded } from "./scaling/record-default-resources.ts";
import { done, type Step } from "./step/step.ts";

/** All rules of the planner, in the order in which they are evaluated. The first rule that returns a step wins. */
const rules: readonly Rule[] = [
  // A deletion has a deadline. Until then, it lets the later rules stop the cluster gracefully.
  finishDeletion,
  // The preconditions. An unreadable ledger is no reason to remove the finalizer of a cluster that has state, so a
  // deletion also waits for a readable ledger, until its deadline.
  unlessDeleting(requires(notPaused)),
  unlessDeleting(requires(namesFree)),
  requires(ledgerReadable),
  unlessDeleting(requires(statefulSetNotDeleting)),
  unlessDeleting(syncFinalizer),
  // Create the StatefulSet and the ledger, which all later rules need.
  withNetworkTest(withDefaultResourcesRecorded(bootstrap)),
  withDefaultResourcesRecorded(recoverLedger),
  withRepair([
    // These rules record facts. They come before the operations, which may wait for hours.
    adoptLedger,
    enforceReplicas,
    trackRefusedSettings,
    finishInterimBackup,
    trackUpload,
    deleteUnwantedArchiveJob,
    deleteUnwantedImageCheck,
    detectPartialLoss,
    trackSplits,
    detectLostPartitions,
    releaseJobLock,
    trackJetJobsToResubmit,
    trackJobs,
    trackLostRecords,
    recordMemoryRisk,
    recordMemberPods,
    recordMembers,
    recordPartialRollback,
    trackMapRestores,
    discardOverlappingBackup,
    recordNewestBackup,
    releaseRepairSource,
    recordLostVolume,
    forgetSearch,
    trackCanceledRestore,
    followRecommendation,
    // Continue the operation in progress, or handle a stopped cluster.
    overrideClusterState,
    testNetworkOfNewMembers,
    continueOperation,
    selectBackup,
    searchForNewerCopy,
    uploadWhileStopped,
    holdOnOpenNetwork,
    startIfStopped,
    // No operation is in progress. First handle problems and the user's decisions.
    identifyCluster,
    restoreAfterTotalLoss,
    restoreAfterPartialLoss,
    checkRequestedBackup,
    awaitSettingsBeforeStop,
    withJobLockRespected(afterPartialRestore(stopIfRequested)),
    blockOnTotalLoss,
    leaveJobsOnHoldToJetJobs,
    resumeJobsOnHold,
    resumeNextWaitingJob,
    awaitSettings,
    withJobLockRespected(afterPartialRestore(applySpecChanges)),
    // The cluster matches the spec. Let a JetJob replace its job, clean up, and report a change that waits for a maintenance window.
    grantJobLock,
    requires(healthy),
    requires(noSuspicion),
    requires(listedClientsAdmitted),
    deleteSurplusClaim,
    requires(lockHolderKnown),
    startUpload,
    postponeChange,
    endUnneededAcceptance,
  ]),
];

/**
 * Decides the next step: one effect, a reason to wait, or a blocker that only the user can resolve. The function is
 * pure and total, so the same observation always gives the same step.
 */
export function plan(observation: Observation): Step {
  const context = clusterContext(observation);
  return whenTlsIsReady(context, firstStep(context, rules) ?? done);
}
