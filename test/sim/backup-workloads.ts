import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { archiveActions } from "./archive-user-actions.ts";
import { backupActions } from "./backup-user-actions.ts";
import { action } from "./bucket-user-actions.ts";
import { allJobsRun, deletePods, edit, isStateLost, isSteady, isStopped, submit, suspendJob } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

const { backedUp, copying, crashAll, startBackup, takeBack } = backupActions;

const backupSpec = (replicas: number): JetClusterSpecInput => ({
  replicas,
  losslessRestart: { mode: "Archive", archive: { storage: { size: "10Gi" }, keep: 1 } },
  backup: { schedule: "* * * * *", keep: 2 },
});
const jobs = [
  submit("protected", { protected: true }, { when: isSteady }),
  submit("fixed", { protected: false, autoScaling: false }),
  submit("mine", { protected: false }),
  archiveActions.writers(),
  suspendJob("mine", { when: allJobsRun, pause: [1_000, 5_000] }),
];
const acceptRestore = archiveActions.goBackFromNothing({ when: isStateLost, pause: [1_000, 60_000] });
const start = edit({ suspend: false }, { when: isStopped });

const anHourPassesEachMinute = action(
  "lets the default schedule run",
  () => true,
  ({ cronJobController }) => {
    cronJobController.followsDefaultSchedule = true;
  },
);

/** Workloads in which a running cluster is backed up every minute. */
export const backupWorkloads: readonly Workload[] = [
  {
    name: "backup: total loss at any time, and the user restores",
    spec: backupSpec(3),
    acts: [...jobs, crashAll({ when: backedUp, pause: [0, 90_000] }), acceptRestore],
  },
  {
    name: "backup: default backups, a stop during one, and a total loss",
    spec: { replicas: 3, losslessRestart: { mode: "Archive" } },
    acts: [
      anHourPassesEachMinute,
      ...jobs,
      edit({ suspend: true }, { when: copying, pause: [0, 2_000] }),
      start,
      crashAll({ when: backedUp, pause: [0, 90_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: total loss during a backup, and the user restores",
    spec: backupSpec(3),
    acts: [
      ...jobs,
      crashAll({ when: (world) => backedUp(world) && copying(world), pause: [0, 10_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: total loss right after a backup, and the user restores",
    spec: backupSpec(3),
    acts: [...jobs, backupActions.crashAllOnceBackedUp({ when: backedUp }), acceptRestore],
  },
  {
    name: "backup: total loss twice, and the user restores each time",
    spec: backupSpec(3),
    acts: [
      ...jobs,
      crashAll({ when: backedUp, pause: [0, 90_000] }),
      acceptRestore,
      crashAll({ when: (world) => isSteady(world) && !isStateLost(world), pause: [0, 200_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: the cluster that formed after a loss is lost too, and the user restores",
    spec: backupSpec(3),
    acts: [
      ...jobs,
      crashAll({ when: backedUp, pause: [0, 90_000] }),
      startBackup({ when: isStateLost, pause: [0, 30_000] }),
      crashAll({ when: (world) => isStateLost(world) && isSteady(world), pause: [0, 60_000] }),
      startBackup({ when: isSteady, pause: [0, 30_000] }),
      startBackup({ pause: [20_000, 60_000] }),
      startBackup({ pause: [20_000, 60_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: stop during a backup, and start",
    spec: backupSpec(3),
    acts: [...jobs, edit({ suspend: true }, { when: copying, pause: [0, 4_000] }), start],
  },
  {
    name: "backup: growth during a backup, then total loss",
    spec: backupSpec(3),
    acts: [
      ...jobs,
      edit({ replicas: 5 }, { when: (world) => backedUp(world) && copying(world), pause: [0, 4_000] }),
      crashAll({ pause: [0, 120_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: shrink during a backup, then total loss",
    spec: backupSpec(5),
    acts: [
      ...jobs,
      edit({ replicas: 3 }, { when: (world) => backedUp(world) && copying(world), pause: [0, 4_000] }),
      crashAll({ when: (world) => isSteady(world), pause: [0, 120_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: roll during a backup, then total loss",
    spec: backupSpec(3),
    acts: [
      ...jobs,
      edit({ jvm: { heapPercent: 50 } }, { when: (world) => backedUp(world) && copying(world), pause: [0, 4_000] }),
      crashAll({ when: (world) => isSteady(world), pause: [0, 120_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: the user requests a restore and cancels it",
    spec: backupSpec(3),
    acts: [
      ...jobs,
      crashAll({ when: backedUp, pause: [0, 90_000] }),
      acceptRestore,
      takeBack({ pause: [0, 3_000] }),
      edit({ suspend: true }, { pause: [0, 60_000] }),
      edit({ suspend: false }, { pause: [0, 60_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: a backup is requested while another is restored",
    spec: backupSpec(3),
    acts: [
      ...jobs,
      crashAll({ when: backedUp, pause: [0, 90_000] }),
      acceptRestore,
      startBackup({ when: (world) => world.ledger?.operation?.kind === "Start", pause: [0, 60_000] }),
      crashAll({ when: isSteady, pause: [0, 60_000] }),
      acceptRestore,
    ],
  },
  {
    name: "backup: a backup is requested while the cluster shrinks, then total loss",
    spec: backupSpec(5),
    acts: [
      ...jobs,
      edit({ replicas: 3 }, { when: backedUp, pause: [0, 60_000] }),
      startBackup({ pause: [0, 20_000] }),
      crashAll({ when: isSteady, pause: [0, 90_000] }),
      acceptRestore,
    ],
  },
];

const restoreOneMap = backupActions.restoreOneMap({
  when: (world) => backupActions.hasStockBackup(world) && isSteady(world) && !copying(world),
});
const meanwhile = { pause: [0, 120_000] } as const;

/** Workloads in which something else happens during the restore of one map, which takes two minutes. */
export const partialRestoreWorkloads: readonly Workload[] = Object.entries({
  "stop and start": [edit({ suspend: true }, meanwhile), start],
  growth: [edit({ replicas: 5 }, meanwhile)],
  roll: [edit({ jvm: { heapPercent: 50 } }, meanwhile)],
  "two deleted pods": [
    {
      message: "deletes two pods",
      when: isSteady,
      ...meanwhile,
      act: (world: World) => deletePods(world, world.pods.slice(1)),
    },
  ],
  "a backup, then total loss": [startBackup(meanwhile), crashAll(meanwhile), acceptRestore],
}).map(([name, acts]) => ({
  name: `one map: ${name}`,
  spec: backupSpec(3),
  acts: [...jobs, backupActions.writeStock({ when: isSteady }), restoreOneMap, ...acts],
}));
