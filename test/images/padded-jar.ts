import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { copyFile, mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

const fileBytes = 20_000;

/** Returns a copy of a cached jar that also has this many megabytes of incompressible files. */
export async function jarWithPadding(jar: string, megabytes: number): Promise<string> {
  const padded = jar.replace(/\.jar$/, `-${megabytes}mb.jar`);
  if (existsSync(padded)) return padded;
  const cwd = await mkdtemp(`${padded}.`);
  try {
    await mkdir(join(cwd, "padding"));
    for (let file = 0; file < (megabytes * 1e6) / fileBytes; file++) {
      const content = createHash("shake128", { outputLength: fileBytes }).update(String(file)).digest();
      await writeFile(join(cwd, "padding", String(file)), content);
    }
    await copyFile(jar, join(cwd, "job.jar"));
    await promisify(execFile)("jar", ["--update", "--no-compress", "--file=job.jar", "padding"], { cwd });
    await rename(join(cwd, "job.jar"), padded);
    return padded;
  } finally {
    await rm(cwd, { recursive: true });
  }
}
