/**
 * What the operator and `kubectl jet` ask of the archive program. A pod runs `archive run TASK`, with the task as JSON.
 * The program refuses a field that it does not know, so an option is never silently ignored.
 */

import * as z from "zod";
import { parseStoredJson } from "../common/parse-stored-json.ts";
import { incompleteMapSchema } from "../jetcluster/incomplete-map-schema.ts";
import { mapStoresSchema } from "../jetcluster/maps/detect-map-stores.ts";
import * as field from "./task-fields.ts";

/** Raise it when a field changes its meaning. A new field needs no new version. */
const taskFormatVersion = 1;

const { text, list, nonce, time, integer } = field;
const flag = z.boolean().optional();

const onVolume = {
  /** The mount path of the volume. */
  directory: field.directory,
  owner: field.owner,
};

/** What every task has that writes or opens a copy. Without it, copies are written plain, and encrypted ones are refused. */
const withKeys = { encryption: field.encryption.optional() };

const connection = {
  /** The Hazelcast cluster name that the members use. */
  clusterName: text,
  members: list(field.member).default([]),
  /** It takes precedence over `members`, and is resolved when the pod runs. */
  membersOf: field.memberService.optional(),
};

const knownMembers = {
  clusterName: text,
  members: z.array(field.member).min(1, "must list each member").readonly(),
};

/** The MapStores in the running members' configuration. The spec may have changed since they started. */
const mapStores = mapStoresSchema.default({});
/** The maps to save and restore although they have a `map-store`. */
const include = list(text).default([]);

/** The copies that retention must not delete. */
const spared = {
  /** The copy that the ledger names. */
  noted: nonce.optional(),
  /** The copies that a restore or a repair still needs. */
  pinned: list(nonce).optional(),
};

/** What every task has that copies a cluster to the volume. */
const copying = {
  ...onVolume,
  ...withKeys,
  healthPort: field.port,
  /** The UID of the JetCluster. */
  uid: text,
  include,
  exclude: list(text).default([]),
  /** The configurations of data structures in the members' configuration file. All others were added at run time. */
  declared: z.record(z.string(), list(z.string())).optional(),
  /** The time for all event journals, if it is less than usual. */
  journalMillis: integer(1, 120_000).optional(),
};

/** What a save and a backup have in common. */
const saving = z.strictObject({
  ...copying,
  ...spared,
  mapStores,
  /** The number of verified copies of this kind to keep, including the new one. */
  keep: integer(1, 100),
  /** When the noted copy was saved or last chosen. The new copy is dated after it. */
  notedAt: time.optional(),
  /** The cluster has an unresolved loss, so the copy is marked. */
  doubtful: flag,
  /** The IDs of the jobs that only the operator keeps suspended. */
  held: list(text).optional(),
  /** What to do if a job has no complete snapshot: `Whole` fails, and `Any` still saves the remaining jobs. */
  snapshots: z.enum(["Whole", "Any"]).default("Whole"),
});

/** Saves a cluster that the operator is stopping. */
const save = saving.extend({
  kind: z.literal("save"),
  ...knownMembers,
  nonce,
  /** The size of the cluster, of which some members may be absent. */
  size: integer(1, 99),
  /** The copy from before an unresolved loss, which is never deleted. */
  lastGood: nonce.optional(),
  /** The IDs of the stuck jobs, which cannot be suspended and are saved as of their last complete snapshot. */
  busy: list(text).default([]),
  /** Applies only if `busy` lists jobs. `Gone` fails the save if a client is still connected, and `Any` does not. */
  clients: z.enum(["Gone", "Any"]).default("Gone"),
  /** Continues without the queued entries that write-behind MapStores cannot write. */
  dropsUnwritten: flag,
  /** How long those MapStores get, if not the usual time. */
  storeTimeoutMillis: integer(1, 3_600_000).optional(),
  /** For a save with a deadline, the time after which event journals are left out. */
  journalsUntil: field.isoTime.optional(),
});

