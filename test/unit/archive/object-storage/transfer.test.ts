import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { download } from "../../../../src/archive/object-storage/download.ts";
import { listStored } from "../../../../src/archive/object-storage/stored-generations.ts";
import { removeSuperseded, upload } from "../../../../src/archive/object-storage/upload.ts";
import { type FoundGeneration, listGenerations } from "../../../../src/archive/volume/generations.ts";
import { naming } from "../../../naming.ts";
import { freshVolume, owner, save } from "../archives.ts";
import { temporaryDirectory } from "../map-files.ts";
import { type Asked, FakeS3, type Fault, type Operation } from "./fake-s3.ts";
import { signal, storageOf } from "./stores.ts";

const parent = temporaryDirectory();
let fake: FakeS3;
let volume: string;

beforeEach(async () => {
  fake = await FakeS3.start();
  onTestFinished(() => fake[Symbol.asyncDispose]());
  volume = await freshVolume(parent);
});

async function saved(): Promise<FoundGeneration> {
  await save(volume);
  return (await listGenerations(volume))[0]!;
}

/** Each such request fails so often, and then no more. */
function failing(operation: Operation, fault: Fault, times: number) {
  let left = times;
  return (asked: Asked) => (asked.operation === operation && left-- > 0 ? fault : undefined);
}

test("a generation comes back from the bucket as it was, byte by byte", async () => {
  const generation = await saved();
  const storage = await storageOf(fake);
  await upload(storage, owner, generation, signal);
  const [stored] = await listStored(storage, signal);
  expect(stored).toMatchObject({ number: 1, nonce: generation.nonce, content: { kind: "complete" } });
  const other = await freshVolume(parent);
  await download(storage, stored!, other, signal);
  const [fetched] = await listGenerations(other);
  expect(fetched?.content).toEqual(generation.content);
  const contentOf = ({ directory }: FoundGeneration) =>
    readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), "hex")]);
  expect(contentOf(fetched!)).toEqual(contentOf(generation));
});

test("the manifest comes last, when all files are there", async () => {
  await upload(await storageOf(fake), owner, await saved(), signal);
  const puts = fake.asked.filter(({ operation }) => operation === "put").map(({ key }) => key);
  expect(puts.at(0)).toBe("demo/orders/volume.json");
  expect(puts.at(-1)).toMatch(/^demo\/orders\/generation-1-[0-9a-f]{16}\/manifest\.json$/);
  expect(puts).toHaveLength(5);
});

test("what is there already is not sent again", async () => {
  const [storage, generation] = [await storageOf(fake), await saved()];
  await upload(storage, owner, generation, signal);
  const sent = fake.count("put");
  await upload(storage, owner, generation, signal);
  expect(fake.count("put")).toBe(sent);
});

test("another JetCluster's bucket and prefix are refused, and left as they are", async () => {
  const storage = await storageOf(fake);
  await upload(storage, owner, await saved(), signal);
  fake.uploads.set("old", { key: "demo/orders/generation-9-00", begunAt: new Date(0), parts: new Map() });
  const strange = upload(storage, { namespace: "demo", name: "prices" }, await saved(), signal);
  await expect(strange).rejects.toThrow(/^s3:\/\/backups\/demo\/orders\/volume\.json: .*demo\/orders.*demo\/prices/);
  expect(fake.uploads.size).toBe(1);
});

test("a file that changed since it was verified does not arrive", async () => {
  const generation = await saved();
  const [name = ""] = readdirSync(generation.directory).filter((file) => file.endsWith(".entries"));
  const path = join(generation.directory, name);
  const bytes = readFileSync(path);
  bytes[bytes.length >> 1]! ^= 1;
  writeFileSync(path, bytes);
  await expect(upload(await storageOf(fake), owner, generation, signal)).rejects.toThrow(path);
  expect(fake.keys().filter((key) => key.endsWith(name) || key.endsWith("manifest.json"))).toEqual([]);
});

describe("what passes is outlasted", () => {
  const operations = ["list", "put", "get"] as const;
  const faults: readonly Fault[] = [
    { status: 503, code: "SlowDown" },
    { status: 500, code: "InternalError" },
    { status: 400, code: "RequestTimeout" },
    "cut before",
    "cut after",
    "cut in the answer",
  ];
  const cases = operations.flatMap((operation) => faults.map((fault) => ({ operation, fault })));

  test.each(cases)("$operation: $fault", async ({ operation, fault }) => {
    const [storage, generation] = [await storageOf(fake), await saved()];
    fake.fault = failing(operation, fault, 2);
    await upload(storage, owner, generation, signal);
    fake.fault = failing(operation, fault, 2);
    const [stored] = await listStored(storage, signal);
    const other = await freshVolume(parent);
    await download(storage, stored!, other, signal);
    expect((await listGenerations(other))[0]?.content).toEqual(generation.content);
  });
});

