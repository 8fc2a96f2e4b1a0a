/** Follows encrypted copies through the volume, the bucket and the users' commands. */

import { randomBytes } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Task } from "../../../src/api/archive/task.ts";
import { runCommand as inspect } from "../../../src/archive/command/inspect-volume.ts";
import { readKey } from "../../../src/archive/encryption/read-keys.ts";
import { ArchiveError } from "../../../src/archive/format/errors.ts";
import { decodeManifest, encodeManifest, type Manifest } from "../../../src/archive/format/manifest.ts";
import { sealManifest, unsealManifest } from "../../../src/archive/format/seal-manifest.ts";
import { copyFrom } from "../../../src/archive/save/copy-quiesced-cluster.ts";
import { openGeneration, writeVerifiedGeneration } from "../../../src/archive/volume/verified-generations.ts";
import { listVolume } from "../../../src/archive/volume/volume-catalog.ts";
import { naming } from "../../naming.ts";
import { everythingIn, mountKeys, newKey } from "./encryption-fixture.ts";
import { FakeCluster } from "./fake-cluster.ts";
import { sampleManifest } from "./format/manifest-fixture.ts";
import { temporaryDirectory } from "./format/map-file-fixture.ts";
import { attemptSave } from "./job/attempt-task.ts";
import { FakeS3 } from "./object-storage/fake-s3.ts";
import { bucketAt, runCommand, runTask } from "./object-storage/run-command.ts";
import { restoreCluster, sampleEntries, saveRequest, stoppedCluster } from "./save-restore-fixture.ts";
import { freshVolume, owner, writeMaps } from "./volume/volume-fixture.ts";

const parent = temporaryDirectory();
const [first, second] = [newKey(), newKey()];
const keys = mountKeys(parent, { "key-1": first });
const rotated = mountKeys(parent, { "key-1": first, "key-2": second });
const replaced = mountKeys(parent, { "key-1": second });

type Encryption = Task<"save">["encryption"];

async function save(directory: string, encryption: Encryption) {
  const cluster = stoppedCluster();
  cluster.proxies.add("hunter2");
  cluster.put("hunter2", [{ key: sampleEntries(1)[0]!.key, value: Buffer.from("password=hunter2") }]);
  const key = encryption && (await readKey(encryption, encryption.key));
  return writeVerifiedGeneration(
    { directory, owner },
    { key, copy: (generation) => copyFrom(cluster.open(), saveRequest(), generation) },
  );
}

async function savedVolume(encryption: Encryption) {
  const directory = await freshVolume(parent);
  const name = await save(directory, encryption);
  const open = (given: Encryption) => openGeneration({ directory, owner, encryption: given }, name);
  return { directory, name, open };
}

const refusal = (reason: string, ...words: string[]) => ({ reason, message: naming(...words) });

describe("a sealed manifest", () => {
  const key = { name: "key-1", bytes: randomBytes(32) };
  const file = { path: "0000-0.entries", entries: 1, bytes: 2, storedBytes: 3, digest: "0".repeat(64) };
  const fileKey = "ab".repeat(32);
  const collection = (name: string, path: string) => ({
    name,
    entries: 1,
    bytes: 2,
    files: [{ ...file, path, key: fileKey }],
  });
  const withText = (text: string): Manifest =>
    sampleManifest({
      jobs: [{ id: "0000-0000-0000-0001", name: text, statusBefore: "RUNNING", protected: true, quorum: 2 }],
      schemas: [{ typeName: text, fields: [{ name: text, kind: 1 }] }],
      maps: [{ ...collection(text, "0000-0.entries"), kind: "user" }],
      structures: [{ ...collection(text, "0001-0.entries"), kind: "queue" }],
      notArchived: [{ name: text, kind: text, reason: text }],
      runTime: { configs: [{ section: "map", name: text, settings: { password: text }, indexes: [] }], indexes: [] },
    });
  const stored = (outline: Manifest) => decodeManifest("m", encodeManifest(outline));

  test("shows no text of the cluster and no file's key, and opens unchanged", async () => {
    const property = fc.property(fc.string({ unit: "binary" }), (text) => {
      const manifest = withText(`hunter-2${text}`);
      const outline = sealManifest(manifest, key);
      expect(encodeManifest(outline)).not.toMatch(new RegExp(`hunter-2|${fileKey}`));
      expect(unsealManifest("m", stored(outline), key)).toEqual({
        ...manifest,
        formatVersion: 5,
        encryptedWith: "key-1",
      });
    });
    await fc.assert(property, { seed: 1, numRuns: 30 });
  });

  const outline = sealManifest(withText("a"), key);
  test.each<[string, Partial<Manifest>]>([
    ["time", { createdAt: "2030-01-01T00:00:00.000Z" }],
    ["generation", { generation: { ...outline.generation, number: 2 } }],
    ["writer", { cluster: { ...outline.cluster, uid: "other" } }],
    ["list of files", { maps: [] }],
    ["content", { sealed: sealManifest(withText("b"), { ...key, name: "key-2" }).sealed! }],
    ["length", { sealed: { ...outline.sealed!, content: outline.sealed!.content.slice(0, 8) } }],
  ])("is refused with another %s, although its digest was computed anew", (_, change) => {
    expect(() => unsealManifest("m", stored({ ...outline, ...change }), key)).toThrow(ArchiveError);
  });

  test("is not written for plain files, and their generation is removed", async () => {
    const directory = await freshVolume(parent);
    await expect(writeVerifiedGeneration({ directory, owner }, { key, copy: writeMaps })).rejects.toThrow(
      "without encryption",
    );
    expect(await listVolume(directory)).toEqual([]);
  });
});

