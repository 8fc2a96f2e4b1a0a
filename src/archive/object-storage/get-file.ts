import { type FileHandle, open } from "node:fs/promises";
import { ArchiveError, ioError } from "../errors.ts";
import type { Bucket } from "./bucket.ts";

/**
 * Downloads an object to a new file and syncs the file to disk. The directory entry is not synced.
 * @throws ArchiveError
 */
export async function getFile(
  bucket: Bucket,
  key: string,
  path: string,
  storedBytes: number,
  signal: AbortSignal,
): Promise<void> {
  const written = <T>(work: Promise<T>): Promise<T> =>
    work.catch((error: unknown) => {
      throw ioError(path, "cannot be written", error);
    });
  const file: FileHandle = await written(open(path, "wx", 0o640));
  try {
    let received = 0;
    for await (const bytes of bucket.read(key, signal)) {
      received += bytes.length;
      if (received > storedBytes) break;
      await written(file.appendFile(bytes));
    }
    if (received !== storedBytes) {
      throw new ArchiveError(bucket.placeOf(key), `does not have the ${storedBytes} bytes that the manifest says`);
    }
    await written(file.datasync());
  } finally {
    await file.close();
  }
}
