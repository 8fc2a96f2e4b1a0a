import { ensurePackages } from "../cluster/prerequisites.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey, copyProgram } from "./image-writer.ts";

const program = "/usr/bin/catatonit";

/**
 * The sandbox container, which holds a pod's namespaces and reaps orphaned processes. containerd is configured with
 * this image name.
 */
export async function pauseRecipe(): Promise<Recipe> {
  await ensurePackages(() => undefined, { catatonit: program });
  return {
    reference: "jet.local/pause:1",
    key: contentKey([], [import.meta.filename, program]),
    async build(root) {
      await copyProgram(program, root, "bin/pause");
      return { config: { Entrypoint: ["/bin/pause", "-P"], User: "65535:65535" } };
    },
  };
}
