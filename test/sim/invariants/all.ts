import { archiveInvariants } from "./archives.ts";
import { automaticRestoreInvariants } from "./automatic-restores.ts";
import { backupInvariants } from "./backups.ts";
import { defaultTlsInvariants } from "./default-tls.ts";
import { disruptOnlyWhenSafe } from "./disrupt-only-when-safe.ts";
import { epochGrowsByOne } from "./epochs.ts";
import { finishOnlyWhenComplete } from "./finish-only-when-safe.ts";
import { groupInvariants } from "./groups.ts";
import { inMaintenanceWindow } from "./in-maintenance-window.ts";
import type { Invariant } from "./invariant.ts";
import { jobQuorumIsMajority } from "./job-quorum-is-majority.ts";
import { waitsForMerge } from "./merges.ts";
import { networkInvariants } from "./network-policy.ts";
import { noLossCausedByOperator } from "./no-loss-by-operator.ts";
import { oneMajority } from "./one-majority.ts";
import { writesHavePreconditions } from "./preconditions.ts";
import { promisedSaveSucceeds } from "./promised-save-succeeds.ts";
import { pvcsAreRetained } from "./pvcs-retained.ts";
import { quorumBaseCoversMembers } from "./quorum-base.ts";
import { quorumNotForgotten } from "./quorum-not-forgotten.ts";
import { readyIsAccurate } from "./ready-is-accurate.ts";
import { contentInvariants } from "./recovered-content.ts";
import { refusedSettingsAreNotWritten } from "./refused-settings.ts";
import { rejectionsAreReported } from "./rejections-reported.ts";
import { resumeOnQuorum } from "./resume-on-quorum.ts";
import { saveFailureIsCurrent } from "./save-failure-is-current.ts";
import { scaleUpOnlyWhenComplete } from "./scale-up-only-when-safe.ts";
import { settingsMatchSpec } from "./settings-match-spec.ts";
import { snapshotsAreComplete } from "./snapshots-complete.ts";
import { startsWithAllMembers } from "./start-complete.ts";
import { stopOnlyWhenPassive } from "./stop-passive.ts";
import { terminationInvariants } from "./terminations.ts";
import { unsavedStateIsKept } from "./unsaved-job-state.ts";
import { upgradeAccepted } from "./upgrade-accepted.ts";

export const invariants: readonly Invariant[] = [
  ...groupInvariants,
  disruptOnlyWhenSafe,
  noLossCausedByOperator,
  resumeOnQuorum,
  quorumBaseCoversMembers,
  quorumNotForgotten,
  finishOnlyWhenComplete,
  scaleUpOnlyWhenComplete,
  stopOnlyWhenPassive,
  startsWithAllMembers,
  pvcsAreRetained,
  writesHavePreconditions,
  epochGrowsByOne,
  readyIsAccurate,
  waitsForMerge,
  saveFailureIsCurrent,
  promisedSaveSucceeds,
  oneMajority,
  jobQuorumIsMajority,
  snapshotsAreComplete,
  unsavedStateIsKept,
  rejectionsAreReported,
  inMaintenanceWindow,
  ...archiveInvariants,
  ...backupInvariants,
  ...contentInvariants,
  ...automaticRestoreInvariants,
  ...terminationInvariants,
  ...networkInvariants,
  ...defaultTlsInvariants,
  upgradeAccepted,
  settingsMatchSpec,
  refusedSettingsAreNotWritten,
];
