import { join } from "node:path";
import { run } from "../../cluster/run.ts";

const program = join(import.meta.dirname, "volume-program.ts");

/**
 * Runs a scenario of volume-program.ts in its own mount namespace, where `directory` is a tmpfs mounted with `options`.
 * The mount disappears with the process, however the process ends.
 */
export async function runScenarioOnTmpfs<T>(directory: string, scenario: string, options: string): Promise<T> {
  const asRoot = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  const script = `mount -t tmpfs -o ${options} none "$1" && exec "$2" "$3" ${scenario} "$1"`;
  const argv = ["unshare", ...asRoot, "--mount", "--", "sh", "-c", script, "sh"];
  return JSON.parse(await run([...argv, directory, process.execPath, program])) as T;
}
