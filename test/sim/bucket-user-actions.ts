/** Restores by name, and what a tool such as Velero does to a namespace. */

import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import { annotation } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import {
  type RestoreSourceKind,
  restoreValue,
} from "../../src/jetcluster/core/model/archive/restore-request-annotation.ts";
import { type Resource, resources } from "../../src/kube/resource-types.ts";
import { acceptArchive } from "./archive-user-actions.ts";
import { goBackTo, keepOnlyBucket } from "./invariants/recovered-content.ts";
import type { StoredObject } from "./model/api-server.ts";
import type { ArchiveVolume, StoredGeneration } from "./model/archive-volume.ts";
import { copiedAt } from "./model/bucket.ts";
import { clusterName } from "./stored-cluster.ts";
import { edit, isStateLost, isSteady, type UserAction } from "./user-actions.ts";
import type { World } from "./world.ts";

export function action(message: string, when: UserAction["when"], act: UserAction["act"]): UserAction {
  return { message, when, pause: [0, 5_000], act };
}

const essentialResources = [jetClusterResource, resources.persistentVolumeClaims];
const exportedResources = [
  ...essentialResources,
  resources.statefulSets,
  resources.configMaps,
  resources.services,
  resources.podDisruptionBudgets,
  resources.cronJobs,
];

const contentOf = (volume: ArchiveVolume | undefined) =>
  structuredClone({
    owner: volume?.owner,
    archives: volume?.generations ?? [],
    backups: volume?.backups.generations ?? [],
  });

interface Export {
  readonly at: number;
  readonly objects: readonly (readonly [Resource, StoredObject])[];
  readonly snapshot: ReturnType<typeof contentOf>;
  readonly ledger: World["ledger"];
}

const exportOf = new WeakMap<World, Export>();

export const exportObjects = (when: UserAction["when"]) =>
  action("exports the objects", when, (world) => {
    const objects = exportedResources.flatMap((resource) =>
      world.api.list(resource).map((object) => [resource, object] as const),
    );
    exportOf.set(world, {
      at: world.timeline.now,
      objects,
      snapshot: contentOf(world.archiveTruth.volume),
      ledger: world.ledger,
    });
  });

export const hasUploadedSinceExport = (world: World) => {
  const { location, nonce } = world.ledger?.archive ?? {};
  return isSteady(world) && location !== undefined && nonce !== exportOf.get(world)?.ledger?.archive?.nonce;
};

export interface ImportOptions {
  readonly volume: "an empty volume" | "a snapshot of the volume" | "the retained volume";
  /** Without the StatefulSet, the ledger is rebuilt from the PVC's stamp. */
  readonly objects: "all objects" | "only the JetCluster and its PVC";
}

export const replaceWithExport = ({ volume, objects }: ImportOptions, when: UserAction["when"]) =>
  action(`loses the namespace, and creates ${objects} from the export, with ${volume}`, when, (world) => {
    const exported = exportOf.get(world);
    if (!exported) return;
    const retained = contentOf(volume === "the retained volume" ? world.archiveTruth.volume : undefined);
    const content = volume === "a snapshot of the volume" ? exported.snapshot : retained;
    loseNamespace(world);
    const keepsStatus = world.random.chance(0.2);
    for (const [resource, { metadata, status, ...object }] of exported.objects) {
      if (objects !== "all objects" && !essentialResources.includes(resource)) continue;
      const { ownerReferences: _, ...ownerless } = metadata;
      const kept = keepsStatus && resource === jetClusterResource && status && { status };
      world.api.create("person", resource, { ...object, metadata: ownerless, ...kept });
    }
    const restored = world.archiveTruth.volume;
    if (restored) {
      restored.owner = content.owner;
      restored.generations = content.archives;
      restored.backups.generations = content.backups;
    }
    world.archiveTruth.imported(exported.ledger);
    world.backupTruth.imported(exported.at);
    world.startOperator();
  });

