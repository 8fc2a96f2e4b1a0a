import { type FileHandle, open } from "node:fs/promises";
import { ArchiveError, ioError } from "../format/errors.ts";
import type { Bucket } from "./bucket.ts";

/**
 * Downloads an object to a new file and syncs the file to disk. The directory entry is not synced.
 * @throws ArchiveError
 */
export async function downloadFile(
  bucket: Bucket,
  key: string,
  path: string,
  storedBytes: number,
  signal: AbortSignal,
): Promise<void> {
  const wrapWriteError = <T>(work: Promise<T>): Promise<T> =>
    work.catch((error: unknown) => {
      throw ioError(path, "cannot be written", error);
    });
  const file: FileHandle = await wrapWriteError(open(path, "wx", 0o640));
  try {
    let received = 0;
    for await (const bytes of bucket.read(key, signal)) {
      received += bytes.length;
      if (received > storedBytes) break;
      await wrapWriteError(file.appendFile(bytes));
    }
    if (received !== storedBytes) {
      throw new ArchiveError(bucket.objectUrl(key), `does not have the ${storedBytes} bytes recorded in the manifest`);
    }
    await wrapWriteError(file.datasync());
  } finally {
    await file.close();
  }
}
