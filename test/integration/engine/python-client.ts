import { existsSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { cacheDirectory } from "../../cluster/paths.ts";
import { run } from "../../cluster/run.ts";

const version = "5.7.0";

/** Installs Hazelcast's Python client unless the cache has it, and returns its PYTHONPATH. */
export async function installPythonClient(): Promise<string> {
  const directory = join(cacheDirectory, `python-client-${version}`);
  if (existsSync(directory)) return directory;
  const fresh = `${directory}.new`;
  rmSync(fresh, { recursive: true, force: true });
  await run(["python3", "-m", "pip", "install", "--quiet", `--target=${fresh}`, `hazelcast-python-client==${version}`]);
  renameSync(fresh, directory);
  return directory;
}
