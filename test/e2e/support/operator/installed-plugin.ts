import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { packNpmPackage } from "../../../../scripts/release/npm-package.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { binary } from "../../../cluster/control-plane.ts";
import { run } from "../../../cluster/run.ts";

export type InstalledPlugin = Awaited<ReturnType<typeof installPlugin>>;

/** Installs the npm package in a temporary folder. */
export async function installPlugin() {
  const directory = mkdtempSync(join(tmpdir(), "installed-plugin-"));
  const PATH = [join(directory, "node_modules", ".bin"), dirname(binary("kubectl")), process.env["PATH"]].join(
    delimiter,
  );
  const shell = { cwd: directory, env: { PATH, KUBECONFIG: clusterHost.kubeconfigPath } };
  await run(
    ["npm", "install", "--prefix=.", "--no-audit", "--no-fund", "--offline", await packNpmPackage(directory)],
    shell,
  );
  return {
    directory,
    nodeVersion: (await run(["node", "--version"], shell)).trim(),
    /** Runs a line as the user's shell would. */
    runLine: (line: string) => run(["sh", "-c", line], { ...shell, timeoutMillis: 360_000 }),
    /** Starts `kubectl jet` in `directory`. */
    start(...argv: readonly string[]) {
      const child = spawn("kubectl", ["jet", ...argv], { ...shell, stdio: ["ignore", "pipe", "pipe"] });
      const output = { printed: "", errors: "" };
      child.stdout.on("data", (chunk) => {
        output.printed += chunk;
      });
      child.stderr.on("data", (chunk) => {
        output.errors += chunk;
      });
      return { child, result: once(child, "close").then(() => ({ code: child.exitCode, ...output })) };
    },
    [Symbol.dispose]: () => rmSync(directory, { recursive: true, force: true }),
  };
}