/** Backs up a running cluster. */
const backup = saving.extend({
  kind: z.literal("backup"),
  ...connection,
  /** It is random by default, because a CronJob gives every backup the same task. */
  nonce: nonce.optional(),
  /** The size of the cluster. Defaults to the number of its members. */
  size: integer(1, 99).optional(),
  /** The engine's ID of the cluster to copy. Any other cluster is refused. */
  clusterId: text.optional(),
  /** These two are marks of src/copies/catalog.ts. */
  interim: flag,
  default: flag,
  /** For how long a default backup may give way to clients and jobs. */
  giveWayMillis: integer(1, 3_600_000).optional(),
  keepDays: field.retentionLimit.optional(),
  bytesPerSecond: field.bytesPerSecond.optional(),
});

/** Backs up a cluster that the operator does not manage. `declared` describes the new cluster. */
const migrate = z.strictObject({
  kind: z.literal("migrate"),
  ...copying,
  nonce,
  address: field.sourceAddress,
  clusterName: text,
  bytesPerSecond: field.bytesPerSecond.optional(),
});

/** One copy, with the SHA-256 digest of its manifest. */
const exactCopy = { generation: field.generation, nonce, digest: field.digest, ...withKeys };

/** Reads and verifies a copy on the volume, and writes nothing. */
const check = z.strictObject({ kind: z.literal("check"), ...onVolume, ...exactCopy, healthPort: field.port });

/** Loads a copy into empty members. */
const restore = check.extend({
  kind: z.literal("restore"),
  ...knownMembers,
  uid: text,
  mapStores,
  include,
  /** The size of the cluster, if some of its members are absent. */
  size: integer(1, 99).optional(),
  /** An upper limit for the quorum of each job, which the user has accepted. */
  mostQuorum: integer(1, 99).optional(),
  /** Jobs are restored only as exported snapshots, because another minor version of the engine has saved them. */
  asSnapshots: flag,
  /** The user has accepted a start without the data structures that the members reject. */
  skipsUnrestorable: flag,
  /** Refuses every map with a MapStore, even an included one. */
  protectsStores: flag,
  /** The pod starts before the members have joined. It opens the copy, and then waits for the operator's request. */
  isStandby: flag,
  /** The copy is the archive of the last stop, so the volume must have no newer one of this JetCluster. */
  isLastStop: flag,
  /** When the user chose to go back to the copy. The volume records that. */
  chosenAt: time.optional(),
});

/** Deletes one copy from the directory. The caller has checked that it is not needed. */
const deletion = z.strictObject({
  kind: z.literal("delete"),
  directory: field.directory,
  generation: field.generation,
  nonce,
});

const uploading = {
  bucket: field.bucket,
  keep: field.retentionLimit.optional(),
  pinned: spared.pinned,
  /** When the JetCluster was created. Another one that has uploaded since is a second writer. */
  createdAt: time.optional(),
  /** The half-restored maps, which the bucket notes beside the copy. */
  incompleteMaps: list(incompleteMapSchema).optional(),
  /** Refuses a copy that is not encrypted, unless the bucket has it already. */
  onlyEncrypted: flag,
};

/** Uploads a copy, and then applies the retention to the bucket. */
const upload = z.strictObject({
  kind: z.literal("upload"),
  ...uploading,
  /** The upload needs no key. It only reports the retained copies that none of them opens. */
  ...withKeys,
  noted: spared.noted,
  /** The mount path of the volume, or its directory of backups. */
  directory: field.directory,
  /** Defaults to the newest valid copy. */
  name: field.copyName.optional(),
  keepDays: field.retentionLimit.optional(),
  bytesPerSecond: field.bytesPerSecond.optional(),
  /** Takes over the prefix if this is its newest copy, and its owner has uploaded nothing for this long. */
  takeOver: z.strictObject({ nonce, afterSeconds: z.number().min(0) }).optional(),
});

