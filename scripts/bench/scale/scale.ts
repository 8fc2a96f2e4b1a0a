import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { ensureBinaries } from "../../../test/cluster/binaries.ts";
import { cacheDirectory } from "../../../test/cluster/paths.ts";
import { bundleOperatorFrom, cachedCheckout, nodeOf } from "../../../test/images/commit-checkout.ts";
import { operatorBundle } from "../../bundle.ts";
import { inNetworkNamespace } from "../../isolated.ts";
import { command, StageFailed } from "../../stages.ts";
import { parsePositiveInteger } from "../arguments.ts";
import { createMemoryLimit } from "./memory-limit.ts";
import { readNodeOptions } from "./scale-operator.ts";
import { type Phase, type ScaleTask, tableHead, tableLine } from "./scale-results.ts";

const repository = join(import.meta.dirname, "../../..");
/** Without the JetJob CRD, the operator keeps looking for it and never becomes idle. */
const crdPath = "crds";

/**
 * Measures the operator's resource use with many clusters. It uses a real etcd, API server and StatefulSet controller,
 * and fake nodes and engines. With `--against=COMMIT`, it first measures the operator of that commit, so that both run
 * on the same machine at about the same time.
 * @throws RangeError for an invalid argument
 */
export async function benchScale(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      clusters: { type: "string", default: "100" },
      jobs: { type: "string" },
      tls: { type: "string", default: "Required" },
      short: { type: "boolean", default: false },
      memory: { type: "string", default: "256" },
      rest: { type: "string", default: "60" },
      against: { type: "string" },
      json: { type: "string" },
      profile: { type: "string" },
    },
  });
  const clusters = parsePositiveInteger("clusters", values.clusters);
  const { tls } = values;
  if (tls !== "Required" && tls !== "Disabled") throw new RangeError(`--tls "${tls}": must be Required or Disabled`);
  const common = {
    tls,
    isShort: values.short,
    clusters,
    jobs: values.jobs === undefined ? 0 : parsePositiveInteger("jobs", values.jobs),
    memoryMiB: parsePositiveInteger("memory", values.memory),
    restSeconds: parsePositiveInteger("rest", values.rest),
    ...(values.profile !== undefined && { profile: resolve(values.profile) }),
  } as const;
  if (process.getuid?.() !== 0) throw new RangeError("this benchmark needs root, to limit the operator's memory");
  await ensureBinaries(["kubernetes", "etcd"], console.error);
  const directory = mkdtempSync(join(tmpdir(), "bench-scale-"));
  const all: Record<string, readonly Phase[]> = {};
  try {
    const versions = [...(values.against === undefined ? [] : [values.against]), "this checkout"];
    for (const version of versions) {
      const sourceRoot = version === "this checkout" ? repository : await cachedCheckout(version);
      const dist = join(directory, "dist");
      await bundleOperatorFrom(sourceRoot, dist);
      const program = join(dist, operatorBundle.main);
      const task = {
        ...common,
        program,
        nodeOptions: readNodeOptions(join(sourceRoot, "Dockerfile")),
        crd: join(sourceRoot, crdPath),
        resultsPath: join(directory, "results.json"),
      };
      const phases = await measure(task, nodeOf(sourceRoot), signal);
      all[version] = phases;
      console.log(`\n${clusters} clusters, ${version}\n\n${tableHead}`);
      for (const phase of phases) console.log(tableLine(phase, clusters));
    }
    if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(all, undefined, 2)}\n`);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** @throws StageFailed as soon as the operator exceeds its memory limit */
async function measure(task: Omit<ScaleTask, "node">, binary: string, signal: AbortSignal): Promise<readonly Phase[]> {
  const limit = createMemoryLimit(task.memoryMiB);
  const exceeded = new AbortController();
  const failure = new StageFailed(`the operator does not fit into its memory limit of ${task.memoryMiB} MiB`);
  const timer = setInterval(() => limit.isExceeded() && exceeded.abort(failure), 500);
  // A cached file counts for the cgroup that read it first, so the operator gets an uncached copy of Node, as in a pod.
  const node = join(cacheDirectory, `bench-node-${process.pid}`);
  try {
    await command(["install", binary, node]);
    await command(["dd", `of=${node}`, "oflag=nocache", "conv=notrunc,fdatasync", "count=0", "status=none"]);
    const program = join(import.meta.dirname, "scale-isolated.ts");
    await command(
      inNetworkNamespace([process.execPath, program, JSON.stringify({ ...task, node: limit.wrap([node]) })]),
      {
        name: "the benchmark",
        signal: AbortSignal.any([signal, exceeded.signal]),
        timeoutMillis: 14_400_000,
      },
    );
    if (limit.isExceeded()) throw failure;
    return JSON.parse(readFileSync(task.resultsPath, "utf8")) as Phase[];
  } finally {
    clearInterval(timer);
    if (limit.isExceeded()) console.error(failure.message);
    rmSync(node, { force: true });
    await limit.remove();
  }
}
