/** Takes encrypted copies of a real member through a real S3 server and Azurite into another member. */

import { join } from "node:path";
import { CreateBucketCommand, GetObjectCommand, ListObjectsV2Command } from "@aws-sdk/client-s3";
import { expect, test } from "vitest";
import { type TaskInput, taskArguments } from "../../../src/api/archive/task.ts";
import { openClient } from "../../../src/archive/object-storage/s3/create-s3-client.ts";
import { runProgram } from "../../../src/archive/program.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { copyIn } from "../../archive-tasks.ts";
import { naming } from "../../naming.ts";
import { everythingIn, mountKeys, newKey } from "../../unit/archive/encryption-fixture.ts";
import { bucketAt } from "../../unit/archive/object-storage/run-command.ts";
import { startCluster, type TestCluster } from "../engine/members.ts";
import { freePort } from "../free-port.ts";
import { archiveVolumes, memberAddresses } from "./archives.ts";
import { azureAccount, startAzurite } from "./azurite.ts";
import { createJobControl, readSampleCounts, waitForHigherCounts } from "./jobs.ts";
import { startObjectStore, storeCredentials } from "./object-store.ts";
import { nonce, readReport, startArchiveProgram, type TaskFields } from "./program.ts";
import { sampleClasses } from "./sample-classes.ts";

const password = "hunter-2";
const owner = { namespace: "shop", name: "orders" };

test("an encrypted backup shows no password, and only its key restores it, whole or in part", async () => {
  process.env["AWS_ACCESS_KEY_ID"] = storeCredentials.accessKeyId;
  process.env["AWS_SECRET_ACCESS_KEY"] = storeCredentials.secretAccessKey;
  using volumes = archiveVolumes();
  const [volume, plainVolume, newVolume, scratch] = [volumes.next(), volumes.next(), volumes.next(), volumes.next()];
  const terminationMessagePath = join(scratch, "result");
  const first = newKey();
  const encryption = mountKeys(scratch, { "key-1": first });
  const rotated = mountKeys(scratch, { "key-1": first, "key-2": newKey() });
  const wrong = mountKeys(scratch, { "key-1": newKey() });

  let printed = "";
  const print = (text: string) => (printed += text);
  async function run(task: TaskInput) {
    const options = { signal: AbortSignal.timeout(120_000), addresses: podOrLoopbackAddresses() };
    await runProgram(taskArguments(task), { ...options, output: { print, printError: print }, terminationMessagePath });
    return readReport(terminationMessagePath);
  }
  async function runOn<Kind extends "backup" | "restore">(
    kind: Kind,
    on: TestCluster,
    at: string,
    fields: TaskFields<Kind>,
  ) {
    const { ended, output } = await startArchiveProgram(kind, on, { volume: at, terminationMessagePath }, fields);
    await ended;
    output.forEach(print);
    return readReport(terminationMessagePath);
  }

  const { jar, classPath } = await sampleClasses("5.7.0");
  const settings = { version: "5.7.0", size: 1, partitions: 13, classPath } as const;
  await using store = await startObjectStore();
  await using source = await startCluster(settings);
  const member = source.members[0]!;
  // The job's pipeline has the name of its map, as it would have the password of its sink.
  await member.command(
    `sample ${jar} true name=counts map=${password} protected=false rate=50 keys=10 snapshotMillis=500`,
  );
  for (const line of ["fill large 2000 10000", `put sessions ${password} 3600 0`, "large queue pending 1"])
    await member.command(line);
  await waitForHigherCounts(source, password, new Map([["0", { number: 50, right: true, origin: "" }]]));

  await runOn("backup", source, plainVolume, { keep: 1 });
  expect(everythingIn(plainVolume).includes(password)).toBe(true);
  printed = "";
  const saved = copyIn(await runOn("backup", source, volume, { keep: 1, encryption }));
  expect(saved, printed).toMatchObject({ encryptedWith: "key-1", names: ["counts"] });
  expect(everythingIn(volume).includes(password)).toBe(false);

  const client = await openClient({ endpoint: store.endpoint, pathStyle: true });
  const Bucket = "backups";
  await client.send(new CreateBucketCommand({ Bucket }));
  const bucket = bucketAt(store.endpoint);
  expect(await run({ kind: "upload", bucket, directory: join(volume, "backups"), onlyEncrypted: true })).toContain(
    "s3://",
  );
  const { Contents = [] } = await client.send(new ListObjectsV2Command({ Bucket }));
  expect(Contents.length).toBeGreaterThan(5);
  for (const { Key } of Contents) {
    const text = await (await client.send(new GetObjectCommand({ Bucket, Key }))).Body!.transformToString("latin1");
    expect(`${Key}${text}`.includes(password), Key).toBe(false);
  }
  client.destroy();

  const copy = { generation: 1, nonce, digest: saved!.digest };
  const connection = { clusterName: source.name, members: memberAddresses(source), clusterId: saved!.clusterId };
  const one = { kind: "restore-one", place: bucket, ...copy, ...connection, name: "large", target: "again" } as const;
  expect(await run({ ...one, part: "map", encryption: wrong })).toEqual(
    naming("EncryptionKey", "orders-keys", "key-1"),
  );
  expect(await run({ ...one, part: "map", encryption: rotated })).toContain("PartRestored");
  expect(await member.command("right again 10000")).toBe("2000");
  expect(await run({ ...one, part: "job", name: "counts", encryption: rotated, target: "state" })).toContain(
    "PartRestored",
  );
  const dropped = mountKeys(scratch, { "key-2": newKey() });
  const next = copyIn(await runOn("backup", source, volume, { keep: 2, nonce: "f".repeat(16), encryption: dropped }));
  expect(next).toMatchObject({ encryptedWith: "key-2", locked: { copies: 1, keys: ["key-1"] } });
  await source[Symbol.asyncDispose]();

  const download = { kind: "download", bucket, directory: join(newVolume, "backups"), owner } as const;
  expect(await run({ ...download, encryption: wrong })).toContain("EncryptionKey");
  expect(copyIn(await run({ ...download, encryption: rotated }))).toMatchObject({ ...copy, names: ["counts"] });
  await using target = await startCluster(settings);
  expect(await runOn("restore", target, newVolume, { ...copy, encryption: wrong })).toContain("EncryptionKey");
  expect(await target.members[0]!.command("size large")).toBe("0");
  expect(await runOn("restore", target, newVolume, { ...copy, encryption: rotated })).toContain('"outcome":"Copy"');
  expect(await target.members[0]!.command("right large 10000")).toBe("2000");
  expect(await target.members[0]!.command(`view sessions ${password}`)).toMatch(/^3\d\d\d 0 /);
  const restored = await readSampleCounts(target, password);
  await createJobControl(target).resume("counts");
  await waitForHigherCounts(target, password, restored);
  expect(printed).not.toContain(password);
}, 300_000);

