import * as z from "zod";
import { listSet, objectName, positiveQuantity, resourceList, rules, text } from "./fields.ts";
import { lossPattern } from "./kinds-not-kept.ts";

const size = (description: string) => positiveQuantity(`${description} It may grow, never shrink.`);

const sizeGrows = {
  rule: "quantity(string(self.size)).compareTo(quantity(string(oldSelf.size))) >= 0",
  message: "size may grow but not shrink: volumes cannot be made smaller",
  fieldPath: ".size",
};
const classStays = {
  rule: "has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)",
  message:
    "storageClassName cannot be changed, added or removed: a volume keeps its class; create a new cluster instead",
  fieldPath: ".storageClassName",
};

const storageClassName = objectName()
  .describe("StorageClass of the claims. Absent: the default class of the Kubernetes cluster. Fixed at creation.")
  .exactOptional();

const hotRestart = z
  .object({
    storage: z
      .object({
        size: size("Size of each member's volume, which holds the engine's persisted data."),
        storageClassName,
      })
      .meta(rules(sizeGrows, classStays))
      .describe("The volumes, one claim `data-<cluster>-<ordinal>` per member."),
  })
  .describe("Settings of mode HotRestart.");

/** Only of a volume that there is: another mode has these fields too, by their defaults. */
const whileArchiving = (rule: string) => `self.mode != 'Archive' || oldSelf.mode != 'Archive' || ${rule}`;
const archiveGrows = {
  rule: whileArchiving(
    "quantity(string(self.archive.storage.size)).compareTo(quantity(string(oldSelf.archive.storage.size))) >= 0",
  ),
  message: "archive.storage.size may grow but not shrink: a volume cannot be made smaller",
  fieldPath: ".archive.storage.size",
};
const archiveClassStays = {
  rule: whileArchiving(
    "(has(self.archive.storage.storageClassName) == has(oldSelf.archive.storage.storageClassName) && (!has(self.archive.storage.storageClassName) || self.archive.storage.storageClassName == oldSelf.archive.storage.storageClassName))",
  ),
  message:
    "archive.storage.storageClassName cannot be changed, added or removed: a volume keeps its class; create a new cluster instead",
  fieldPath: ".archive.storage.storageClassName",
};

const archive = z
  .object({
    storage: z
      .object({
        size: size(
          "Size of the volume that holds the archives: `keep` times the state of all jobs and maps, and one and a half times as much for the next one.",
        ).default("20Gi"),
        storageClassName,
      })
      .describe("The volume, one claim `<cluster>-archive`.")
      .prefault({}),
    maps: z
      .object({
        exclude: z
          .array(text(1_024))
          .max(256)
          .meta({ ...listSet, description: "Names of maps that are left out; `*` stands for any characters." })
          .default([]),
      })
      .describe("Which maps are saved beside the state of jobs: all but those excluded.")
      .prefault({}),
    keep: z.int().min(1).max(10).default(2).describe("How many archives are kept; the oldest is deleted first."),
    resources: z
      .object({
        requests: resourceList("What the scheduler reserves.").exactOptional(),
        limits: resourceList("What the pod may use at most.").exactOptional(),
      })
      .describe(
        "Compute resources of the pod that saves and restores. Where a ResourceQuota counts them, each must be set.",
      )
      .default({ requests: { cpu: "50m", memory: "128Mi" }, limits: { cpu: "2", memory: "1Gi" } }),
    deadlineSeconds: z
      .int()
      .min(60)
      .max(86_400)
      .default(3_600)
      .describe(
        "Seconds that saving or restoring may take before it counts as failed. After a save the cluster goes on; a restore is tried again, and clients are kept out meanwhile.",
      ),
    jobTimeoutSeconds: z
      .int()
      .min(10)
      .max(86_400)
      .exactOptional()
      .describe(
        "Seconds that a stop waits for a job whose last snapshot does not get on, or that does not start. Then the cluster is saved without waiting, and that job goes on from the snapshot before. Absent: 300. A deletion waits no longer than half of its time.",
      ),
  })
  .describe("Settings of mode Archive.");

const modeStays = {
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
        "Archive: the operator saves the state of jobs and the maps to one volume when the cluster stops, and restores them when it starts (any engine). HotRestart: the engine keeps everything on one volume per member (Hazelcast Enterprise); it can be neither switched on nor off later. Disabled: a stopped cluster forgets its jobs, so a stop is refused unless accepted.",
      ),
    hotRestart: hotRestart.exactOptional(),
    archive: archive.prefault({}),
    mayLose: z
      .array(text(1_024, lossPattern))
      .max(256)
      .meta({
        ...listSet,
        description:
          "What a stop may lose without asking, as `kind/name`: `job/clicks`, `cache/*`. `*` stands for any characters; kinds are those of `status.notKept`.",
      })
      .exactOptional(),
  })
  .meta({
    description: "How the state of jobs survives a stop of the whole cluster.",
    ...rules(modeStays, hotRestartNeedsStorage, storageNeedsHotRestart, archiveGrows, archiveClassStays),
  });

/** Whoever has a JetCluster: an observation, what its children are made from, an assessment. */
interface OfCluster {
  readonly cluster: { readonly spec: { readonly losslessRestart: { readonly mode: string } } };
}

// What follows from the mode. Nothing else compares it.

/** A stop keeps the state of the jobs: on the members' own volumes, or in an archive. */
export function keepsStateWhenStopped({ cluster }: OfCluster): boolean {
  return cluster.spec.losslessRestart.mode !== "Disabled";
}

/** The members keep it themselves, each on its volume: they must all come back. */
export function keepsStateOnMemberVolumes({ cluster }: OfCluster): boolean {
  return cluster.spec.losslessRestart.mode === "HotRestart";
}

/** It is saved to the archive's volume when the cluster stops. */
export function usesArchive({ cluster }: OfCluster): boolean {
  return cluster.spec.losslessRestart.mode === "Archive";
}
