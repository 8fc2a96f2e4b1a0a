import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { naming } from "../../naming.ts";
import { temporaryDirectory } from "../../unit/archive/map-files.ts";
import type { Attempt } from "../../unit/archive/work/attempt.ts";
import { onFileSystem } from "./file-system.ts";

const parent = temporaryDirectory();
/** The Job neither contacted the cluster nor reported that it is ready. */
const nothingStarted = { ready: false, asked: 0 };

interface Seen {
  readonly save: Attempt;
  readonly restore: Attempt;
}
const freshDirectory = () => mkdtempSync(join(parent, "mounted-"));

describe("on a volume that was good when it was claimed, and", () => {
  test("is read-only since, a save is refused with what helps, and a restore is not", async () => {
    const directory = freshDirectory();
    const { save: saving, restore } = await onFileSystem<Seen>(directory, "workReadOnly", "size=64m");
    expect(saving).toMatchObject(nothingStarted);
    expect(saving.says).toEqual(naming(`${directory}/probe: `, "EROFS"));
    expect(restore).toMatchObject({ ready: true, asked: 0 });
  });

  test.each([
    ["is full", "workFull"],
    ["takes no more files, although it has room", "workWithoutFiles"],
  ])("%s, a save is refused with what helps, and a restore is not", async (_, scenario) => {
    const directory = freshDirectory();
    const { save: saving, restore } = await onFileSystem<Seen>(directory, scenario, "size=64m,nr_inodes=100");
    expect(saving).toMatchObject(nothingStarted);
    const size = "spec.losslessRestart.archive.storage.size";
    expect(saving.says).toEqual(naming(`${directory}/probe: `, "ENOSPC", size));
    expect(restore).toMatchObject({ ready: true, asked: 0 });
  });

  test("has too little room, a save is refused until fewer archives are kept, and never removes the noted one", async () => {
    const directory = freshDirectory();
    const seen = await onFileSystem<Record<string, Attempt & { left: number[] }>>(
      directory,
      "workKeepFewer",
      "size=28m",
    );
    expect(seen["two"]).toMatchObject({ ...nothingStarted, left: [2, 1] });
    expect(seen["two"]?.says).toMatch(/^\S+: \D*\d+ MiB\D+\d+ MiB /);
    expect(seen["noted"]).toMatchObject({ ...nothingStarted, left: [2, 1] });
    expect(seen["one"]).toMatchObject({ ready: true, left: [2] });
  });
});
