import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../test/cluster/run.ts";

const repositoryRoot = join(import.meta.dirname, "../..");

/**
 * Packs the npm package into `output`. The programs are bundles that contain their dependencies, so the packed manifest
 * lists none and the package installs without a registry.
 * @returns the path of the package
 */
export async function packNpmPackage(output: string): Promise<string> {
  const work = mkdtempSync(join(tmpdir(), "npm-package-"));
  try {
    await run(["npm", "pack", `--pack-destination=${work}`], { cwd: repositoryRoot, timeoutMillis: 600_000 });
    const [name = ""] = readdirSync(work);
    await run(["tar", "-xzf", name], { cwd: work });
    const manifest = join(work, "package", "package.json");
    const { dependencies: _, ...bundled } = JSON.parse(readFileSync(manifest, "utf8"));
    writeFileSync(manifest, `${JSON.stringify(bundled, undefined, 2)}\n`);
    const file = join(output, name);
    await run(["tar", "-czf", file, "-C", work, "package"]);
    return file;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
