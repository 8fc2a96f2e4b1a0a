import { createHash } from "node:crypto";
import * as z from "zod";
import type { StructureKind } from "../engine/maps.ts";
import { indexDefinition, structureConfig } from "../hazelcast/structure-config.ts";
import { DamagedFileError, UnknownFormatError } from "./errors.ts";

/**
 * What a generation holds, written last: a directory without it is no archive. People may read it; every byte of it is
 * checked by its last field.
 */
const versions = [1, 2, 3, 4] as const;
/** What a map is to the engine, and with it when a restore writes it (docs/lossless-restart.md). */
const mapKinds = ["records", "executionRecords", "resources", "snapshot", "results", "sql", "user"] as const;
/** Entries of a map that end by age or idleness, with their times: `expiry-format.ts`. */
export const expiringKind = "expiring entries";
const structureKinds = [
  "queue",
  "list",
  "set",
  "ringbuffer",
  "multimap",
  "replicated map",
  expiringKind,
] as const satisfies readonly (StructureKind | typeof expiringKind)[];

const count = z.int().min(0);
const hexDigits = (digits: number) => z.string().regex(new RegExp(`^[0-9a-f]{${digits}}$`));

const mapFile = z.strictObject({
  /** `<map>-<stream>.entries`, within the generation's directory: no path leads out of it. */
  path: z.string().regex(/^\d{4,9}-\d{1,9}\.entries$/),
  entries: count,
  /** Of keys and values, before compression. */
  bytes: count,
  storedBytes: count,
  digest: hexDigits(64),
});

const named = <K extends readonly [string, ...string[]]>(kinds: K) =>
  z
    .strictObject({
      name: z.string(),
      kind: z.enum(kinds),
      entries: count,
      bytes: count,
      /** One a stream; none for an empty map. */
      files: z.array(mapFile),
    })
    .refine(({ entries, files }) => entries === sum(files, "entries"), "entries are not those of its files")
    .refine(({ bytes, files }) => bytes === sum(files, "bytes"), "bytes are not those of its files");

type Files = readonly z.output<typeof mapFile>[];

function sum(files: Files, field: "entries" | "bytes"): number {
  return files.reduce((all, file) => all + file[field], 0);
}

function allDiffer(names: readonly string[]): boolean {
  return new Set(names).size === names.length;
}

const job = z.strictObject({
  /** As `0000-0000-0000-0001`. */
  id: z.string().min(1),
  /** Absent for a job without a name. */
  name: z.string().optional(),
  /** As the engine named it when it was noted: RUNNING, SUSPENDED, … For people: the operator's ledger says which ones go on. */
  statusBefore: z.string().min(1),
  /** It has split-brain protection. */
  protected: z.boolean(),
  /** Members that it needs; 0 without protection. */
  quorum: count,
  /** Of a live archive: when the snapshot that it goes on from was finished, by the members' clock. Absent: it begins from nothing. */
  snapshotAt: z.iso.datetime().optional(),
});

/** Of values in Compact form, which carry no more than its id. */
const schema = z.strictObject({
  typeName: z.string(),
  /** By the engine's number of their kind. */
  fields: z.array(z.strictObject({ name: z.string(), kind: count })).readonly(),
});

const notArchived = z.strictObject({ name: z.string(), kind: z.string(), reason: z.string() });

const content = z.strictObject({
  /** The lowest version that can hold the content, so that older operators can read as many archives as possible. */
  formatVersion: z.literal(versions),
  engine: z.strictObject({
    /** In full, e.g. `5.7.0`. */
    version: z.string().min(1),
    /** Job records are bound to it, e.g. `5.7`. */
    line: z.string().min(1),
  }),
  cluster: z.strictObject({
    /** The engine's own id of the cluster. */
    id: z.string().min(1),
    /** `clusterName` of the engine. */
    name: z.string().min(1),
    /** UID of the JetCluster. */
    uid: z.string().min(1),
    formedSize: z.int().min(1),
    partitionCount: z.int().min(1),
  }),
  generation: z.strictObject({ number: z.int().min(1), nonce: hexDigits(16) }),
  /** ISO 8601. */
  createdAt: z.iso.datetime(),
  jobs: z.array(job),
  schemas: z.array(schema).readonly(),
  maps: z.array(named(mapKinds)).refine((maps) => allDiffer(maps.map(({ name }) => name)), "a map is named twice"),
  notArchived: z.array(notArchived),
  /** What version 1 cannot hold. Files of queues and the like have the items in their order, with empty keys. */
  structures: z
    .array(named(structureKinds))
    .min(1)
    .refine((all) => allDiffer(all.map(({ kind, name }) => `${kind} ${name}`)), "a structure is named twice")
    .optional(),
  /** The cluster ran while it was copied: each entry is as it was at some moment between this one and `createdAt`. */
  live: z.strictObject({ since: z.iso.datetime() }).optional(),
  /** The configurations and indexes that applications added while the cluster ran. */
  runTime: z
    .strictObject({
      configs: z.array(structureConfig).readonly(),
      indexes: z.array(z.strictObject({ map: z.string(), index: indexDefinition })).readonly(),
    })
    .optional(),
});

