import { open, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { ioError } from "../format/errors.ts";

/**
 * Writes a small file atomically and durably. After a power loss, the path is either unchanged or has the complete new
 * content. Once the promise resolves, it has the new content.
 * @throws ArchiveIoError
 */
export async function writeDurably(path: string, text: string): Promise<void> {
  const temporary = join(dirname(path), `.${basename(path)}.new`);
  try {
    const handle = await open(temporary, "w", 0o640);
    try {
      await handle.writeFile(text);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => {});
    throw ioError(path, "cannot be written", error);
  }
  await syncDirectory(dirname(path));
}

/**
 * Syncs a directory, so that the creation, renaming and removal of its files are durable.
 * @throws ArchiveIoError
 */
export async function syncDirectory(path: string): Promise<void> {
  try {
    const handle = await open(path, "r");
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  } catch (error) {
    throw ioError(path, "cannot be written", error);
  }
}