describe("an encrypted copy", () => {
  test("hides what a plain one shows, and is restored after a rotation or under another name", async () => {
    expect(everythingIn((await savedVolume(undefined)).directory)).toContain("password=hunter2");
    const { directory, open } = await savedVolume(keys);
    expect(everythingIn(directory)).not.toContain("hunter2");
    for (const encryption of [rotated, mountKeys(parent, { "read-me": "no key", old: first, own: second })]) {
      const cluster = new FakeCluster("new");
      await restoreCluster(cluster, await open(encryption));
      expect(cluster.text()["orders"]).toEqual(stoppedCluster().text()["orders"]);
    }
  });

  test.each([
    [undefined, "encryption is not set"],
    [mountKeys(parent, {}), "the Secret orders-keys is missing"],
    [replaced, "the Secret orders-keys has another value"],
    [mountKeys(parent, { "key-2": second }), "only other keys: key-2"],
  ])("is refused without its key, and not as damaged: %#", async (encryption, problem) => {
    const { open } = await savedVolume(keys);
    await expect(open(encryption)).rejects.toMatchObject(refusal("EncryptionKey", "key-1", problem));
  });

  test("is listed and verified without a key, and shown only with it", async () => {
    const { directory, name } = await savedVolume(keys);
    const run = async (...argv: string[]) => {
      let text = "";
      const print = (more: string) => (text += more);
      return { code: await inspect([...argv, directory], { print, printError: print }), text };
    };
    expect(await run("list")).toEqual({ code: 0, text: naming("verified, key key-1") });
    expect(await run("verify")).toEqual({ code: 0, text: naming("good", "without its key") });
    expect(await run("show")).toEqual({ code: 0, text: naming("--keys") });
    const shown = await run("show", "--json", "--keys", keys.directory);
    expect(shown).toEqual({ code: 0, text: naming("hunter2") });
    expect(shown.text).not.toContain(name.manifest.maps[0]!.files[0]!.key);
    expect(await run("verify", "--keys", replaced.directory)).toEqual({ code: 1, text: naming("another value") });
    const file = join((await listVolume(directory))[0]!.directory, "manifest.json");
    writeFileSync(file, encodeManifest({ ...decodeManifest(file, readFileSync(file, "utf8")), jobs: [] }));
    expect(await run("verify", "--keys", keys.directory)).toEqual({ code: 1, text: naming("DAMAGED", "was changed") });
  });
});

describe("a save", () => {
  test.each([
    [{}, "has no key key-1 (it is missing"],
    [{ other: first }, "has no key key-1 (it has other)"],
    [{ "key-1": "a password of 32 characters ...." }, "is not valid: it has 32 characters"],
    [{ "key-1": randomBytes(32).toString("hex") }, "is not valid: it has 64 characters"],
  ])("refuses before it is ready if the key is unusable: %#", async (files: Record<string, string>, problem) => {
    const encryption = { ...mountKeys(parent, files), key: "key-1" };
    const { ready, message } = await attemptSave(await freshVolume(parent), { encryption });
    expect([ready, message]).toEqual([
      false,
      naming("EncryptionKey", "orders-keys", problem, "openssl rand -base64 32"),
    ]);
    for (const value of Object.values(files)) expect(message).not.toContain(value.trim());
  });

  test("refuses a key whose value has changed, unless it has a deadline or the key has a new name", async () => {
    const { directory, name } = await savedVolume(keys);
    const attempt = (fields: Partial<Task<"save">>) => attemptSave(directory, { noted: name.nonce, ...fields });
    expect(await attempt({ encryption: replaced })).toMatchObject({ ready: false, message: naming("has changed") });
    for (const fields of [
      { encryption: keys },
      { encryption: rotated },
      { encryption: replaced, journalsUntil: "2030-01-01T00:00:00Z" },
    ])
      expect(await attempt(fields)).toMatchObject({ ready: true });
  });
});

test("a plain copy opens under encryption only if the ledger or the user vouches for it", async () => {
  const { name, open } = await savedVolume(undefined);
  await expect(open({ ...keys, recorded: ["0".repeat(64)] })).rejects.toMatchObject(
    refusal("NotEncrypted", "allowUnencrypted"),
  );
  for (const vouching of [{ recorded: [name.digest] }, { allowUnencrypted: true }])
    expect((await open({ ...mountKeys(parent, {}), ...vouching })).manifest).toEqual(name.manifest);
});

