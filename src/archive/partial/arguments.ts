/** The commands that `kubectl jet` runs in a pod to look into a backup, and to restore one map or job from it. */

import * as z from "zod";
import type { MemberAddress } from "../../engine/allowed-address-policy.ts";
import {
  type CommandTable,
  defineCommand,
  type FlagValues,
  parseCommandLine,
} from "../command-line/parse-command-line.ts";
import {
  booleanFlag,
  integerFlag,
  matchingFlag,
  nonceFlag,
  parsedFlag,
  textFlag,
} from "../command-line/shared-flag-schemas.ts";
import { type MemberService, optionalMembersFlag, requireMembers, serviceFlag } from "../job/arguments.ts";
import { accessFlags, toAccess } from "../object-storage/arguments.ts";
import { parseLocation, type StorageLocation } from "../object-storage/parse-storage-url.ts";
import type { StorageAccess } from "../object-storage/storage-access.ts";
import type { ArchiveName } from "../volume/verified-generations.ts";

export interface SourceCopy extends ArchiveName {
  /** The mount path of the volume, or a prefix in a bucket. */
  readonly place: string | StorageLocation;
  readonly access: StorageAccess;
  readonly specField: string | undefined;
}

export interface RestoreOneTask {
  readonly kind: "restore-one";
  readonly source: SourceCopy;
  readonly clusterName: string;
  /** The engine's ID of the cluster, so that a pod that starts late never writes into a later one. */
  readonly clusterId: string;
  readonly members: readonly MemberAddress[];
  readonly membersOf: MemberService | undefined;
  readonly part: "map" | "job";
  readonly name: string;
  /** The map or the exported snapshot to write. */
  readonly target: string;
  readonly replace: boolean;
  readonly allowSideEffects: boolean;
}

export type PartialTask = RestoreOneTask | { readonly kind: "contents"; readonly source: SourceCopy };

const sourceFlags = {
  place: parsedFlag(
    (given) => (given.startsWith("/") ? given : parseLocation(given)),
    "must be the mount path of the volume, s3://bucket/prefix or azure://account/container/prefix",
  ),
  ...accessFlags,
  "spec-field": z.string().exactOptional(),
  generation: integerFlag(1, 999_999_999),
  nonce: nonceFlag,
  digest: matchingFlag(/^[0-9a-f]{64}$/, "must have 64 hexadecimal digits"),
};

function toSource({
  place,
  specField,
  generation,
  nonce,
  digest,
  ...access
}: FlagValues<typeof sourceFlags>): SourceCopy {
  return { place, specField, number: generation, nonce, digest, access: toAccess(access) };
}

const partialCommands: CommandTable<PartialTask> = {
  title: "commands for a part of a backup",
  commands: {
    contents: defineCommand({
      positional: "place",
      flags: sourceFlags,
      toTask: (values) => ({ kind: "contents", source: toSource(values) }),
    }),
    "restore-one": defineCommand({
      positional: "place",
      flags: {
        ...sourceFlags,
        "cluster-name": textFlag,
        "cluster-id": textFlag,
        member: optionalMembersFlag,
        "members-of": serviceFlag.exactOptional(),
        part: z.enum(["map", "job"], "must be map or job"),
        name: textFlag,
        target: textFlag,
        replace: booleanFlag,
        "allow-side-effects": booleanFlag,
      },
      toTask(values) {
        requireMembers("restore-one", values);
        const { clusterName, clusterId, member: members, membersOf, ...others } = values;
        const { part, name, target, replace, allowSideEffects, ...source } = others;
        const cluster = { clusterName, clusterId, members, membersOf };
        return {
          kind: "restore-one",
          source: toSource(source),
          ...cluster,
          part,
          name,
          target,
          replace,
          allowSideEffects,
        };
      },
    }),
  },
};

export const isPartialCommand = (name = "") => Object.hasOwn(partialCommands.commands, name);

/** @throws UsageError */
export function parsePartialTask(argv: readonly string[]): PartialTask {
  return parseCommandLine(partialCommands, argv);
}
