import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { run } from "../cluster/run.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey } from "./image-writer.ts";
import { nodeBaseLayer, nodeBaseLayerKey } from "./node-root.ts";
import { operatorImageConfig } from "./operator.ts";

const repository = join(import.meta.dirname, "../..");

/**
 * The sources of an earlier release, with today's packages, in `directory`.
 * @throws CommandFailed where the commit is not here: a shallow clone needs `git fetch --unshallow`.
 */
export async function extractReleasedSources(commit: string, directory: string): Promise<void> {
  if (existsSync(join(directory, "node_modules"))) return;
  mkdirSync(directory, { recursive: true });
  const tar = join(directory, "sources.tar");
  await run([
    "git",
    "-C",
    repository,
    "archive",
    `--output=${tar}`,
    commit,
    "src",
    "scripts",
    "charts",
    "package.json",
  ]);
  await run(["tar", "--extract", `--file=${tar}`, `--directory=${directory}`]);
  symlinkSync(join(repository, "node_modules"), join(directory, "node_modules"));
}

/** The operator image of an earlier release. */
export function releasedOperatorRecipe(commit: string): Recipe {
  return {
    reference: `jet.local/jet-operator:${commit}`,
    key: contentKey([nodeBaseLayerKey(), commit], [import.meta.filename]),
    async build(root, work) {
      const sources = join(work, "sources");
      await extractReleasedSources(commit, sources);
      const bundle = `import("./scripts/bundle.ts").then(({ bundleOperator }) => bundleOperator(${JSON.stringify(join(root, "app"))}))`;
      await run([process.execPath, "--eval", bundle], { cwd: sources, timeoutMillis: 300_000 });
      return { base: await nodeBaseLayer(), config: operatorImageConfig };
    },
  };
}
