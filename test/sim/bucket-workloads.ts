import { findCondition } from "../../src/api/common/condition-and-blocker-entries.ts";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { childNames } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { archiveActions } from "./archive-user-actions.ts";
import { backupActions } from "./backup-user-actions.ts";
import {
  acceptRestoreAfterImport,
  action,
  damageNewestUpload,
  exportObjects,
  hasUploadedSinceExport,
  type ImportOptions,
  recoverFromBucket,
  replaceWithExport,
  restoreByName,
  uploadAsSecondWriter,
} from "./bucket-user-actions.ts";
import { hasOwnedPvc } from "./invariants/recovered-content.ts";
import { clusterName } from "./stored-cluster.ts";
import type { UserAction } from "./user-actions.ts";
import { allGone, createAgain, deleteCluster, edit, isStateLost, isSteady, isStopped, submit } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

const { backedUp, crashAll } = backupActions;
const backup = { schedule: "* * * * *", keep: 3, to: { s3: { bucket: "backups" } } };
const spec: JetClusterSpecInput = { replicas: 3, losslessRestart: { mode: "Archive" }, backup };
const automatic = { ...spec, backup: { ...backup, autoRestore: { maxAgeSeconds: 3_600 } } };

const jobs = [submit("protected", { protected: true }, { when: isSteady }), archiveActions.writers()];
const accept = acceptRestoreAfterImport;
const stop = edit({ suspend: true }, { when: backedUp });
const start = edit({ suspend: false }, { when: isStopped });
const isRestored = (world: World) => world.ledger?.restored !== undefined && isSteady(world);
const now = () => true;

const empty: ImportOptions = { objects: "all objects", volume: "an empty volume" };
const snapshot: ImportOptions = { ...empty, volume: "a snapshot of the volume" };
const stamp: ImportOptions = { ...snapshot, objects: "only the JetCluster and its PVC" };
const imports: ImportOptions[] = [
  empty,
  snapshot,
  stamp,
  { ...stamp, volume: "an empty volume" },
  { ...empty, volume: "the retained volume" },
];
const importLater = (options: ImportOptions) => replaceWithExport(options, hasUploadedSinceExport);

const loseBucket = (fault: "refuses" | "lacksSecret") =>
  action(`has a bucket that ${fault}`, hasUploadedSinceExport, ({ bucket }) => {
    bucket[fault] = true;
  });
const repairBucket = action("repairs the bucket", isRestored, ({ bucket }) => {
  bucket.refuses = false;
  bucket.lacksSecret = false;
});

/** Only the ledger then knows what a restore has discarded. */
const slowDownUploads = action("has a slow bucket", now, ({ bucket }) => {
  bucket.uploadMillis = 120_000;
});

/** An automatic restore must know that the nodes of the old members run new ones. */
const nameNodes: UserAction = {
  ...action("has named nodes", now, ({ statefulSetController }) => {
    statefulSetController.namesNodes = true;
  }),
  pause: [0, 0],
};

function workload(name: string, acts: Workload["acts"], withSpec = spec): Workload {
  return { name, spec: withSpec, acts: [nameNodes, ...jobs, ...acts] };
}

const onRequest = { ...spec, backup: { keep: 3, to: backup.to } };
const isCovered = ({ cluster }: World) =>
  cluster !== undefined && findCondition(cluster, "BackedUp")?.status === "True";
const isStoppedAndCovered = (world: World) => isStopped(world) && isCovered(world);
const hasBackup = (number: number) => (world: World) => backedUp(world) && world.ledger?.archive?.generation === number;
const setBucket = (state: "up" | "down", when: UserAction["when"]) =>
  action(`has a bucket that is ${state}`, when, ({ bucket }) => {
    bucket.refuses = state === "down";
  });

