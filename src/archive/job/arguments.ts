/** The commands with which the operator starts the archive Job, and the tasks that they describe. */

import { randomBytes } from "node:crypto";
import * as z from "zod";
import { type MapStores, readMapStores } from "../../api/jetcluster/maps/detect-map-stores.ts";
import { sourceAddressPattern } from "../../api/jetcluster/migration.ts";
import type { Mark } from "../../copies/catalog.ts";
import type { MemberAddress } from "../../engine/allowed-address-policy.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import { type DeclaredNames, declaredNames } from "../../hazelcast/data-structure-config.ts";
import {
  type CommandTable,
  defineCommand,
  type FlagValues,
  parseCommandLine,
  UsageError,
} from "../command-line/parse-command-line.ts";
import {
  backupLimitFlags,
  booleanFlag,
  directoryFlag,
  integerFlag,
  matchingFlag,
  nonceFlag,
  parsedFlag,
  protectedGenerationFlags,
  textFlag,
} from "../command-line/shared-flag-schemas.ts";
import type { RestoredAs } from "../restore/restore.ts";
import { defaultDrainTimeoutMillis } from "../save/drain-write-behind-queues.ts";
import type { SnapshotCopyRequest } from "../snapshot/copy-snapshot.ts";
import type { VolumeOwner } from "../volume/volume-ownership.ts";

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

/** The arguments that a save during a stop and a backup of a running cluster have in common. */
export interface ArchivingTask extends Common {
  /** UID of the JetCluster. */
  readonly uid: string;
  readonly size: number;
  /** The number of verified generations of this kind to keep, including the new one. */
  readonly keep: number;
  /** The nonce of the cluster's current archive, which is kept in addition to the `keep` newest generations. */
  readonly noted?: string;
  /** When that archive was saved or last chosen, in milliseconds since the epoch. */
  readonly notedAt?: number;
  /** The nonces of the generations that a user has asked to restore, which are never deleted. */
  readonly pinned?: readonly string[];
  /** The cluster has an unresolved loss, so the copy is marked. */
  readonly doubtful?: boolean;
  /** These two are marks of src/copies/catalog.ts. */
  readonly interim?: boolean;
  readonly default?: boolean;
  readonly exclude: readonly string[];
  /** The jobs that the operator keeps suspended after a restore, although their users had them running. */
  readonly held?: readonly JobId[];
  /**
   * The names of the data structure configurations in the members' configuration file. Any configuration that is not
   * listed was added at run time.
   */
  readonly declared?: DeclaredNames;
  /** What to do if a Jet job has no complete snapshot: `Whole` fails, and `Any` still saves the remaining jobs. */
  readonly snapshots: "Whole" | "Any";
  /** The time for all event journals, if it is less than usual. */
  readonly journalMillis?: number;
}

export interface SaveTask extends ArchivingTask {
  readonly kind: "save";
  /** The nonce of the copy from before an unresolved loss, which is never deleted. */
  readonly lastGood?: string;
  /** Applies only if `busy` lists jobs. `Gone` fails the save if a client is still connected, and `Any` does not. */
  readonly clients: "Gone" | "Any";
  /** The stuck jobs, which cannot be suspended and are saved as of their last complete snapshot. */
  readonly busy: readonly JobId[];
  /**
   * What to do if write-behind MapStores cannot write their queued entries: `Fail` fails the save, and `Drop` continues
   * without those writes.
   */
  readonly unwritten: "Fail" | "Drop";
  readonly storeTimeoutMillis: number;
  /** For a save with a deadline, the time in ISO 8601 after which event journals are left out. */
  readonly journalsUntil?: string | undefined;
}

/** The arguments for backing up a running cluster. */
export interface BackupTask extends ArchivingTask {
  readonly kind: "backup";
  /** A DNS name that resolves to all members. The members that exist at the time of the backup are copied. */
  readonly membersOf?: MemberService;
  /** The engine's ID of the cluster to copy. Any other cluster is rejected. */
  readonly clusterId?: string;
  /** The maximum rate at which data is read from the members. Undefined means unlimited. */
  readonly bytesPerSecond?: number;
  /** For how long a default backup may give way to clients and jobs. */
  readonly giveWayMillis?: number;
  /**
   * After this backup, backups older than this many days are removed, except for those that `noted` and
   * `pinned` name.
   */
  readonly keepDays?: number;
}