/** Makes the bucket return the copy that a stop has saved or a restore has chosen. `keep` applies only to stops. */
const catchUp = z.strictObject({
  kind: z.literal("catch-up"),
  ...uploading,
  ...onVolume,
  uid: text,
  nonce,
  /** The period whose state a restore has discarded. */
  abandoned: z.strictObject({ after: time, until: time }).optional(),
  /** The copy was uploaded before. It is uploaded again only if the bucket has nothing as new. */
  isCheck: flag,
});

/** Downloads a copy, and verifies it on the volume. */
const download = z.strictObject({
  kind: z.literal("download"),
  bucket: field.bucket,
  directory: field.directory,
  /** Defaults to the owner of the copies in the bucket. */
  owner: field.owner.optional(),
  /** Defaults to the copy that a recovery prefers. */
  name: field.copyName.optional(),
  /** Reports that there is no backup, instead of failing, if the prefix holds no objects. */
  allowEmpty: flag,
  /** Takes the newest good copy on the volume if the prefix has none. */
  orVolume: flag,
  ...withKeys,
  /** No restore follows, so the copy is not opened, and needs no key. */
  asStored: flag,
});

const searching = { ...onVolume, ...withKeys, bucket: field.bucket.optional(), clusterId: text.optional() };

/** Puts an intact copy on the volume. See `IntactSearch` in src/copies/choose.ts. */
const search = z.strictObject({ kind: z.literal("search"), ...searching, noted: nonce, before: time });

/** Puts a newer copy than the recorded one on the volume. See `NewerSearch` in the same file. */
const searchNewer = z.strictObject({
  kind: z.literal("search-newer"),
  ...searching,
  noted: spared.noted,
  newerThan: time.default(0),
  writers: list(text),
  after: time.optional(),
});

/** The mount path of the volume, or a bucket. */
const place = z.union([field.directory, field.bucket], "must be the mount path of the volume, or a bucket");

/** Lists the copies in one place. */
const inventory = z.strictObject({
  kind: z.literal("inventory"),
  place,
  /** A copy in the bucket, which must open, and all of whose files must be intact. */
  verify: nonce.optional(),
  ...withKeys,
});

/** Lists the maps and jobs of one copy. */
const contents = z.strictObject({ kind: z.literal("contents"), place, ...exactCopy });

/** Restores one map or job into a running cluster. */
const restoreOne = contents.extend({
  kind: z.literal("restore-one"),
  ...connection,
  /** The engine's ID of the cluster, so that a pod that starts late never writes into a later one. */
  clusterId: text,
  part: z.enum(["map", "job"], "must be map or job"),
  name: text,
  /** The map or the exported snapshot to write. */
  target: text,
  replace: flag,
  allowSideEffects: flag,
  /** The port on which the restore of a map waits until the operator has recorded it. Without one, it begins at once. */
  beginPort: field.port.optional(),
});

/** Brings a job's state or its maps from a copy into a running cluster, for `spec.startFrom.copy` of a JetJob. */
const importCopy = z.strictObject({
  kind: z.literal("import"),
  place,
  /** Defaults to the copy that a recovery prefers. */
  name: field.copyName.optional(),
  /** Set once an earlier task has chosen the copy. Any other content is refused. */
  digest: field.digest.optional(),
  encryption: field.encryption.omit({ key: true }).optional(),
  ...connection,
  clusterId: text,
  job: text,
  /** The exported snapshot that gets the job's state. */
  snapshot: text,
  maps: list(z.strictObject({ name: text, allowSideEffects: flag })).default([]),
  /** The times in which maps of the source were half restored. A volume has no marks that say so. */
  halfRestored: list(z.strictObject({ map: text, since: text, until: text.optional() })).default([]),
  /** `State` only checks the maps. */
  writes: z.enum(["State", "Maps"], "must be State or Maps"),
  reportKey: text,
});

/** Copies a job's last snapshot to an exported snapshot. See `SnapshotCopyRequest` in src/archive/snapshot. */
const copySnapshot = z.strictObject({
  kind: z.literal("copy-snapshot"),
  ...connection,
  jobId: field.matchingText(/^[0-9a-f]{4}(-[0-9a-f]{4}){3}$/, "must be four groups of four hexadecimal digits"),
  snapshot: text,
  reportKey: text,
  backupCount: integer(0, 6),
  from: z.literal("Latest", "must be Latest").optional(),
});

