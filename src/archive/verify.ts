import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type BlockCounts, compareMapFile } from "./block-reader.ts";
import { ArchiveError, ioError } from "./errors.ts";
import { FileDigests } from "./file-digests.ts";
import { type ExpectedFile, type FileWork, inThisThread } from "./file-work.ts";
import { type Generation, manifestName, verifiedName } from "./generations.ts";
import { archivedIn, type Manifest } from "./manifest.ts";
import { inParallel } from "./parallel.ts";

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
  /** Defaults to the current thread. */
  readonly files?: FileWork;
  /**
   * Set if the generation was verified when it was saved. Comparing each file's digest with the manifest is then
   * sufficient and faster.
   */
  readonly wasVerified?: boolean;
}

/** One file is read from disk while another is checked. */
const filesAtOnce = 2;

/**
 * Reads all files back and checks their counts, digests and names, and that no file is missing or unexpected. Unless
 * `wasVerified` is set, it also decompresses every block.
 * @returns a result for each file, including those with a problem
 * @throws ArchiveIoError if the directory cannot be read, or the signal's reason if it is aborted
 */
export async function verifyGeneration(
  { directory, digests }: Generation,
  manifest: Manifest,
  options: VerifyOptions = {},
): Promise<FileResult[]> {
  const results: FileResult[] = [];
  const { nonce } = manifest.generation;
  const files = archivedIn(manifest).flatMap(({ name: map, files }) => files.map((file) => ({ map, ...file })));
  const checks = files.map(({ path, map, ...totals }, index) => async (signal: AbortSignal) => {
    const problem = await problemOf(join(directory, path), { nonce, map, ...totals }, { ...options, digests, signal });
    const { entries, bytes, storedBytes } = totals;
    results[index] = { path, map, entries, bytes, storedBytes, ...(problem !== undefined && { problem }) };
  });
  await inParallel(checks, filesAtOnce, options.signal ?? new AbortController().signal);
  const known = new Set([manifestName, verifiedName, ...results.map(({ path }) => path)]);
  for (const path of await namesIn(directory)) {
    if (known.has(path)) continue;
    const problem = `${join(directory, path)}: not named by the manifest`;
    results.push({ path, entries: 0, bytes: 0, storedBytes: 0, problem });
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
  const results = await verifyGeneration(generation, manifest, options);
  const bad = results.flatMap(({ path, problem }) => (problem === undefined ? [] : [{ path, problem }]));
  const [first] = bad;
  if (!first) return;
  const file = join(generation.directory, first.path);
  const more = bad.length > 1 ? `; and ${bad.length - 1} more files` : "";
  throw new ArchiveError(file, `${first.problem.replace(`${file}: `, "")}${more}`);
}

type FileOptions = VerifyOptions & Pick<Generation, "digests">;

async function problemOf(path: string, expected: ExpectedFile, options: FileOptions): Promise<string | undefined> {
  const { digests, signal, onBlock, files = inThisThread } = options;
  const told = (counts: BlockCounts) => {
    signal?.throwIfAborted();
    onBlock?.(counts);
  };
  if (!options.wasVerified) return problemIn(files.check(path, expected, digests, told));
  const problem = await problemIn(compare(path, expected, digests, told));
  if (problem === undefined) return undefined;
  // Check again with the block checksums, which locate the damage in the file.
  const quietly = () => signal?.throwIfAborted();
  return (await problemIn(files.check(path, expected, new FileDigests(), quietly))) ?? problem;
}

const compare: FileWork["check"] = async (path, expected, digests, onBlock) => {
  for await (const counts of compareMapFile(path, expected, digests)) onBlock(counts);
};

async function problemIn(check: Promise<void>): Promise<string | undefined> {
  try {
    await check;
    return undefined;
  } catch (error) {
    if (error instanceof ArchiveError) return error.message;
    throw error;
  }
}

async function namesIn(directory: string): Promise<string[]> {
  try {
    return (await readdir(directory)).sort();
  } catch (error) {
    throw ioError(directory, "cannot be read", error);
  }
}
