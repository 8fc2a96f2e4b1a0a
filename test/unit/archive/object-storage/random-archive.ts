import { randomBytes } from "node:crypto";
import { join } from "node:path";
import type { Manifest } from "../../../../src/archive/format/manifest.ts";
import {
  completeGeneration,
  createGeneration,
  type Generation,
  markVerified,
} from "../../../../src/archive/volume/generation-directories.ts";
import { sampleManifest } from "../format/manifest-fixture.ts";
import { createMapFileWriter } from "../format/map-file-writer.ts";

/** Saves an archive with one map of random bytes, which do not compress. */
export async function saveRandom(
  volume: string,
  megabytes: number,
  overrides: Partial<Manifest> = {},
): Promise<Generation> {
  const generation = await createGeneration(volume);
  const { number, nonce } = generation;
  const path = "0000-0.entries";
  const writer = await createMapFileWriter(join(generation.directory, path), { nonce, map: "orders" });
  for (let index = 0; index < megabytes; index++) {
    await writer.add([{ key: Buffer.from(`key ${index}`), value: randomBytes(1_000_000) }]);
  }
  const totals = await writer.finish();
  const { entries, bytes } = totals;
  const map = { name: "orders", kind: "user" as const, entries, bytes, files: [{ path, ...totals }] };
  const manifest = sampleManifest({
    generation: { number, nonce },
    maps: [map],
    createdAt: new Date().toISOString(),
    ...overrides,
  });
  await markVerified(generation, await completeGeneration(generation, manifest));
  return generation;
}
