import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Output } from "../../../../src/archive/command/command.ts";
import { runStorageCommand } from "../../../../src/archive/object-storage/command.ts";
import { openGeneration } from "../../../../src/archive/volume/generation-lifecycle.ts";
import { listGenerations } from "../../../../src/archive/volume/generations.ts";
import { volumeOwner } from "../../../../src/archive/volume/volume.ts";
import { readArchiveResult } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { naming } from "../../../naming.ts";
import { freshVolume, save } from "../archives.ts";
import { temporaryDirectory } from "../map-files.ts";
import { FakeS3 } from "./fake-s3.ts";
import { signal, variables } from "./stores.ts";

const parent = temporaryDirectory();
const place = "s3://backups/demo/orders";
let fake: FakeS3;
let store: string[];

beforeEach(async () => {
  fake = await FakeS3.start();
  onTestFinished(() => fake[Symbol.asyncDispose]());
  store = ["--endpoint", fake.endpoint, "--path-style"];
});

async function ran(...argv: string[]) {
  const [printed, complained]: [string[], string[]] = [[], []];
  const output: Output = { print: (text) => printed.push(text), complain: (text) => complained.push(text) };
  const lastWords = join(emptyDirectory(), "termination-log");
  writeFileSync(lastWords, "");
  const code = await runStorageCommand(argv, { output, signal, lastWords });
  const words = readFileSync(lastWords, "utf8");
  return { code, printed: printed.join(""), complained: complained.join(""), words };
}

let directories = 0;

function emptyDirectory(): string {
  const directory = join(parent, `empty-${directories++}`);
  mkdirSync(directory);
  return directory;
}

test("upload, list and download tell programs what a restore needs", async () => {
  const volume = await freshVolume(parent);
  await save(volume);
  const { nonce, digest } = await save(volume);
  await save(volume, { verified: false });
  const sent = await ran("upload", place, `--directory=${volume}`, ...store, "--json");
  const name = { generation: 2, nonce, digest };
  expect(sent).toMatchObject({ code: 0, complained: "" });
  const location = `${place}/generation-2-${nonce}`;
  expect(JSON.parse(sent.printed)).toMatchObject({ ...name, jobs: 1, entries: 4, removed: 0, location });
  expect(JSON.parse(sent.words)).toEqual(JSON.parse(sent.printed));
  // As of a save.
  expect(readArchiveResult(sent.words)).toMatchObject(name);

  const listed = await ran("list", place, ...store, "--json");
  expect(JSON.parse(listed.printed)).toMatchObject({
    owner: { namespace: "demo", name: "orders" },
    generations: [{ number: 2, nonce, state: "verified" }],
  });

  const other = emptyDirectory();
  const back = await ran("download", place, "--directory", other, ...store, "--json", "--owner", "recovery/prices");
  expect(JSON.parse(back.printed)).toMatchObject({ ...name, location });
  expect(readArchiveResult(back.words)).toMatchObject(name);
  expect(await volumeOwner(other)).toEqual({ namespace: "recovery", name: "prices" });
  expect(await listGenerations(other)).toMatchObject([{ number: 2, nonce, content: { verified: true, digest } }]);
});

test("what is brought to the directory of backups on a new volume can be restored from there", async () => {
  const volume = await freshVolume(parent);
  await save(volume);
  await ran("upload", place, "--directory", volume, ...store);
  const other = emptyDirectory();
  const owner = { namespace: "recovery", name: "prices" };
  const back = await ran(
    "download",
    place,
    "--directory",
    join(other, "backups"),
    ...store,
    "--owner",
    "recovery/prices",
  );
  const { generation: number, nonce, digest } = JSON.parse(back.words);
  expect(await openGeneration({ directory: other, owner }, { number, nonce, digest })).toMatchObject({ digest });
});

test("people read the same", async () => {
  const volume = await freshVolume(parent);
  await save(volume);
  await ran("upload", place, "--directory", volume, ...store);
  await save(volume);
  const { printed } = await ran("upload", place, "--directory", volume, ...store, "--keep", "1");
  expect(printed).toEqual(naming(/^Generation 2: 4 entries/, place, /: 1$/m));
  expect((await ran("list", place, ...store)).printed).toEqual(naming("demo/orders", /^2 +verified +2026-11-25/m));
  expect((await ran("download", place, "--directory", emptyDirectory(), ...store)).printed).toEqual(
    naming("Generation 2", place),
  );
});

test("an upload is good although nothing old can be removed", async () => {
  const volume = await freshVolume(parent);
  await save(volume);
  await ran("upload", place, "--directory", volume, ...store);
  await save(volume);
  fake.fault = ({ operation }) => (operation === "delete" ? { status: 403, code: "AccessDenied" } : undefined);
  const { code, printed } = await ran("upload", place, "--directory", volume, ...store, "--keep", "1", "--json");
  expect({ code, ...JSON.parse(printed) }).toMatchObject({
    code: 0,
    generation: 2,
    notRemoved: naming("s3:DeleteObject"),
  });
});

