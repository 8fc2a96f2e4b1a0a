import { describe, expect, test } from "vitest";
import { prepareVolume, removeExpiredBackups, requireSpaceForStop } from "../../../../src/archive/job/free-space.ts";
import { writeVerifiedGeneration } from "../../../../src/archive/volume/generation-lifecycle.ts";
import { createGeneration, listGenerations } from "../../../../src/archive/volume/generations.ts";
import { openBackups } from "../../../../src/archive/volume/volume.ts";
import { freshVolume, owner, save, writeMaps } from "../archives.ts";
import { temporaryDirectory } from "../map-files.ts";
import { archiving } from "./attempt.ts";

const parent = temporaryDirectory();
const numbers = async (directory: string) => (await listGenerations(directory)).map(({ number }) => number);

describe("backups and archives of stops on one volume", () => {
  test("do not push each other out", async () => {
    const volume = await freshVolume(parent);
    for (let stops = 0; stops < 2; stops++) await save(volume);
    const backups = await openBackups(volume, owner);
    for (let made = 0; made < 4; made++) {
      await prepareVolume({ ...archiving, directory: backups, keep: 3 });
      await writeVerifiedGeneration({ directory: backups, owner }, 3, { copy: writeMaps });
    }
    expect([await numbers(volume), await numbers(backups)]).toEqual([
      [2, 1],
      [4, 3, 2],
    ]);
    await prepareVolume({ ...archiving, directory: volume, keep: 1 });
    await writeVerifiedGeneration({ directory: volume, owner }, 1, { copy: writeMaps });
    expect([await numbers(volume), await numbers(backups)]).toEqual([[3], [4, 3, 2]]);
  });

  test("a stop has the room that a backup has left which was killed", async () => {
    const volume = await freshVolume(parent);
    const backups = await openBackups(volume, owner);
    await save(backups);
    await createGeneration(backups);
    await save(backups, { verified: false });
    await prepareVolume({ ...archiving, directory: volume });
    expect(await numbers(backups)).toEqual([1]);
  });

  test("a backup that leaves too little for the next stop is refused", async () => {
    const volume = await freshVolume(parent);
    await requireSpaceForStop(volume, 1_000);
    await expect(requireSpaceForStop(volume, 2 ** 50)).rejects.toThrow(`${volume}: `);
  });
});

test("backups go by age, but for the new one and the noted one", async () => {
  const directory = await freshVolume(parent);
  const nonces: string[] = [];
  for (const day of ["01", "02", "03", "08", "09"]) {
    const createdAt = `2026-01-${day}T00:00:00.000Z`;
    const made = await writeVerifiedGeneration({ directory, owner }, 9, {
      copy: async (to) => ({ ...(await writeMaps(to)), createdAt }),
    });
    nonces.push(made.nonce);
  }
  const task = { directory, keepDays: 3, nonce: nonces[4]!, noted: nonces[1]! };
  await removeExpiredBackups(task, Date.parse("2026-01-10"));
  expect(await numbers(directory)).toEqual([5, 4, 2]);
  await removeExpiredBackups(task, Date.parse("2027-01-01"));
  expect(await numbers(directory)).toEqual([5, 2]);
});