/** @param named the backup for `restoreFrom.name` */
export const recoverFromBucket = (when: UserAction["when"], named?: StoredGeneration) =>
  action("loses the namespace, and recovers from the bucket alone", when, (world) => {
    const { bucket, options } = world;
    const copy = named ?? bucket.latest;
    if (!copy) return;
    keepOnlyBucket(world);
    if (named) goBackTo(world, named);
    loseNamespace(world);
    const name = named && { name: `backup-${named.number}-${named.nonce}` };
    const withoutBucket = !options.spec.backup?.to && { suspendJobs: false };
    world.createCluster({ ...options.spec, restoreFrom: { s3: { bucket: "backups" }, ...name, ...withoutBucket } });
    world.archiveTruth.beginsWith(copy);
    world.backupTruth.continuesFrom(copiedAt(copy));
    world.startOperator();
  });

const isAskedAboutPrefix = ({ cluster }: World) => cluster?.status?.blockedBy?.[0]?.check === "PrefixHasCopies";

/** Accepts the restore that the status offers after an import. An export that names no copy leads to the question about the prefix. */
export const acceptRestoreAfterImport: UserAction = {
  ...action(
    "accepts the restore",
    (world) => isStateLost(world) || isAskedAboutPrefix(world),
    (world) => {
      const { latest } = world.bucket;
      if (!latest || !isAskedAboutPrefix(world)) return acceptArchive(world, "MembersReplaced");
      world.archiveTruth.beginsWith(latest);
      world.backupTruth.continuesFrom(copiedAt(latest));
      const { value = "" } =
        world.cluster?.status?.acceptances?.find((each) => each.action === "restore-archive") ?? {};
      world.api.change("person", jetClusterResource, clusterName, ({ metadata, ...object }) => ({
        ...object,
        metadata: { ...metadata, annotations: { ...metadata.annotations, [annotation.accept]: value } },
      }));
    },
  ),
  pause: [1_000, 30_000],
};

function loseNamespace({ api, engine, archivePods, operators, recordedJobs }: World): void {
  for (const operator of operators) operator.kill();
  archivePods.kill();
  for (const member of engine.members) engine.crash(member);
  for (const resource of [...exportedResources, resources.jobs, resources.pods])
    for (const { metadata } of api.list(resource)) api.remove("person", resource, metadata.name);
  recordedJobs.jobs.clear();
}

/** Does what `kubectl jet backup restore` does, with the second newest backup. */
export function restoreByName(source: RestoreSourceKind): UserAction[] {
  const chosen = ({ bucket, archiveTruth }: World) =>
    (source === "bucket" ? bucket.backups : archiveTruth.volume?.backups.good)?.[1];
  const request = action(
    `asks for an older backup from the ${source}`,
    (world) => isSteady(world) && chosen(world) !== undefined,
    (world) => {
      const { number = 0, nonce = "", manifest } = chosen(world) ?? {};
      if (!manifest) return;
      edit({ suspend: true }).act(world);
      world.api.change("person", jetClusterResource, clusterName, ({ metadata, ...object }) => {
        const value = restoreValue(
          { uid: "", ...metadata },
          { source, kind: "backup", number, nonce, digest: manifest.digest },
        );
        return {
          ...object,
          metadata: { ...metadata, annotations: { ...metadata.annotations, [annotation.restore]: value } },
        };
      });
    },
  );
  const isSelected = ({ ledger, cluster }: World) =>
    ledger?.accepted === cluster?.metadata.annotations?.[annotation.restore];
  return [request, edit({ suspend: false }, { when: isSelected })];
}

export const uploadAsSecondWriter = action(
  "lets a second writer upload",
  hasUploadedSinceExport,
  ({ bucket, backupTruth, timeline }) => backupTruth.unwanted.add(bucket.fill("5.7.0", [], timeline.now).nonce),
);

export const damageNewestUpload = action("damages the newest upload", hasUploadedSinceExport, ({ bucket }) => {
  const [newest] = bucket.backups;
  if (newest) newest.decayed = true;
});
