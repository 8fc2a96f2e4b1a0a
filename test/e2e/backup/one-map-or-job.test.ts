/** Gets one map and one job back with `kubectl jet`, from the volume and from a real S3 server. Each test continues from the previous one. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { naming } from "../../naming.ts";
import { temporaryVolume } from "../../unit/archive/save-restore-fixture.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget, runSuggestedCommand } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const namespace = "jet-e2e-one-map-or-job";
const first = testedCluster(namespace, "orders");
const second = testedCluster(namespace, "own");
const counter = testedJob(first, "counter", () => operator);
const stock = { entries: 5_000, length: 200 };
const backup = (...args: string[]) => runPlugin(namespace, "backup", ...args);

let operator: Release | undefined;
let bucket: TestedBucket | undefined;
let client: EngineClient;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "one-map-or-job", version });
  bucket = await startBucket();
  await second.remove();
  await cleanCluster(namespace, first.name);
  await createSecrets(first);
  await first.apply({ ...jetJobClusterSpec(version, 1), backup: { to: { s3: bucket.s3() } } });
  await uploadVersionedJar(first, version);
  await counter.apply({ ...versionedSpec("counter", { version: "v1" }), config: { snapshotIntervalSeconds: 5 } });
  await counter.ready();
  client = await nextReader(undefined, connectionTarget(first, version));
  await client.fill("stock", stock);
  await backup("create", first.name);
}, 1_200_000);
afterAll(async () => {
  await client?.stop();
  await bucket?.[Symbol.asyncDispose]();
  await operator?.end();
});

test("restores a map without a client error or a job restart", async () => {
  await client.fill("stock", { entries: 6_000, length: 10 });
  let isRestoring = true;
  let written = 0;
  const write = async () => {
    while (isRestoring) await Promise.all([client.set("visits", String(written++), "seen"), sleep(100)]);
  };
  const restore = async () => {
    expect(await backup("list", first.name, "backup-1", "--from=volume")).toEqual(
      naming("map\tstock\t5000", "job\tcounter"),
    );
    const command = ["restore", first.name, "backup-1", "--map=stock", "--from=volume"];
    await expect(backup(...command)).rejects.toMatchObject({ output: naming("6000 entries", "Nothing was changed") });
    expect(await backup(...command, "--replace")).toEqual(naming("5000 entries"));
  };
  await Promise.all([write(), restore().finally(() => (isRestoring = false))]);
  expect([await client.size("stock"), await client.differing("stock", stock), await client.size("visits")]).toEqual([
    5_000,
    0,
    written,
  ]);
  await expectExactlyOnce(client, "counter", ["v1"]);
  expect((await first.kubectl("logs", `${first.name}-0`)).match(/Start executing job 'counter'/g)).toHaveLength(1);
});

test("sets a running JetJob back with the printed command", async () => {
  const output = await backup("restore", first.name, "backup-1", "--job=counter");
  const [replaceState, freeMemory] = output.match(/kubectl .*/g) ?? [];
  await runSuggestedCommand(replaceState);
  await counter.ready();
  await runSuggestedCommand(freeMemory);
  const { repeated, ...history } = await historyAfterProgress(client, "counter", "v1");
  expect(history).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
  expect(repeated).toBeGreaterThan(0);
  const backedUp = () =>
    first.kubectl("get", "jetcluster", first.name, '-o=jsonpath={.status.conditions[?(@.type=="BackedUp")]}');
  await expect.poll(backedUp, { timeout: 60_000 }).toEqual(naming("Unknown", "JetJob counter", "backup create"));
  await backup("create", first.name);
  await expect.poll(backedUp, { timeout: 60_000 }).toEqual(naming("BackupKept"));
});

test("continues a JetJob that is newer than a restored backup without a gap, by the printed advice", async () => {
  const late = testedJob(first, "late", () => operator);
  await late.apply(versionedSpec("late", { version: "v1" }));
  await late.ready();
  await expectExactlyOnce(client, "late", ["v1"]);
  await backup("restore", first.name, "backup-1");
  const blocker = (field: string) =>
    first.kubectl("get", "jetjob", "late", `-o=jsonpath={.status.blockedBy[0].${field}}`);
  const patiently = { timeout: 180_000, interval: 2_000 };
  await expect.poll(() => blocker("remedy"), patiently).toContain("--job=late");
  await backup("restore", first.name, "archive-1", "--map=late", "--replace");
  await backup("restore", first.name, "archive-1", "--job=late");
  await expect.poll(() => blocker("command"), patiently).toContain("archive-1");
  await runSuggestedCommand(await blocker("command"));
  await late.ready();
  client = await nextReader(client, connectionTarget(first, version));
  await expectExactlyOnce(client, "late", ["v1"]);
  await late.remove();
});

test("continues the JetJob in a second cluster from the first one's bucket", async () => {
  using directory = temporaryVolume();
  const manifest = join(directory.path, "orders.yaml");
  writeFileSync(manifest, await first.kubectl("get", "jetcluster", first.name, "-o=yaml"));
  await counter.remove();
  await first.remove();
  await second.apply({ ...jetJobClusterSpec(version, 1), backup: {} });
  await second.ready(1);
  const command = ["restore", second.name, "backup-1", `--bucket-of=${manifest}`];
  await backup(...command, "--map=counter", "--as=moved");
  const { startFrom } = JSON.parse(await backup(...command, "--job=counter", "--as=moved", "-o", "json"));
  const moved = testedJob(second, "moved", () => operator);
  await moved.apply({ ...versionedSpec("moved", { version: "v2" }), startFrom });
  await moved.ready();
  client = await nextReader(client, connectionTarget(second, version));
  expect(await historyAfterProgress(client, "moved", "v2")).toMatchObject({
    versions: ["v1", "v2"],
    emptyStarts: 1,
    wrong: 0,
    missing: 0,
  });
  expect(await runPlugin(namespace, "snapshot", "jetjob/moved", startFrom.snapshot, "--delete")).toContain(
    startFrom.snapshot,
  );
});
