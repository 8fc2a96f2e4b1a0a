/** The ledger's records of a rollout, and of the copy that it imports. */

import * as z from "zod";
import type { StartFromCopy } from "../../../api/jetjob/start-from-copy.ts";
import { importedCopySchema } from "../../../hazelcast/imported-copy.ts";
import { isPlainObject } from "../../../lib/hash.ts";
import { launcherResultSchema } from "../model/launcher-result.ts";
import { revisionSchema } from "./revision-record.ts";

/** Where a revision takes its state from. `Current` is the state of the previous job. */
const startSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("Current") }),
  /** With `sinceMillis`, the Kafka sources begin at that time. */
  z.object({ kind: z.literal("Empty"), sinceMillis: z.number().optional() }),
  z.object({ kind: z.literal("Snapshot"), name: z.string() }),
]);

const rolloutFailureSchema = z.object({
  reason: z.enum(["PreparationFailed", "CopyFailed", "SubmissionFailed"]),
  /** Set if the failure has its own remedy or its own rule for the next attempt. */
  cause: z
    .discriminatedUnion("code", [
      ...launcherResultSchema.options,
      /** The master keeps the job's name for a job that it no longer lists. */
      z.object({ code: z.literal("NameHeld") }),
    ])
    .optional(),
  message: z.string(),
  at: z.string(),
  count: z.int().min(1),
  /** An edit of the spec ends the back-off. */
  generation: z.int().optional(),
  /** The preparation that was current at the failure. */
  preparation: z.int(),
  /** Set if the revision is not at fault. Until this time, the retries count as progress. */
  transientUntil: z.string().optional(),
});

/** `Begun` is recorded before a helper can write to a map. `Left` means that a job may run although that load never ended. */
const loadedMapsSchema = z.enum(["Begun", "Loaded", "Left"]);

/** What a rollout has in each of its steps. */
const rolloutFields = z.object({
  kind: z.enum(["Deploy", "Upgrade", "Rollback", "Resubmit"]),
  revision: revisionSchema,
  startedAt: z.string(),
  stepStartedAt: z.string(),
  start: startSchema,
  /** The hash of the `spec.startFrom` that this rollout applies. */
  startFrom: z.string().optional(),
  /** The attempts of the helpers. Each is the epoch of the write that began it, so none is used twice. */
  preparation: z.int(),
  copy: z.int().optional(),
  /** The helper that imports the state of `imported`, or that loads its maps afterwards. */
  import: z
    .object({
      task: z.enum(["import", "load"]),
      attempt: z.int(),
      /** Set once it has finished, to the members that took the entries. */
      members: z.array(z.string()).optional(),
      /** When a load was begun, and what `imported.maps` returns to if its pod writes nothing. */
      undo: z.object({ at: z.string(), maps: loadedMapsSchema.optional() }).optional(),
    })
    .optional(),
  /** The request for the cluster's lock. */
  lock: z.object({ token: z.string(), since: z.string() }).optional(),
  /** The vertices that had state in a copy. A window has state only while it is open, so a later check may miss it. */
  statefulVertices: z.array(z.string()).optional(),
  /** Where the stable revision starts if this one is rolled back. Absent if a rollback is not possible. */
  fallback: startSchema.optional(),
  /** The last failed attempt. It stays until an attempt gets past the step that failed. */
  failure: rolloutFailureSchema.optional(),
});

/** The old job's state: the exported snapshot that holds it, and the ID of the job's own snapshot that was copied. */
const copiedSchema = z.object({ snapshot: z.string().optional(), snapshotId: z.number().optional() });

export const rolloutSchema = z.discriminatedUnion("step", [
  rolloutFields.extend({ step: z.enum(["Preparing", "Copying", "Submitting", "Verifying"]) }),
  rolloutFields.extend({ step: z.literal("Canceling"), copied: copiedSchema }),
]);

/** It is kept beside the rollout, which every edit drops, so that the copy is chosen once. */
export const importedSchema = z.object({
  /** The hash that uses the request up, and its token. */
  startFrom: z.string(),
  token: z.string(),
  source: z.custom<StartFromCopy>(isPlainObject),
  /** The exported snapshot that gets the job's state. */
  snapshot: z.string(),
  /** The copy that the first successful helper has chosen. All later ones read the same. */
  copy: importedCopySchema.optional(),
  maps: loadedMapsSchema.optional(),
  failure: z
    .object({
      message: z.string(),
      at: z.string(),
      count: z.int().min(1),
      isTransient: z.boolean(),
      /** Set once a load is among the counted failures. */
      includesLoad: z.literal(true).optional(),
      /** An edit of the spec ends the back-off. */
      generation: z.int().optional(),
    })
    .optional(),
});

export type Rollout = z.output<typeof rolloutSchema>;
export type RolloutFields = z.output<typeof rolloutFields>;
export type RolloutFailure = z.output<typeof rolloutFailureSchema>;
export type CopiedState = z.output<typeof copiedSchema>;
export type Imported = z.output<typeof importedSchema>;
export type Start = z.output<typeof startSchema>;

/** Returns whether the failure is still expected to clear without the user. */
export function isStillTransient({ transientUntil }: RolloutFailure, now: number): boolean {
  return transientUntil !== undefined && now < Date.parse(transientUntil);
}
