import { createHash } from "node:crypto";
import * as z from "zod";
import type { StructureKind } from "../../engine/maps/client.ts";
import { indexDefinition, structureConfig } from "../../hazelcast/data-structure-config.ts";
import { DamagedFileError, UnknownFormatError } from "./errors.ts";

/**
 * The manifest describes the content of a generation (one archive or backup). It is written last, so a directory
 * without it is not an archive. It is human-readable JSON, and its last field is a digest that covers all of its bytes.
 */
export const manifestVersion = 4;
/** Only an encrypted copy has this version. An older program leaves such a copy alone, and still reads the others. */
export const encryptedManifestVersion = 5;
/** Each version only added optional fields. */
const versions = [1, 2, 3, manifestVersion, encryptedManifestVersion] as const;
/** The role of a map in the engine, which determines when a restore writes it (docs/reference/archives.md). */
const mapKinds = ["records", "executionRecords", "resources", "snapshot", "results", "sql", "user"] as const;
/**
 * The kind for a map's entries that have a time to live or a maximum idle time. See
 * src/archive/format/expiring-entry-encoding.ts.
 * @identifier
 */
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
  /** `<map>-<stream>.entries`, relative to the generation's directory. The pattern prevents path traversal. */
  path: z.string().regex(/^\d{4,9}-\d{1,9}\.entries$/),
  entries: count,
  /** The total size of the keys and values before compression. */
  bytes: count,
  storedBytes: count,
  digest: hexDigits(64),
  /** The key of an encrypted file. It is stored only inside `sealed`. */
  key: hexDigits(64).optional(),
});

const collectionSchema = <K extends readonly [string, ...string[]]>(kinds: K) =>
  z
    .strictObject({
      name: z.string(),
      kind: z.enum(kinds),
      entries: count,
      bytes: count,
      /** One file for each stream. An empty map has no files. */
      files: z.array(mapFile),
    })
    .refine(
      ({ entries, files }) => entries === sum(files, "entries"),
      "the entry count does not match the sum of its files",
    )
    .refine(({ bytes, files }) => bytes === sum(files, "bytes"), "the byte count does not match the sum of its files");

type Files = readonly z.output<typeof mapFile>[];

function sum(files: Files, field: "entries" | "bytes"): number {
  return files.reduce((all, file) => all + file[field], 0);
}

function areUnique(names: readonly string[]): boolean {
  return new Set(names).size === names.length;
}

const job = z.strictObject({
  /** In the form `0000-0000-0000-0001`. */
  id: z.string().min(1),
  /** Absent for a job without a name. */
  name: z.string().optional(),
  /**
   * The engine's status when the job was recorded, such as RUNNING or SUSPENDED. It is informational: the operator's
   * ledger determines which jobs are resumed.
   */
  statusBefore: z.string().min(1),
  /** Whether the job has split-brain protection. */
  protected: z.boolean(),
  /** The number of members that the job needs, or 0 without protection. */
  quorum: count,
  /**
   * For a live backup, the time by the members' clock at which the job's snapshot completed. If it is absent, the job
   * starts without state.
   */
  snapshotAt: z.iso.datetime().optional(),
});

/** A schema of Hazelcast's Compact serialization. It is saved because a Compact value contains only the schema's ID. */
const schema = z.strictObject({
  typeName: z.string(),
  /** `kind` is the engine's numeric code for the field kind. */
  fields: z.array(z.strictObject({ name: z.string(), kind: count })).readonly(),
});

const notArchived = z.strictObject({ name: z.string(), kind: z.string(), reason: z.string() });

const seal = z.strictObject({ salt: hexDigits(64), keyCheck: hexDigits(64), content: z.string() });
export type Seal = z.output<typeof seal>;

const content = z.strictObject({
  formatVersion: z.literal(versions),
  engine: z.strictObject({
    /** The full version, such as `5.7.0`. */
    version: z.string().min(1),
    /** The minor version, such as `5.7`. Job records can be read only by the same minor version. */
    line: z.string().min(1),
  }),
  cluster: z.strictObject({
    /** The cluster ID that the engine assigned. */
    id: z.string().min(1),
    /** The engine's `clusterName`. */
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
  maps: z
    .array(collectionSchema(mapKinds))
    .refine((maps) => areUnique(maps.map(({ name }) => name)), "a map is listed twice"),
  notArchived: z.array(notArchived),
  /** Added in version 2. Files of queues and similar structures hold the items in order, with empty keys. */
  structures: z
    .array(collectionSchema(structureKinds))
    .min(1)
    .refine((all) => areUnique(all.map(({ kind, name }) => `${kind} ${name}`)), "a structure is listed twice")
    .optional(),
  /**
   * Present if the cluster was running during the copy. Each entry is as it was at some moment between `since` and
   * `createdAt`.
   */
  live: z.strictObject({ since: z.iso.datetime() }).optional(),
  /** The configurations and indexes that applications added while the cluster ran. */
  runTime: z
    .strictObject({
      configs: z.array(structureConfig).readonly(),
      indexes: z.array(z.strictObject({ map: z.string(), index: indexDefinition })).readonly(),
    })
    .optional(),
  /** Added in version 5. The name that the key had in the user's Secret. */
  encryptedWith: z.string().min(1).max(253).optional(),
  /** Present if this is only the outline of an encrypted copy. See seal-manifest.ts. */
  sealed: seal.optional(),
});

const manifest = content.refine(
  (all) => areUnique(archivedCollections(all).flatMap(({ files }) => files.map(({ path }) => path))),
  {
    path: ["maps"],
    message: "a file is listed twice",
  },
);

export type Manifest = z.output<typeof content>;
export type ArchivedJob = Manifest["jobs"][number];
export type ArchivedMap = Manifest["maps"][number];
export type ArchivedFile = ArchivedMap["files"][number];
export type MapKind = ArchivedMap["kind"];
export type ArchivedStructure = NonNullable<Manifest["structures"]>[number];

/** Returns all maps and data structures of a manifest. */
export function archivedCollections({
  maps,
  structures = [],
}: Pick<Manifest, "maps" | "structures">): readonly (ArchivedMap | ArchivedStructure)[] {
  return [...maps, ...structures];
}

export function archivedFiles(manifest: Pick<Manifest, "maps" | "structures">): ArchivedFile[] {
  return archivedCollections(manifest).flatMap(({ files }) => files);
}

/** Returns the total size of the generation's data files on the volume. */
export function totalStoredBytes(content: Manifest): number {
  return archivedCollections(content)
    .flatMap(({ files }) => files)
    .reduce((all, file) => all + file.storedBytes, 0);
}

/** Returns the text of the manifest file. Its last field is the SHA-256 of the text without that field. */
export function encodeManifest(content: Manifest): string {
  const body = manifest.parse(content);
  return withDigest(body);
}

/**
 * @param file names the file in errors
 * @throws UnknownFormatError for an unsupported version, DamagedFileError for any text that `encodeManifest` would not
 * produce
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
  const expectedText = withDigest(body);
  if (expectedText !== text) {
    const offset = firstDifference(expectedText, text);
    throw new DamagedFileError(file, {
      offset,
      found: JSON.stringify(text.slice(offset, offset + 20)),
      expected: JSON.stringify(expectedText.slice(offset, offset + 20)),
    });
  }
  return parsed.data;
}

/** Returns the digest that identifies a manifest and, through the file digests in it, the entire generation. */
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
    const found = cause instanceof SyntaxError ? cause.message : "a value that is not an object";
    throw new DamagedFileError(file, { offset: 0, found, expected: "a manifest in JSON" });
  }
}

function firstDifference(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return at;
}
