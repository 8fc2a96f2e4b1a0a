import { setTimeout as pause } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { ensureImage } from "../../images/images.ts";
import { read } from "../../unit/docs/pages.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { spareKubernetes } from "../support/kubernetes/spare-kubernetes.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

/**
 * Backups are uploaded to a real S3 server, and a new cluster with a different name, namespace and size is restored
 * from one.
 */
const namespaces = { old: "jet-e2e-bucket-a", new: "jet-e2e-bucket-b" };
const client = { "jet-e2e/client": "yes" };
const keys = 10;
const serviceAddress = (name: string, namespace: string) => `${name}.${namespace}.svc.cluster.local:5701`;

let operator: Release;
let bucket: TestedBucket;
let confirmed: readonly string[] = [];
let before: TestedCluster;
let after: TestedCluster;
let reader: EngineClient | undefined;
let progress: JobProgress;
let failed = false;

const spec = (more: JetClusterSpecInput): JetClusterSpecInput => ({
  version: newestEngine,
  ...archiveModeSpec(client),
  ...disposableSpec,
  ...more,
});

const specWithBackup = (more: JetClusterSpecInput["backup"] = {}) =>
  spec({ replicas: 3, backup: { keep: 2, keepDays: 1, to: { s3: bucket.s3() }, ...more } });
const readerOptions = ({ name, namespace }: TestedCluster) => ({
  namespace,
  labels: client,
  engine: { clusterName: name, address: serviceAddress(name, namespace) },
});

/** Runs a backup Job from the CronJob, as the schedule does, and waits until it succeeds. */
async function backUp(job: string): Promise<void> {
  await before.kubectl("create", "job", `--from=cronjob/${before.name}-backup`, job);
  const isDone = async () =>
    (await before.kubectl("get", "job", job, "-o", "jsonpath={.status.succeeded}")) === "1" || undefined;
  await until(`the backup ${job}`, isDone, { timeoutMillis: 300_000, everyMillis: 2_000 });
}

async function generationsInBucket(): Promise<number[]> {
  const numbers = (await bucket.keys()).flatMap((key) => /ledger\/generation-(\d+)-\w+\/./.exec(key)?.[1] ?? []);
  return [...new Set(numbers)].map(Number).sort((a, b) => a - b);
}

/** Lists the generations of the valid backups on the volume, using the pod from the example. */
async function generationsOnVolume(): Promise<number[]> {
  const { reference } = await ensureImage("operator", console.log);
  const input = read("examples/look-at-archive.yaml")
    .replace(/image: \S+/, `image: ${reference}`)
    .replace("orders-archive", `${before.name}-archive`)
    .replace("[verify, /archive]", "[verify, /archive/backups]");
  await clusterHost.kubectl(["create", "-n", before.namespace, "-f", "-"], { input });
  await before.kubectl("wait", "pod/look-at-archive", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=2m");
  const output = await before.kubectl("logs", "look-at-archive");
  await before.kubectl("delete", "pod", "look-at-archive");
  return [...output.matchAll(/Generation (\d+): good/g)].map(([, number]) => Number(number)).sort((a, b) => a - b);
}

/**
 * Expects that the job resumes with no update lost or repeated, and that every write confirmed before the last backup
 * began is present.
 */
async function expectRestored(client: EngineClient): Promise<void> {
  await waitForNewProgress(client, progress);
  const there = new Map(await client.entries("written"));
  expect(confirmed.filter((key) => there.get(key) !== key)).toEqual([]);
}

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "bucket", watches: Object.values(namespaces) });
  await importEngineImage(newestEngine);
  bucket = await startBucket();
  before = await cleanCluster(namespaces.old, "ledger");
  after = await cleanCluster(namespaces.new, "recovered");
  for (const cluster of [before, after]) await createSecrets(cluster);
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) for (const cluster of [before, after]) await printState(cluster, operator);
  await reader?.stop();
  await removeWithVolumes(after);
  await removeWithVolumes(before);
  await bucket?.[Symbol.asyncDispose]();
  await operator?.end();
});

