import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { withLock } from "./lock.ts";
import { cacheDirectory } from "./paths.ts";
import { run, succeeds } from "./run.ts";

let hasMicromamba: Promise<boolean> | undefined;

/** Whether programs can be installed from conda-forge. Not every machine has its client. */
export function canInstallPackages(): Promise<boolean> {
  hasMicromamba ??= succeeds(["micromamba", "--version"]);
  return hasMicromamba;
}

/**
 * Once; later runs find it in the cache.
 * @param name with the version: `kubernetes-1.30.3`
 * @param packages as conda-forge calls them: `kubernetes-server=1.30.3`
 * @returns the directory of their programs
 */
export async function installedPackages(
  name: string,
  packages: readonly string[],
  progress: (line: string) => void,
): Promise<string> {
  const directory = join(cacheDirectory, "binaries", `${name}-packages`);
  if (!existsSync(directory)) {
    await withLock("install-packages", async () => {
      if (existsSync(directory)) return;
      progress(`installing ${packages.join(", ")} from conda-forge`);
      await install(packages, directory);
    });
  }
  return join(directory, "bin");
}

async function install(packages: readonly string[], directory: string): Promise<void> {
  const fresh = `${directory}.new`;
  mkdirSync(dirname(directory), { recursive: true });
  rmSync(fresh, { recursive: true, force: true });
  const channel = ["--override-channels", "-c", "conda-forge"];
  await run(["micromamba", "create", "-y", "-q", "-p", fresh, ...channel, ...packages], { timeoutMillis: 600_000 });
  renameSync(fresh, directory);
}
