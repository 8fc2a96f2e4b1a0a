import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { installedPackages } from "../cluster/packages.ts";

/** Argo CD implements Lua 5.1. */
const version = "5.1.5";

/**
 * Installs the Lua interpreter from conda-forge unless it is already installed.
 * @returns the path of the executable.
 */
export async function installedLua(progress: Progress): Promise<string> {
  return join(await installedPackages(`lua-${version}`, [`lua=${version}`], progress), "lua");
}