/** The arguments for copying a cluster that the operator does not manage. `declared` describes the new cluster. */
export interface MigrateTask extends Omit<ArchivingTask, "members" | "size" | "keep" | "mapStores" | "snapshots"> {
  readonly kind: "migrate";
  readonly address: MemberService;
  readonly bytesPerSecond?: number;
}

export interface RestoreTask extends Common {
  /** `check` only reads and verifies the archive. */
  readonly kind: "restore" | "check";
  readonly generation: number;
  readonly digest: string;
  /** An upper limit for the quorum of each job, which the user has accepted. */
  readonly mostQuorum?: number;
  /** The size of the cluster, if some of its members are absent. */
  readonly size?: number;
  readonly jobs?: RestoredAs;
  readonly unrestorable: "Fail" | "Skip";
  /** With `OnRequest`, the archive is verified at once, but the members are not contacted until the operator asks. */
  readonly begin?: "OnRequest";
  /** The UID of a JetCluster that starts from the archive of its last stop. A newer copy of it refuses the restore. */
  readonly newestOf?: string;
  /** For a restore that goes back on purpose: the mark that it leaves on the copy. */
  readonly mark?: Mark;
}

/** The arguments for copying a job's last snapshot within its cluster. No volume is involved. */
export interface CopySnapshotTask extends SnapshotCopyRequest {
  readonly kind: "copy-snapshot";
  readonly clusterName: string;
  readonly members: readonly MemberAddress[];
  /** A DNS name that resolves to all members. It takes precedence over `members`. */
  readonly membersOf?: MemberService;
}

export type Task = SaveTask | BackupTask | MigrateTask | RestoreTask | CopySnapshotTask;

const addressFlag = matchingFlag(/^(\[[0-9a-f:]+\]|[0-9.]+):\d{1,5}$/, "must be an IP address with a port").transform(
  (given): MemberAddress => {
    const colon = given.lastIndexOf(":");
    return { host: given.slice(0, colon).replace(/^\[|\]$/g, ""), port: Number(given.slice(colon + 1)) };
  },
);

export const serviceFlag = matchingFlag(
  /^[a-z0-9]([-.a-z0-9]*[a-z0-9])?:\d{1,5}$/,
  "must be a DNS name with a port",
).transform((given): MemberService => {
  const [name = "", port] = given.split(":");
  return { name, port: Number(port) };
});

const sourceAddressFlag = parsedFlag((given): MemberService | undefined => {
  const [, ipv6, name = ipv6, port = "5701"] = given.match(sourceAddressPattern) ?? [];
  return name === undefined || Number(port) > 65_535 ? undefined : { name, port: Number(port) };
}, "must be HOST or HOST:PORT, with a port of at most 65535");

function parseDeclaredNames(given: string): DeclaredNames | undefined {
  try {
    return declaredNames.parse(JSON.parse(given));
  } catch {
    return undefined;
  }
}

const timeFlag = z.iso.datetime().transform(Date.parse);
const listFlag = z.array(textFlag).default([]);
export const optionalMembersFlag = z.array(addressFlag).default([]);

const commonFlags = {
  directory: directoryFlag,
  namespace: textFlag,
  name: textFlag,
  member: z.array(addressFlag, "must be given once for each member"),
  "cluster-name": textFlag,
  nonce: nonceFlag,
  "health-port": integerFlag(1, 65_535),
  "map-stores": parsedFlag(
    readMapStores,
    "must be JSON that maps each map configuration name to true or false",
  ).prefault("{}"),
  include: listFlag,
};

const archivingFlags = {
  ...commonFlags,
  ...protectedGenerationFlags,
  "noted-at": timeFlag.exactOptional(),
  uid: textFlag,
  doubtful: booleanFlag,
  exclude: listFlag,
  held: listFlag,
  declared: parsedFlag(parseDeclaredNames, "must be JSON that lists configuration names by section").exactOptional(),
  snapshots: z.enum(["Whole", "Any"]).default("Whole"),
  "journal-millis": integerFlag(1, 120_000).exactOptional(),
};

const restoreFlags = {
  ...commonFlags,
  generation: integerFlag(1, 999_999_999),
  digest: matchingFlag(/^[0-9a-f]{64}$/, "must have 64 hexadecimal digits"),
  "most-quorum": integerFlag(1, 99).exactOptional(),
  jobs: z.literal("AsSnapshots").exactOptional(),
  unrestorable: z.enum(["Fail", "Skip"]).default("Fail"),
};

