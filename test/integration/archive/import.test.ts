/** Imports a job and its maps from an encrypted backup in a real S3 server, with read-only credentials, into another member. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CreateBucketCommand } from "@aws-sdk/client-s3";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type TaskInput, taskArguments } from "../../../src/api/archive/task.ts";
import { openCluster } from "../../../src/archive/cluster/connection.ts";
import { openClient } from "../../../src/archive/object-storage/s3/create-s3-client.ts";
import { runProgram } from "../../../src/archive/program.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createJobDeployer } from "../../../src/engine/deploy/client.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { copyIn } from "../../archive-tasks.ts";
import { naming } from "../../naming.ts";
import { mountKeys, newKey } from "../../unit/archive/encryption-fixture.ts";
import { bucketAt } from "../../unit/archive/object-storage/run-command.ts";
import { startCluster, type TestCluster } from "../engine/members.ts";
import { archiveVolumes, memberAddresses } from "./archives.ts";
import { type readSampleCounts, waitForHigherCounts } from "./jobs.ts";
import { readerCredentials, startObjectStore, storeCredentials } from "./object-store.ts";
import { nonce, readReport, startArchiveProgram } from "./program.ts";
import { sampleClasses } from "./sample-classes.ts";

const addresses = podOrLoopbackAddresses();
const deployer = createJobDeployer({ addresses });
const job = "name=counts map=totals protected=false rate=50 keys=10 snapshotMillis=500";
const writer = { number: 3, hash: "abc", shape: { count: { window: "1 minute" } } };
const resources = new AsyncDisposableStack();
const volumes = resources.use(archiveVolumes());
const [volume, scratch] = [volumes.next(), volumes.next()];
const terminationMessagePath = join(scratch, "result");
const { key, ...encryption } = mountKeys(scratch, { "key-1": newKey() });
const soon = () => AbortSignal.timeout(120_000);

let target: TestCluster;
let task: TaskInput<"import">;
let jar: string;
let counts: Awaited<ReturnType<typeof readSampleCounts>>;

const command = (line: string) => target.members[0]!.command(line);
const firstMember = (cluster: TestCluster) => ({ address: memberAddresses(cluster)[0]!, clusterName: cluster.name });

async function run(input: TaskInput): Promise<string> {
  const output = { print() {}, printError() {} };
  await runProgram(taskArguments(input), { signal: soon(), addresses, output, terminationMessagePath });
  return readReport(terminationMessagePath);
}

function mountCredentials({
  accessKeyId,
  secretAccessKey,
}: typeof storeCredentials | typeof readerCredentials): string {
  const directory = join(scratch, accessKeyId);
  mkdirSync(directory);
  writeFileSync(join(directory, "AWS_ACCESS_KEY_ID"), accessKeyId);
  writeFileSync(join(directory, "AWS_SECRET_ACCESS_KEY"), secretAccessKey);
  return directory;
}

async function backUpSource(classPath: readonly string[]): Promise<void> {
  await using source = await startCluster({ version: "5.7.0", size: 1, partitions: 13, classPath });
  const lines = [`sample ${jar} true ${job}`, "fill stock 500 100", "put sessions a 3600 0", "size emptied"];
  for (const line of lines) await source.members[0]!.command(line);
  counts = await waitForHigherCounts(source, "totals", new Map([["0", { number: 80, right: true, origin: "" }]]));
  const backUp = async () => {
    const fields = { keep: 1, encryption: { ...encryption, key } };
    await (await startArchiveProgram("backup", source, { volume, terminationMessagePath }, fields)).ended;
    return copyIn(readReport(terminationMessagePath));
  };
  const jobs = await createEngineJobs({ addresses }).list(firstMember(source), soon());
  const stamp = JSON.stringify({ job: { id: jobs.known && jobs.value.jobs[0]?.id, revision: writer } });
  await deployer.writeStamp(firstMember(source), "job:counts", stamp, soon());
  expect(await backUp()).toMatchObject({ encryptedWith: key });
}

beforeAll(async () => {
  const { classPath, ...sample } = await sampleClasses("5.7.0");
  jar = sample.jar;
  const [store] = await Promise.all([startObjectStore().then((each) => resources.use(each)), backUpSource(classPath)]);
  target = resources.use(await startCluster({ version: "5.7.0", size: 1, partitions: 7, classPath }));
  const owner = bucketAt(store.endpoint, { credentials: mountCredentials(storeCredentials) });
  const place = bucketAt(store.endpoint, { credentials: mountCredentials(readerCredentials) });
  const client = await openClient({ endpoint: store.endpoint, pathStyle: true, credentials: owner.credentials });
  await client.send(new CreateBucketCommand({ Bucket: "backups" }));
  client.destroy();
  const upload = { kind: "upload", directory: join(volume, "backups") } as const;
  expect(await run({ ...upload, bucket: place })).toContain("AccessDenied");
  expect(await run({ ...upload, bucket: owner })).toContain('"outcome":"Copy"');
  const connection = { clusterName: target.name, members: memberAddresses(target) };
  using open = await openCluster({ ...connection, addresses }, soon());
  task = {
    ...{ kind: "import", place, encryption, ...connection, clusterId: (await open.maps.readView()).clusterId },
    ...{ job: "counts", snapshot: "counts.copy.1", writes: "State", reportKey: "uid/1" },
    maps: ["stock", "sessions", "emptied"].map((name) => ({ name })),
  };
}, 400_000);
afterAll(() => resources.disposeAsync());

test("refuses before it writes anything", async () => {
  const wrongKey = { directory: mountKeys(scratch, { "key-1": newKey() }).directory };
  for (const [change, ...words] of [
    [{ encryption: undefined }, "is encrypted", "spec.startFrom.copy names no key"],
    [{ encryption: wrongKey }, "another value"],
    [{ job: "count" }, 'no job "count"', "counts"],
    [{ maps: [{ name: "stok" }] }, 'no map "stok"', "stock"],
    [{ name: "backup-2" }, "no generation 2"],
    [{ name: `2-${"f".repeat(16)}`, digest: "f".repeat(64) }, "no longer has the copy", "spec.startFrom.token"],
    [{ name: `1-${nonce}`, digest: "f".repeat(64) }, "digest"],
    [{ clusterId: "earlier" }, "members were replaced"],
  ] satisfies [Partial<TaskInput<"import">>, ...string[]][])
    expect(await run({ ...task, ...change })).toEqual(naming(...words));
  expect(await command("size __jet.exportedSnapshot.counts.copy.1")).toBe("0");
});

test("never writes to a map that has other entries, whether they are more, fewer or as many", async () => {
  for (const entries of [600, 500, 3]) {
    await command(`fill stock ${entries} 30`);
    for (const writes of ["State", "Maps"] as const)
      expect(await run({ ...task, writes })).toEqual(
        naming('"stock"', `${entries} entries`, "spec.startFrom.copy.maps"),
      );
    expect([await command("right stock 30"), await command("size sessions")]).toEqual([String(entries), "0"]);
    await command("clear stock");
  }
});

test("imports the state without touching a map, and reports the copy with the revision that wrote it", async () => {
  expect(await run(task)).toContain("Done");
  expect(await command("size stock")).toBe("0");
  expect(await deployer.imported(firstMember(target), task.reportKey, soon())).toMatchObject({
    value: {
      members: [expect.any(String)],
      copy: {
        ...{ id: `backup-1-${nonce}`, wasRunning: true, hasJournals: false, writer },
        maps: [{ entries: 500 }, { entries: 1 }, { entries: 0 }],
      },
    },
  });
});

test("completes a half-loaded map, and can be repeated, also from the volume", async () => {
  await command("fill stock 200 100");
  expect(await run({ ...task, writes: "Maps" })).toContain("Done");
  expect([await command("size stock"), await command("right stock 100")]).toEqual(["500", "500"]);
  expect(await command("view sessions a")).toMatch(/^3\d\d\d 0 /);
  for (const writes of ["State", "Maps"] as const)
    expect(await run({ ...task, place: volume, writes })).toContain("Done");
});

test("the job continues from the imported state", async () => {
  await command(`sample ${jar}@${task.snapshot} true ${job}`);
  const anyCount = new Map([...counts].map(([name, count]) => [name, { ...count, number: 0 }]));
  for (const [name, { origin }] of counts)
    expect((await waitForHigherCounts(target, "totals", anyCount)).get(name)).toMatchObject({ right: true, origin });
});
