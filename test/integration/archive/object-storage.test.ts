import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CreateBucketCommand, CreateMultipartUploadCommand, type S3Client } from "@aws-sdk/client-s3";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Output } from "../../../src/archive/command/command.ts";
import { listGenerations } from "../../../src/archive/generations.ts";
import { Bucket } from "../../../src/archive/object-storage/bucket.ts";
import { openClient } from "../../../src/archive/object-storage/client.ts";
import { runStorageCommand } from "../../../src/archive/object-storage/command.ts";
import { claimVolume } from "../../../src/archive/volume.ts";
import { canInstallPackages } from "../../cluster/packages.ts";
import { until } from "../../cluster/run.ts";
import { naming } from "../../naming.ts";
import { saveRandom } from "../../unit/archive/object-storage/random-archive.ts";
import { createStoreIdentity, startTlsFront } from "../../unit/archive/object-storage/transport.ts";
import { startCluster } from "../engine/members.ts";
import { counted, countedFurther, jobsOf } from "./jobs.ts";
import { type ObjectStore, startObjectStore, storeCredentials } from "./object-store.ts";
import { beginWork, nonce } from "./program.ts";
import { sampleClasses } from "./sample-classes.ts";

const signal = new AbortController().signal;
const place = "s3://backups/demo/orders";
const directory = mkdtempSync(join(tmpdir(), "jet-storage-"));
let store: ObjectStore;
let client: S3Client;

const variables = {
  AWS_ACCESS_KEY_ID: storeCredentials.accessKeyId,
  AWS_SECRET_ACCESS_KEY: storeCredentials.secretAccessKey,
  AWS_EC2_METADATA_DISABLED: "true",
};

async function ran(command: string, ...argv: string[]) {
  const [printed, complained]: [string[], string[]] = [[], []];
  const output: Output = { print: (text) => printed.push(text), complain: (text) => complained.push(text) };
  const access = ["--endpoint", store.endpoint, "--path-style", "--json"];
  const code = await runStorageCommand([command, ...access, ...argv], { output, signal, lastWords: undefined });
  return {
    code,
    complained: complained.join(""),
    result: printed.length > 0 ? JSON.parse(printed.join("")) : undefined,
  };
}

let volumes = 0;

async function freshVolume(): Promise<string> {
  const volume = join(directory, `volume-${volumes++}`);
  mkdirSync(volume);
  await claimVolume(volume, { namespace: "demo", name: "orders" });
  return volume;
}

async function allOf<T>(found: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const each of found) all.push(each);
  return all;
}

/** Digests: to compare megabytes takes the test's library a quarter of a minute. */
const contentOf = (from: string) =>
  readdirSync(from).map((name) => [
    name,
    createHash("sha256")
      .update(readFileSync(join(from, name)))
      .digest("hex"),
  ]);

