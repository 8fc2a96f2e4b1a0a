import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  createGeneration,
  findGeneration,
  type Generation,
  listGenerations,
  markVerified,
  prune,
  removeInterrupted,
  removeUnverified,
} from "../../../../src/archive/volume/generation-directories.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";
import { freshVolume, type SavedGeneration, saveGeneration } from "./volume-fixture.ts";

const parent = temporaryDirectory();

async function states(volume: string): Promise<string[]> {
  return (await listGenerations(volume)).map(({ number, content }) => {
    const verified = content.kind === "complete" && content.verified ? " verified" : "";
    return `${number} ${content.kind}${verified}`;
  });
}

describe("generations of a volume", () => {
  test("are numbered in ascending order and listed newest first with their state", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    await saveGeneration(volume, { verified: false });
    await createGeneration(volume);
    const damaged = await saveGeneration(volume);
    writeFileSync(join(damaged.directory, "manifest.json"), "{}");
    expect(await states(volume)).toEqual(["4 unreadable", "3 interrupted", "2 complete", "1 complete verified"]);
  });

  test("exclude files, symbolic links and directories with other names", async () => {
    const volume = await freshVolume(parent);
    const saved = await saveGeneration(volume);
    mkdirSync(join(volume, "lost+found"));
    mkdirSync(join(volume, "generation-7"));
    writeFileSync(join(volume, "generation-8-0000000000000000"), "");
    symlinkSync(saved.directory, join(volume, "generation-9-0000000000000000"));
    expect(await states(volume)).toEqual(["1 complete verified"]);
  });

  test("are unreadable if the directory name does not match the manifest", async () => {
    const volume = await freshVolume(parent);
    const { directory, nonce } = await saveGeneration(volume);
    renameSync(directory, join(volume, `generation-2-${nonce}`));
    expect(await states(volume)).toEqual(["2 unreadable"]);
  });

  test("count as verified only if the marker matches the manifest's digest", async () => {
    const volume = await freshVolume(parent);
    const saved = await saveGeneration(volume, { verified: false });
    await markVerified(saved, "0".repeat(64));
    expect(await states(volume)).toEqual(["1 complete"]);
    await markVerified(saved, saved.digest);
    expect(await states(volume)).toEqual(["1 complete verified"]);
  });

  test("are found only if number, nonce and digest all match", async () => {
    const volume = await freshVolume(parent);
    const { number, nonce, digest, manifest } = await saveGeneration(volume);
    expect((await findGeneration(volume, { number, nonce, digest })).manifest).toEqual(manifest);
    const other = "f".repeat(64);
    await expect(findGeneration(volume, { number, nonce, digest: other })).rejects.toMatchObject({
      name: "WrongFileError",
      found: digest,
      expected: other,
    });
    await expect(findGeneration(volume, { number: 2, nonce, digest })).rejects.toThrow("ENOENT");
  });

  test("cannot be listed in an unreadable directory, which the error names", async () => {
    const missing = join(parent, "missing");
    await expect(listGenerations(missing)).rejects.toMatchObject({ file: missing, code: "ENOENT" });
  });
});

describe("prune", () => {
  test("keeps the newest verified generations and removes those that they supersede", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    await saveGeneration(volume);
    await createGeneration(volume);
    await saveGeneration(volume, { verified: false });
    await saveGeneration(volume);
    const removed = await prune(volume, 2);
    expect(removed.map(({ number }) => number)).toEqual([4, 3, 1]);
    expect(await states(volume)).toEqual(["5 complete verified", "2 complete verified"]);
  });

  test("keeps the generation that the ledger names, however many newer ones exist", async () => {
    const volume = await freshVolume(parent);
    const recorded = await saveGeneration(volume);
    for (let count = 0; count < 3; count += 1) await saveGeneration(volume);
    await prune(volume, 2, [recorded.nonce]);
    expect(await states(volume)).toEqual(["4 complete verified", "3 complete verified", "1 complete verified"]);
  });

  test("removes nothing in favor of an unverified generation", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    await saveGeneration(volume, { verified: false });
    expect(await prune(volume, 1)).toEqual([]);
    expect(await states(volume)).toEqual(["2 complete", "1 complete verified"]);
  });

  test("removes nothing if no generation is verified", async () => {
    const volume = await freshVolume(parent);
    await createGeneration(volume);
    await saveGeneration(volume, { verified: false });
    expect(await prune(volume, 1)).toEqual([]);
  });

  test("keeps generations that are newer than the newest verified one", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    await createGeneration(volume);
    expect(await prune(volume, 1)).toEqual([]);
    expect(await states(volume)).toEqual(["2 interrupted", "1 complete verified"]);
  });

  test("rejects a keep count of zero", async () => {
    await expect(prune(await freshVolume(parent), 0)).rejects.toThrow(/^keep 0: .*\b1\b/);
  });

  test("leaves the newest verified generations intact for any history", async () => {
    const kinds = fc.constantFrom("verified", "complete", "interrupted", "damaged");
    await fc.assert(
      fc.asyncProperty(fc.array(kinds, { maxLength: 6 }), fc.integer({ min: 1, max: 3 }), async (history, keep) => {
        const volume = await freshVolume(parent);
        const made: { kind: string; saved: Generation | SavedGeneration }[] = [];
        for (const kind of history) made.push({ kind, saved: await createGenerationOfKind(volume, kind) });
        await prune(volume, keep);
        const verified = made.filter(({ kind }) => kind === "verified");
        const remaining = (await listGenerations(volume)).filter(
          ({ content }) => content.kind === "complete" && content.verified,
        );
        expect(remaining.map(({ number }) => number)).toEqual(
          verified
            .slice(-keep)
            .reverse()
            .map(({ saved }) => saved.number),
        );
        for (const { directory } of remaining) expect(readdirSync(directory)).toHaveLength(5);
        rmSync(volume, { recursive: true });
      }),
      { numRuns: 15 },
    );
  });
});

async function createGenerationOfKind(volume: string, kind: string): Promise<Generation> {
  if (kind === "interrupted") return createGeneration(volume);
  const saved = await saveGeneration(volume, { verified: kind !== "complete" });
  if (kind === "damaged") writeFileSync(join(saved.directory, "manifest.json"), "x");
  return saved;
}

test("removeInterrupted removes only the leftovers of interrupted saves", async () => {
  const volume = await freshVolume(parent);
  const first = await createGeneration(volume);
  writeFileSync(join(first.directory, "0000-0.entries"), "half");
  await saveGeneration(volume, { verified: false });
  const third = await createGeneration(volume);
  expect((await removeInterrupted(volume)).map(({ number }) => number)).toEqual([3, 1]);
  expect(existsSync(first.directory) || existsSync(third.directory)).toBe(false);
  expect(await states(volume)).toEqual(["2 complete"]);
});

test("removeUnverified removes unverified generations except the one that the ledger names", async () => {
  const volume = await freshVolume(parent);
  await saveGeneration(volume);
  const recorded = await saveGeneration(volume, { verified: false });
  await saveGeneration(volume, { verified: false });
  expect((await removeUnverified(volume, recorded.nonce)).map(({ number }) => number)).toEqual([3]);
  expect(await states(volume)).toEqual(["2 complete", "1 complete verified"]);
});
