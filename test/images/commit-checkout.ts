import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { withLock } from "../cluster/lock.ts";
import { cacheDirectory } from "../cluster/paths.ts";
import { run } from "../cluster/run.ts";

const repository = join(import.meta.dirname, "../..");

/**
 * Returns a directory with the sources of a commit and the packages of that commit's own lockfile. An earlier release
 * must be built with the packages that it was released with, which today's package.json need not list. The directory
 * is cached by commit and shared, so callers must not change or remove it.
 * @throws CommandFailed if the commit is not in the repository. A shallow clone needs `git fetch --unshallow`.
 */
export async function cachedCheckout(revision: string): Promise<string> {
  const commit = (await run(["git", "rev-parse", "--verify", `${revision}^{commit}`], { cwd: repository })).trim();
  const directory = join(cacheDirectory, "commits", commit);
  await withLock(`checkout-${commit}`, async () => {
    if (existsSync(directory)) return;
    // The directory gets its final name last, so that an interrupted installation is never taken for a complete one.
    const partial = `${directory}.partial`;
    rmSync(partial, { recursive: true, force: true });
    mkdirSync(partial, { recursive: true });
    await extractAndInstall(commit, partial);
    renameSync(partial, directory);
  });
  return directory;
}

async function extractAndInstall(commit: string, directory: string): Promise<void> {
  const tar = join(directory, "sources.tar");
  await run(["git", "archive", `--output=${tar}`, commit], { cwd: repository });
  await run(["tar", "--extract", `--file=${tar}`, `--directory=${directory}`]);
  rmSync(tar);
  const options = ["--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"];
  await run(["npm", "ci", ...options], { cwd: directory, timeoutMillis: 900_000 });
}

/** Returns the Node that a checkout was made for. Up to 0.6.0, that is Node 24 from the lockfile, because those programs fail on Node 26. */
export function nodeOf(checkout: string): string {
  const own = join(checkout, "node_modules", `node-linux-${process.arch}`, "bin", "node");
  return existsSync(own) ? own : process.execPath;
}

/** Bundles the operator into `target` with the bundler script of the given checkout. */
export async function bundleOperatorFrom(checkout: string, target: string): Promise<void> {
  const script = `import("./scripts/bundle.ts").then(({ bundleOperator }) => bundleOperator(${JSON.stringify(target)}))`;
  await run([process.execPath, "--eval", script], { cwd: checkout, timeoutMillis: 300_000 });
}