const manifest = content
  .refine(
    ({ formatVersion, structures, live, runTime }) => formatVersion === leastVersion({ structures, live, runTime }),
    {
      path: ["formatVersion"],
      message: "not the first version that can hold this",
    },
  )
  .refine((all) => allDiffer(archivedIn(all).flatMap(({ files }) => files.map(({ path }) => path))), {
    path: ["maps"],
    message: "a file is named twice",
  });

export type Manifest = z.output<typeof content>;
export type ArchivedJob = Manifest["jobs"][number];
export type ArchivedMap = Manifest["maps"][number];
export type ArchivedFile = ArchivedMap["files"][number];
export type MapKind = ArchivedMap["kind"];
export type ArchivedStructure = NonNullable<Manifest["structures"]>[number];

/** Everything that has files. */
export function archivedIn({
  maps,
  structures = [],
}: Pick<Manifest, "maps" | "structures">): readonly (ArchivedMap | ArchivedStructure)[] {
  return [...maps, ...structures];
}

/** Bytes of all its files on the volume. */
export function storedBytesOf(content: Manifest): number {
  return archivedIn(content)
    .flatMap(({ files }) => files)
    .reduce((all, file) => all + file.storedBytes, 0);
}

type Versioned = Pick<Manifest, "structures" | "live" | "runTime">;

/** With the version that holds them: version 1 holds maps of a cluster that stood still, and nothing else. */
export function versionFor(
  all: readonly ArchivedStructure[],
  live?: Manifest["live"],
  runTime?: Manifest["runTime"],
): Pick<Manifest, "formatVersion"> & Versioned {
  const held: Versioned = {
    ...(all.length > 0 && { structures: [...all] }),
    ...(live && { live }),
    ...(runTime && { runTime }),
  };
  return { formatVersion: leastVersion(held), ...held };
}

function leastVersion({ structures, live, runTime }: { [K in keyof Versioned]: Versioned[K] | undefined }) {
  if (runTime) return 4;
  if (live) return 3;
  return structures ? 2 : 1;
}

/** The file's text. Its last field is the sha-256 of what it would be without that field. */
export function encodeManifest(content: Manifest): string {
  const body = manifest.parse(content);
  return withDigest(body);
}

/**
 * @param file names the file in errors.
 * @throws UnknownFormatError for another version, DamagedFileError for anything but what `encodeManifest` makes.
 */
export function decodeManifest(file: string, text: string): Manifest {
  const { digest: _, ...body } = jsonObject(file, text);
  const { formatVersion: version } = body;
  if (typeof version === "number" && !versions.some((known) => known === version)) {
    throw new UnknownFormatError(file, version, versions.join(", "));
  }
  const parsed = manifest.safeParse(body);
  if (!parsed.success) {
    const issue = parsed.error.issues[0];
    const found = issue ? `${issue.path.join(".")}: ${issue.message}` : "something else";
    throw new DamagedFileError(file, { offset: 0, found, expected: "a manifest" });
  }
  const whole = withDigest(body);
  if (whole !== text) {
    const offset = firstDifference(whole, text);
    throw new DamagedFileError(file, {
      offset,
      found: JSON.stringify(text.slice(offset, offset + 20)),
      expected: JSON.stringify(whole.slice(offset, offset + 20)),
    });
  }
  return parsed.data;
}

/** Names a manifest, and through the digests in it every byte of its generation. */
export function manifestDigest(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

function withDigest(body: object): string {
  const digest = createHash("sha256")
    .update(JSON.stringify(body, null, 2))
    .digest("hex");
  return `${JSON.stringify({ ...body, digest }, null, 2)}\n`;
}

function jsonObject(file: string, text: string): Record<string, unknown> {
  try {
    return z.record(z.string(), z.unknown()).parse(JSON.parse(text));
  } catch (cause) {
    const found = cause instanceof SyntaxError ? cause.message : "no object";
    throw new DamagedFileError(file, { offset: 0, found, expected: "a manifest in JSON" });
  }
}

function firstDifference(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return at;
}