test("one archive by its name, as its location ends with it, or by its number", async () => {
  const volume = await freshVolume(parent);
  const { nonce } = await save(volume);
  await save(volume);
  for (const name of [`generation-1-${nonce}`, `1-${nonce}`, "1"]) {
    const sent = await ran("upload", place, "--directory", volume, ...store, "--name", name, "--json");
    expect(JSON.parse(sent.words)).toMatchObject({ generation: 1, nonce });
  }
  await ran("upload", place, "--directory", volume, ...store);
  const back = await ran(
    "download",
    place,
    "--directory",
    emptyDirectory(),
    ...store,
    "--name",
    `generation-1-${nonce}`,
  );
  expect(JSON.parse(back.words)).toMatchObject({ generation: 1, nonce });
});

test("credentials come from a mounted Secret", async () => {
  const secret = emptyDirectory();
  writeFileSync(join(secret, "AWS_ACCESS_KEY_ID"), "AKIAMOUNTED\n");
  writeFileSync(join(secret, "AWS_SECRET_ACCESS_KEY"), "mounted\n");
  writeFileSync(join(secret, "AWS_SESSION_TOKEN"), "a-token\n");
  await ran("list", place, ...store, "--credentials", secret);
  expect(fake.asked[0]?.headers).toMatchObject({
    authorization: naming("Credential=AKIAMOUNTED/"),
    "x-amz-security-token": "a-token",
  });
  const { code, complained } = await ran("list", place, ...store, "--credentials", emptyDirectory());
  expect({ code, complained }).toEqual({ code: 1, complained: naming("AWS_ACCESS_KEY_ID: ") });
});

test("the image's program has these commands, too", async () => {
  const program = join(import.meta.dirname, "../../../../src/archive.ts");
  const run = promisify(execFile)(process.execPath, [program, "list", place, ...store], { env: variables });
  expect((await run).stdout).toEqual(naming(/^.+\n$/));
  expect(fake.count("list")).toBeGreaterThan(0);
});

describe("ends with 1", () => {
  test("and last words, whatever went wrong", async () => {
    const lastWords = join(emptyDirectory(), "termination-log");
    const print = () => {
      throw new Error("nobody reads this");
    };
    const output = { print, complain: () => {} };
    expect(await runStorageCommand(["list", place, ...store], { output, signal, lastWords })).toBe(1);
    expect(readFileSync(lastWords, "utf8")).toBe("nobody reads this");
  });

  test("where there is nothing to bring", async () => {
    const nothing = await ran("upload", place, "--directory", await freshVolume(parent), ...store);
    const told = naming(/no generation/);
    expect(nothing).toEqual({ code: 1, printed: "", complained: told, words: told });
    expect(await ran("download", place, "--directory", emptyDirectory(), ...store)).toMatchObject({
      code: 1,
      complained: naming(place),
    });
    expect(await ran("upload", place, "--directory", emptyDirectory(), ...store)).toMatchObject({ code: 1 });
  });

  test("for a generation that was not read back", async () => {
    const volume = await freshVolume(parent);
    const { directory } = await save(volume, { verified: false });
    const refused = await ran("upload", place, "--directory", volume, ...store);
    expect(refused).toMatchObject({ code: 1, complained: naming(`${directory}: `) });
    expect(fake.count("put")).toBe(0);
  });

  test("for a volume of another JetCluster", async () => {
    const volume = await freshVolume(parent);
    await save(volume);
    await ran("upload", place, "--directory", volume, ...store);
    const refused = await ran("download", place, "--directory", volume, ...store, "--owner", "demo/prices");
    expect(refused).toMatchObject({ code: 1, complained: naming("demo/orders", "demo/prices") });
  });
});

test.each([
  [["upload"], "s3://bucket/prefix"],
  [["upload", "--directory=/archive"], "s3://bucket/prefix"],
  [["upload", place], "--directory"],
  [["download", place, "/archive", "--directory=/archive"], "/archive"],
  [["list", place, "/archive"], "/archive"],
  [["verify", place], "verify"],
  [["list", "s3://backups/../other"], "s3://backups/../other"],
  [["list", place, "--keep", "2"], "--keep"],
  [["upload", place, "--directory=/archive", "--keep", "0"], '--keep "0"'],
  [["upload", place, "--directory=/archive", "--keep-days", "7d"], '--keep-days "7d"'],
  [["upload", place, "--directory=/archive", "--bytes-per-second", "10"], '--bytes-per-second "10"'],
  [["download", place, "--directory=/archive", "--name", "new"], '--name "new"'],
  [["download", place, "--directory=/archive", "--owner", "orders"], '--owner "orders"'],
  [["list", place, "--endpoint", "store:9000"], "--endpoint"],
])("%j ends with 2 and names what is wrong", async (argv, named) => {
  const { code, complained, words } = await ran(...argv);
  const problem = naming(named);
  expect({ code, problem: complained.split("\n")[0], words }).toEqual({ code: 2, problem, words: problem });
});