const { writeStock, startBackup } = backupActions;
const isReady = (world: World) => isSteady(world) && findCondition(world.cluster ?? {}, "Ready")?.status === "True";
/** Declines as the plugin does during an operation and after a loss, and also while the pod of an aborted save terminates. */
const backUp = (when: UserAction["when"] = now) =>
  action("asks for a backup if the cluster can make one", when, (world) => {
    const isInUse = world.ledger?.operation || world.api.get(resources.jobs, childNames(clusterName).archiveJob);
    if (!isInUse && !isStateLost(world)) startBackup().act(world);
  });
const twoBackups = [writeStock({ when: isReady }), backUp(), writeStock({ when: hasBackup(1) }), backUp()];
const goBack = restoreByName("volume").map((act, index) => (index === 0 ? { ...act, when: hasBackup(2) } : act));
const writeAndStop = [writeStock({ when: isRestored }), edit({ suspend: true })];
const recoverWhenCovered = recoverFromBucket((world) => isRestored(world) && isCovered(world));

/** No schedule brings the bucket up to date in these. */
export const bucketAloneWorkloads: readonly Workload[] = Object.entries({
  "a restore": [...goBack, recoverWhenCovered],
  "a restore and a stop": [...goBack, ...writeAndStop, recoverFromBucket(isStoppedAndCovered)],
  "a stop and then a restore": [
    edit({ suspend: true }, { when: hasBackup(2) }),
    ...goBack.map((act, index) => (index === 0 ? { ...act, when: isStoppedAndCovered } : act)),
    recoverWhenCovered,
  ],
  "a stop and a start during an outage": [
    setBucket("down", hasBackup(2)),
    ...goBack,
    ...writeAndStop,
    start,
    setBucket("up", isSteady),
    recoverWhenCovered,
  ],
  "a deletion": [writeStock({ when: hasBackup(2) }), deleteCluster(), recoverFromBucket(allGone)],
  "a deletion that removes the PVC": [
    edit({ persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } }, { when: hasBackup(2) }),
    writeStock(),
    deleteCluster(),
    recoverFromBucket(allGone),
  ],
}).map(([name, acts]) => workload(`bucket alone: after ${name}`, [...twoBackups, ...acts], onRequest));

const addBucket = (when: UserAction["when"]) => edit({ backup: onRequest.backup }, { when });
/** The user reads the condition only once the operator has seen the edit, as `kubectl wait` does. */
const isCoveredAfterEdit = (world: World) =>
  isCovered(world) && world.cluster?.status?.observedGeneration === world.cluster?.metadata.generation;

/** The copy exists before the bucket is configured, so no stop or backup announces its upload. */
const lateBucketWorkloads: readonly Workload[] = Object.entries({
  "a stop": [writeStock({ when: isReady }), edit({ suspend: true }), addBucket(isStopped)],
  "a backup": [...twoBackups, addBucket(hasBackup(2))],
}).map(([name, acts]) =>
  workload(`bucket alone: added after ${name}`, [...acts, recoverFromBucket(isCoveredAfterEdit)], {
    ...onRequest,
    backup: { keep: 3 },
  }),
);

const disposable: JetClusterSpecInput = {
  ...onRequest,
  persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
};
const comeBack = action("continues from the PVC if it was kept, and otherwise from the bucket", allGone, (world) => {
  if (world.cluster) return;
  (hasOwnedPvc(world) ? recoverFromBucket(now) : createAgain()).act(world);
});
const writeDeleteAndComeBack = [writeStock({ when: isReady }), deleteCluster(), comeBack];
const bucketIsBack = setBucket("up", isSteady);

