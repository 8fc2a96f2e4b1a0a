/** Decides whether a copy may be written, read or uploaded under the cluster's encryption settings. */

import type { Task } from "../../api/archive/task.ts";
import type { Decryption, KeySource } from "../../api/archive/task-fields.ts";
import { encryptionField } from "../../api/jetcluster/spec/lossless-restart.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import type { Manifest } from "../format/manifest.ts";
import { fitsSeal, type NamedKey, unsealManifest } from "../format/seal-manifest.ts";
import { generationDirectory, manifestName, type ReadManifest } from "../volume/generation-directories.ts";
import { listVolume } from "../volume/volume-catalog.ts";
import { acceptedKey, describeSource, readKey, readKeys } from "./read-keys.ts";

const nameOf = ({ generation }: Manifest) => generationDirectory(generation);

/**
 * Returns the key for a new copy, or undefined without encryption.
 * @throws ArchiveRefusedError, ArchiveIoError
 */
export async function keyForNewCopy(task: Task<"save" | "backup">): Promise<NamedKey | undefined> {
  const { encryption, directory, noted } = task;
  if (!encryption) return undefined;
  const key = await readKey(encryption, encryption.key);
  // Members that are about to end get no second attempt, and any valid key saves their state.
  if (task.kind === "save" ? task.journalsUntil !== undefined : task.interim) return key;
  const { content } = (await listVolume(directory)).find(({ nonce }) => nonce === noted) ?? {};
  const last = content?.kind === "complete" ? content.manifest : undefined;
  // A tool that generates the Secret again would otherwise make all earlier copies and the user's spare key useless, unnoticed.
  if (!last?.sealed || last.encryptedWith !== key.name || fitsSeal(last.sealed, key)) return key;
  throw new ArchiveRefusedError(
    "EncryptionKey",
    `the key ${key.name} in ${describeSource(encryption)} has changed since it encrypted ${nameOf(last)}`,
    `put the earlier value back, or add the new one under another name and set ${encryptionField}.keySecretRef.key to that`,
  );
}

/**
 * Returns the whole manifest of a copy that is about to be restored. Anyone who can write to the volume or the bucket can make a
 * copy without encryption, so a cluster with encryption accepts one only if it knows the digest, or if the user allows it.
 * @param field the object with `keySecretRef` and `allowUnencrypted`, which errors name
 * @throws ArchiveRefusedError, which says nothing about the copy's health, or ArchiveError if it was changed
 */
export async function admitCopy(
  { manifest, digest }: ReadManifest,
  encryption: Decryption | undefined,
  field = encryptionField,
) {
  if (manifest.sealed && encryption) return await decryptManifest(manifest, encryption);
  if (manifest.sealed)
    throw new ArchiveRefusedError(
      "EncryptionKey",
      `${nameOf(manifest)} is encrypted with the key ${manifest.encryptedWith}, but ${field} ${field === encryptionField ? "is not set" : "names no key"}`,
      "set its keySecretRef to a Secret that has this key",
    );
  if (!encryption || encryption.allowUnencrypted || encryption.recorded?.includes(digest)) return manifest;
  throw notEncrypted(manifest, "it may be forged", "choose an encrypted copy", field);
}

/**
 * Tries every key, because its name may differ in another Secret. A manifest without encryption is returned as it is.
 * @throws ArchiveRefusedError if no key fits, ArchiveError if the manifest was changed
 */
export async function decryptManifest(manifest: Manifest, source: KeySource): Promise<Manifest> {
  const { sealed, encryptedWith } = manifest;
  if (!sealed) return manifest;
  const keys = await readKeys(source);
  const key = keys.find((each) => fitsSeal(sealed, each));
  if (key) return unsealManifest(`${nameOf(manifest)}/${manifestName}`, manifest, key);
  const problem = describeMismatch(keys, encryptedWith);
  throw new ArchiveRefusedError(
    "EncryptionKey",
    `${nameOf(manifest)} is encrypted with the key ${encryptedWith}, but ${describeSource(source)} ${problem}`,
    `add the original key to it, under any name: a key is ${acceptedKey}`,
  );
}

function describeMismatch(keys: readonly NamedKey[], wanted: string | undefined): string {
  if (keys.length === 0) return "is missing or has no valid key";
  if (keys.some(({ name }) => name === wanted)) return "has another value under that name";
  return `has only other keys: ${keys.map(({ name }) => name).join(", ")}`;
}

/** @throws ArchiveRefusedError */
export function requireEncryptedUpload(manifest: Manifest): void {
  if (!manifest.sealed) throw notEncrypted(manifest, "it is not uploaded", "make a backup while the cluster runs");
}

function notEncrypted(
  manifest: Manifest,
  consequence: string,
  remedy: string,
  field = encryptionField,
): ArchiveRefusedError {
  return new ArchiveRefusedError(
    "NotEncrypted",
    `${nameOf(manifest)} is not encrypted, so ${consequence}`,
    `${remedy}, or, if you know that this one is from before the encryption, set ${field}.allowUnencrypted to true`,
  );
}
