/** Parses the arguments with which the operator starts the archive Job. */

import { randomBytes } from "node:crypto";
import { parseArgs } from "node:util";
import * as z from "zod";
import { type MapStores, readMapStores } from "../../api/jetcluster/maps/map-stores.ts";
import type { MemberAddress } from "../../engine/addresses.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import { type DeclaredNames, declaredNames } from "../../hazelcast/structure-config.ts";
import { UsageError } from "../command/arguments.ts";
import type { RestoredAs } from "../restore/restore.ts";
import { defaultDrainTimeoutMillis } from "../save/write-behind.ts";
import type { VolumeOwner } from "../volume/volume.ts";

export interface MemberService {
  readonly name: string;
  readonly port: number;
}

interface Common {
  /** The mount path of the volume. */
  readonly directory: string;
  /** The JetCluster that owns the volume. */
  readonly owner: VolumeOwner;
  readonly members: readonly MemberAddress[];
  readonly clusterName: string;
  readonly nonce: string;
  /** The MapStores in the members' current configuration. */
  readonly mapStores: MapStores;
  /** Maps to save and restore although they have a `map-store`. */
  readonly include: readonly string[];
  readonly healthPort: number;
}

/** The arguments for creating an archive, whether the cluster is quiesced or running. */
export interface ArchivingTask extends Common {
  /** UID of the JetCluster. */
  readonly uid: string;
  readonly size: number;
  /** The number of verified generations of this kind to keep, including the new one. */
  readonly keep: number;
  /** The nonce of the cluster's current archive, which is kept in addition to those. */
  readonly noted?: string;
  /** Nonce of the generation that a user has asked to restore, which is never deleted. */
  readonly pinned?: string;
  readonly exclude: readonly string[];
  /** The configurations in the members' file. All others were added at run time. */
  readonly declared?: DeclaredNames;
  /** `Any` saves the other jobs even if one job has no complete snapshot. */
  readonly snapshots: "Whole" | "Any";
}

export interface SaveTask extends ArchivingTask {
  readonly does: "save";
  /** Applies when there are stuck jobs. `Gone` fails the save if a client is still connected. */
  readonly clients: "Gone" | "Any";
  /** The stuck jobs, which cannot be suspended and are saved as of their last complete snapshot. */
  readonly busy: readonly JobId[];
  /** `Drop`: the stop continues even if write-behind MapStores cannot write their queues. */
  readonly unwritten: "Fail" | "Drop";
  readonly storePatienceMillis: number;
}

/** The arguments for backing up a running cluster. */
export interface BackupTask extends ArchivingTask {
  readonly does: "backup";
  /** A DNS name that resolves to all members. The members that exist at the time of the backup are copied. */
  readonly membersOf?: MemberService;
  /** The engine's ID of the cluster to copy. Any other cluster is rejected. */
  readonly clusterId?: string;
  /** The maximum rate at which data is read from the members. Undefined means unlimited. */
  readonly bytesPerSecond?: number;
  /** Backups that are older than this many days are removed after this one, except for the `noted` one. */
  readonly keepDays?: number;
}

export interface RestoreTask extends Common {
  /** `check` only reads and verifies the archive. */
  readonly does: "restore" | "check";
  readonly generation: number;
  readonly digest: string;
  /** An upper limit for the quorum of each job, which the user has accepted. */
  readonly mostQuorum?: number;
  readonly jobs?: RestoredAs;
  readonly unrestorable: "Fail" | "Skip";
}

export type Task = SaveTask | BackupTask | RestoreTask;

const stringFlag = { type: "string" } as const;
const repeatedFlag = { type: "string", multiple: true } as const;
const flags = {
  ...{
    directory: stringFlag,
    namespace: stringFlag,
    name: stringFlag,
    nonce: stringFlag,
    uid: stringFlag,
    size: stringFlag,
    keep: stringFlag,
    digest: stringFlag,
  },
  ...{
    "cluster-name": stringFlag,
    "health-port": stringFlag,
    noted: stringFlag,
    pinned: stringFlag,
    "most-quorum": stringFlag,
    jobs: stringFlag,
    generation: stringFlag,
    member: repeatedFlag,
    exclude: repeatedFlag,
    include: repeatedFlag,
    declared: stringFlag,
    unwritten: stringFlag,
    unrestorable: stringFlag,
    "store-patience-millis": stringFlag,
    busy: repeatedFlag,
    clients: stringFlag,
    snapshots: stringFlag,
    "map-stores": stringFlag,
    "bytes-per-second": stringFlag,
    "keep-days": stringFlag,
    "members-of": stringFlag,
    "cluster-id": stringFlag,
  },
} as const;

const integerBetween = (least: number, most: number) =>
  z
    .string()
    .regex(/^\d{1,9}$/)
    .transform(Number)
    .pipe(z.int().min(least).max(most));

const address = z
  .string()
  .regex(/^(\[[0-9a-f:]+\]|[0-9.]+):\d{1,5}$/)
  .transform((given): MemberAddress => {
    const colon = given.lastIndexOf(":");
    return { host: given.slice(0, colon).replace(/^\[|\]$/g, ""), port: Number(given.slice(colon + 1)) };
  });

/** The value is JSON. */
const mapStores = z
  .string()
  .default("{}")
  .transform((given, context) => {
    const stores = readMapStores(given);
    if (stores) return stores;
    context.addIssue({
      code: "custom",
      message: "must be JSON that maps each map configuration name to true or false",
    });
    return z.NEVER;
  });

const declared = z
  .string()
  .transform((given, context): unknown => {
    try {
      return JSON.parse(given);
    } catch {
      context.addIssue({ code: "custom", message: "must be JSON that lists configuration names by section" });
      return z.NEVER;
    }
  })
  .pipe(declaredNames);

