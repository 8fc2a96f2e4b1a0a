import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { bundleOperatorFrom, cachedCheckout, nodeOf } from "../../test/images/commit-checkout.ts";
import { engineClassPath } from "../../test/integration/engine/members.ts";
import { bundleOperator } from "../bundle.ts";
import { inNetworkNamespace } from "../isolated.ts";
import { command } from "../stages.ts";
import { engineVersion } from "./archive-results.ts";
import { parsePositiveInteger } from "./arguments.ts";
import { parseWorkload, type Workload } from "./save-workload.ts";

export interface SaveBenchmark {
  /** Holds the copies, and the bundles in `earlier` and `current`. */
  readonly directory: string;
  readonly against: string;
  /** The Node of the earlier commit. */
  readonly earlierNode?: string;
  readonly rounds: number;
  readonly workloads: readonly Workload[];
  /** Each workload is measured beside each of these numbers of small maps, which are in ascending order. */
  readonly maps: readonly number[];
  /** The size of both clusters. */
  readonly members: number;
  /** These imitate another machine (imitated-pod.ts). */
  readonly cpus: number | undefined;
  readonly threadPercent: number | undefined;
  readonly volumeMegabytes: number | undefined;
}

/**
 * Compares a save and a restore with those of an earlier commit, by default 0.6.0.
 * @throws StageFailed if a restore has the wrong content; RangeError for an invalid argument
 */
export async function benchSave(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      against: { type: "string", default: "HEAD" },
      rounds: { type: "string", default: "3" },
      workloads: { type: "string", default: "1000000x100,3000x100000,1000000x100+ttl" },
      members: { type: "string", default: "1" },
      maps: { type: "string", default: "0" },
      cpus: { type: "string" },
      "thread-percent": { type: "string" },
      "volume-megabytes": { type: "string" },
    },
  });
  const optional = (name: "cpus" | "thread-percent" | "volume-megabytes") =>
    values[name] === undefined ? undefined : parsePositiveInteger(name, values[name]);
  const task: SaveBenchmark = {
    members: parsePositiveInteger("members", values.members),
    maps: values.maps
      .split(",")
      .map((count) => (count === "0" ? 0 : parsePositiveInteger("maps", count)))
      .toSorted((a, b) => a - b),
    cpus: optional("cpus"),
    threadPercent: optional("thread-percent"),
    volumeMegabytes: optional("volume-megabytes"),
    against: values.against,
    rounds: parsePositiveInteger("rounds", values.rounds),
    workloads: values.workloads.split(",").map(parseWorkload),
    directory: mkdtempSync(join(tmpdir(), "bench-save-")),
  };
  try {
    // Do this outside the network namespace, because the engine and packages may have to be downloaded.
    await engineClassPath(engineVersion);
    for (const side of ["earlier", "current"]) mkdirSync(join(task.directory, side));
    const checkout = await cachedCheckout(task.against);
    await bundleOperatorFrom(checkout, join(task.directory, "earlier"));
    await bundleOperator(join(task.directory, "current"));
    // As TypeScript, it would make each thread load a compiler.
    const entryPoints = [join(import.meta.dirname, "imitated-pod.ts")];
    await build({ entryPoints, outfile: join(task.directory, "imitated-pod.mjs"), format: "esm" });
    const program = join(import.meta.dirname, "save-isolated.ts");
    await command(
      inNetworkNamespace([process.execPath, program, JSON.stringify({ ...task, earlierNode: nodeOf(checkout) })]),
      { signal },
    );
  } finally {
    rmSync(task.directory, { recursive: true });
  }
}
