import { join, resolve } from "node:path";
import { run } from "../../test/cluster/run.ts";

const repositoryRoot = join(import.meta.dirname, "../..");

/**
 * Packs the npm package into the existing directory `output`. It installs without a registry (scripts/postpack.ts).
 * @returns the path of the package
 */
export async function packNpmPackage(output: string): Promise<string> {
  const command = ["npm", "pack", `--pack-destination=${resolve(output)}`];
  const printed = await run(command, { cwd: repositoryRoot, timeoutMillis: 600_000 });
  const name = /^\S+\.tgz$/m.exec(printed)?.[0];
  if (name === undefined) throw new Error(`npm pack named no package: ${printed}`);
  return join(output, name);
}
