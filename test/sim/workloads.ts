import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { archiveWorkloads } from "./archive-workloads.ts";
import { jobWorkloads } from "./job-workloads.ts";
import type { PluginBehavior } from "./model/network-plugin.ts";
import { type Omissions, unpatchedMembers } from "./omissions.ts";
import { settingsWorkloads } from "./settings-workloads.ts";
import { maintenanceWindows, stopWorkloads } from "./stop-workloads.ts";
import {
  acceptLoss,
  allGone,
  allJobsRun,
  createAgain,
  damageLedger,
  deleteCluster,
  deletePod,
  deleteStatefulSet,
  edit,
  editTemplate,
  isDeleted,
  isFormed,
  isStateLost,
  isSteady,
  isStopped,
  makeUnschedulable,
  makeUnschedulableFrom,
  pause,
  removeAnnotations,
  removeLedger,
  restart,
  scaleManually,
  setState,
  stopProcess,
  submit,
  suspendJob,
  type UserAction,
  wipeStatus,
} from "./user-actions.ts";
import type { World } from "./world.ts";

/**
 * A test scenario: the initial spec of a cluster and the user's actions on it. The cluster must converge to the final
 * spec.
 */
export interface Workload {
  readonly name: string;
  readonly spec: JetClusterSpecInput;
  readonly plugin?: PluginBehavior;
  readonly without?: Omissions;
  readonly acts: readonly UserAction[];
}

const setReplicas = (replicas: number) => edit({ replicas });
const whenSteady = { when: isSteady };
const soonAfterFormed = { when: isFormed, pause: [0, 3_000] } as const;
/** Fires when the StatefulSet exists but no pod can be ready yet. */
const whileForming = { when: ({ statefulSet }: World) => statefulSet !== undefined, pause: [0, 1_000] } as const;
const whenJobsRun = { when: allJobsRun, pause: [0, 5_000] } as const;
const hotRestartSpec = (replicas: number): JetClusterSpecInput => ({
  replicas,
  licenseKeySecretRef: { name: "licence", key: "key" },
  losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "10Gi" } } },
});
const jobs = [submit("protected", { protected: true }, whenSteady), submit("plain", { protected: false })];

/** A job whose snapshots are complete on four or more members, and lose entries on three. */
const submitLargeJob = [submit("large", { protected: false, chunks: 3_500 }, whenSteady)];

/** Members leave in groups only if the maps have the backups too. */
export const withBackups = (backupCount: number) => ({
  backupCount,
  config: { hazelcast: { map: { default: { "backup-count": backupCount } } } },
});