/** With `whenDeleted: Delete`, the operator decides at each deletion whether the bucket can replace the PVC. */
export const disposablePvcWorkloads: readonly Workload[] = Object.entries({
  "a working bucket": [...writeDeleteAndComeBack, ...writeDeleteAndComeBack],
  "an outage": [setBucket("down", hasBackup(2)), ...writeDeleteAndComeBack, bucketIsBack, ...writeDeleteAndComeBack],
  "an outage and a stop": [
    setBucket("down", hasBackup(2)),
    writeStock(),
    edit({ suspend: true }),
    deleteCluster({ when: isStopped }),
    comeBack,
    bucketIsBack,
  ],
  "an outage, a backup and a total loss": [
    setBucket("down", hasBackup(2)),
    writeStock(),
    backUp(),
    crashAll({ when: hasBackup(3) }),
    deleteCluster({ when: isStateLost }),
    comeBack,
    accept,
    bucketIsBack,
  ],
  "a recovery from a backup": [recoverFromBucket(hasBackup(2)), ...writeDeleteAndComeBack, ...writeDeleteAndComeBack],
}).map(([name, acts]) => workload(`disposable PVC: ${name}`, [...twoBackups, ...acts], disposable));

/** Each of these ends with a restore, unless a fault prevents it. */
export const bucketWorkloads: readonly Workload[] = [
  ...imports.flatMap((options) => [
    workload(`export: running, ${options.objects}, ${options.volume}`, [
      exportObjects(backedUp),
      importLater(options),
      accept,
    ]),
    workload(`export: stopped, ${options.objects}, ${options.volume}`, [
      stop,
      exportObjects(isStopped),
      start,
      importLater(options),
      edit({ suspend: false }),
    ]),
  ]),
  workload("export: restored automatically", [exportObjects(backedUp), importLater(empty)], automatic),
  workload("export: before the first backup", [
    exportObjects(now),
    importLater(empty),
    { ...accept, pause: [30_000, 60_000] },
  ]),
  workload("export: before the first backup, only the JetCluster and its PVC", [
    exportObjects(now),
    importLater({ ...stamp, volume: "an empty volume" }),
    accept,
  ]),
  workload("export: before a stop and a start", [exportObjects(backedUp), stop, start, importLater(snapshot), accept]),
  workload("export: during a start", [stop, start, exportObjects(now), importLater(snapshot)]),
  workload("export: a second writer", [exportObjects(backedUp), uploadAsSecondWriter, importLater(empty), accept]),
  workload("export: a damaged upload", [exportObjects(backedUp), damageNewestUpload, importLater(empty), accept]),
  ...[empty, stamp].map((options) =>
    workload(`export: newer backups were discarded, ${options.objects}`, [
      slowDownUploads,
      ...restoreByName("volume"),
      exportObjects(isRestored),
      replaceWithExport(options, now),
      accept,
    ]),
  ),
  ...(["refuses", "lacksSecret"] as const).flatMap((fault) => [
    workload(`export: the bucket ${fault}`, [
      exportObjects(backedUp),
      loseBucket(fault),
      replaceWithExport(snapshot, now),
      accept,
      repairBucket,
    ]),
    workload(`total loss: the bucket ${fault}`, [loseBucket(fault), crashAll(), repairBucket], automatic),
  ]),
  workload("by name: after a total loss", [
    crashAll({ when: ({ bucket }) => bucket.backups.length > 1 }),
    ...restoreByName("bucket").map((act, index) => (index === 0 ? { ...act, when: isStateLost } : act)),
  ]),
  ...(["volume", "bucket"] as const).map((source) =>
    workload(`by name: from the ${source}, and then a total loss`, [
      ...restoreByName(source),
      crashAll({ when: isRestored }),
      accept,
    ]),
  ),
  ...bucketAloneWorkloads,
  ...lateBucketWorkloads,
];

/** Edits the spec at this step of a restore's stop, and ends the suspension only after the operator has reported that. */
export function canceledRestore(step: string | undefined): Workload {
  const isReported = ({ cluster }: World) => cluster?.status?.blockedBy?.[0]?.check === "RestoreFailed";
  return workload(`by name: canceled at ${step}`, [
    ...restoreByName("volume").slice(0, 1),
    edit({ backup: { ...backup, keep: 4 } }, { when: ({ ledger }) => ledger?.operation?.step === step, pause: [0, 0] }),
    edit({ suspend: false }, { when: isReported }),
  ]);
}