test("uploads a backup to the bucket, and keeps a valid backup on the volume when the upload is rejected", async () => {
  await before.apply(spec({ replicas: 3, backup: { keep: 2, to: { s3: bucket.s3("wrong") } } }));
  await before.ready(3);
  const name = before.name;
  const namespace = before.namespace;
  const target = {
    namespace,
    version: newestEngine,
    clusterName: name,
    address: serviceAddress(name, namespace),
    labels: client,
  };
  await submitSampleJob(clusterHost, target, { name: "counter", keys, snapshotMillis: 1_000, protected: false });
  reader = await nextReader(reader, { namespace, labels: client, engine: target });
  await waitForCount(reader, { count: 200, keys, timeoutMillis: 120_000 });
  const backups = (verb: string, ...more: string[]) => before.kubectl(verb, "cronjob", `${name}-backup`, ...more);
  await before.kubectl("create", "job", `--from=cronjob/${name}-backup`, "refused");
  const refused = await before.waitFor(
    "the rejection",
    (now) => condition(now, "BackedUp")?.reason === "LastBackupFailed" && now.status?.archive !== undefined,
  );
  expect(condition(refused, "BackedUp")?.message).toMatch(/InvalidAccessKeyId|AccessDenied|credentials/);
  await before.apply(specWithBackup());
  const template = "jsonpath={.spec.jobTemplate.spec.template.spec.volumes[*].secret.secretName}";
  await until(
    "the CronJob's other Secret",
    async () => (await backups("get", "-o", template)) === "store" || undefined,
    {
      timeoutMillis: 60_000,
      everyMillis: 500,
    },
  );
  await before.kubectl("create", "job", `--from=cronjob/${name}-backup`, "accepted");
  const { status } = await before.waitFor(
    "the bucket",
    (now) => now.status?.archive?.generation === 2 && now.status.archive.location !== undefined,
  );
  expect(status?.archive?.location).toMatch(/^s3:\/\/backups\/jet-e2e-bucket-a\/ledger\/generation-\d+-/);
  progress = await waitForCount(reader, { count: 1, keys, timeoutMillis: 60_000 });
}, 900_000);

test("keeps the newest of twelve backups, an hour's worth at five-minute intervals, taken under continuous writes", async () => {
  const written = [] as string[];
  const hour = new AbortController();
  const write = async () => {
    while (!hour.signal.aborted) {
      const key = `order-${written.length}`;
      await reader?.set("written", key, key);
      written.push(key);
      await pause(50);
    }
  };
  let lastBegun = 0;
  const backUpAll = async () => {
    // Two concurrent backups run one after the other, so neither Job has to retry with a second pod.
    await Promise.all([backUp("minute-0"), backUp("minute-5")]);
    expect(
      await before.kubectl("get", "jobs", "minute-0", "minute-5", "-o", "jsonpath={.items[*].status.failed}"),
    ).toBe("");
    for (let minute = 10; minute < 60; minute += 5) {
      confirmed = [...written];
      lastBegun = Date.now();
      await backUp(`minute-${minute}`);
    }
  };
  await Promise.all([write(), backUpAll().finally(() => hour.abort())]);
  const { status } = await before.waitFor(
    "the latest backup in the bucket",
    (now) => Date.parse(now.status?.backupInBucket?.copiedSince ?? "") > lastBegun,
  );
  expect(status?.archive).toMatchObject({ generation: 14, ...status?.backupInBucket });
  expect(confirmed).not.toEqual([]);
  // The backup that was recorded when the last one began is also kept. That is 12 if the operator had not seen 13 yet.
  for (const kept of [await generationsInBucket(), await generationsOnVolume()])
    expect([
      [13, 14],
      [12, 13, 14],
    ]).toContainEqual(kept);
}, 1_200_000);

test("restores the newest backup with one command after all members are killed, and uploads no backup of the empty cluster", async () => {
  const kept = await generationsInBucket();
  await before.kubectl("delete", "pods", "-l", `jet-operator.io/cluster=${before.name}`, "--grace-period=0", "--force");
  const { status } = await before.waitFor("the loss", (now) => condition(now, "StateLost")?.status === "True");
  const isCronJobUpdated = async () =>
    !(await before.kubectl("get", "cronjobs", "-o", "json")).includes("clusterId") || undefined;
  await until("the CronJob to reflect the loss", isCronJobUpdated, { timeoutMillis: 60_000, everyMillis: 1_000 });
  await backUp("of-nothing");
  expect(await generationsInBucket()).toEqual(kept);
  const blocker = status?.blockedBy?.find(({ check }) => check === "StateLost");
  expect(blocker?.remedy).toContain(status?.backupInBucket?.copiedSince);
  await before.kubectl(...(blocker?.command ?? "").split(" ").slice(1));
  await before.ready(3);
  reader = await nextReader(reader, readerOptions(before));
  await expectRestored(reader);
}, 900_000);

test("does not delay a stop for a backup, and takes the next backup after the start", async () => {
  await before.apply(specWithBackup({ bytesPerSecond: "100k" }));
  await before.kubectl("create", "job", `--from=cronjob/${before.name}-backup`, "slow");
  await before.apply({ ...specWithBackup(), suspend: true });
  const stopped = await before.waitFor("stopped", (now) => condition(now, "Suspended")?.status === "True");
  expect(stopped.status?.archive?.copiedSince).toBeUndefined();
  expect(stopped.status?.backupInBucket).toBeDefined();
  await before.apply(specWithBackup({ schedule: "* * * * *" }));
  await before.ready(3);
  await before.waitFor(
    "a backup",
    (now) => now.status?.archive?.copiedSince !== undefined && condition(now, "BackedUp")?.status === "True",
  );
  reader = await nextReader(reader, readerOptions(before));
  await expectRestored(reader);
}, 900_000);

