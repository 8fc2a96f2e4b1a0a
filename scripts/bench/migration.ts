import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { engineClassPath } from "../../test/integration/engine/members.ts";
import { bundleOperator } from "../bundle.ts";
import { inNetworkNamespace } from "../isolated.ts";
import { command } from "../stages.ts";
import { engineVersion } from "./archive-results.ts";
import { parsePositiveInteger } from "./arguments.ts";

export interface MigrationBenchmark {
  /** Holds the bundle and the copies. */
  readonly directory: string;
  readonly rounds: number;
  readonly entries: number;
}

/**
 * Compares a migration with a backup and a restore of the same data.
 * @throws RangeError for an invalid argument
 */
export async function benchMigration(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: { rounds: { type: "string", default: "5" }, entries: { type: "string", default: "1000000" } },
  });
  const sizes = {
    rounds: parsePositiveInteger("rounds", values.rounds),
    entries: parsePositiveInteger("entries", values.entries),
  };
  const task: MigrationBenchmark = { directory: mkdtempSync(join(tmpdir(), "bench-migration-")), ...sizes };
  try {
    // Do this outside the network namespace, because the engine may have to be downloaded.
    await engineClassPath(engineVersion);
    await bundleOperator(task.directory);
    const program = join(import.meta.dirname, "migration-isolated.ts");
    await command(inNetworkNamespace([process.execPath, program, JSON.stringify(task)]), { signal });
  } finally {
    rmSync(task.directory, { recursive: true });
  }
}
