import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { run } from "../../../test/cluster/run.ts";
import { engineClassPath } from "../../../test/integration/engine/members.ts";
import { bundleOperator } from "../../bundle.ts";
import { inNetworkNamespace } from "../../isolated.ts";
import { command } from "../../stages.ts";
import { engineVersion } from "../archive-results.ts";
import { parsePositiveInteger } from "../arguments.ts";
import { parseWorkload, type Workload } from "../save-workload.ts";

export interface TlsBenchmark {
  /** Holds the bundle, the copies, and TlsLoad in `classes`. */
  readonly directory: string;
  readonly rounds: number;
  /** The length of one measurement of the writes or the job. */
  readonly millis: number;
  /** What is saved and restored. */
  readonly workloads: readonly Workload[];
}

/**
 * Compares the throughput with TLS, and that of encrypted copies, with plain text.
 * @throws StageFailed if a restore has the wrong content; RangeError for an invalid argument
 */
export async function benchTls(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      rounds: { type: "string", default: "7" },
      millis: { type: "string", default: "1500" },
      workloads: { type: "string", default: "500000x100" },
    },
  });
  const task: TlsBenchmark = {
    rounds: parsePositiveInteger("rounds", values.rounds),
    millis: parsePositiveInteger("millis", values.millis),
    workloads: values.workloads.split(",").map(parseWorkload),
    directory: mkdtempSync(join(tmpdir(), "bench-tls-")),
  };
  try {
    // Do this outside the network namespace, because the engine may have to be downloaded.
    const javac = ["javac", "-proc:none", "-cp", await engineClassPath(engineVersion)];
    await run([...javac, "-d", join(task.directory, "classes"), join(import.meta.dirname, "TlsLoad.java")]);
    await bundleOperator(task.directory);
    const program = join(import.meta.dirname, "tls-isolated.ts");
    await command(inNetworkNamespace([process.execPath, program, JSON.stringify(task)]), { signal });
  } finally {
    rmSync(task.directory, { recursive: true });
  }
}
