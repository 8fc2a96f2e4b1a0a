import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Manifest } from "../../../../src/archive/format/manifest.ts";
import {
  completeGeneration,
  createGeneration,
  type Generation,
  markVerified,
} from "../../../../src/archive/volume/generation-directories.ts";
import { claimVolume } from "../../../../src/archive/volume/volume-ownership.ts";
import { sampleManifest } from "../format/manifest-fixture.ts";
import { entry, writeMapFile } from "../format/map-file-fixture.ts";

export const owner = { namespace: "demo", name: "orders" };

let volumeCount = 0;

/** Creates a volume that contains only its owner file. */
export async function freshVolume(parent: string): Promise<string> {
  const volume = join(parent, `volume-${volumeCount++}`);
  mkdirSync(volume);
  await claimVolume(volume, owner);
  return volume;
}

export interface SavedGeneration extends Generation {
  readonly manifest: Manifest;
  readonly digest: string;
}

/** Writes a complete generation. */
export async function saveGeneration(
  volume: string,
  { verified = true }: { verified?: boolean } = {},
): Promise<SavedGeneration> {
  const generation = await createGeneration(volume);
  const manifest = await writeMaps(generation);
  const digest = await completeGeneration(generation, manifest);
  if (verified) await markVerified(generation, digest);
  return { ...generation, manifest, digest };
}

/** Writes three maps: one with a single file, one with two files, and an empty one. */
export async function writeMaps(generation: Generation): Promise<Manifest> {
  const maps = [
    await writeSavedMap(generation, { name: "__jet.records", kind: "records" }, [["job"]]),
    await writeSavedMap(generation, { name: "prices", kind: "user" }, [["a", "b"], ["c"]]),
    await writeSavedMap(generation, { name: "empty", kind: "user" }, []),
  ];
  const { number, nonce } = generation;
  return sampleManifest({ generation: { number, nonce }, maps });
}

let maps = 0;

async function writeSavedMap(
  { directory, nonce }: Generation,
  { name, kind }: Pick<Manifest["maps"][number], "name" | "kind">,
  streams: readonly (readonly string[])[],
): Promise<Manifest["maps"][number]> {
  const index = String(maps++).padStart(4, "0");
  const files: Manifest["maps"][number]["files"] = [];
  for (const [stream, keys] of streams.entries()) {
    const path = `${index}-${stream}.entries`;
    const header = { nonce, map: name };
    const entries = keys.map((key) => entry(key, `value of ${key}`));
    files.push({ path, ...(await writeMapFile(join(directory, path), entries, { header })) });
  }
  const sum = (field: "entries" | "bytes") => files.reduce((all, file) => all + file[field], 0);
  return { name, kind, entries: sum("entries"), bytes: sum("bytes"), files };
}