function withOwnerAndMembers<Values extends FlagValues<typeof commonFlags>>({
  namespace,
  name,
  member,
  ...values
}: Values) {
  return { ...values, owner: { namespace, name }, members: member };
}

export function requireMembers(
  command: string,
  { member, membersOf }: { readonly member: readonly MemberAddress[]; readonly membersOf?: MemberService },
): void {
  if (member.length > 0 || membersOf) return;
  throw new UsageError(
    `${command}: missing --members-of: must be the DNS name that resolves to the members, with their port, unless there is one --member for each member`,
  );
}

const jobCommands: CommandTable<Task> = {
  title: "commands for a Job",
  commands: {
    save: defineCommand({
      flags: {
        ...archivingFlags,
        size: integerFlag(1, 99),
        keep: integerFlag(1, 10),
        "last-good": nonceFlag.exactOptional(),
        busy: listFlag,
        clients: z.enum(["Gone", "Any"]).default("Gone"),
        unwritten: z.enum(["Fail", "Drop"]).default("Fail"),
        "journals-until": z.iso.datetime().optional(),
        "store-patience-millis": integerFlag(1, 3_600_000).default(defaultDrainTimeoutMillis),
      },
      toTask: ({ storePatienceMillis: storeTimeoutMillis, ...values }) => ({
        kind: "save",
        storeTimeoutMillis,
        ...withOwnerAndMembers(values),
      }),
    }),
    backup: defineCommand({
      flags: {
        ...archivingFlags,
        ...backupLimitFlags,
        size: integerFlag(1, 99).exactOptional(),
        keep: integerFlag(1, 100),
        // The nonce is generated here, because a CronJob starts every backup with the same arguments.
        nonce: nonceFlag.default(() => randomBytes(8).toString("hex")),
        member: optionalMembersFlag,
        "members-of": serviceFlag.exactOptional(),
        "cluster-id": textFlag.exactOptional(),
        interim: booleanFlag,
        default: booleanFlag,
        "give-way-millis": integerFlag(1, 3_600_000).exactOptional(),
      },
      toTask(values) {
        requireMembers("backup", values);
        return { kind: "backup", ...withOwnerAndMembers(values), size: values.size ?? values.member.length };
      },
    }),
    migrate: defineCommand({
      flags: {
        ...archivingFlags,
        member: optionalMembersFlag,
        address: sourceAddressFlag,
        "bytes-per-second": backupLimitFlags["bytes-per-second"],
      },
      toTask: (values) => ({ kind: "migrate", ...withOwnerAndMembers(values) }),
    }),
    restore: defineCommand({
      flags: {
        ...restoreFlags,
        size: integerFlag(1, 99).exactOptional(),
        begin: z.literal("OnRequest").exactOptional(),
        "newest-of": z.string().min(1).exactOptional(),
        mark: matchingFlag(/^chosen-by-[-\w]+-at-\d+$/, "must be chosen-by-UID-at-TIME")
          .transform((given) => given as Mark)
          .exactOptional(),
      },
      toTask: (values) => ({ kind: "restore", ...withOwnerAndMembers(values) }),
    }),
    check: defineCommand({
      // Members are optional, because a cluster that is going back to its archive may have none that respond.
      flags: { ...restoreFlags, member: optionalMembersFlag },
      toTask: (values) => ({ kind: "check", ...withOwnerAndMembers(values) }),
    }),
    "copy-snapshot": defineCommand({
      flags: {
        "cluster-name": textFlag,
        member: optionalMembersFlag,
        "members-of": serviceFlag.exactOptional(),
        "backup-count": integerFlag(0, 6),
        "job-id": matchingFlag(/^[0-9a-f]{4}(-[0-9a-f]{4}){3}$/, "must be four groups of four hexadecimal digits"),
        snapshot: textFlag,
        "report-key": textFlag,
        from: z.literal("Latest", "must be Latest").exactOptional(),
      },
      toTask(values) {
        requireMembers("copy-snapshot", values);
        const { member: members, ...others } = values;
        return { kind: "copy-snapshot", members, ...others };
      },
    }),
  },
};

export function isJobCommand(name: string | undefined): name is Task["kind"] {
  return name !== undefined && Object.hasOwn(jobCommands.commands, name);
}

/**
 * Parses the arguments of the given command.
 * @throws UsageError that names the flag and its value
 */
export function parseTask(kind: Task["kind"], argv: readonly string[]): Task {
  return parseCommandLine(jobCommands, [kind, ...argv]);
}
