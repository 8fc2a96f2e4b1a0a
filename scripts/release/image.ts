import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { command } from "../stages.ts";

const repositoryRoot = join(import.meta.dirname, "../..");

export interface ImageBuild {
  /** The image reference, including its tag. */
  readonly image: string;
  /** A comma-separated list such as `linux/amd64,linux/arm64`. */
  readonly platforms: string;
  readonly plainHttp: boolean;
}

/** A program that builds the Dockerfile for several platforms, and later pushes the results as one image index. */
export interface Builder {
  buildCommand(imageBuild: ImageBuild): readonly string[];
  pushCommands(imageBuild: ImageBuild, digestFile: string): readonly (readonly string[])[];
  digestIn(text: string): string;
}

const buildx = ({ platforms }: ImageBuild, ...flags: string[]) => [
  ...["docker", "buildx", "build", `--platform=${platforms}`],
  ...[...flags, repositoryRoot],
];

const docker: Builder = {
  // Docker's classic image store cannot hold an index, so the result waits in the build cache.
  buildCommand: (imageBuild) => buildx(imageBuild, "--output=type=cacheonly"),
  // There is no flag for plain HTTP. Docker itself assumes that a registry on a loopback address has no TLS.
  pushCommands: (imageBuild, digestFile) => [
    buildx(imageBuild, `--tag=${imageBuild.image}`, "--push", `--metadata-file=${digestFile}`),
  ],
  digestIn: (text) => (JSON.parse(text) as { "containerimage.digest": string })["containerimage.digest"],
};

const localIndex = `localhost/release-${Date.now()}`;

const buildah: Builder = {
  buildCommand: ({ platforms }) => [
    "buildah",
    "build",
    `--platform=${platforms}`,
    `--manifest=${localIndex}`,
    repositoryRoot,
  ],
  pushCommands: ({ image, plainHttp }, digestFile) => [
    [
      ...["buildah", "manifest", "push", "--all", `--tls-verify=${!plainHttp}`],
      ...[`--digestfile=${digestFile}`, localIndex, `docker://${image}`],
    ],
    ["buildah", "manifest", "rm", localIndex],
  ],
  digestIn: (text) => text.trim(),
};

export const builders: Readonly<Record<string, Builder>> = { docker, buildah };

/** Prefers Docker, whose packages for Debian and Ubuntu come without buildx. */
export function defaultBuilderName(): string {
  const succeeds = (program: string, ...args: string[]) => spawnSync(program, args).status === 0;
  return !succeeds("docker", "buildx", "version") && succeeds("buildah", "--version") ? "buildah" : "docker";
}

/**
 * @returns the digest of the image in the registry
 * @throws StageFailed if a command fails; its output has already been printed
 */
export async function pushImage(builder: Builder, imageBuild: ImageBuild): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "release-"));
  const digestFile = join(folder, "digest");
  try {
    for (const argv of builder.pushCommands(imageBuild, digestFile)) await command(argv);
    return builder.digestIn(readFileSync(digestFile, "utf8"));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
