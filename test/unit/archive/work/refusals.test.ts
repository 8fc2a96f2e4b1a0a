import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { claimVolume } from "../../../../src/archive/volume/volume.ts";
import { freshVolume, type Saved, save } from "../archives.ts";
import { temporaryDirectory } from "../map-files.ts";
import { attemptRestore, attemptSave } from "./attempt.ts";

const parent = temporaryDirectory();
/** Nothing of any cluster was touched, nor anybody told that it may be. */
const nothingStarted = { ready: false, asked: 0 };

/** A volume with two archives, and the file of each kind in the newer one, with one of the same kind that belongs elsewhere. */
async function archived() {
  const volume = await freshVolume(parent);
  const [older, newest] = [await save(volume), await save(volume)];
  const elsewhere = mkdtempSync(join(parent, "elsewhere-"));
  await claimVolume(elsewhere, { namespace: "demo", name: "other" });
  const entriesOf = ({ directory, manifest }: Saved) => join(directory, manifest.maps[0]!.files[0]!.path);
  const files: Record<Kind, readonly [path: string, other: string]> = {
    "volume.json": [join(volume, "volume.json"), join(elsewhere, "volume.json")],
    "manifest.json": [join(newest.directory, "manifest.json"), join(older.directory, "manifest.json")],
    ".entries": [entriesOf(newest), entriesOf(older)],
  };
  return { volume, newest, files };
}

type Kind = "volume.json" | "manifest.json" | ".entries";
const kinds: readonly Kind[] = ["volume.json", "manifest.json", ".entries"];

const damages: Record<string, (path: string, other: string) => void> = {
  "with a flipped byte": (path) => {
    const bytes = readFileSync(path);
    flip(bytes, Math.floor(bytes.length / 2));
    writeFileSync(path, bytes);
  },
  "cut off": (path) => truncateSync(path, Math.floor(readFileSync(path).length / 2)),
  "that is missing": (path) => rmSync(path),
  "of another cluster or generation": (path, other) => copyFileSync(other, path),
  "of another format version": (path) => {
    const bytes = readFileSync(path);
    if (path.endsWith(".entries")) bytes.writeUInt32LE(9, 8);
    writeFileSync(path, path.endsWith(".entries") ? bytes : String(bytes).replace('Version": 1', 'Version": 9'));
  },
};

function flip(bytes: Buffer, at: number): void {
  bytes[at] = (bytes[at] ?? 0) ^ 0x01;
}

const cases = kinds.flatMap((kind) => Object.entries(damages).map(([name, damage]) => ({ kind, name, damage })));

describe("a restore", () => {
  test("reads the whole archive before it asks a member anything", async () => {
    const { volume, newest } = await archived();
    expect(await attemptRestore(volume, newest)).toMatchObject({ ready: true, asked: 0 });
  });

  test.each(cases)("refuses a $kind $name, and names it", async ({ kind, damage }) => {
    const { volume, newest, files } = await archived();
    damage(...files[kind]);
    const { says, ...seen } = await attemptRestore(volume, newest);
    expect(seen).toEqual(nothingStarted);
    expect(says).toContain(files[kind][0]);
  });

  test.each(cases)("finds a $kind $name also where it is only to be checked", async ({ kind, damage }) => {
    const { volume, newest, files } = await archived();
    expect(await attemptRestore(volume, newest, { does: "check" })).toEqual({ ...nothingStarted, says: "done" });
    damage(...files[kind]);
    const { says, ...seen } = await attemptRestore(volume, newest, { does: "check" });
    expect(seen).toEqual(nothingStarted);
    expect(says).toContain(files[kind][0]);
  });

  test("refuses an archive of which any byte is flipped, and names the file", async () => {
    const { volume, newest } = await archived();
    // The mark is for saves: a restore reads everything again.
    const paths = readdirSync(newest.directory).filter((name) => name !== "verified");
    for (const path of [join(volume, "volume.json"), ...paths.map((name) => join(newest.directory, name))]) {
      const good = readFileSync(path);
      // That each single one is found is shown where the file is read; here, that nothing is begun then.
      for (let at = 0; at < good.length; at += 7) {
        const bad = Buffer.from(good);
        flip(bad, at);
        writeFileSync(path, bad);
        const { says, ...seen } = await attemptRestore(volume, newest);
        expect(seen, `${path}, byte ${at}`).toEqual(nothingStarted);
        expect(says, `byte ${at}`).toContain(path);
      }
      writeFileSync(path, good);
    }
    expect(await attemptRestore(volume, newest)).toMatchObject({ ready: true });
  });
});

describe("a save", () => {
  test("is ready once it has reached the members of a cluster whose volume is good", async () => {
    const { volume } = await archived();
    const { ready, asked } = await attemptSave(volume);
    expect({ ready, reached: asked > 0 }).toEqual({ ready: true, reached: true });
  });

  test.each(cases.filter(({ kind }) => kind === "volume.json"))(
    "refuses a $kind $name, and names it",
    async (about) => {
      const { volume, files } = await archived();
      about.damage(...files["volume.json"]);
      const { says, ...seen } = await attemptSave(volume);
      expect(seen).toEqual(nothingStarted);
      expect(says).toContain(files["volume.json"][0]);
    },
  );

  test.each(cases.filter(({ kind }) => kind !== "volume.json"))(
    "is begun beside an archive with a $kind $name: it makes a good one",
    async ({ kind, damage }) => {
      const { volume, files } = await archived();
      damage(...files[kind]);
      expect(await attemptSave(volume)).toMatchObject({ ready: true });
    },
  );
});
