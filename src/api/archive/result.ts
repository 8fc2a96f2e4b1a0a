/**
 * What the archive program reports, as one line of JSON in its log and in the pod's termination message. That message is
 * limited to 4 kB, so a result has no full list of jobs or maps, and a listing is read from the log.
 */

import * as z from "zod";
import { memoizeParser } from "../../lib/memoize-parser.ts";
import { parseStoredJson } from "../common/parse-stored-json.ts";
import { incompleteMapSchema } from "../jetcluster/incomplete-map-schema.ts";
import { migrationStatus } from "../jetcluster/migration.ts";
import { migrateFailure, migrateSuccess } from "./earlier-formats.ts";
import { backupContents, inventory } from "./listings.ts";

/** Raise it when a field changes its meaning, and migrate the earlier shape. Readers ignore fields that they do not know. */
const resultFormatVersion = 1;

/** The copy that a task has written, read or transferred. */
const archiveResultSchema = z.object({
  generation: z.int().min(1),
  nonce: z.string().min(1),
  digest: z.string().min(1),
  /** The engine's ID of the cluster that was copied. */
  clusterId: z.string().min(1),
  version: z.string().min(1),
  entries: z.number().min(0),
  bytes: z.number().min(0),
  /** The heap that one replica of the event journals takes at least, in addition to `bytes`. */
  journalHeapBytes: z.number().min(0).optional(),
  /** The largest parts of that heap which come back only as far as the target's configuration has room for their events. */
  journals: z.array(z.object({ name: z.string(), events: z.number().min(0), bytes: z.number().min(0) })).optional(),
  jobs: z.int().min(0),
  /** For a backup of a running cluster: the number of omitted jobs. The manifest names them and gives the reasons. */
  jobsLeftOut: z.int().min(0).optional(),
  /** The name of the key, if the copy is encrypted. */
  encryptedWith: z.string().optional(),
  /** After a backup or its upload: the retained copies that no key of the Secret opens, and the names of their keys. */
  locked: z.object({ copies: z.int().min(1), keys: z.array(z.string()) }).optional(),
  /** The size of the files on the volume. */
  storedBytes: z.number().min(0).optional(),
  /** The file size of each older archive that remains on the volume, newest first. */
  olderStoredBytes: z.array(z.number().min(0)).optional(),
  /** The total size of the other remaining copies that will not give way to the next save. */
  otherStoredBytes: z.number().min(0).optional(),
  /** The time from copying the first entry until everything was read back. */
  millis: z.number().min(0).optional(),
  lanes: z.int().min(0).optional(),
  /** What has limited the speed, and what to change. */
  limitedBy: z.string().optional(),
  /** ISO 8601. */
  savedAt: z.iso.datetime().optional(),
  /** For a backup of a running cluster: when the copy began. */
  since: z.iso.datetime().optional(),
  /** The highest quorum of any job. */
  quorum: z.int().min(0).optional(),
  /** The names of as many jobs as fit into the termination message. */
  names: z.array(z.string()).optional(),
  /** The location of the copy in object storage: `s3://bucket/prefix/generation-…`. */
  location: z.string().optional(),
  /**
   * After a restore: the IDs of the jobs that were running (`ran`) or of the jobs that were not running (`rested`).
   * Both are absent if there are too many.
   */
  ran: z.array(z.string()).optional(),
  rested: z.array(z.string()).optional(),
  /** After a restore into another minor version of the engine: the number of jobs whose state was exported. */
  exportedSnapshots: z.int().min(0).optional(),
  /** After such a restore: the jobs that have no state to resume from. */
  withoutState: z.array(z.string()).optional(),
  /** What a stop did not save, what a backup lacks or could not check, or what a restore skipped, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
  /** After a search or a download: the copies that were skipped, and why. */
  skipped: z.string().optional(),
  /** After an upload: the number of older copies that retention has removed from the bucket. */
  removed: z.int().min(0).optional(),
  /** After an upload: why retention has left objects in the bucket. */
  notRemoved: z.string().optional(),
  /** After an upload: names another JetCluster that uploads to the same prefix. */
  otherWriter: z.string().optional(),
  /** After an upload for a stop or a restore, or the download of another copy: the copy that a recovery from the bucket would return. */
  latest: z.object({ at: z.string(), location: z.string() }).optional(),
  /** After a download: the maps that were half restored when the copy was made. */
  incompleteMaps: z.array(incompleteMapSchema).optional(),
  /** The number of objects in the archive's SQL catalog. */
  sqlObjects: z.int().min(0).optional(),
  migration: migrationStatus.optional(),
});

