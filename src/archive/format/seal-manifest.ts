/**
 * The manifest of an encrypted copy is stored as an outline. The outline has the times, counts and file digests that listing,
 * pruning and transfers need, but no name, schema or configuration. Its field `sealed` holds the whole manifest in encrypted
 * form, including the key of each file. See docs/design/archives.md#encryption.
 */

import { hkdfSync, randomBytes } from "node:crypto";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { decrypt, encrypt, keyBytes } from "./cipher.ts";
import { ArchiveError } from "./errors.ts";
import { archivedJournal, isArchivedJournal } from "./journal-encoding.ts";
import {
  type ArchivedMap,
  type ArchivedStructure,
  archivedCollections,
  decodeManifest,
  encodeManifest,
  encryptedManifestVersion,
  type Manifest,
  type Seal,
} from "./manifest.ts";

/** One key of the user's Secret. */
export interface NamedKey {
  readonly name: string;
  readonly bytes: Buffer;
}

/**
 * Returns the outline to store.
 * @throws Error if one of the files is not encrypted
 */
export function sealManifest(copied: Manifest, key: NamedKey): Manifest {
  const plain = archivedCollections(copied)
    .flatMap(({ files }) => files)
    .find((file) => file.key === undefined);
  if (plain) throw new Error(`internal error: ${plain.path} was written without encryption`);
  const whole = { ...copied, formatVersion: encryptedManifestVersion, encryptedWith: key.name } as const;
  const outline = outlineOf(whole);
  const salt = randomBytes(keyBytes).toString("hex");
  const parts = encrypt(zstdCompressSync(encodeManifest(whole)), cipherContext(outline, key, salt));
  const keyCheck = derive(key, salt, "key check").toString("hex");
  return { ...outline, sealed: { salt, keyCheck, content: Buffer.concat(parts).toString("base64") } };
}

/** Tells a wrong key from a damaged manifest, which the decryption alone cannot. */
export function fitsSeal({ salt, keyCheck }: Seal, key: NamedKey): boolean {
  return derive(key, salt, "key check").toString("hex") === keyCheck;
}

/**
 * Returns the whole manifest. This also proves that the outline is unchanged.
 * @param file names the manifest in errors
 * @throws ArchiveError if anything was changed by someone without the key
 */
export function unsealManifest(file: string, outline: Manifest, key: NamedKey): Manifest {
  const { sealed: seal } = outline;
  const content = seal && decrypt(Buffer.from(seal.content, "base64"), cipherContext(outline, key, seal.salt));
  if (!content) throw new ArchiveError(file, "damaged: it was changed after it had been encrypted");
  return decodeManifest(file, zstdDecompressSync(content).toString());
}

/** Returns a manifest that may be printed. */
export function withoutKeys({ sealed: _, ...manifest }: Manifest): Manifest {
  const structures = manifest.structures?.map(withoutFileKeys);
  return { ...manifest, maps: manifest.maps.map(withoutFileKeys), ...(structures && { structures }) };
}

function withoutFileKeys<C extends ArchivedMap | ArchivedStructure>(collection: C): C {
  return { ...collection, files: collection.files.map(({ key: _, ...file }) => file) };
}

/** It names each field that stays readable, so that a new field of the manifest is secret by default. */
function outlineOf(whole: Manifest): Manifest {
  const { formatVersion, encryptedWith, engine, cluster, generation, createdAt, live, jobs, maps, structures } = whole;
  return {
    ...{ formatVersion, encryptedWith, engine, cluster, generation, createdAt, schemas: [], notArchived: [] },
    jobs: jobs.map((job) => ({
      id: job.id,
      statusBefore: job.statusBefore,
      protected: job.protected,
      quorum: job.quorum,
      ...(job.snapshotAt !== undefined && { snapshotAt: job.snapshotAt }),
    })),
    maps: maps.map(numbered),
    ...(structures && { structures: structures.map(numbered) }),
    ...(live && { live }),
  };
}

/** Listings do not count the events of a journal as entries, and know a journal by its name. */
function numbered<C extends ArchivedMap | ArchivedStructure>(collection: C, index: number) {
  const { kind, entries, bytes, files } = withoutFileKeys(collection);
  const name = isArchivedJournal(collection) ? archivedJournal(`#${index}`).name : `#${index}`;
  return { name, kind: kind as C["kind"], entries, bytes, files };
}

function cipherContext({ sealed: _, ...outline }: Manifest, key: NamedKey, salt: string) {
  return { key: derive(key, salt, "manifest"), position: 0, associated: Buffer.from(canonicalJson(outline)) };
}

/** The order of the fields in the schema may change, and the copies must still open. */
function canonicalJson(value: unknown): string {
  return JSON.stringify(value, (_, each) =>
    each?.constructor === Object ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1))) : each,
  );
}

function derive({ bytes }: NamedKey, salt: string, purpose: "manifest" | "key check"): Buffer {
  return Buffer.from(hkdfSync("sha256", bytes, Buffer.from(salt, "hex"), `jet-operator ${purpose}`, keyBytes));
}
