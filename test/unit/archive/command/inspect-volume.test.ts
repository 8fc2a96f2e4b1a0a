import { cpSync, mkdirSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, test } from "vitest";
import { type Output, runCommand } from "../../../../src/archive/command/inspect-volume.ts";
import { encodeManifest } from "../../../../src/archive/format/manifest.ts";
import { createGeneration } from "../../../../src/archive/volume/generation-directories.ts";
import { naming } from "../../../naming.ts";
import { sampleManifest } from "../format/manifest-fixture.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";
import { freshVolume, type SavedGeneration, saveGeneration } from "../volume/volume-fixture.ts";

const parent = temporaryDirectory();

async function runArchive(...argv: string[]) {
  const printed: string[] = [];
  const errors: string[] = [];
  const output: Output = { print: (text) => printed.push(text), printError: (text) => errors.push(text) };
  const code = await runCommand(argv, output);
  return { code, printed: printed.join(""), errors: errors.join("") };
}

function damageFirstFile({ directory, manifest }: SavedGeneration): string {
  const path = join(directory, manifest.maps[0]!.files[0]!.path);
  writeFileSync(path, "");
  return path;
}

describe("archive list", () => {
  test("shows the generations, newest first", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    await saveGeneration(volume, { verified: false });
    await createGeneration(volume);
    const { code, printed, errors } = await runArchive("list", volume);
    expect({ code, errors }).toEqual({ code: 0, errors: "" });
    const lines = printed.split("\n");
    expect(lines[0]).toContain("demo/orders");
    expect(lines.slice(2, 6).map((line) => line.split(/ {2,}/).slice(0, 8))).toEqual([
      ["GENERATION", "STATE", "CREATED", "ENGINE", "MEMBERS", "JOBS", "MAPS", "ENTRIES"],
      ["3", "interrupted"],
      ["2", "complete", "2026-11-25T08:00:00.000Z", "5.7.0", "3", "1", "3", "4"],
      ["1", "verified", "2026-11-25T08:00:00.000Z", "5.7.0", "3", "1", "3", "4"],
    ]);
  });

  test("exits with 1 and reports an unreadable manifest, but still lists the other generations", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    const { directory } = await saveGeneration(volume);
    writeFileSync(join(directory, "manifest.json"), '{"formatVersion": 9}');
    const { code, printed } = await runArchive("list", volume);
    expect(code).toBe(1);
    expect(printed).toMatch(/^2 +unreadable$/m);
    expect(printed).toMatch(/^1 +verified/m);
    expect(printed).toEqual(naming(`${join(directory, "manifest.json")}: `, " 9 "));
  });

  test("reports an empty volume", async () => {
    expect(await runArchive("list", await freshVolume(parent))).toEqual({
      code: 0,
      printed: naming(/^.*demo\/orders.*\n$/),
      errors: "",
    });
    // A volume has no owner file before the first save.
    expect(await runArchive("list", mkdtempSync(join(parent, "new-")))).toMatchObject({
      code: 0,
      printed: naming(/^.+\n$/),
    });
  });

  test("prints JSON with --json", async () => {
    const volume = await freshVolume(parent);
    const { nonce } = await saveGeneration(volume);
    const { printed } = await runArchive("list", volume, "--json");
    expect(JSON.parse(printed)).toMatchObject({
      owner: { namespace: "demo", name: "orders" },
      generations: [{ number: 1, nonce, state: "verified", content: { clusterName: "orders", entries: 4, jobs: 1 } }],
    });
  });
});