describe.skipIf(!(await canInstallPackages()))("archives in a real S3 server", () => {
  beforeAll(async () => {
    Object.assign(process.env, variables);
    store = await startObjectStore();
    client = await openClient({ endpoint: store.endpoint, pathStyle: true });
    await client.send(new CreateBucketCommand({ Bucket: "backups" }));
  });

  afterAll(async () => {
    client?.destroy();
    await store?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  test("come back as they were, in parts, and older ones go", async () => {
    const volume = await freshVolume();
    await saveRandom(volume, 1);
    expect(await ran("upload", place, `--directory=${volume}`)).toMatchObject({
      code: 0,
      complained: "",
      result: { generation: 1 },
    });
    const { nonce, directory: saved } = await saveRandom(volume, 30);
    const sent = await ran("upload", place, `--directory=${volume}`, "--keep", "1");
    expect(sent.result).toMatchObject({ generation: 2, nonce, removed: 1 });
    expect(sent.result.notRemoved).toBeUndefined();
    expect((await ran("list", place)).result.generations).toMatchObject([{ number: 2, nonce, state: "verified" }]);
    const other = await freshVolume();
    expect(await ran("download", place, `--directory=${other}`)).toMatchObject({
      code: 0,
      result: { generation: 2, nonce },
    });
    const [fetched] = await listGenerations(other);
    expect(contentOf(fetched!.directory)).toEqual(contentOf(saved));
  });

  test.each([3, 20])("are uploaded and downloaded over HTTPS with a private CA at %i MB", async (megabytes) => {
    const { identity, caFile } = await createStoreIdentity(directory);
    await using front = await startTlsFront(identity, store.endpoint);
    const access = [`s3://backups/tls/${megabytes}`, "--endpoint", front.url, "--ca", caFile];
    const volume = await freshVolume();
    const { nonce } = await saveRandom(volume, megabytes);
    expect(await ran("upload", ...access, `--directory=${volume}`)).toMatchObject({ code: 0, complained: "" });
    const back = await ran("download", ...access, `--directory=${await freshVolume()}`);
    expect(back).toMatchObject({ code: 0, result: { nonce } });
  });

  test("count as absent only in an existing bucket that the credentials can list", async () => {
    const download = async (location: string) =>
      ran("download", location, `--directory=${await freshVolume()}`, "--allow-empty");
    expect(await download("s3://backups/demo/new")).toMatchObject({ code: 0, result: { noBackup: true } });
    expect(await download("s3://missing/demo/new")).toMatchObject({ code: 1, complained: naming("NoSuchBucket") });
    process.env["AWS_SECRET_ACCESS_KEY"] = "another";
    const refused = await download("s3://backups/demo/new");
    Object.assign(process.env, variables);
    expect(refused).toMatchObject({ code: 1, result: undefined });
  });

  test("leave no unfinished upload behind", async () => {
    const volume = await freshVolume();
    const { nonce } = await saveRandom(volume, 1);
    const bucket = new Bucket("backups", client);
    const unfinished = () => allOf(bucket.unfinishedUploads("demo/unfinished/", signal));
    const Key = `demo/unfinished/generation-1-${nonce}/0000-0.entries`;
    await client.send(new CreateMultipartUploadCommand({ Bucket: "backups", Key }));
    expect(await unfinished()).toMatchObject([{ key: Key }]);
    const slowly = "--bytes-per-second=1000000";
    const { result } = await ran("upload", "s3://backups/demo/unfinished", `--directory=${volume}`, slowly);
    expect(result.notRemoved).toBeUndefined();
    expect(result.millis).toBeGreaterThan(1_000);
    expect(await unfinished()).toEqual([]);
  });

  test("are listed beyond the first page", async () => {
    const bucket = new Bucket("backups", client);
    const keys = Array.from({ length: 1_100 }, (_, index) => `pages/${String(index).padStart(4, "0")}`);
    for (let at = 0; at < keys.length; at += 50) {
      await Promise.all(keys.slice(at, at + 50).map((key) => bucket.put(key, "x", signal)));
    }
    expect((await allOf(bucket.objects("pages/", signal))).map(({ key }) => key)).toEqual(keys);
  });

  test("outlast a server that is killed and comes back", async () => {
    const volume = await freshVolume();
    const { nonce } = await saveRandom(volume, 60);
    const sending = ran("upload", "s3://backups/demo/killed", `--directory=${volume}`);
    const bucket = new Bucket("backups", client);
    const begun = async () => (await allOf(bucket.unfinishedUploads("demo/killed/", signal)))[0];
    await until("the upload to begin", begun, { timeoutMillis: 60_000, everyMillis: 1 });
    await store.gateway.stop("SIGKILL");
    await store.started();
    expect(await sending).toMatchObject({ code: 0, complained: "", result: { nonce } });
    const back = await ran("download", "s3://backups/demo/killed", `--directory=${await freshVolume()}`);
    expect(back).toMatchObject({ code: 0, result: { nonce } });
  });

  test("of a running cluster fill one of another name, size and namespace", async () => {
    const { jar, classPath } = await sampleClasses("5.7.0");
    const source = { volume: mkdtempSync(join(directory, "source-")), lastWords: join(directory, "last-words") };
    const options = { version: "5.7.0", partitions: 31 };
    const before = await (async () => {
      await using orders = await startCluster({ ...options, size: 1, classPath });
      const [member] = orders.members;
      await member!.command(
        `sample ${jar} true name=counts map=totals protected=false rate=200 keys=10 snapshotMillis=500`,
      );
      await member!.command("fill orders 5000 100");
      await countedFurther(orders, "totals", new Map([["0", { number: -1, right: true, origin: "" }]]));
      const { ended } = await beginWork("backup", orders, source, ["--uid=u", "--size=1", "--keep=2"]);
      expect(await ended, readFileSync(source.lastWords, "utf8")).toBe(0);
      return await counted(orders, "totals");
    })();
    const elsewhere = "s3://backups/shop/orders";
    const sent = await ran("upload", elsewhere, `--directory=${source.volume}/backups`, "--keep=7");
    expect(sent).toMatchObject({ code: 0, result: { generation: 1, nonce, jobs: 1 } });
    const target = { ...source, volume: mkdtempSync(join(directory, "target-")) };
    const back = await ran("download", elsewhere, `--directory=${target.volume}`, "--owner=recovery/prices");
    const { generation, digest } = back.result;
    await using prices = await startCluster({ ...options, name: "prices", size: 2 });
    const jobs = jobsOf(prices);
    await jobs.safe(2);
    const whose = ["--namespace=recovery", "--name=prices"];
    const archive = [`--generation=${generation}`, `--digest=${digest}`];
    const { ended } = await beginWork("restore", prices, target, [...whose, ...archive]);
    expect(await ended, readFileSync(target.lastWords, "utf8")).toBe(0);
    expect(await prices.members[0]!.command("right orders 100")).toBe("5000");
    await jobs.resume("counts");
    for (const [key, now] of await countedFurther(prices, "totals", before)) {
      expect({ key, ...now }).toMatchObject({ key, right: true, origin: before.get(key)!.origin });
    }
  });

  test("need the right credentials and an existing bucket", async () => {
    expect(await ran("list", "s3://backup/demo")).toMatchObject({ code: 1, complained: naming("s3://backup/demo") });
    process.env["AWS_SECRET_ACCESS_KEY"] = "another";
    const refused = await ran("list", place);
    Object.assign(process.env, variables);
    expect(refused).toMatchObject({ code: 1, complained: naming(place, "correct the credentials") });
  });
});