test("restores the backup into a new cluster with a different name, namespace and size", async () => {
  await reader?.stop();
  reader = undefined;
  // Delete the volume too, so that only the bucket remains.
  await removeWithVolumes(before);
  const s3 = { ...bucket.s3(), prefix: `${before.namespace}/${before.name}` };
  await after.apply(spec({ replicas: 1, restoreFrom: { s3 } }));
  const held = await after.ready(1);
  expect(condition(held, "Ready")?.reason).toBe("JobsWaiting");
  expect(held.status?.jobs).toMatchObject([{ name: "counter", status: "SUSPENDED" }]);
  await runPlugin(after.namespace, "accept", after.name, "resume-jobs");
  await after.waitFor("the job to run", ({ status }) => status?.jobs?.[0]?.status === "RUNNING");
  reader = await nextReader(reader, readerOptions(after));
  await expectRestored(reader);
}, 900_000);

test("restores the backup in another Kubernetes cluster that has only the bucket's objects", async () => {
  await removeWithVolumes(after);
  const other = await spareKubernetes();
  await other.operatorFor("jet-e2e-elsewhere", { name: "elsewhere", version: newestEngine });
  // Copy the bucket, because there is no route between two disposable Kubernetes clusters.
  await using replica = await other.startBucket();
  expect(replica.s3().endpoint).not.toBe(bucket.s3().endpoint);
  for (const key of await bucket.keys()) await replica.put(key, await bucket.get(key));
  const cluster = await other.cleanCluster("jet-e2e-elsewhere", "moved");
  await createSecrets(cluster);
  const s3 = { ...replica.s3(), prefix: `${before.namespace}/${before.name}` };
  await cluster.apply({ ...archiveModeSpec(client), replicas: 1, restoreFrom: { s3, suspendJobs: false } });
  const { status } = await cluster.ready(1);
  expect(status).toMatchObject({ version: newestEngine, jobs: [{ name: "counter", status: "RUNNING" }] });
  await expectRestored(await other.nextReader(undefined, readerOptions(cluster)));
}, 1_200_000);

test("resumes a job from standalone Jet 4.5 in a new 5.x cluster when it is resubmitted", async () => {
  await removeWithVolumes(after);
  await importEngineImage("4.5.4");
  const earlierGenerations = await generationsInBucket();
  const { name, namespace } = before;
  const old = {
    namespace,
    version: "4.5.4",
    clusterName: name,
    address: serviceAddress(name, namespace),
    labels: client,
  } as const;
  const job = { name: "elder", map: "elder", keys, snapshotMillis: 1_000 };
  await before.apply(
    spec({ replicas: 1, version: old.version, backupCount: 0, backup: { keep: 1, to: { s3: bucket.s3() } } }),
  );
  await before.ready(1);
  await submitSampleJob(clusterHost, old, job);
  reader = await nextReader(reader, { namespace, labels: client, engine: old });
  const counted = await waitForCount(reader, { count: 200, map: job.map, keys, timeoutMillis: 120_000 });
  await before.kubectl("create", "job", `--from=cronjob/${name}-backup`, "elder");
  await before.waitFor("the bucket", (now) => now.status?.archive?.location !== undefined);
  // This cluster has the same name and prefix as the first one, and its retention must not delete the first cluster's
  // backups.
  expect(await generationsInBucket()).toEqual([1, ...earlierGenerations]);
  await reader.stop();
  reader = undefined;
  await removeWithVolumes(before);

  const s3 = { ...bucket.s3(), prefix: `${namespace}/${name}` };
  await after.apply(spec({ replicas: 1, restoreFrom: { s3, suspendJobs: false } }));
  const { status } = await after.waitFor("the blocker that needs the user's acceptance", (now) =>
    (now.status?.blockedBy ?? []).some(({ check }) => check === "ArchiveOfOtherVersion"),
  );
  await after.kubectl(...(status?.blockedBy?.[0]?.command ?? "").split(" ").slice(1));
  await after.waitFor("the job to submit", (now) => condition(now, "JobsHealthy")?.reason === "JobsToSubmit");
  await after.ready(1);
  const clusterName = after.name;
  const target = { namespace: after.namespace, version: newestEngine, clusterName, labels: client } as const;
  const address = serviceAddress(after.name, after.namespace);
  await submitSampleJob(clusterHost, { ...target, address }, { ...job, fromState: true });
  reader = await nextReader(reader, { namespace: after.namespace, labels: client, engine: { clusterName, address } });
  await waitForNewProgress(reader, counted, job.map);
}, 1_200_000);