describe("archive show", () => {
  test("shows the contents of the newest complete generation", async () => {
    const volume = await freshVolume(parent);
    const { nonce, digest } = await saveGeneration(volume);
    await createGeneration(volume);
    const { code, printed } = await runArchive("show", volume);
    expect(code).toBe(0);
    expect(printed).toContain(`1-${nonce}`);
    expect(printed).toContain(`sha256:${digest}`);
    expect(printed).toMatch(/^0000-0000-0000-0001 +count +RUNNING +2\b/m);
    expect(printed).toMatch(/^prices +user +3 +33 B +\d+ B +2$/m);
    expect(printed).toMatch(/^events +queue +only maps are archived$/m);
  });

  test("shows the requested generation as JSON with its digest", async () => {
    const volume = await freshVolume(parent);
    const { manifest, digest } = await saveGeneration(volume);
    await saveGeneration(volume);
    const { code, printed } = await runArchive("show", volume, "--generation", "1", "--json");
    expect(code).toBe(0);
    expect(JSON.parse(printed)).toEqual({ digest, verified: true, manifest });
  });

  test("shows the snapshot time of each job in a live backup", async () => {
    const volume = await freshVolume(parent);
    const generation = join(volume, "generation-1-00112233445566ff");
    mkdirSync(generation);
    const since = "2026-11-25T07:00:00.000Z";
    const snapshotAt = "2026-11-25T07:00:09.000Z";
    const jobs = sampleManifest().jobs.map((job) => ({ ...job, snapshotAt }));
    const manifest = sampleManifest({ formatVersion: 3, live: { since }, jobs });
    writeFileSync(join(generation, "manifest.json"), encodeManifest(manifest));
    const { printed } = await runArchive("show", volume);
    expect(printed).toContain(since);
    expect(printed).toMatch(new RegExp(`^0000-0000-0000-0001 +count +RUNNING .* ${snapshotAt}$`, "m"));
  });

  test("escapes terminal control characters in names", async () => {
    const volume = await freshVolume(parent);
    const generation = join(volume, "generation-1-00112233445566ff");
    mkdirSync(generation);
    const notArchived = [{ name: "\u001b[2Jgone\u0085\u202e", kind: "queue", reason: "only maps are archived" }];
    writeFileSync(join(generation, "manifest.json"), encodeManifest(sampleManifest({ notArchived })));
    const { code, printed } = await runArchive("show", volume);
    expect(code).toBe(0);
    expect(printed).toContain('"\\u001b[2Jgone\\u{85}\\u{202e}"');
  });

  test.each([
    ["9", /^.*: .*\b9\b.* 2, 1\n$/],
    ["2", /generation-2-\w+: /],
  ])("exits with 1 for the missing or incomplete generation %s", async (number, message) => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    await createGeneration(volume);
    const { code, errors } = await runArchive("show", volume, "--generation", number);
    expect(code).toBe(1);
    expect(errors).toMatch(message);
  });

  test("requires the nonce when two generations have the same number", async () => {
    const volume = await freshVolume(parent);
    const { directory, nonce } = await saveGeneration(volume);
    const other = "ffffffffffffffff";
    cpSync(directory, join(volume, `generation-1-${other}`), { recursive: true });
    const { code, errors } = await runArchive("show", volume, "--generation", "1");
    expect(code).toBe(2);
    expect(errors).toEqual(naming(/^--generation 1 matches several /, `1-${other}, 1-${nonce}`));
    expect((await runArchive("show", volume, "--generation", `1-${nonce}`)).code).toBe(0);
  });
});

describe("archive verify", () => {
  test("reads every generation and exits with 0 when all are intact", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    await createGeneration(volume);
    expect(await runArchive("verify", volume)).toEqual({
      code: 0,
      printed: naming(/^\D+2\D*\n\D+1\b.* 3 .* 4 .* 48 B\n$/),
      errors: "",
    });
  });

  test("exits with 1 and reports the damaged file", async () => {
    const volume = await freshVolume(parent);
    const path = damageFirstFile(await saveGeneration(volume));
    await saveGeneration(volume);
    const { code, printed } = await runArchive("verify", volume);
    expect(code).toBe(1);
    expect(printed).toEqual(naming(/^\D+2: /, /^\D+1: DAMAGED\b/m, `\n  ${path}: `));
    expect((await runArchive("verify", volume, "--generation", "2")).code).toBe(0);
  });

  test("reports the result for each file as JSON", async () => {
    const volume = await freshVolume(parent);
    const path = damageFirstFile(await saveGeneration(volume));
    const { code, printed } = await runArchive("verify", volume, "--json");
    expect(code).toBe(1);
    const [generation] = (JSON.parse(printed) as { generations: { verdict: string; files: unknown[] }[] }).generations;
    expect(generation?.verdict).toBe("damaged");
    expect(generation?.files[0]).toMatchObject({ path: basename(path), map: "__jet.records", entries: 1 });
    expect(generation?.files).toHaveLength(3);
  });

  test("exits with 1 when there is no intact generation", async () => {
    const volume = await freshVolume(parent);
    expect(await runArchive("verify", volume)).toEqual({
      code: 1,
      printed: "",
      errors: naming(`${volume}: `),
    });
    await createGeneration(volume);
    expect((await runArchive("verify", volume)).code).toBe(1);
  });

  test("verifies a volume whose directory was moved", async () => {
    const volume = await freshVolume(parent);
    await saveGeneration(volume);
    renameSync(volume, `${volume}-moved`);
    expect((await runArchive("verify", `${volume}-moved`)).code).toBe(0);
    expect((await runArchive("verify", volume)).errors).toEqual(naming(`${volume}: `, "ENOENT"));
  });
});

describe("archive arguments", () => {
  test.each([
    [[], "list, show, verify"],
    [["remove", "/archive"], /"remove"; valid commands: list, show, verify/],
    [["list"], /^list: /],
    [["list", "/a", "/b"], 'unexpected argument "/b"; '],
    [["list", "/a", "--generation", "1"], /^--generation cannot be used with list\b/],
    [["show", "/a", "--generation", "newest"], /^--generation "newest": .*`archive list`/],
    [["show", "/a", "--yaml"], "Unknown option '--yaml'"],
    [["show", "/a", "--generation"], "Option '--generation <value>' argument missing"],
    [["verify", "/a/generation-3-00112233445566ff"], /"\/a\/generation-3-00112233445566ff".* --generation 3\b/],
  ])("rejects %j with exit code 2, the reason and the usage", async (argv, message) => {
    const { code, printed, errors } = await runArchive(...argv);
    expect({ code, printed }).toEqual({ code: 2, printed: "" });
    expect(errors).toEqual(naming(message, "archive <command> <directory>"));
  });

  test("--help prints the usage", async () => {
    const { code, printed } = await runArchive("--help");
    expect(code).toBe(0);
    expect(printed).toMatch(/^ +verify {2,}\S/m);
  });
});