const nonEmptyString = z.string().min(1);
const nonce = z.string().regex(/^[0-9a-f]{16}$/);
const common = {
  directory: nonEmptyString,
  namespace: nonEmptyString,
  name: nonEmptyString,
  member: z.array(address).min(1),
  "cluster-name": nonEmptyString,
  nonce,
  "health-port": integerBetween(1, 65_535),
  "map-stores": mapStores,
  include: z.array(nonEmptyString).default([]),
};
const archiving = {
  ...common,
  uid: nonEmptyString,
  size: integerBetween(1, 99),
  keep: integerBetween(1, 10),
  noted: nonce.optional(),
  pinned: nonce.optional(),
  exclude: z.array(nonEmptyString).default([]),
  declared: declared.optional(),
  snapshots: z.enum(["Whole", "Any"]).default("Whole"),
};
const service = z
  .string()
  .regex(/^[a-z0-9]([-.a-z0-9]*[a-z0-9])?:\d{1,5}$/)
  .transform((given): MemberService => {
    const [name = "", port] = given.split(":");
    return { name, port: Number(port) };
  });
const backup = z
  .strictObject({
    ...archiving,
    keep: integerBetween(1, 100),
    "keep-days": integerBetween(1, 99_999).optional(),
    // The nonce is generated here, because a CronJob starts every backup with the same arguments.
    nonce: nonce.default(() => randomBytes(8).toString("hex")),
    size: integerBetween(1, 99).optional(),
    member: z.array(address).default([]),
    "members-of": service.optional(),
    "cluster-id": nonEmptyString.optional(),
    "bytes-per-second": integerBetween(100_000, 999_999_999).optional(),
  })
  .refine((given) => given.member.length > 0 || given["members-of"], {
    path: ["members-of"],
    message: "requires the DNS name that resolves to the members, with their port, or one --member for each member",
  });
const save = z.strictObject({
  ...archiving,
  busy: z.array(nonEmptyString).default([]),
  clients: z.enum(["Gone", "Any"]).default("Gone"),
  unwritten: z.enum(["Fail", "Drop"]).default("Fail"),
  "store-patience-millis": integerBetween(1, 3_600_000).default(defaultDrainTimeoutMillis),
});
const restore = z.strictObject({
  ...common,
  generation: integerBetween(1, 999_999_999),
  digest: z.string().regex(/^[0-9a-f]{64}$/),
  "most-quorum": integerBetween(1, 99).optional(),
  jobs: z.literal("AsSnapshots").optional(),
  unrestorable: z.enum(["Fail", "Skip"]).default("Fail"),
});
const schemasByCommand = {
  save: save.transform((given) => ({ does: "save" as const, ...given })),
  backup: backup.transform((given) => ({ does: "backup" as const, ...given })),
  restore: restore.transform((given) => ({ does: "restore" as const, ...given })),
  // Members are optional, because a cluster that is going back to its archive may have none that respond.
  check: restore
    .extend({ member: z.array(address).default([]) })
    .transform((given) => ({ does: "check" as const, ...given })),
};

/**
 * Parses the arguments of the given command.
 * @throws UsageError that names the flag and its value
 */
export function parseTask(does: Task["does"], argv: readonly string[]): Task {
  const values = parseFlags(argv);
  const parsed = schemasByCommand[does].safeParse(values);
  if (!parsed.success) throw new UsageError(describeFlagError(parsed.error, values));
  const { data } = parsed;
  const shared: Common = {
    directory: data.directory,
    owner: { namespace: data.namespace, name: data.name },
    members: data.member,
    clusterName: data["cluster-name"],
    nonce: data.nonce,
    healthPort: data["health-port"],
    mapStores: data["map-stores"],
    include: data.include,
  };
  if (data.does === "restore" || data.does === "check") {
    const { generation, digest, "most-quorum": mostQuorum, jobs, unrestorable } = data;
    const lowered = mostQuorum === undefined ? {} : { mostQuorum };
    return { does: data.does, ...shared, generation, digest, unrestorable, ...lowered, ...(jobs && { jobs }) };
  }
  const { uid, size = data.member.length, keep, noted, pinned, exclude, snapshots } = data;
  const retained = { ...(noted !== undefined && { noted }), ...(pinned !== undefined && { pinned }) };
  const optional = { ...retained, ...(data.declared && { declared: data.declared }) };
  const archived = { ...shared, uid, size, keep, exclude, snapshots, ...optional };
  if (data.does === "backup") {
    const {
      "bytes-per-second": bytesPerSecond,
      "members-of": membersOf,
      "cluster-id": clusterId,
      "keep-days": keepDays,
    } = data;
    const chosen = { ...(membersOf && { membersOf }), ...(clusterId !== undefined && { clusterId }) };
    const limits = {
      ...(bytesPerSecond !== undefined && { bytesPerSecond }),
      ...(keepDays !== undefined && { keepDays }),
    };
    return { does: "backup", ...archived, ...chosen, ...limits };
  }
  const { busy, clients, unwritten, "store-patience-millis": storePatienceMillis } = data;
  return { does: "save", ...archived, busy, clients, unwritten, storePatienceMillis };
}

function parseFlags(argv: readonly string[]): Record<string, unknown> {
  try {
    return parseArgs({ args: [...argv], options: flags, strict: true }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function describeFlagError(error: z.ZodError, values: Record<string, unknown>): string {
  const issue = error.issues[0];
  const flag = String(issue?.path[0] ?? "");
  const given = values[flag] === undefined ? "missing" : JSON.stringify(values[flag]);
  return flag === "" ? (issue?.message ?? "invalid arguments") : `--${flag}: ${given}: ${issue?.message}`;
}
