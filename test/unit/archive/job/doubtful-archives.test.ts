import { expect, test } from "vitest";
import type { Manifest } from "../../../../src/archive/format/manifest.ts";
import {
  completeGeneration,
  createGeneration,
  listGenerations,
  markGeneration,
  markVerified,
} from "../../../../src/archive/volume/generation-directories.ts";
import { openBackups } from "../../../../src/archive/volume/volume-ownership.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";
import { freshVolume, owner, writeMaps } from "../volume/volume-fixture.ts";
import { attemptSave } from "./attempt-task.ts";

const parent = temporaryDirectory();

function largerThanAnyDisk(manifest: Manifest): Manifest {
  const maps = manifest.maps.map((map) => ({
    ...map,
    files: map.files.map((file) => ({ ...file, storedBytes: 2 ** 47 })),
  }));
  return { ...manifest, maps };
}

/** Makes one copy for each letter: `g` is good, `G` is good and very large, and `d` is doubtful. */
async function makeCopies(directory: string, kinds: string): Promise<void> {
  for (const kind of kinds) {
    const generation = await createGeneration(directory);
    const manifest = await writeMaps(generation);
    if (kind === "d") await markGeneration(generation, "doubtful");
    await markVerified(
      generation,
      await completeGeneration(generation, kind === "G" ? largerThanAnyDisk(manifest) : manifest),
    );
  }
}

test.each([
  ["after a loss keeps the good archives", "ggd", "", true, [3, 2, 1]],
  ["after a loss keeps at most `keep` of each kind", "gggddd", "", true, [6, 5, 3, 2]],
  ["after a loss frees the room that an archive may need", "gGd", "", true, [3, 2]],
  ["after a loss frees the room that a backup may need", "ggd", "G", true, [3, 2]],
  ["counts all archives once the loss is resolved", "ggd", "", false, [3, 2]],
])("a save %s", async (_, archives, backups, doubtful, remaining) => {
  const volume = await freshVolume(parent);
  await makeCopies(volume, archives);
  await makeCopies(await openBackups(volume, owner), backups);
  expect(await attemptSave(volume, { keep: 2, doubtful })).toMatchObject({ ready: true });
  expect((await listGenerations(volume)).map(({ number }) => number)).toEqual(remaining);
});