test("a plain copy cannot claim to be encrypted", async () => {
  const { directory, name } = await savedVolume(undefined);
  const file = join((await listVolume(directory))[0]!.directory, "manifest.json");
  writeFileSync(file, encodeManifest({ ...name.manifest, encryptedWith: "key-1" }));
  expect(await listVolume(directory)).toMatchObject([{ state: "damaged" }]);
});

describe("a bucket", () => {
  async function startBucket() {
    const store = await FakeS3.start();
    onTestFinished(() => store[Symbol.asyncDispose]());
    const bucket = bucketAt(store.endpoint);
    const download = async (encryption: Encryption) => {
      const directory = await freshVolume(parent);
      return { ...(await runTask({ kind: "download", bucket, directory, owner, encryption })), directory };
    };
    return { store, bucket, download };
  }

  test("receives, prunes and lists copies without a key, and a recovery needs one before it downloads", async () => {
    const { store, bucket, download } = await startBucket();
    const { directory } = await savedVolume(keys);
    const upload = () => runTask({ kind: "upload", bucket, directory, keep: 1, onlyEncrypted: true });
    await upload();
    await save(directory, rotated);
    expect(await upload()).toMatchObject({ code: 0, result: { removed: 1 } });
    const { result } = await runTask({ kind: "inventory", place: bucket });
    expect(result.inventory).toMatchObject([
      { number: 2, state: "verified", content: { encryptedWith: "key-2", jobs: 2 } },
    ]);
    for (const encryption of [undefined, keys]) {
      const refused = await download(encryption);
      expect([refused.error, await listVolume(refused.directory)]).toEqual([naming("EncryptionKey", "key-2"), []]);
    }
    expect(await download(rotated)).toMatchObject({ code: 0, result: { encryptedWith: "key-2" } });
    expect(await runCommand(store.endpoint, "download", "--directory", await freshVolume(parent))).toMatchObject({
      code: 0,
    });
  });

  test("reports the retained copies that no key of the Secret opens, and still receives the new one", async () => {
    const { bucket } = await startBucket();
    const { directory } = await savedVolume(keys);
    const upload = async (encryption: Encryption) =>
      (await runTask({ kind: "upload", bucket, directory, encryption })).result;
    await upload(keys);
    await save(directory, rotated);
    const dropped = mountKeys(parent, { "key-2": second });
    const locked = { copies: 1, keys: ["key-1"] };
    expect(await upload(dropped)).toMatchObject({ generation: 2, locked });
    rmSync((await listVolume(directory)).find(({ number }) => number === 1)!.directory, { recursive: true });
    expect(await upload(dropped)).toMatchObject({ locked });
    expect(await upload(mountKeys(parent, { renamed: first, "key-2": second }))).not.toHaveProperty("locked");
  });

  test("receives no plain copy, and one that someone else has put there is not restored unasked", async () => {
    const { store, bucket, download } = await startBucket();
    const { directory, name } = await savedVolume(undefined);
    const upload = { kind: "upload", bucket, directory, onlyEncrypted: true } as const;
    const catchUp = { ...upload, kind: "catch-up", owner, uid: name.manifest.cluster.uid, nonce: name.nonce } as const;
    for (const task of [upload, catchUp])
      expect(await runTask(task)).toMatchObject({ code: 1, error: naming("NotEncrypted") });
    expect([...store.objects.keys()].filter((key) => key.includes("generation-"))).toEqual([]);
    await runTask({ ...upload, onlyEncrypted: false });
    expect(await runTask(upload)).toMatchObject({ code: 0 });
    expect(await download(keys)).toMatchObject({ code: 1, error: naming("NotEncrypted") });
    expect(await download({ ...keys, allowUnencrypted: true })).toMatchObject({ code: 0 });
    const search = { kind: "search", bucket, owner, noted: name.nonce, before: name.manifest.createdAt } as const;
    const find = async (encryption: Encryption) =>
      runTask({ ...search, directory: await freshVolume(parent), encryption });
    expect(await find(keys)).toMatchObject({ code: 1, error: naming("NotEncrypted") });
    expect(await find({ ...keys, recorded: [name.digest] })).toMatchObject({ code: 0 });
  });

  test("is verified and searched with the key, whose absence is not taken for damage", async () => {
    const { bucket } = await startBucket();
    const { directory, name } = await savedVolume(keys);
    await runTask({ kind: "upload", bucket, directory });
    const search = { kind: "search", bucket, owner, noted: name.nonce, before: name.manifest.createdAt } as const;
    // The plugin deletes the volume after this check.
    const verify = (encryption: Encryption) =>
      runTask({ kind: "inventory", place: bucket, verify: name.nonce, encryption });
    expect([(await verify(replaced)).error, (await verify(keys)).code]).toEqual([naming("EncryptionKey"), 0]);
    for (const volume of [directory, await freshVolume(parent)]) {
      const find = (encryption: Encryption) => runTask({ ...search, directory: volume, encryption });
      expect(await find(replaced)).toMatchObject({ code: 1, error: expect.stringMatching(/^EncryptionKey/) });
      expect(await find(keys)).toMatchObject({ code: 0, result: { digest: name.digest } });
    }
  });
});