export const workloads: readonly Workload[] = [
  { name: "form one", spec: { replicas: 1 }, acts: [] },
  { name: "form three", spec: { replicas: 3 }, acts: jobs },
  { name: "form five with two backups", spec: { replicas: 5, backupCount: 2 }, acts: jobs },
  { name: "form an even number, rounded up", spec: { replicas: 4, evenReplicas: "RoundUp" }, acts: [] },
  { name: "form stand-alone Jet", spec: { replicas: 3, version: "4.5.4" }, acts: [] },
  {
    name: "another size while forming",
    spec: { replicas: 3 },
    acts: [edit({ replicas: 5 }, whileForming), setReplicas(1), setReplicas(3)],
  },
  { name: "grow from one to three", spec: { replicas: 1 }, acts: [edit({ replicas: 3 }, whenSteady)] },
  { name: "grow under jobs", spec: { replicas: 3 }, acts: [...jobs, edit({ replicas: 5 }, whenSteady)] },
  { name: "grow stand-alone Jet", spec: { replicas: 1, version: "4.5.4" }, acts: [edit({ replicas: 3 }, whenSteady)] },
  { name: "grow twice at once", spec: { replicas: 3 }, acts: [edit({ replicas: 5 }, whenSteady), setReplicas(7)] },
  { name: "grow and undo it", spec: { replicas: 3 }, acts: [edit({ replicas: 5 }, whenSteady), setReplicas(3)] },
  {
    name: "grow without capacity and undo it",
    spec: { replicas: 3 },
    acts: [makeUnschedulableFrom(3, whenSteady), setReplicas(7), edit({ replicas: 3 }, { pause: [5_000, 60_000] })],
  },
  {
    name: "grow without capacity for the last pod and undo it",
    spec: { replicas: 3 },
    acts: [
      makeUnschedulableFrom(4, whenSteady),
      setReplicas(5),
      edit({ replicas: 3 }, { pause: [5_000, 60_000] }),
      makeUnschedulableFrom(Number.POSITIVE_INFINITY),
    ],
  },
  {
    name: "grow from one without capacity, even for smaller members, and undo it",
    spec: { replicas: 1, losslessRestart: { mode: "Disabled" } },
    acts: [
      ...jobs,
      makeUnschedulableFrom(1, whenJobsRun),
      setReplicas(3),
      edit({ resources: { limits: { memory: "1Gi" } } }, { pause: [5_000, 200_000] }),
      edit({ replicas: 1 }, { pause: [5_000, 200_000] }),
    ],
  },
  {
    name: "grow without capacity for a pod in the middle and undo it",
    spec: { replicas: 3 },
    acts: [
      ...jobs,
      makeUnschedulable(3, whenSteady),
      setReplicas(7),
      edit({ replicas: 3 }, { pause: [5_000, 200_000] }),
    ],
  },
  {
    name: "shrink past an unschedulable pod",
    spec: { replicas: 7, jobs: { duringDisruption: "Suspend" } },
    acts: [
      ...jobs,
      makeUnschedulable(3, whenJobsRun),
      deletePod(3),
      setReplicas(5),
      edit({ replicas: 3 }, { pause: [5_000, 200_000] }),
    ],
  },
  {
    name: "sizes one after the other",
    spec: { replicas: 3 },
    acts: [edit({ replicas: 5 }, whenSteady), setReplicas(3), setReplicas(7), setReplicas(3), setReplicas(5)],
  },
  { name: "scaled up manually", spec: { replicas: 3 }, acts: [scaleManually(5, whenSteady)] },
  { name: "scaled down manually", spec: { replicas: 5 }, acts: [scaleManually(3, whenSteady)] },
  { name: "scaled to zero manually", spec: { replicas: 3 }, acts: [scaleManually(0, whenSteady)] },
  {
    name: "scaled manually while growing",
    spec: { replicas: 3 },
    acts: [edit({ replicas: 5 }, whenSteady), scaleManually(3), scaleManually(7)],
  },
  { name: "StatefulSet orphaned", spec: { replicas: 3 }, acts: [deleteStatefulSet("Orphan", whenSteady)] },
  {
    name: "StatefulSet orphaned, status cleared",
    spec: { replicas: 5 },
    acts: [wipeStatus(whenSteady), deleteStatefulSet("Orphan", { pause: [0, 100] }), wipeStatus({ pause: [0, 500] })],
  },
  { name: "StatefulSet deleted", spec: { replicas: 3 }, acts: [...jobs, deleteStatefulSet("Background", whenJobsRun)] },
  {
    name: "StatefulSet deleted, the loss acknowledged",
    spec: { replicas: 3 },
    acts: [...jobs, deleteStatefulSet("Background", whenJobsRun), acceptLoss({ when: isStateLost }), setReplicas(5)],
  },
  {
    name: "StatefulSet deleted while growing",
    spec: { replicas: 3 },
    acts: [edit({ replicas: 5 }, whenSteady), deleteStatefulSet("Orphan")],
  },
  { name: "ledger removed", spec: { replicas: 3 }, acts: [removeLedger(whenSteady)] },
  {
    name: "ledger damaged while growing",
    spec: { replicas: 3 },
    acts: [edit({ replicas: 5 }, whenSteady), damageLedger(soonAfterFormed)],
  },
  {
    name: "ledger removed, another size requested",
    spec: { replicas: 5 },
    acts: [pause(true, whenSteady), setReplicas(7), removeLedger(), pause(false)],
  },
  {
    name: "annotations removed",
    spec: { replicas: 3 },
    acts: [...jobs, removeAnnotations(whenJobsRun), edit({ jvm: { heapPercent: 50 } }, whenSteady)],
  },
  {
    name: "annotations removed while rolling",
    spec: { replicas: 3 },
    acts: [edit({ jvm: { heapPercent: 50 } }, whenSteady), removeAnnotations(), restart(whenSteady)],
  },
  {
    name: "pod template edited manually",
    spec: { replicas: 3 },
    acts: [editTemplate(whenSteady), deletePod(1), edit({ jvm: { heapPercent: 50 } }, whenSteady), editTemplate()],
  },
  { name: "status cleared", spec: { replicas: 3 }, acts: [wipeStatus(whenSteady)] },
  {
    name: "pods deleted one after the other",
    spec: { replicas: 3 },
    acts: [...jobs, deletePod(0, whenSteady), deletePod(1, whenSteady), deletePod(2, whenSteady)],
  },
  {
    name: "processes stopped, stand-alone Jet",
    spec: { replicas: 3, version: "4.5.4" },
    acts: [
      ...jobs,
      stopProcess(0, whenSteady),
      stopProcess(1, whenSteady),
      stopProcess(2, whenSteady),
      edit({ replicas: 5 }, { pause: [0, 100] }),
    ],
  },
  {
    name: "paused, edited, unpaused",
    spec: { replicas: 3 },
    acts: [pause(true, whenSteady), setReplicas(5), pause(false)],
  },
  { name: "shrink under jobs", spec: { replicas: 5 }, acts: [...jobs, edit({ replicas: 3 }, whenJobsRun)] },
  {
    name: "shrink by four under jobs",
    spec: { replicas: 7 },
    acts: [submit("plain", { protected: false }, whenSteady), edit({ replicas: 3 }, whenJobsRun)],
  },
  { name: "shrink by four", spec: { replicas: 7 }, acts: [edit({ replicas: 3 }, whenSteady)] },
  {
    name: "shrink by four that would strand a job",
    spec: { replicas: 7, jobs: { quorumRefresh: "Refuse" } },
    acts: [...jobs, edit({ replicas: 3 }, whenJobsRun)],
  },
  {
    name: "shrink by four with protected jobs",
    spec: { replicas: 7 },
    acts: [...jobs, submit("second", { protected: true }), edit({ replicas: 3 }, whenJobsRun)],
  },
  {
    name: "shrink with two backups",
    spec: { replicas: 7, ...withBackups(2) },
    acts: [...jobs, edit({ replicas: 3 }, whenJobsRun)],
  },
  {
    name: "shrink, and no further",
    spec: { replicas: 7 },
    acts: [edit({ replicas: 1 }, whenSteady), edit({ replicas: 5 }, { pause: [1_000, 40_000] })],
  },
  {
    name: "shrink that would strand a job",
    spec: { replicas: 3, jobs: { quorumRefresh: "Refuse" } },
    acts: [...jobs, edit({ replicas: 1 }, whenJobsRun)],
  },
  {
    name: "shrink that refreshes a job's quorum",
    spec: { replicas: 3 },
    acts: [...jobs, edit({ replicas: 1 }, whenJobsRun)],
  },
  {
    name: "shrink with jobs suspended",
    spec: { replicas: 5, jobs: { duringDisruption: "Suspend", quorumRefresh: "Refuse" } },
    acts: [
      ...jobs,
      submit("mine", { protected: true }),
      suspendJob("mine", whenJobsRun),
      edit({ replicas: 3 }, { pause: [2_000, 20_000] }),
    ],
  },
  {
    name: "scaled down manually while shrinking",
    spec: { replicas: 7 },
    acts: [edit({ replicas: 3 }, whenSteady), scaleManually(2), scaleManually(6)],
  },
  { name: "roll", spec: { replicas: 3 }, acts: [...jobs, edit({ jvm: { heapPercent: 50 } }, whenJobsRun)] },
  {
    name: "roll five",
    spec: { replicas: 5, jobs: { duringDisruption: "Suspend" } },
    acts: [...jobs, edit({ jvm: { heapPercent: 50 } }, whenJobsRun)],
  },
  {
    name: "roll and back",
    spec: { replicas: 3 },
    acts: [edit({ jvm: { heapPercent: 50 } }, whenSteady), edit({ jvm: { heapPercent: 60 } })],
  },
  { name: "roll and grow", spec: { replicas: 3 }, acts: [edit({ jvm: { heapPercent: 50 }, replicas: 5 }, whenSteady)] },
  {
    name: "roll and shrink",
    spec: { replicas: 5 },
    acts: [edit({ jvm: { heapPercent: 50 }, replicas: 3 }, whenSteady)],
  },
  {
    name: "roll stand-alone Jet",
    spec: { replicas: 3, version: "4.5.4" },
    acts: [edit({ jvm: { heapPercent: 50 } }, whenSteady)],
  },
  {
    name: "roll in a maintenance window, after a growth that does not wait for it",
    spec: { replicas: 3, maintenanceWindows },
    acts: [
      ...jobs,
      edit({ jvm: { heapPercent: 50 } }, whenJobsRun),
      edit({ replicas: 5 }, { pause: [20_000, 40_000] }),
    ],
  },
  {
    name: "an unschedulable pod gets its template at once, the others in a maintenance window",
    spec: { replicas: 3, jobs: { duringDisruption: "Suspend" }, maintenanceWindows },
    acts: [
      ...jobs,
      edit({ jvm: { heapPercent: 50 } }, whenJobsRun),
      makeUnschedulable(1),
      deletePod(1),
      makeUnschedulable(undefined, { pause: [150_000, 200_000] }),
    ],
  },
  { name: "patch version", spec: { replicas: 3, version: "5.7.0" }, acts: [edit({ version: "5.7.1" }, whenSteady)] },
  {
    name: "roll of a single member is refused",
    spec: { replicas: 1, losslessRestart: { mode: "Disabled" } },
    acts: [edit({ jvm: { heapPercent: 50 } }, whenSteady)],
  },
  {
    name: "roll refused for incomplete snapshots, until there are more members",
    spec: { replicas: 3 },
    without: unpatchedMembers,
    acts: [
      ...submitLargeJob,
      edit({ jvm: { heapPercent: 50 } }, whenJobsRun),
      edit({ replicas: 5 }, { pause: [30_000, 120_000] }),
      ...jobs,
    ],
  },
  {
    name: "roll that stops for incomplete snapshots, until there are more members",
    spec: { replicas: 3 },
    without: unpatchedMembers,
    acts: [
      edit({ jvm: { heapPercent: 50 } }, whenSteady),
      submit("large", { protected: false, chunks: 3_500 }, { pause: [5_000, 15_000] }),
      edit({ replicas: 5 }, { pause: [60_000, 180_000] }),
    ],
  },
  {
    name: "roll with incomplete snapshots, accepted",
    spec: { replicas: 3 },
    without: unpatchedMembers,
    acts: [...submitLargeJob, edit({ jvm: { heapPercent: 50 } }, whenJobsRun), acceptLoss({ pause: [0, 90_000] })],
  },
  {
    name: "shrink with incomplete snapshots",
    spec: { replicas: 3, jobs: { duringDisruption: "Suspend" } },
    without: unpatchedMembers,
    acts: [...submitLargeJob, edit({ replicas: 1 }, whenJobsRun)],
  },
  {
    name: "shrink with snapshots that would be incomplete",
    spec: { replicas: 5 },
    without: unpatchedMembers,
    acts: [...submitLargeJob, edit({ replicas: 3 }, whenJobsRun)],
  },
  {
    name: "shrink with large snapshots",
    spec: { replicas: 7 },
    without: unpatchedMembers,
    acts: [...jobs, submit("large", { protected: true, chunks: 3_500 }), edit({ replicas: 5 }, whenJobsRun)],
  },
  {
    name: "roll with large snapshots, jobs suspended",
    spec: { replicas: 5, jobs: { duringDisruption: "Suspend" } },
    without: unpatchedMembers,
    acts: [...jobs, ...submitLargeJob, edit({ jvm: { heapPercent: 50 } }, whenJobsRun)],
  },
  {
    name: "stop with incomplete snapshots, and revert",
    spec: hotRestartSpec(3),
    without: unpatchedMembers,
    acts: [...submitLargeJob, edit({ suspend: true }, whenJobsRun), edit({ suspend: false }, { pause: [0, 120_000] })],
  },
  {
    name: "stop with incomplete snapshots, accepted, and start",
    spec: hotRestartSpec(3),
    without: unpatchedMembers,
    acts: [
      ...submitLargeJob,
      edit({ suspend: true }, whenJobsRun),
      acceptLoss({ pause: [0, 90_000] }),
      edit({ suspend: false }, { when: isStopped }),
    ],
  },
  {
    name: "deleted gracefully with incomplete snapshots",
    spec: hotRestartSpec(3),
    without: unpatchedMembers,
    acts: [...submitLargeJob, deleteCluster(whenJobsRun)],
  },
  {
    name: "stop refused",
    spec: { replicas: 3, losslessRestart: { mode: "Disabled" } },
    acts: [edit({ suspend: true }, whenSteady)],
  },
  {
    name: "stop, accepted, and start",
    spec: { replicas: 3, losslessRestart: { mode: "Disabled" } },
    acts: [
      edit({ suspend: true }, whenSteady),
      acceptLoss({ pause: [1_000, 20_000] }),
      edit({ suspend: false }, { when: isStopped }),
    ],
  },
  ...stopWorkloads,
  { name: "deleted", spec: { replicas: 3, losslessRestart: { mode: "Disabled" } }, acts: [deleteCluster(whenSteady)] },
  { name: "deleted gracefully", spec: hotRestartSpec(3), acts: [...jobs, deleteCluster(whenJobsRun)] },
  {
    name: "deleted while it stops",
    spec: hotRestartSpec(3),
    acts: [edit({ suspend: true }, whenSteady), deleteCluster({ pause: [0, 5_000] })],
  },
  {
    name: "surplus claims deleted",
    spec: { ...hotRestartSpec(5), persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } },
    acts: [edit({ replicas: 3 }, whenSteady)],
  },
  {
    name: "deleted and recreated",
    spec: { replicas: 3, losslessRestart: { mode: "Disabled" } },
    acts: [deleteCluster(whenSteady), createAgain({ when: allGone })],
  },
  {
    name: "deleted and recreated at once",
    spec: { replicas: 3, losslessRestart: { mode: "Disabled" } },
    acts: [deleteCluster(whenSteady), createAgain({ when: isDeleted, pause: [0, 500] })],
  },
  {
    name: "deleted gracefully and recreated",
    spec: hotRestartSpec(3),
    acts: [...jobs, deleteCluster(whenJobsRun), createAgain({ when: allGone })],
  },
  {
    name: "deleted gracefully and recreated at once",
    spec: hotRestartSpec(3),
    acts: [...jobs, deleteCluster(whenJobsRun), createAgain({ when: isDeleted, pause: [0, 500] })],
  },
  {
    name: "made PASSIVE by the user",
    spec: { replicas: 3 },
    acts: [...jobs, setState("PASSIVE", whenJobsRun), setReplicas(5)],
  },
  {
    name: "made PASSIVE by the user and ACTIVE again",
    spec: hotRestartSpec(3),
    acts: [...jobs, setState("PASSIVE", whenJobsRun), setReplicas(5), setState("ACTIVE", { pause: [5_000, 60_000] })],
  },
  {
    name: "ledger removed while shrinking",
    spec: { replicas: 5 },
    acts: [edit({ replicas: 1 }, whenSteady), removeLedger()],
  },
  {
    name: "ledger removed while rolling",
    spec: { replicas: 3 },
    acts: [edit({ jvm: { heapPercent: 50 } }, whenSteady), removeLedger(), restart(whenSteady)],
  },
  {
    name: "StatefulSet orphaned while rolling",
    spec: { replicas: 3 },
    acts: [edit({ jvm: { heapPercent: 50 } }, whenSteady), deleteStatefulSet("Orphan"), restart(whenSteady)],
  },
  {
    name: "status cleared while shrinking",
    spec: { replicas: 5 },
    acts: [edit({ replicas: 3 }, whenSteady), wipeStatus(), wipeStatus()],
  },
  {
    name: "paused while rolling",
    spec: { replicas: 3 },
    acts: [edit({ jvm: { heapPercent: 50 } }, whenSteady), pause(true), pause(false, { pause: [5_000, 60_000] })],
  },
  {
    name: "stopped while rolling",
    spec: hotRestartSpec(3),
    acts: [
      ...jobs,
      edit({ jvm: { heapPercent: 50 } }, whenJobsRun),
      edit({ suspend: true }),
      edit({ suspend: false }, { pause: [30_000, 90_000] }),
    ],
  },
  {
    name: "stopped while shrinking",
    spec: hotRestartSpec(5),
    acts: [
      ...jobs,
      edit({ replicas: 3 }, whenJobsRun),
      edit({ suspend: true }),
      edit({ suspend: false }, { pause: [30_000, 90_000] }),
    ],
  },
  {
    name: "deleted while growing",
    spec: hotRestartSpec(3),
    acts: [edit({ replicas: 5 }, whenSteady), deleteCluster()],
  },
  {
    name: "pods deleted while rolling",
    spec: { replicas: 3, backupCount: 2 },
    acts: [...jobs, edit({ jvm: { heapPercent: 50 } }, whenJobsRun), deletePod(1), deletePod(0)],
  },
  {
    name: "scaled manually while it stops",
    spec: hotRestartSpec(3),
    acts: [
      ...jobs,
      edit({ suspend: true }, whenJobsRun),
      scaleManually(5, { pause: [0, 5_000] }),
      edit({ suspend: false }, { pause: [30_000, 60_000] }),
    ],
  },
  ...jobWorkloads,
  ...archiveWorkloads,
  ...settingsWorkloads,
];