export type ArchiveResult = z.output<typeof archiveResultSchema>;

const partialRestoreResult = z.object({ entries: z.number(), warnings: z.array(z.string()) });
export type PartialRestoreResult = z.output<typeof partialRestoreResult>;

const failure = z.object({
  outcome: z.literal("Failed"),
  /** The code under which docs/reference/reasons.md explains the failure, if it has one. */
  refusal: z.string().optional(),
  /** The ID of the Jet job that caused the refusal. */
  refusedJob: z.string().optional(),
  /** The cause is not in the task, so a new Job may succeed. */
  isTransient: z.literal(true).optional(),
  observed: z.string(),
  remedy: z.string().optional(),
});
export type TaskFailure = z.output<typeof failure>;

const taskResult = z.discriminatedUnion("outcome", [
  archiveResultSchema.extend({ outcome: z.literal("Copy") }),
  /** A download has found an empty prefix, or a search no newer copy. */
  archiveResultSchema.pick({ location: true, skipped: true }).extend({ outcome: z.literal("NoCopy") }),
  partialRestoreResult.extend({ outcome: z.literal("PartRestored") }),
  inventory.extend({ outcome: z.literal("Inventory") }),
  backupContents.extend({ outcome: z.literal("Contents") }),
  /** The task has nothing to report. */
  z.object({ outcome: z.literal("Done") }),
  failure,
]);

type Outcome = z.output<typeof taskResult>["outcome"];
export type TaskResult<O extends Outcome = Outcome> = Extract<z.output<typeof taskResult>, { outcome: O }>;

/** The exit code for arguments that the program does not accept. It has then changed nothing. */
export const invalidTaskExitCode = 2;

export function formatResult(result: TaskResult): string {
  return JSON.stringify({ formatVersion: resultFormatVersion, ...result });
}

const envelope = z.looseObject({ formatVersion: z.literal(resultFormatVersion) });

/** Returns undefined for any text that is not a result of this version, such as another line of the log. */
export function parseResult(text: string | undefined): TaskResult | undefined {
  const written = parseStoredJson(envelope, text);
  return written && taskResult.safeParse(written).data;
}

const readSuccess = memoizeParser((text = "") => parseResult(text) ?? taskResult.safeParse(migrateSuccess(text)).data);
const readFailure = memoizeParser((text = "") => parseResult(text) ?? taskResult.safeParse(migrateFailure(text)).data);

/** Reads the result of a container that has ended. It is undefined if the program has left none, as when it was killed. */
export function readResult({
  exitCode,
  message = "",
}: {
  readonly exitCode: number;
  readonly message?: string | undefined;
}): TaskResult | undefined {
  const text = message.trim();
  if (text === "") return undefined;
  const result = exitCode === 0 ? readSuccess(text) : readFailure(text);
  return (result?.outcome === "Failed") === (exitCode !== 0) ? result : undefined;
}

/** Renders a failure for a status or a log. */
export function describeFailure({ refusal, refusedJob, observed, remedy }: TaskFailure): string {
  const about = refusedJob === undefined ? "" : ` (job ${refusedJob})`;
  return `${refusal === undefined ? "" : `${refusal}${about}: `}${observed}${remedy === undefined ? "" : `; ${remedy}`}`;
}
