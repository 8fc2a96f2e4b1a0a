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

/** A program that builds the Dockerfile for several platforms and pushes one image index. */
export interface Builder {
  commands(imageBuild: ImageBuild, digestFile: string): readonly (readonly string[])[];
  digestIn(text: string): string;
}

const docker: Builder = {
  // There is no flag for plain HTTP. Docker itself assumes that a registry on a loopback address has no TLS.
  commands: ({ image, platforms }, digestFile) => [
    [
      ...["docker", "buildx", "build", `--platform=${platforms}`, `--tag=${image}`, "--push"],
      ...[`--metadata-file=${digestFile}`, repositoryRoot],
    ],
  ],
  digestIn: (text) => (JSON.parse(text) as { "containerimage.digest": string })["containerimage.digest"],
};

const buildah: Builder = {
  commands: ({ image, platforms, plainHttp }, digestFile) => {
    const list = `localhost/release-${Date.now()}`;
    return [
      ["buildah", "build", `--platform=${platforms}`, `--manifest=${list}`, repositoryRoot],
      [
        ...["buildah", "manifest", "push", "--all", `--tls-verify=${!plainHttp}`],
        ...[`--digestfile=${digestFile}`, list, `docker://${image}`],
      ],
      ["buildah", "manifest", "rm", list],
    ];
  },
  digestIn: (text) => text.trim(),
};

export const builders: Readonly<Record<string, Builder>> = { docker, buildah };

/**
 * @returns the digest of the image in the registry
 * @throws StageFailed if a command fails; its output has already been printed
 */
export async function pushImage(builder: Builder, imageBuild: ImageBuild): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "release-"));
  const digestFile = join(folder, "digest");
  try {
    for (const argv of builder.commands(imageBuild, digestFile)) await command(argv);
    return builder.digestIn(readFileSync(digestFile, "utf8"));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
