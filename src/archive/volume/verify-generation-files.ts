import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { inParallel } from "../async/parallel.ts";
import { ArchiveError, ioError } from "../format/errors.ts";
import { FileDigests } from "../format/file-digests.ts";
import { archivedCollections, type Manifest } from "../format/manifest.ts";
import { type BlockCounts, compareMapFile } from "../format/read-and-verify-map-file.ts";
import { checkOnLane, type ExpectedFile } from "../worker/check-file.ts";
import { type Lanes, singleLane } from "../worker/lanes.ts";
import { type Generation, manifestName, verifiedMarkerName } from "./generation-directories.ts";

export interface FileResult {
  readonly path: string;
  /** Absent for a file that the manifest does not name. */
  readonly map?: string;
  readonly entries: number;
  readonly bytes: number;
  readonly storedBytes: number;
  /** How the file differs from the manifest. Absent if it matches. */
  readonly problem?: string;
}

export interface VerifyOptions {
  readonly signal?: AbortSignal;
  /** Called for each block that was read. */
  readonly onBlock?: (counts: BlockCounts) => void;
  /** Called after each file. */
  readonly onFile?: () => void;
  /** Defaults to the current thread. */
  readonly lanes?: Lanes;
  /**
   * Set if the generation was verified when it was saved. Comparing each file's digest with the manifest is then
   * sufficient and faster.
   */
  readonly wasVerified?: boolean;
}

/** One file is read from disk while another is checked. */
const checksPerLane = 2;

/**
 * Reads all files back and checks their counts, digests and names, and that no file is missing or unexpected. Unless
 * `wasVerified` is set, it also decompresses every block.
 * @returns a result for each file, including those with a problem
 * @throws ArchiveIoError if the directory cannot be read, or the signal's reason if it is aborted
 */
export async function verifyGeneration(
  generation: Generation,
  manifest: Manifest,
  options: VerifyOptions = {},
): Promise<FileResult[]> {
  const checked = await checkFiles(generation, manifest, options);
  return checked.map(({ error, ...file }) => ({ ...file, ...(error && { problem: error.message }) }));
}

type CheckedFile = Omit<FileResult, "problem"> & { readonly error: ArchiveError | undefined };

async function checkFiles(
  { directory, digests }: Generation,
  manifest: Manifest,
  options: VerifyOptions,
): Promise<CheckedFile[]> {
  const results: CheckedFile[] = [];
  const { nonce } = manifest.generation;
  const files = archivedCollections(manifest).flatMap(({ name: map, files }) =>
    files.map((file) => ({ map, ...file })),
  );
  const checks = files.map(({ path, map, ...totals }, index) => async (signal: AbortSignal) => {
    const error = await findFileProblem(
      join(directory, path),
      { nonce, map, ...totals },
      { ...options, digests, signal },
    );
    const { entries, bytes, storedBytes } = totals;
    results[index] = { path, map, entries, bytes, storedBytes, error };
    options.onFile?.();
  });
  await inParallel(checks, checksPerLane * (options.lanes?.count ?? 1), options.signal ?? new AbortController().signal);
  const known = new Set([manifestName, verifiedMarkerName, ...results.map(({ path }) => path)]);
  for (const path of await listFileNames(directory)) {
    if (known.has(path)) continue;
    const error = new ArchiveError(join(directory, path), "not listed in the manifest");
    results.push({ path, entries: 0, bytes: 0, storedBytes: 0, error });
  }
  return results;
}

/**
 * Checks that every file matches the manifest.
 * @throws ArchiveError for the first file that does not
 */
export async function requireVerified(
  generation: Generation,
  manifest: Manifest,
  options: VerifyOptions = {},
): Promise<void> {
  const errors = (await checkFiles(generation, manifest, options)).flatMap(({ error }) => error ?? []);
  const [first] = errors;
  if (!first) return;
  const more = errors.length > 1 ? `; and ${errors.length - 1} more files` : "";
  throw new ArchiveError(first.file, `${first.problem}${more}`);
}

type FileOptions = VerifyOptions & Pick<Generation, "digests">;

export async function findFileProblem(
  path: string,
  expected: ExpectedFile,
  options: FileOptions,
): Promise<ArchiveError | undefined> {
  const { digests, signal, onBlock, lanes = singleLane } = options;
  const reportBlock = (counts: BlockCounts) => {
    signal?.throwIfAborted();
    onBlock?.(counts);
  };
  if (!options.wasVerified) return catchArchiveProblem(checkOnLane(lanes, { path, expected, digests }, reportBlock));
  const problem = await catchArchiveProblem(compareByDigest(path, expected, digests, reportBlock));
  if (problem === undefined) return undefined;
  // Check again with the block checksums, which locate the damage in the file.
  const checkAborted = () => signal?.throwIfAborted();
  const unknown = { path, expected, digests: new FileDigests() };
  return (await catchArchiveProblem(checkOnLane(lanes, unknown, checkAborted))) ?? problem;
}

async function compareByDigest(
  path: string,
  expected: ExpectedFile,
  digests: FileDigests,
  onBlock: (counts: BlockCounts) => void,
) {
  for await (const counts of compareMapFile(path, expected, digests)) onBlock(counts);
}

async function catchArchiveProblem(check: Promise<void>): Promise<ArchiveError | undefined> {
  try {
    await check;
    return undefined;
  } catch (error) {
    if (error instanceof ArchiveError) return error;
    throw error;
  }
}

async function listFileNames(directory: string): Promise<string[]> {
  try {
    return (await readdir(directory)).sort();
  } catch (error) {
    throw ioError(directory, "cannot be read", error);
  }
}
