import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { cacheDirectory } from "../cluster/paths.ts";
import { ensurePackages } from "../cluster/prerequisites.ts";
import { run } from "../cluster/run.ts";
import type { Image } from "./image-cache.ts";
import type { ImageConfig } from "./image-writer.ts";
import { ensureImage } from "./images.ts";

const repository = join(import.meta.dirname, "../..");
const state = join(cacheDirectory, "buildah");
const reference = "localhost/jet-operator:dockerfile";

/** The image built from the shipped Dockerfile. */
export interface BuiltImage extends Image {
  readonly config: ImageConfig;
  /** Copies a path from the image's file system to this machine. */
  extract(path: string, target: string): Promise<void>;
}

/**
 * Builds the shipped Dockerfile with buildah, on a local substitute for the public Node image. Its `npm ci` reaches the
 * registry through this machine's network. Steps with unchanged inputs are cached.
 * @param tar the file to write the image to
 * @throws CommandFailed with the build output if a step fails
 */
export async function buildDockerfile(tar: string, progress: Progress): Promise<BuiltImage> {
  await ensureBuildah(progress);
  progress("building the Dockerfile (a few minutes the first time)");
  await buildah("build", ...buildOptions, "-t", reference, repository);
  await buildah("push", reference, `docker-archive:${tar}:${reference}`);
  const inspected = JSON.parse(await buildah("inspect", "--type", "image", reference)) as {
    OCIv1: { config: ImageConfig };
  };
  return { reference, tar, config: inspected.OCIv1.config, extract };
}

/** With chroot isolation, build steps use this machine's network and need no container runtime. */
const buildOptions = ["--pull-never", "--layers", "--isolation", "chroot"];

async function ensureBuildah(progress: Progress): Promise<void> {
  await ensurePackages(progress, { buildah: "/usr/bin/buildah" });
  const base = await ensureImage("debian-node", progress);
  await buildah("pull", `oci-archive:${base.tar}:26-slim`);
}

/** Writes a `buildah` wrapper script into `folder`, so that any caller builds with the options used here. */
export async function writeBuildah(folder: string, progress: Progress): Promise<void> {
  await ensureBuildah(progress);
  const context = `--build-context node:26-slim=docker-image://${await createBaseIndex()}`;
  const [program, ...options] = buildahCommand().map((word) => `'${word}'`);
  const script = `#!/bin/sh
if [ "$1" = build ]; then shift; set -- build ${buildOptions.join(" ")} ${context} "$@"; fi
exec /usr/bin/${program} ${options.join(" ")} "$@"
`;
  writeFileSync(join(folder, "buildah"), script, { mode: 0o755 });
}

/** Offers the substitute for the Node image for both platforms of a release. Its arm64 variant differs only in its metadata. */
async function createBaseIndex(): Promise<string> {
  const [amd64, arm64, index] = ["localhost/node:26-slim", "localhost/node:arm64", "localhost/node:index"] as const;
  const container = (await buildah("from", "--pull-never", amd64)).trim();
  await buildah("config", "--arch=arm64", container);
  await buildah("commit", "--rm", "--timestamp=0", container, arm64);
  // Only an earlier run has left one.
  await buildah("manifest", "rm", index).catch(() => undefined);
  await buildah("manifest", "create", index);
  for (const image of [amd64, arm64]) await buildah("manifest", "add", index, `containers-storage:${image}`);
  return index;
}

async function extract(path: string, target: string): Promise<void> {
  const container = (await buildah("from", "--pull-never", reference)).trim();
  try {
    const mounted = (await buildah("mount", container)).trim();
    await run(["cp", "-a", join(mounted, path), target]);
  } finally {
    await buildah("rm", container);
  }
}

/** Returns a buildah command that stores its images in the cache directory, separate from this machine's own images. */
function buildahCommand(): string[] {
  const places = ["--root", join(state, "storage"), "--runroot", join(state, "run")];
  return ["buildah", ...places, "--storage-driver", "overlay"];
}

async function buildah(...args: string[]): Promise<string> {
  mkdirSync(state, { recursive: true });
  return run([...buildahCommand(), ...args], { timeoutMillis: 1_200_000 });
}
