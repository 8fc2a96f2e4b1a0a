import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bundleOperator, operatorBundle } from "../../scripts/bundle.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey, type ImageConfig } from "./image-writer.ts";
import { nodeBaseLayer, nodeBaseLayerKey } from "./node-root.ts";

const repository = join(import.meta.dirname, "../..");
/** The shipped Dockerfile puts the bundle in the same directory. */
const home = "/app";

/**
 * The operator image built from the current sources. Its tag is a hash of the sources, so every change gives it a new
 * name. The shipped Dockerfile builds the same content on the public Node image, and a test compares the two.
 */
export function operatorRecipe(): Recipe {
  const key = contentKey([nodeBaseLayerKey()], [import.meta.filename, ...bundledFiles()]);
  return {
    reference: `jet.local/jet-operator:${key}`,
    key,
    async build(root) {
      await bundleOperator(join(root, home));
      return { base: await nodeBaseLayer(), config: operatorImageConfig };
    },
  };
}

/**
 * Simulates the operator's next release. Its member pods differ in one liveness probe setting, which no chart value
 * controls.
 */
export function nextOperatorRecipe(): Recipe {
  const present = operatorRecipe();
  const suffix = "-next";
  return {
    reference: `${present.reference}${suffix}`,
    key: `${present.key}${suffix}`,
    async build(root, ...more) {
      const made = await present.build(root, ...more);
      const program = join(root, home, operatorBundle.main);
      const [before = "", after, ...others] = readFileSync(program, "utf8").split("failureThreshold:10");
      if (after === undefined || others.length > 0) throw new Error(`${program} has not exactly one liveness probe`);
      writeFileSync(program, `${before}failureThreshold:11${after}`);
      return made;
    },
  };
}

function bundledFiles(): string[] {
  const sources = readdirSync(join(repository, "src"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  return [
    ...sources,
    ...["package.json", "package-lock.json", "scripts/bundle.ts", "scripts/licenses.ts"].map((file) =>
      join(repository, file),
    ),
  ];
}

/** The image's entrypoint, user and environment. */
export const operatorImageConfig: ImageConfig = {
  Entrypoint: [
    ...["node", "--max-semi-space-size=4", "--initial-old-space-size=32", "--heap-growing-percent=15"],
    ...["--no-memory-reducer", "--no-parallel-scavenge", "--no-opt", "--no-maglev-inlining", "--max-lazy"],
    `${home}/${operatorBundle.main}`,
  ],
  WorkingDir: home,
  User: "65532:65532",
  Env: [
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "NODE_ENV=production",
    // With one arena and fixed rather than dynamic thresholds, malloc returns freed memory to the system (13 MB when
    // idle).
    "MALLOC_ARENA_MAX=1",
    "MALLOC_TRIM_THRESHOLD_=131072",
    "MALLOC_MMAP_THRESHOLD_=131072",
  ],
};
