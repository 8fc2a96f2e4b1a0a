import { createHash } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import { ArchiveError, ioError } from "../format/errors.ts";
import { encodeFooter, type FileTotals } from "../format/map-file-binary-layout.ts";
import type { Bucket } from "./bucket.ts";
import { defaultPartBytes } from "./transfer-files.ts";

/** The S3 limit on the number of parts of one object. */
const maxParts = 10_000;

/**
 * Uploads a map file. The file is read once and compared with the manifest during the upload, so no object is created
 * for a file that has changed since it was verified.
 * @throws ArchiveError
 */
export async function uploadFile(
  bucket: Bucket,
  key: string,
  path: string,
  expected: FileTotals,
  signal: AbortSignal,
): Promise<void> {
  let file: FileHandle;
  try {
    file = await open(path, "r");
  } catch (error) {
    throw ioError(path, "cannot be read", error);
  }
  try {
    const partBytes = Math.max(defaultPartBytes, Math.ceil(expected.storedBytes / maxParts));
    const parts = readVerifiedParts(file, path, expected, partBytes);
    if (expected.storedBytes > partBytes) return await bucket.putParts(key, parts, signal);
    for await (const whole of parts) await bucket.put(key, whole, signal);
  } finally {
    await file.close();
  }
}

/** Yields the parts of a file. The last part is yielded only after the whole file is known to match the manifest. */
async function* readVerifiedParts(file: FileHandle, path: string, expected: FileTotals, partBytes: number) {
  const footer = encodeFooter(expected);
  const contentBytes = expected.storedBytes - footer.length;
  const digest = createHash("sha256");
  for (let at = 0; at < expected.storedBytes; at += partBytes) {
    const part = await readRange(file, path, at, Math.min(partBytes, expected.storedBytes - at));
    digest.update(part.subarray(0, Math.max(0, contentBytes - at)));
    const isLast = at + part.length === expected.storedBytes;
    if (isLast && !(await endsAsExpected(part))) {
      throw new ArchiveError(
        path,
        "damaged: it has changed since it was verified; run `archive verify` to locate the damage",
      );
    }
    yield part;
  }

  async function endsAsExpected(part: Buffer): Promise<boolean> {
    if (digest.digest("hex") !== expected.digest) return false;
    const { size } = await file.stat();
    // The footer may span the last two parts.
    const end = part.length < footer.length ? await readRange(file, path, contentBytes, footer.length) : part;
    return size === expected.storedBytes && end.subarray(-footer.length).equals(footer);
  }
}

async function readRange(file: FileHandle, path: string, at: number, length: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafeSlow(length);
  for (let read = 0; read < length;) {
    const { bytesRead } = await file.read(bytes, read, length - read, at + read).catch((error: unknown) => {
      throw ioError(path, "cannot be read", error);
    });
    if (bytesRead === 0) throw new ArchiveError(path, `damaged: ends after ${at + read} bytes`);
    read += bytesRead;
  }
  return bytes;
}