describe("what does not pass is told", () => {
  test.each([
    ["SlowDown", 503, /3 times.*later/],
    ["ExpiredToken", 400, /renew/],
    ["AccessDenied", 403, /s3:PutObject/],
    ["PermanentRedirect", 301, /--region/],
  ])("%s", async (code, status, remedy) => {
    const generation = await saved();
    // Some servers repeat what they were sent.
    fake.fault = ({ operation, headers }) =>
      operation === "put" ? { status, code, message: `refused: ${headers.authorization}` } : undefined;
    const failed = upload(await storageOf(fake), owner, generation, signal);
    const place = "s3://backups/demo/orders/volume.json: ";
    await expect(failed).rejects.toThrow(expect.objectContaining({ message: naming(place, code, remedy) }));
    await expect(failed).rejects.not.toThrow(/AKIATEST|a-secret-of-tests/);
  });

  test("no server, no bucket", async () => {
    const generation = await saved();
    const wrong = upload(await storageOf(fake, { name: "backup" }), owner, generation, signal);
    await expect(wrong).rejects.toThrow(/^s3:\/\/backup\/.*NoSuchBucket.*create the bucket/);
    const storage = await storageOf(fake, { attempts: 1 });
    await fake[Symbol.asyncDispose]();
    await expect(upload(storage, owner, generation, signal)).rejects.toThrow(
      /^s3:\/\/backups\/.*ECONNREFUSED.*--endpoint/,
    );
  });

  test("a download that fails leaves nothing on the volume", async () => {
    const storage = await storageOf(fake);
    await upload(storage, owner, await saved(), signal);
    const [stored] = await listStored(storage, signal);
    fake.fault = ({ key }) => (key.endsWith(".entries") ? { status: 403, code: "AccessDenied" } : undefined);
    const other = await freshVolume(parent);
    await expect(download(storage, stored!, other, signal)).rejects.toThrow("AccessDenied");
    expect(readdirSync(other)).toEqual(["volume.json"]);
  });

  test("a file that was lost or damaged in the bucket", async () => {
    const storage = await storageOf(fake);
    await upload(storage, owner, await saved(), signal);
    const [key = ""] = fake.keys().filter((each) => each.endsWith(".entries"));
    const { bytes, changedAt } = fake.objects.get(key)!;
    fake.objects.set(key, { bytes: Buffer.from(bytes).fill(0, 60), changedAt });
    const [damaged] = await listStored(storage, signal);
    const other = await freshVolume(parent);
    await expect(download(storage, damaged!, other, signal)).rejects.toThrow(/damaged/);
    expect(readdirSync(other)).toEqual(["volume.json"]);
    fake.objects.delete(key);
    const [lost] = await listStored(storage, signal);
    expect(lost?.content).toMatchObject({ kind: "unreadable", error: { message: naming(`s3://backups/${key}: `) } });
  });
});

describe("uploads that nobody finishes", () => {
  const dayAgo = () => new Date(Date.now() - 25 * 3_600_000);
  const begin = (key: string, begunAt = new Date()) => fake.uploads.set(key, { key, begunAt, parts: new Map() });

  test("those of this generation are aborted, and old ones, on all pages; none of others", async () => {
    const generation = await saved();
    const own = `demo/orders/generation-1-${generation.nonce}`;
    const strange = "demo/orders/generation-9-00112233445566ff/0000-0.entries";
    for (let index = 0; index < 7; index++) begin(`${own}/000${index}-0.entries`);
    begin(`${strange}0`);
    begin(strange, dayAgo());
    begin("demo/orders-of-others/generation-1-00112233445566ff/0000-0.entries", dayAgo());
    await upload(await storageOf(fake), owner, generation, signal);
    expect([...fake.uploads.keys()].sort()).toEqual([
      "demo/orders-of-others/generation-1-00112233445566ff/0000-0.entries",
      `${strange}0`,
    ]);
  });
});

test("a generation that the bucket has put away hinders no other one, and makes none go", async () => {
  const storage = await storageOf(fake);
  const first = await saved();
  for (const generation of [first, await saved(), await saved()]) await upload(storage, owner, generation, signal);
  const away = `${first.nonce}/manifest.json`;
  fake.fault = ({ operation, key }) =>
    operation === "get" && key.endsWith(away) ? { status: 403, code: "InvalidObjectState" } : undefined;
  const stored = await listStored(storage, signal);
  expect(stored.map(({ content }) => content.kind).sort()).toEqual(["complete", "complete", "unreadable"]);
  const before = fake.keys();
  await expect(removeSuperseded(storage, { keep: 1 }, signal)).rejects.toThrow(/InvalidObjectState.*lifecycle rule/);
  expect(fake.keys()).toEqual(before);
});

test("older generations go for newer ones, on all pages, the newest good one never", async () => {
  const storage = await storageOf(fake);
  for (let number = 1; number <= 3; number++) await upload(storage, owner, await saved(), signal);
  // All were saved at the same, long past moment.
  expect(await removeSuperseded(storage, { keep: 2 }, signal)).toEqual([1]);
  expect(await removeSuperseded(storage, { days: 1 }, signal)).toEqual([2]);
  expect((await listStored(storage, signal)).map(({ number }) => number)).toEqual([3]);
  expect(fake.keys()).toHaveLength(5);
});