/** Downloads a JetJob's private JAR. */
const fetchJar = z.strictObject({
  kind: z.literal("fetch-jar"),
  url: field.jarSource,
  file: text,
  access: field.access,
});

const archiveTask = z
  .discriminatedUnion("kind", [
    ...([save, backup, migrate, check, restore, deletion, copySnapshot, importCopy] as const),
    ...([upload, catchUp, download, search, searchNewer, inventory, contents, restoreOne, fetchJar] as const),
  ])
  .refine((task) => !("members" in task) || task.members.length > 0 || ("membersOf" in task && task.membersOf), {
    path: ["membersOf"],
    error: "must name the members, unless members lists them",
  });

type Kind = z.output<typeof archiveTask>["kind"];

/** A task as it is written. Fields with a default may be absent, and times are in ISO 8601. */
export type TaskInput<K extends Kind = Kind> = Extract<z.input<typeof archiveTask>, { kind: K }>;

/** A task as the program reads it. */
export type Task<K extends Kind = Kind> = Extract<z.output<typeof archiveTask>, { kind: K }>;

/** The program in the operator's image. */
export const archiveProgramPath = "/app/archive.mjs";

/** The first argument of a container that has a task. */
export const runCommandName = "run";

/**
 * Returns the container's arguments. Kubernetes expands `$(NAME)` and `$$` in them, so each dollar sign is written as a
 * JSON escape. The text is then the same in the Job and in the process.
 */
export function taskArguments(task: TaskInput): string[] {
  const json = JSON.stringify({ formatVersion: taskFormatVersion, ...task });
  return [runCommandName, ...(json.replaceAll("$", "\\u0024").match(argumentPattern) ?? [])];
}

/** Linux limits one argument to 128 kB, and a character takes up to four bytes, so a long task continues in the next one. */
const argumentPattern = /.{1,30000}/gsu;

export type TaskReading =
  | { readonly kind: "Task"; readonly task: Task; readonly input: TaskInput }
  /** `Older` and `Newer` say which version has written the arguments. */
  | { readonly kind: "Older" | "Newer" | "Invalid"; readonly problem: string };

const envelope = z.looseObject({ formatVersion: z.int() });

/** Reads a container's arguments. A problem names the field, its value and what is accepted. */
export function readTask([first, ...parts]: readonly string[] = []): TaskReading {
  if (first !== runCommandName) return { kind: "Older", problem: "the arguments are not a task" };
  const written = parseStoredJson(envelope, parts.join(""));
  if (!written) return { kind: "Invalid", problem: "the task must be one JSON object with a formatVersion" };
  const { formatVersion, ...input } = written;
  if (formatVersion !== taskFormatVersion) {
    const problem = `the task has formatVersion ${formatVersion}, but this version reads ${taskFormatVersion}`;
    return { kind: formatVersion < taskFormatVersion ? "Older" : "Newer", problem };
  }
  const { data: task, error } = archiveTask.safeParse(input, { reportInput: true });
  if (task) return { kind: "Task", task, input: input as TaskInput };
  const hasUnknownField = error.issues.some(({ code }) => code === "unrecognized_keys");
  return { kind: hasUnknownField ? "Newer" : "Invalid", problem: error.issues.map(describeIssue).join("; ") };
}

/** Errors do not repeat the values of these fields, because a URL can contain a password. */
const confidentialFields: readonly unknown[] = ["endpoint", "url"];

function describeIssue({ path, input, message }: z.core.$ZodIssue): string {
  if (path.length === 0) return `the task: ${message}`;
  const name = `the task's ${path.join(".")}`;
  if (input === undefined) return `${name} is missing: ${message}`;
  const isShown = typeof input !== "object" && !confidentialFields.includes(path.at(-1));
  return `${name}${isShown ? ` ${JSON.stringify(input)}` : ""}: ${message}`;
}
