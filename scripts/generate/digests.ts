/**
 * Some generated files need Java or Helm. To check them with Node alone, `npm run generate` records one digest over
 * each file and its inputs. An integration test generates them with the real tools and compares the content.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Output } from "./output.ts";

export const digestsFile = "scripts/generate/digests.json";

/** Whether the file and its inputs are unchanged since the file was generated. */
export function matchesDigest(output: Output, repositoryRoot: string): boolean {
  return (
    existsSync(join(repositoryRoot, output.file)) &&
    readDigests(repositoryRoot)[output.file] === digest(output, repositoryRoot)
  );
}

export function recordDigest(output: Output, repositoryRoot: string): void {
  const digests = { ...readDigests(repositoryRoot), [output.file]: digest(output, repositoryRoot) };
  writeFileSync(join(repositoryRoot, digestsFile), `${JSON.stringify(digests, undefined, 2)}\n`);
}

function readDigests(repositoryRoot: string): Record<string, string> {
  return JSON.parse(readFileSync(join(repositoryRoot, digestsFile), "utf8")) as Record<string, string>;
}

function digest({ file, inputs = [] }: Output, repositoryRoot: string): string {
  const hash = createHash("sha256");
  for (const path of [file, ...inputs].flatMap((input) => filesBelow(input, repositoryRoot))) {
    hash
      .update(`${path}\0`)
      .update(readFileSync(join(repositoryRoot, path)))
      .update("\0");
  }
  return hash.digest("hex");
}

/** Hidden files are left out, because editors and file managers create them. */
function filesBelow(path: string, repositoryRoot: string): string[] {
  if (!statSync(join(repositoryRoot, path)).isDirectory()) return [path];
  const names = readdirSync(join(repositoryRoot, path)).filter((name) => !name.startsWith("."));
  return names.sort().flatMap((name) => filesBelow(`${path}/${name}`, repositoryRoot));
}
