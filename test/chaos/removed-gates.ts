/**
 * Builds operators that lack a safety gate, to show that the checker detects the consequences. The source is patched
 * while it is bundled, so the product has no switch for this.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { bundleOperator } from "../../scripts/bundle.ts";
import type { Recipe } from "../images/image-cache.ts";
import { contentKey } from "../images/image-writer.ts";
import { nodeBaseLayer } from "../images/node-root.ts";
import { operatorImageConfig, operatorRecipe } from "../images/operator.ts";
import type { Property } from "./checker.ts";
import type { Episode, Schedule } from "./schedule.ts";

interface Patch {
  /** The path below `src/`. Each file can have one patch. */
  readonly file: string;
  readonly original: string;
  readonly replacement: string;
}

export interface RemovedGate {
  readonly name: string;
  readonly patches: readonly Patch[];
  /** The unchanged operator passes this episode. */
  readonly exposedBy: Episode;
  readonly violates: Property;
}

export const removedGates: readonly RemovedGate[] = [
  {
    // Only a cluster that has never formed may stop without saving. Both places that check this are patched.
    name: "save-before-stop",
    patches: [
      {
        file: "jetcluster/core/plan/lifecycle/stop.ts",
        original: "|| hasNothingToLose(context)",
        replacement: "|| true",
      },
      {
        file: "jetcluster/core/plan/lifecycle/stop-losing-state.ts",
        original: "const neverFormed = ledger.formedSize === undefined;",
        replacement: "const neverFormed = true;",
      },
    ],
    exposedBy: [{ kind: "stopAndStart", afterSeconds: 0, seconds: 0, choice: 0 }],
    violates: "WritesKept",
  },
];

export function exposingSchedule({ exposedBy }: RemovedGate): Schedule {
  return { seed: 0, minutes: 0, jobCount: 1, episodes: [exposedBy], requiredEpisodes: 1 };
}

const sourcePath = (file: string) => join(import.meta.dirname, "../../src", file);

/** @throws Error unless the file contains the original text exactly once */
export function patchedSource({ file, original, replacement }: Patch): string {
  const parts = readFileSync(sourcePath(file), "utf8").split(original);
  if (parts.length !== 2) throw new Error(`src/${file} contains "${original}" ${parts.length - 1} times; 1 is needed`);
  return parts.join(replacement);
}

export function operatorRecipeWithout({ name, patches }: RemovedGate): Recipe {
  const { reference, key } = operatorRecipe();
  const sources = new Map(patches.map((patch) => [sourcePath(patch.file), patchedSource(patch)]));
  const plugin: Plugin = {
    name: `without ${name}`,
    setup(context) {
      context.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = sources.get(path);
        return contents === undefined ? undefined : { contents, loader: "ts" };
      });
    },
  };
  return {
    reference: `${reference}-without-${name}`,
    key: contentKey([key], [import.meta.filename]),
    async build(root) {
      await bundleOperator(join(root, "app"), [plugin]);
      return { base: await nodeBaseLayer(), config: operatorImageConfig };
    },
  };
}
