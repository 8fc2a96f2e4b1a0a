import * as z from "zod";
import {
  dataKey,
  listSet,
  objectName,
  positiveQuantity,
  resourceList,
  rules,
  text,
} from "../../common/reusable-field-schemas.ts";
import { lossPattern } from "../may-lose-kinds.ts";
import { maxKeptArchives } from "../required-archive-free-space.ts";

const size = (description: string) => positiveQuantity(`${description} It can be increased but not decreased.`);

const sizeCannotShrink = {
  rule: "quantity(string(self.size)).compareTo(quantity(string(oldSelf.size))) >= 0",
  message: "size may grow but not shrink: volumes cannot be made smaller",
  fieldPath: ".size",
};
const storageClassImmutable = {
  rule: "has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)",
  message:
    "storageClassName cannot be changed, added or removed: a volume keeps its class; create a new cluster instead",
  fieldPath: ".storageClassName",
};

const storageClassName = objectName()
  .describe(
    "StorageClass of the PVCs. Defaults to the Kubernetes cluster's default class. Cannot be changed after creation.",
  )
  .exactOptional();

const hotRestart = z
  .object({
    storage: z
      .object({
        size: size("Size of each member's volume, which holds the data that Hazelcast persists."),
        storageClassName,
      })
      .meta(rules(sizeCannotShrink, storageClassImmutable))
      .describe("Storage for the members. Each member has a PVC named `data-<cluster>-<ordinal>`."),
  })
  .describe("Settings for HotRestart mode.");

/** Applies a rule only while the archive PVC is in use. Defaulting fills in these fields in the other modes too. */
const onlyInArchiveMode = (rule: string) => `self.mode != 'Archive' || oldSelf.mode != 'Archive' || ${rule}`;
const archiveSizeCannotShrink = {
  rule: onlyInArchiveMode(
    "quantity(string(self.archive.storage.size)).compareTo(quantity(string(oldSelf.archive.storage.size))) >= 0",
  ),
  message: "archive.storage.size may grow but not shrink: a volume cannot be made smaller",
  fieldPath: ".archive.storage.size",
};

export const defaultArchiveResources = { requests: { cpu: "50m", memory: "128Mi" }, limits: { memory: "1Gi" } };

export const encryptionField = "spec.losslessRestart.archive.encryption";

const encryption = z
  .object({
    keySecretRef: z
      .object({
        name: objectName().describe("A Secret in this namespace. Each of its keys can open copies."),
        key: dataKey().describe("The key that encrypts new copies: 32 random bytes in Base64."),
      })
      .describe("The encryption keys."),
    allowUnencrypted: z
      .boolean()
      .describe(
        "Also restores and uploads copies that are not encrypted. Anyone who can write to the bucket can forge those.",
      )
      .exactOptional(),
  })
  .describe(
    "Encrypts new archives and backups, on the volume and in the bucket. A lost key loses their data. " +
      "See docs/guide/backup-and-restore.md.",
  );

const archive = z
  .object({
    storage: z
      .object({
        size: size(
          "Size of the archive volume. Allow `keep` + 1.5 times the size of all job state and maps, plus space for any scheduled backups.",
        ).default("20Gi"),
        storageClassName: objectName()
          .describe(
            "StorageClass of the PVC. Defaults to the Kubernetes cluster's default class. A change applies to the next PVC.",
          )
          .exactOptional(),
      })
      .describe("Storage for archives, in a PVC named `<cluster>-archive`.")
      .prefault({}),
    maps: z
      .object({
        exclude: z
          .array(text(1_024))
          .max(256)
          .meta({ ...listSet, description: "Names of maps to exclude. `*` matches any characters." })
          .default([]),
        include: z
          .array(text(1_024))
          .max(256)
          .meta({
            ...listSet,
            description:
              "Names of maps to save although they have a `map-store`, for example one whose class is only a " +
              "MapLoader. A restore puts their entries, so a MapStore writes them again. " +
              "`*` matches any characters.",
          })
          .exactOptional(),
      })
      .describe(
        "Selects the maps that are saved along with job state. By default, all maps without a `map-store` are saved.",
      )
      .prefault({}),
    encryption: encryption.exactOptional(),
    keep: z
      .int()
      .min(1)
      .max(maxKeptArchives)
      .default(2)
      .describe("Number of archives to keep. The oldest is deleted first."),
    resources: z
      .object({
        requests: resourceList("Resources reserved for the pod.").exactOptional(),
        limits: resourceList("Resource limits of the pod.").exactOptional(),
      })
      .describe(
        "Resources of the archive pod. The default also has the members' CPU limit, up to 4. Otherwise, set all that a ResourceQuota covers.",
      )
      .default(defaultArchiveResources),
    deadlineSeconds: z
      .int()
      .min(60)
      .max(86_400)
      .default(3_600)
      .describe(
        "Time limit for a save or restore. After a failed save, the cluster keeps running. " +
          "A failed restore is retried, and clients stay blocked in the meantime.",
      ),
    jobTimeoutSeconds: z
      .int()
      .min(10)
      .max(86_400)
      .exactOptional()
      .describe(
        "How long a stop waits for a job that does not start or whose final snapshot makes no progress. " +
          "The cluster is then saved anyway, and that job later resumes from its last complete snapshot. " +
          "Defaults to 300, or less for a job that is known to be blocked. A deletion waits for at most half of deletion.timeoutSeconds.",
      ),
  })
  .describe("Settings for Archive mode.");

