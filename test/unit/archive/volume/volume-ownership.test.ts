import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ArchiveError } from "../../../../src/archive/format/errors.ts";
import { checkVolume, claimVolume, volumeOwner } from "../../../../src/archive/volume/volume-ownership.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";
import { freshVolume, owner, saveGeneration } from "./volume-fixture.ts";

const parent = temporaryDirectory();

describe("a volume", () => {
  test("belongs to the cluster that used it first, which can claim it again", async () => {
    const volume = await freshVolume(parent);
    expect(await volumeOwner(volume)).toEqual(owner);
    await claimVolume(volume, owner);
    await checkVolume(volume, owner);
    expect(readdirSync(volume)).toEqual(["volume.json"]);
  });

  test.each([
    { ...owner, name: "other" },
    { ...owner, namespace: "other" },
  ])("is refused for the other owner %j", async (otherOwner) => {
    const volume = await freshVolume(parent);
    const expected = `${otherOwner.namespace}/${otherOwner.name}`;
    const refused = { name: "WrongFileError", file: join(volume, "volume.json"), found: "demo/orders", expected };
    await expect(claimVolume(volume, otherOwner)).rejects.toMatchObject(refused);
    await expect(checkVolume(volume, otherOwner)).rejects.toMatchObject(refused);
  });

  test("is refused when any byte of its owner file is changed", async () => {
    const volume = await freshVolume(parent);
    const file = join(volume, "volume.json");
    const good = readFileSync(file);
    for (let at = 0; at < good.length; at++) {
      const bad = Buffer.from(good);
      bad[at] = (bad[at] ?? 0) ^ 0x01;
      writeFileSync(file, bad);
      const error: unknown = await claimVolume(volume, owner).catch((thrown: unknown) => thrown);
      expect(error, `byte ${at}`).toBeInstanceOf(ArchiveError);
      expect((error as Error).message).toContain(file);
    }
  });

  test("in a newer format is refused by its version number", async () => {
    const volume = await freshVolume(parent);
    writeFileSync(join(volume, "volume.json"), '{"formatVersion": 2}');
    await expect(claimVolume(volume, owner)).rejects.toMatchObject({
      name: "UnknownFormatError",
      version: 2,
    });
  });

  test("with archives but no owner file is refused, because their owner is unknown", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    rmSync(join(volume, "volume.json"));
    await expect(claimVolume(volume, owner)).rejects.toThrow("generation-1-");
    expect(await volumeOwner(volume)).toBeUndefined();
  });

  test("that was never used has no archive to restore", async () => {
    const volume = join(parent, "unused");
    mkdirSync(volume);
    await expect(checkVolume(volume, owner)).rejects.toMatchObject({ file: join(volume, "volume.json") });
    expect(readdirSync(volume)).toEqual([]);
  });

  test("that does not exist is not treated as empty", async () => {
    const volume = join(parent, "not-there");
    await expect(claimVolume(volume, owner)).rejects.toMatchObject({ file: volume, code: "ENOENT" });
  });
});
