/**
 * Runs after `npm pack`, and removes the dependencies from the packed manifest, because the programs already contain them.
 * It also removes the scripts, which are not packed and about which npm would warn.
 * Changing the checkout's manifest before packing would leave it broken after an interruption.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";

function removeDependencies(archive: string): void {
  const work = mkdtempSync(join(tmpdir(), "postpack-"));
  // Without this variable, tar on macOS adds a file of attributes for each file.
  const options = { cwd: work, env: { ...process.env, COPYFILE_DISABLE: "1" } };
  try {
    execFileSync("tar", ["-xzf", archive], options);
    const file = join(work, "package/package.json");
    const {
      dependencies: _,
      scripts: __,
      ...manifest
    } = JSON.parse(readFileSync(file, "utf8")) as Record<string, unknown>;
    writeFileSync(file, `${JSON.stringify(manifest, undefined, 2)}\n`);
    execFileSync("tar", ["-czf", archive, "package"], options);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

const { INIT_CWD = ".", npm_config_pack_destination: destination = ".", npm_package_version: version } = process.env;
if (process.env["npm_config_dry_run"] !== "true")
  removeDependencies(resolve(INIT_CWD, destination, `jet-operator-${version}.tgz`));
