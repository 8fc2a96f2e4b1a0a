import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { engineClassPath } from "../../test/integration/engine/members.ts";
import { bundleOperator } from "../bundle.ts";
import { inNetworkNamespace } from "../isolated.ts";
import { command } from "../stages.ts";
import { type ArchiveSize, type BenchTask, engineVersion } from "./archive-results.ts";
import { parsePositiveInteger } from "./arguments.ts";

/**
 * Measures the speed and memory use of saving and restoring a cluster. To be independent of the machine, speed is
 * reported relative to two baselines from the same run: a plain file on the same volume, and a client of the same
 * members that does no file I/O.
 * @param signal aborts the benchmark and stops the members that it started
 * @throws StageFailed if a speed or memory target is missed; RangeError for an invalid argument
 */
export async function benchArchive(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      directory: { type: "string", default: tmpdir() },
      rounds: { type: "string", default: "3" },
      archives: { type: "string", default: "100:512,1000:512,100000:2000" },
    },
  });
  const requested = {
    rounds: parsePositiveInteger("rounds", values.rounds),
    archives: values.archives.split(",").map(parseArchiveSize),
  };
  const directory = mkdtempSync(join(values.directory, "bench-archive-"));
  const task: BenchTask = { directory, ...requested };
  try {
    // Do this outside the network namespace, because the engine may have to be downloaded.
    await engineClassPath(engineVersion);
    await bundleOperator(directory);
    const program = join(import.meta.dirname, "archive-isolated.ts");
    await command(inNetworkNamespace([process.execPath, program, JSON.stringify(task)]), { signal });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** @param text the value size in bytes and the size of the largest archive in megabytes, such as `1000:512` */
function parseArchiveSize(text: string): ArchiveSize {
  const [, valueBytes, megabytes] = /^([1-9]\d*):([1-9]\d*)$/.exec(text) ?? [];
  if (valueBytes === undefined || megabytes === undefined) {
    throw new RangeError(`--archives "${text}": bytes of a value and megabytes of all are accepted, as 1000:512`);
  }
  return { valueBytes: Number(valueBytes), bytes: 1e6 * Number(megabytes) };
}
