/** Images that carry the jar of a JetJob. Like the image of the Kafka example, they are busybox with one more file. */

import { copyFileSync, cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { busyboxRecipe } from "./busybox.ts";
import { cachedPath, type Recipe } from "./image-cache.ts";
import { contentKey, copyInto } from "./image-writer.ts";
import { packageMavenProject } from "./maven.ts";

const kafkaExample = join(import.meta.dirname, "../../examples/kafka");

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

/** Builds examples/kafka with its own POM, and returns the path of the jar. */
export function kafkaExampleJar(progress: Progress): Promise<string> {
  const sources = readdirSync(join(kafkaExample, "src"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".java"))
    .sort()
    .map((name) => join(kafkaExample, "src", name));
  const key = contentKey([], [join(kafkaExample, "pom.xml"), ...sources]);
  return cachedPath("kafka-example", key, ".jar", async (target, work) => {
    progress("building the Kafka example");
    for (const name of ["pom.xml", "src"]) cpSync(join(kafkaExample, name), join(work, name), { recursive: true });
    await packageMavenProject(join(work, "pom.xml"));
    copyFileSync(join(work, "target/totals.jar"), target);
  });
}
