import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { archiveActions } from "./archive-user-actions.ts";
import { backupActions } from "./backup-user-actions.ts";
import {
  action,
  damageNewestUpload,
  exportObjects,
  hasUploadedSinceExport,
  type ImportOptions,
  replaceWithExport,
  restoreByName,
  uploadAsSecondWriter,
} from "./bucket-user-actions.ts";
import type { UserAction } from "./user-actions.ts";
import { edit, isStateLost, isSteady, isStopped, submit } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

const { backedUp, crashAll } = backupActions;
const backup = { schedule: "* * * * *", keep: 3, to: { s3: { bucket: "backups" } } };
const spec: JetClusterSpecInput = { replicas: 3, losslessRestart: { mode: "Archive" }, backup };
const automatic = { ...spec, backup: { ...backup, autoRestore: { maxAgeSeconds: 3_600 } } };

const jobs = [submit("protected", { protected: true }, { when: isSteady }), archiveActions.writers()];
const accept = archiveActions.goBackFromNothing({ when: isStateLost, pause: [1_000, 30_000] });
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
  workload("export: before a stop and a start", [exportObjects(backedUp), stop, start, importLater(snapshot), accept]),
  workload("export: during a start", [stop, start, exportObjects(now), importLater(snapshot)]),
  workload("export: a second writer", [exportObjects(backedUp), uploadAsSecondWriter, importLater(empty), accept]),
  workload("export: a damaged upload", [exportObjects(backedUp), damageNewestUpload, importLater(empty), accept]),
  ...[empty, stamp].map((options) =>
    workload(`export: newer backups were discarded, ${options.objects}`, [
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