test("an encrypted migration reaches Azure, and another cluster starts from it with the key under another name", async () => {
  process.env["AZURE_STORAGE_KEY"] = azureAccount.key;
  using volumes = archiveVolumes();
  const [volume, newVolume, scratch] = [volumes.next(), volumes.next(), volumes.next()];
  const terminationMessagePath = join(scratch, "result");
  async function run(task: TaskInput) {
    const options = { signal: AbortSignal.timeout(120_000), addresses: podOrLoopbackAddresses() };
    await runProgram(taskArguments(task), {
      ...options,
      output: { print() {}, printError() {} },
      terminationMessagePath,
    });
    return readReport(terminationMessagePath);
  }
  const key = newKey();
  const encryption = mountKeys(scratch, { "key-1": key });
  await using azurite = await startAzurite();
  await using cluster = await startCluster({ version: "5.7.0", size: 1, partitions: 13 });
  const member = cluster.members[0]!;
  await member.command(`fill ${password} 500 100`);

  const source = {
    address: memberAddresses(cluster)[0]!.host,
    clusterName: cluster.name,
    healthPort: await freePort(),
  };
  const migration = { kind: "migrate", ...source, directory: volume, owner, uid: "u", nonce } as const;
  expect(await run({ ...migration, encryption: mountKeys(scratch, {}) })).toContain("EncryptionKey");
  const report = await run({ ...migration, encryption });
  expect(copyIn(report), report).toMatchObject({ encryptedWith: "key-1", migration: { version: "5.7.0" } });
  expect(everythingIn(volume).includes(password)).toBe(false);

  const bucket = { location: "azure://shop/backups/shop/orders", endpoint: azurite.endpoint };
  const upload = { kind: "upload", bucket, directory: join(volume, "backups"), onlyEncrypted: true } as const;
  expect(await run(upload)).toContain("azure://");
  const blobs = await Array.fromAsync(azurite.container.listBlobsFlat());
  expect(blobs.length).toBeGreaterThan(2);
  for (const { name } of blobs)
    expect((await azurite.container.getBlobClient(name).downloadToBuffer()).includes(password), name).toBe(false);

  const ownKeys = mountKeys(scratch, { theirs: key, own: newKey() });
  const download = { kind: "download", bucket, directory: join(newVolume, "backups"), owner } as const;
  for (const lacking of [undefined, mountKeys(scratch, { own: newKey() })])
    expect(await run({ ...download, encryption: lacking })).toContain("EncryptionKey");
  const { generation, digest } = copyIn(await run({ ...download, encryption: ownKeys }))!;
  await cluster[Symbol.asyncDispose]();
  await using target = await startCluster({ version: "5.7.0", size: 1, partitions: 13 });
  const place = { volume: newVolume, terminationMessagePath };
  const fields = { generation, digest, encryption: ownKeys, asSnapshots: true };
  const { ended, output } = await startArchiveProgram("restore", target, place, fields);
  expect(await ended, output.join("")).toBe(0);
  expect(await target.members[0]!.command(`right ${password} 100`)).toBe("500");
}, 300_000);
