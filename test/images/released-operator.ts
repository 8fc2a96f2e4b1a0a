import { join } from "node:path";
import { bundleOperatorFrom, cachedCheckout, nodeOf } from "./commit-checkout.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey, copyInto } from "./image-writer.ts";
import { nodeBaseLayer, nodeBaseLayerKey } from "./node-root.ts";
import { operatorImageConfig } from "./operator.ts";

/** The operator image of an earlier release. */
export function releasedOperatorRecipe(commit: string): Recipe {
  return {
    reference: `jet.local/jet-operator:${commit}`,
    key: contentKey(
      [nodeBaseLayerKey(), commit],
      [import.meta.filename, join(import.meta.dirname, "commit-checkout.ts")],
    ),
    async build(root) {
      const checkout = await cachedCheckout(commit);
      await bundleOperatorFrom(checkout, join(root, "app"));
      copyInto(nodeOf(checkout), root, "usr/local/bin/node");
      return { base: await nodeBaseLayer(), config: operatorImageConfig };
    },
  };
}
