import { platformRecipe } from "./engine-5.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey, copyProgram } from "./image-writer.ts";

/** The value of `spec.image.repository` that selects this image. */
export const engineWithGetentRepository = "jet.local/hazelcast-with-getent";

/** Adds `getent`, with which members wait for DNS. The other images lack it, because it delays every member's start. */
export async function engineWithGetentRecipe(): Promise<Recipe> {
  const engine = await platformRecipe("5.7.0");
  return {
    reference: `${engineWithGetentRepository}:5.7.0`,
    key: contentKey([engine.key], [import.meta.filename]),
    async build(root, work, progress) {
      const made = await engine.build(root, work, progress);
      await copyProgram("/usr/bin/getent", root, "usr/bin/getent");
      return made;
    },
  };
}
