import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { sampleClasses } from "../../test/integration/archive/sample-classes.ts";
import { engineClassPath } from "../../test/integration/engine/members.ts";
import { bundleOperator } from "../bundle.ts";
import { inNetworkNamespace } from "../isolated.ts";
import { command } from "../stages.ts";
import { engineVersion } from "./archive-results.ts";
import { parsePositiveInteger } from "./arguments.ts";

export interface BackupTask {
  /** Directory for the bundle and the backups, on the volume that is written to. */
  readonly directory: string;
  /** Number of backups to take while a job is running. */
  readonly rounds: number;
  /** Total size of keys and values for each backup whose memory use is measured. */
  readonly megabytes: readonly number[];
  readonly bytesPerSecond: number;
  readonly jar: string;
  readonly classPath: readonly string[];
}

/**
 * Measures the cost of a live backup: its memory use at several sizes, and its effect on the throughput of a running
 * job.
 * @param signal aborts the benchmark and stops the members that it started
 * @throws RangeError for an invalid argument
 */
export async function benchBackup(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      directory: { type: "string", default: tmpdir() },
      rounds: { type: "string", default: "2" },
      megabytes: { type: "string", default: "50,200,800" },
      "bytes-per-second": { type: "string", default: "5000000" },
    },
  });
  const requested = {
    rounds: parsePositiveInteger("rounds", values.rounds),
    megabytes: values.megabytes.split(",").map((text) => parsePositiveInteger("megabytes", text)),
    bytesPerSecond: parsePositiveInteger("bytes-per-second", values["bytes-per-second"]),
  };
  const directory = mkdtempSync(join(values.directory, "bench-backup-"));
  try {
    // Do this outside the network namespace, because the engine may have to be downloaded.
    await engineClassPath(engineVersion);
    const task: BackupTask = { directory, ...requested, ...(await sampleClasses(engineVersion)) };
    await bundleOperator(directory);
    const program = join(import.meta.dirname, "backup-isolated.ts");
    await command(inNetworkNamespace([process.execPath, program, JSON.stringify(task)]), { signal });
  } finally {
    rmSync(directory, { recursive: true });
  }
}