const hotRestartModeImmutable = {
  rule: "(self.mode == 'HotRestart') == (oldSelf.mode == 'HotRestart')",
  message:
    "losslessRestart.mode cannot be changed to or from HotRestart: the volumes of members are fixed when the cluster is created; create a new cluster instead",
  fieldPath: ".mode",
};
const hotRestartNeedsStorage = {
  rule: "self.mode != 'HotRestart' || has(self.hotRestart)",
  message:
    "losslessRestart.mode HotRestart needs losslessRestart.hotRestart.storage with a size for each member's volume",
  reason: "FieldValueRequired" as const,
  fieldPath: ".hotRestart",
};
const storageNeedsHotRestart = {
  rule: "self.mode == 'HotRestart' || !has(self.hotRestart)",
  message: "losslessRestart.hotRestart is only used with losslessRestart.mode HotRestart: remove it, or set the mode",
  reason: "FieldValueForbidden" as const,
  fieldPath: ".hotRestart",
};

export const losslessRestart = z
  .object({
    mode: z
      .enum(["Disabled", "HotRestart", "Archive"])
      .default("Archive")
      .describe(
        "How state is kept. Archive works with any edition: the operator saves job state and data to a " +
          "volume when the cluster stops and restores them when it starts. " +
          "HotRestart requires Hazelcast Enterprise: each member persists its data to its own volume. " +
          "HotRestart cannot be turned on or off after creation. " +
          "Disabled keeps nothing, so a stop is blocked until you accept the loss.",
      ),
    hotRestart: hotRestart.exactOptional(),
    archive: archive.prefault({}),
    mayLose: z
      .array(text(1_024, lossPattern))
      .max(256)
      .meta({
        ...listSet,
        description:
          "Data that you accept losing in a stop, as `kind/name`, for example `job/clicks` or `cache/*`. " +
          "`*` matches any characters. Use the kinds shown in `status.notKept`. " +
          "Matching items are no longer reported there or in the AllStateKept condition. " +
          "A job with state and without a processing guarantee holds up scaling, restarts and stops until it is listed here. " +
          "Data that an archive cannot hold, such as a cache, holds up stops. " +
          "The list does not change what is saved.",
      })
      .exactOptional(),
  })
  .meta({
    description: "How job state and data survive a stop of the whole cluster.",
    ...rules(hotRestartModeImmutable, hotRestartNeedsStorage, storageNeedsHotRestart, archiveSizeCannotShrink),
  });

/** Any object that has a JetCluster in its `cluster` property. */
interface HasCluster {
  readonly cluster: { readonly spec: { readonly losslessRestart: { readonly mode: string } } };
}

// Only the functions below compare the mode. Other code calls them.

/** Whether a stop keeps job state, either on the members' volumes or in an archive. */
export function keepsStateWhenStopped({ cluster }: HasCluster): boolean {
  return cluster.spec.losslessRestart.mode !== "Disabled";
}

/** Whether each member persists state on its own volume. If so, a start needs all of the members. */
export function keepsStateOnMemberVolumes({ cluster }: HasCluster): boolean {
  return cluster.spec.losslessRestart.mode === "HotRestart";
}

/** Whether a stop saves state to the archive volume. */
export function usesArchive({ cluster }: HasCluster): boolean {
  return cluster.spec.losslessRestart.mode === "Archive";
}
