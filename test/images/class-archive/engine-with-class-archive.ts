import { copyFileSync, cpSync, mkdirSync, readdirSync, renameSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../cluster/run.ts";
import type { Recipe } from "../image-cache.ts";
import { contentKey, type Layer } from "../image-writer.ts";
import { javaHome } from "../java-root.ts";
import {
  buildTimeout,
  classArchiveOption,
  classArchiveSources,
  dumpOptions,
  recordLoadedClasses,
} from "./class-archive.ts";

const lib = "/opt/hazelcast/lib";
const archive = "/opt/engine-classes.jsa";
/** ZGC has no compressed pointers, so it cannot use the archive of the other collectors. */
export const zgcClassArchive = "/opt/engine-classes-zgc.jsa";

/**
 * Adds a class archive to a Hazelcast 5 image. The start script puts a directory before the engine's jars, which a
 * class archive does not allow. This image therefore has the engine's jars first on the class path, whereas the public
 * image has the user's jars first.
 */
export function withClassArchive(engine: Recipe): Recipe {
  return {
    reference: engine.reference,
    key: contentKey([engine.key], [import.meta.filename, ...classArchiveSources]),
    async build(root, work, progress) {
      const { base, config } = await engine.build(root, work, progress);
      if (!base) throw new Error(`${engine.reference} has no base layer with Java`);
      const jars = readdirSync(join(root, lib))
        .filter((name) => name.endsWith(".jar"))
        .map((name) => join(lib, name));
      await addArchive(root, work, base, jars);
      const Env = (config.Env ?? []).map((variable) =>
        variable
          .replace(/^CLASSPATH_DEFAULT=/, `$&${jars.join(":")}:`)
          .replace(/^JAVA_OPTS_DEFAULT=/, `$&${classArchiveOption(archive)} `),
      );
      return { base, config: { ...config, Env } };
    },
  };
}

/** The image's own Java writes the archive, and sees the jars with the paths and timestamps that they have in a pod. */
async function addArchive(root: string, work: string, base: Layer, jars: readonly string[]): Promise<void> {
  const hostJars = jars.map((jar) => join(root, jar));
  const unpacked = join(work, "unpacked");
  mkdirSync(unpacked);
  await run(["tar", "-xf", base.file, "-C", unpacked]);
  const java = [join(unpacked, javaHome, "bin/java"), "-Dhazelcast.logging.type=log4j2"];
  const list = await recordLoadedClasses(hostJars, work, java);
  cpSync(join(root, lib), join(unpacked, lib), { recursive: true });
  for (const jar of jars) utimesSync(join(unpacked, jar), 0, 0);
  copyFileSync(list, join(unpacked, "classes.txt"));
  const inImage = ["unshare", "--pid", "--kill-child", "--mount-proc", `--root=${unpacked}`];
  for (const [path, options] of Object.entries({ [archive]: [], [zgcClassArchive]: ["-XX:+UseZGC"] })) {
    await run(
      [...inImage, `${javaHome}/bin/java`, ...options, ...dumpOptions(jars, "/classes.txt", path)],
      buildTimeout,
    );
    renameSync(join(unpacked, path), join(root, path));
  }
}
