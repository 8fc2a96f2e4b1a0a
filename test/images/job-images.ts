/** Images that carry the jar of a JetJob. Like the image of the Kafka example, they are busybox with one more file. */

import { copyFileSync, cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { busyboxRecipe } from "./busybox.ts";
import { cachedPath, type Recipe } from "./image-cache.ts";
import { contentKey, copyInto } from "./image-writer.ts";
import { packageMavenProject } from "./maven.ts";

/** Returns the recipe of an image that has the file `jar` at `path`. */
export async function jarImageRecipe(reference: string, jar: string, path: string): Promise<Recipe> {
  const busybox = await busyboxRecipe();
  return {
    reference,
    key: contentKey([busybox.key, path], [jar]),
    build(root, work, progress) {
      copyInto(jar, root, path);
      return busybox.build(root, work, progress);
    },
  };
}

export const kafkaExampleJar = (progress: Progress) => exampleJar("kafka", "totals.jar", progress);
export const postgresExampleJar = (progress: Progress) => exampleJar("postgres", "balances.jar", progress);

/** Builds a folder of examples/ with its own POM, and returns the path of the jar. */
function exampleJar(example: string, jar: string, progress: Progress): Promise<string> {
  const project = join(import.meta.dirname, "../../examples", example);
  const sources = readdirSync(join(project, "src"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".java"))
    .sort()
    .map((name) => join(project, "src", name));
  const key = contentKey([], [join(project, "pom.xml"), ...sources]);
  return cachedPath(`${example}-example`, key, ".jar", async (target, work) => {
    progress(`building examples/${example}`);
    for (const name of ["pom.xml", "src"]) cpSync(join(project, name), join(work, name), { recursive: true });
    await packageMavenProject(join(work, "pom.xml"));
    copyFileSync(join(work, "target", jar), target);
  });
}
