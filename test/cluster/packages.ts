import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { withLock } from "./lock.ts";
import { cacheDirectory } from "./paths.ts";
import { run, succeeds } from "./run.ts";

let hasMicromamba: Promise<boolean> | undefined;

/** Whether micromamba is available to install programs from conda-forge. */
export function canInstallPackages(): Promise<boolean> {
  hasMicromamba ??= succeeds(["micromamba", "--version"]);
  return hasMicromamba;
}

/**
 * Installs conda-forge packages into the cache, unless they are already there.
 * @param name the cache entry, including the version, such as `kubernetes-1.30.3`
 * @param packages conda-forge package specs, such as `kubernetes-server=1.30.3`
 * @returns the directory of the installed programs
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
