import { chmodSync, mkdirSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import type { Recipe } from "./image-cache.ts";
import { contentKey, copyProgram, type ImageConfig } from "./image-writer.ts";
import { nodeBaseLayer, nodeBaseLayerKey } from "./node-root.ts";

const repository = join(import.meta.dirname, "../..");
const sources = join(repository, "test/fake-enterprise");
const home = "/opt/hazelcast";

/**
 * A substitute for the public image `hazelcast/hazelcast-enterprise:5.7.0`, which needs a license and a registry. It
 * runs the fake member from test/fake-enterprise with the same command and environment.
 */
export function fakeEnterpriseRecipe(): Recipe {
  const files = [sources, join(repository, "src/engine/protocol")].flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".ts"))
      .sort()
      .map((name) => join(directory, name)),
  );
  const others = ["test/unit/engine/fake-member.ts", "package-lock.json"].map((file) => join(repository, file));
  return {
    reference: "docker.io/hazelcast/hazelcast-enterprise:5.7.0",
    key: contentKey([nodeBaseLayerKey()], [import.meta.filename, ...files, ...others]),
    async build(root) {
      await bundleFakeMember(join(root, home, "bin/hz"));
      // The public image's start script needs bash, and so does the operator's command that runs before it.
      await copyProgram("/bin/bash", root, "usr/bin/bash");
      await copyProgram("/bin/sleep", root, "usr/bin/sleep");
      for (const directory of ["logs", "config"]) mkdirSync(join(root, home, directory));
      return { base: await nodeBaseLayer(), config: imageConfig };
    },
  };
}

/**
 * Bundles the fake member into one executable file. The start script has no file extension, so Node treats it as a
 * CommonJS module.
 */
export async function bundleFakeMember(file: string): Promise<void> {
  mkdirSync(dirname(file), { recursive: true });
  await build({
    entryPoints: [join(sources, "main.ts")],
    bundle: true,
    platform: "node",
    format: "cjs",
    banner: { js: "#!/usr/local/bin/node" },
    outfile: file,
    logLevel: "error",
  });
  chmodSync(file, 0o755);
}

const imageConfig: ImageConfig = {
  Cmd: ["hz", "start"],
  WorkingDir: home,
  User: "65532:65532",
  ExposedPorts: { "5701/tcp": {} },
  Env: [
    `PATH=${home}/bin:/usr/local/bin:/usr/bin:/bin`,
    `HZ_HOME=${home}`,
    "NODE_OPTIONS=--max-semi-space-size=1",
    "MALLOC_ARENA_MAX=1",
  ],
};
