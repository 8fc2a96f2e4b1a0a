/** Manages the top level of an archive volume: the file that names its owner, and the directory for backups. */

import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import * as z from "zod";
import { ArchiveError, DamagedFileError, ioError, UnknownFormatError, WrongFileError } from "../format/errors.ts";
import { syncDirectory, writeDurably } from "./durable-file.ts";

/**
 * The JetCluster whose archives a volume holds. The UID is left out, so that a JetCluster that is deleted and recreated
 * with the same name finds its archives again.
 */
export interface VolumeOwner {
  readonly namespace: string;
  /** The name of the JetCluster. */
  readonly name: string;
}

const volumeVersion = 1;
export const ownerFileName = "volume.json";

const ownerFileSchema = z.strictObject({
  formatVersion: z.literal(volumeVersion),
  owner: z.strictObject({ namespace: z.string(), name: z.string() }),
});

/**
 * @returns undefined if the volume is not in use yet
 * @throws UnknownFormatError, DamagedFileError, ArchiveIoError
 */
export async function volumeOwner(volume: string): Promise<VolumeOwner | undefined> {
  const file = join(volume, ownerFileName);
  let text: string;
  try {
    text = await readFile(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw ioError(file, "cannot be read", error);
    // This throws for a missing directory, which must not be mistaken for an empty one.
    await listDirectories(volume);
    return undefined;
  }
  return decodeOwnerFile(file, text);
}

/**
 * Records the owner when the volume is first used, and rejects any other owner afterwards.
 * @throws WrongFileError if the volume belongs to another cluster
 * @throws ArchiveError if it has archives but no owner file
 */
export async function claimVolume(volume: string, owner: VolumeOwner): Promise<void> {
  const found = await volumeOwner(volume);
  if (found) return requireSameOwner(join(volume, ownerFileName), { found, expected: owner });
  const archives = (await listDirectories(volume)).filter((name) => name.startsWith("generation-"));
  const file = join(volume, ownerFileName);
  if (archives.length > 0) {
    throw new ArchiveError(file, `missing, although ${archives[0]} exists, so the owner of these archives is unknown`);
  }
  await writeDurably(file, encodeOwnerFile(owner));
}

const backupsDirectoryName = "backups";

/**
 * Returns the volume's backup directory in a list, which is empty if the directory does not exist.
 * @throws ArchiveIoError
 */
export async function findBackupDirectories(volume: string): Promise<string[]> {
  return (await listDirectories(volume))
    .filter((name) => name === backupsDirectoryName)
    .map((name) => join(volume, name));
}

/**
 * Creates the backup directory if it does not exist. It has the same layout as a volume.
 * @throws the same errors as `claimVolume`
 */
export async function openBackups(volume: string, owner: VolumeOwner): Promise<string> {
  await claimVolume(volume, owner);
  const directory = join(volume, backupsDirectoryName);
  await makeDirectory(directory);
  return directory;
}

/** Returns the volume itself, given the volume or its backup directory. */
export function volumeRoot(directory: string): string {
  return basename(directory) === backupsDirectoryName ? dirname(directory) : directory;
}

/**
 * Claims a volume or its backup directory, which is created if needed.
 * @throws the same errors as `claimVolume`
 */
export async function claimDirectory(directory: string, owner: VolumeOwner): Promise<void> {
  if (basename(directory) === backupsDirectoryName) await openBackups(dirname(directory), owner);
  await claimVolume(directory, owner);
}

/**
 * Creates a directory but not its parents, because a missing parent means that no volume is mounted.
 * @throws ArchiveIoError
 */
async function makeDirectory(directory: string): Promise<void> {
  try {
    await mkdir(directory, { mode: 0o750 });
    await syncDirectory(dirname(directory));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw ioError(directory, "cannot be written", error);
  }
}

/**
 * Checks the volume's owner without modifying the volume.
 * @throws the same errors as `claimVolume`, and ArchiveError if the volume was never used
 */
export async function checkVolume(volume: string, owner: VolumeOwner): Promise<void> {
  const found = await volumeOwner(volume);
  if (!found) throw new ArchiveError(join(volume, ownerFileName), "missing: nothing was ever archived here");
  requireSameOwner(join(volume, ownerFileName), { found, expected: owner });
}

/**
 * Checks that the volume is writable by creating and removing a small file. Otherwise the first write to an already
 * claimed volume would happen during the copy, when the cluster is already quiesced.
 * @throws ArchiveIoError
 */
export async function requireWritable(volume: string): Promise<void> {
  const probe = join(volume, "probe");
  await writeDurably(probe, "written to see whether that is possible; not needed any more\n");
  try {
    await rm(probe);
  } catch (error) {
    throw ioError(probe, "cannot be written", error);
  }
}

/**
 * @param file the owner file, which is named in the error
 * @throws WrongFileError
 */
function requireSameOwner(file: string, { found, expected }: { found: VolumeOwner; expected: VolumeOwner }): void {
  if (found.namespace === expected.namespace && found.name === expected.name) return;
  throw new WrongFileError(file, "the JetCluster", {
    found: `${found.namespace}/${found.name}`,
    expected: `${expected.namespace}/${expected.name}`,
  });
}

export function encodeOwnerFile({ namespace, name }: VolumeOwner): string {
  return `${JSON.stringify({ formatVersion: volumeVersion, owner: { namespace, name } }, null, 2)}\n`;
}

export function decodeOwnerFile(file: string, text: string): VolumeOwner {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new DamagedFileError(file, { offset: 0, found: (cause as Error).message, expected: "JSON" });
  }
  const version = z.object({ formatVersion: z.number() }).safeParse(json).data?.formatVersion;
  if (version !== undefined && version !== volumeVersion) throw new UnknownFormatError(file, version, volumeVersion);
  const owner = ownerFileSchema.safeParse(json).data?.owner;
  if (owner && encodeOwnerFile(owner) === text) return owner;
  throw new DamagedFileError(file, {
    offset: 0,
    found: JSON.stringify(text.slice(0, 200)),
    expected: "a volume's owner",
  });
}

/**
 * Returns the names of the subdirectories, excluding symbolic links.
 * @throws ArchiveIoError
 */
export async function listDirectories(path: string): Promise<string[]> {
  try {
    const entries = await readdir(path, { withFileTypes: true });
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  } catch (error) {
    throw ioError(path, "cannot be read", error);
  }
}
