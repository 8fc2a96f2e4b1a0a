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

export interface RestoreMapTask {
  readonly directory: string;
  readonly rounds: number;
  /** The sizes of the map's keys and values, in ascending order. */
  readonly megabytes: readonly number[];
}

/**
 * Measures the memory of the pod that restores one map, at several sizes.
 * @throws RangeError for an invalid argument
 */
export async function benchRestoreMap(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const options = {
    rounds: { type: "string", default: "3" },
    megabytes: { type: "string", default: "100,1000" },
  } as const;
  const { values } = parseArgs({ args: [...argv], options });
  const rounds = parsePositiveInteger("rounds", values.rounds);
  const megabytes = values.megabytes.split(",").map((text) => parsePositiveInteger("megabytes", text));
  const directory = mkdtempSync(join(tmpdir(), "bench-restore-map-"));
  try {
    // Do this outside the network namespace, because the engine may have to be downloaded.
    await engineClassPath(engineVersion);
    await bundleOperator(directory);
    const task: RestoreMapTask = { directory, rounds, megabytes: megabytes.toSorted((a, b) => a - b) };
    await command(
      inNetworkNamespace([
        process.execPath,
        join(import.meta.dirname, "restore-map-isolated.ts"),
        JSON.stringify(task),
      ]),
      { signal },
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
}
