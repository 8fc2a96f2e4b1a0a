import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { bundleOperatorFrom, cachedCheckout } from "../../test/images/commit-checkout.ts";
import { engineClassPath } from "../../test/integration/engine/members.ts";
import { bundleOperator } from "../bundle.ts";
import { inNetworkNamespace } from "../isolated.ts";
import { command } from "../stages.ts";
import { engineVersion } from "./archive-results.ts";
import { parsePositiveInteger } from "./arguments.ts";

export interface SaveBenchmark {
  /** Holds the copies, and the bundles in `earlier` and `current`. */
  readonly directory: string;
  readonly against: string;
  readonly rounds: number;
  readonly entries: number;
}

/**
 * Compares the save of a large map without expiring entries with that of an earlier commit, by default 0.5.0.
 * @throws StageFailed if the target is missed; RangeError for an invalid argument
 */
export async function benchSave(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      against: { type: "string", default: "8b0364fd" },
      rounds: { type: "string", default: "7" },
      entries: { type: "string", default: "1000000" },
    },
  });
  const task: SaveBenchmark = {
    against: values.against,
    rounds: parsePositiveInteger("rounds", values.rounds),
    entries: parsePositiveInteger("entries", values.entries),
    directory: mkdtempSync(join(tmpdir(), "bench-save-")),
  };
  try {
    // Do this outside the network namespace, because the engine and packages may have to be downloaded.
    await engineClassPath(engineVersion);
    for (const side of ["earlier", "current"]) mkdirSync(join(task.directory, side));
    await bundleOperatorFrom(await cachedCheckout(task.against), join(task.directory, "earlier"));
    await bundleOperator(join(task.directory, "current"));
    const program = join(import.meta.dirname, "save-isolated.ts");
    await command(inNetworkNamespace([process.execPath, program, JSON.stringify(task)]), { signal });
  } finally {
    rmSync(task.directory, { recursive: true });
  }
}
