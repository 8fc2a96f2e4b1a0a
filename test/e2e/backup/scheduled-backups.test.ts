import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, suspendJob, waitForCount } from "../support/jobs/sample-job.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import {
  createDocumentationShell,
  type DocumentationShell,
  documentedCommands,
} from "../support/operator/documented-commands.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * A cluster that was never stopped is backed up on a schedule, loses all its members at once, and is restored with a
 * single acceptance command.
 */
const namespace = "jet-e2e-backups";
const client = { "jet-e2e/client": "yes" };
const keys = 10;
const name = "orders";
const address = `${name}.${namespace}.svc.cluster.local:5701`;
const target = { namespace, version: newestEngine, clusterName: name, address, labels: client };
const engine = { address, clusterName: name };
const page = "docs/guide/backup-and-restore.md";
const [backUp, killAll, restore] = documentedCommands(page, "A recovery drill");

let shell: DocumentationShell;
let operator: Release;
let cluster: TestedCluster;
let reader: EngineClient | undefined;
let progress: JobProgress;
let failed = false;

const spec = (more: JetClusterSpecInput = {}): JetClusterSpecInput => ({
  replicas: 3,
  version: newestEngine,
  backup: { schedule: "* * * * *", keep: 2 },
  ...archiveModeSpec(client),
  ...disposableSpec,
  ...more,
});
const copiedSince = ({ status }: JetCluster) => Date.parse(status?.archive?.copiedSince ?? "") || 0;
const backedUpAfter = (time: number) =>
  cluster.waitFor("a backup", (now) => copiedSince(now) > time && condition(now, "BackedUp")?.status === "True");

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "backups", watches: [namespace] });
  await importEngineImage(newestEngine);
  cluster = await cleanCluster(namespace, name);
  shell = await createDocumentationShell(namespace);
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) await printState(cluster, operator);
  shell?.close();
  await reader?.stop();
  await removeWithVolumes(cluster);
  await operator?.end();
});

test("backs up a running cluster on a schedule while its jobs keep running", async () => {
  await cluster.apply(spec());
  await cluster.ready(3);
  await submitSampleJob(clusterHost, target, { name: "counter", keys, snapshotMillis: 1_000 });
  await submitSampleJob(clusterHost, target, { name: "paused", map: "paused", keys, snapshotMillis: 1_000 });
  reader = await nextReader(reader, { namespace, labels: client, engine });
  progress = await waitForCount(reader, { count: 200, keys, timeoutMillis: 120_000 });
  await suspendJob(clusterHost, target, "paused");
  const { status } = await backedUpAfter(Date.now());
  expect(status?.archive).toMatchObject({ jobs: 2 });
  expect(status?.jobs?.map((job) => job.status).sort()).toEqual(["RUNNING", "SUSPENDED"]);
});

test("creates another backup with the recovery drill, and shows it with the documented command", async () => {
  await cluster.apply(spec({ backup: { keep: 2 } }));
  const before = Date.now();
  await shell.run(backUp!);
  await backedUpAfter(before);
  const shown = await shell.run(documentedCommands(page, "Which backup do I have?")[0]!);
  expect(Date.parse(JSON.parse(shown).copiedSince)).toBeGreaterThan(before);
});

test("resumes from the newest backup with the drill's commands after all members are lost", async () => {
  await shell.run(killAll!);
  const lost = await cluster.read();
  const blocker = lost.status?.blockedBy?.find(({ check }) => check === "StateLost");
  expect(blocker?.remedy).toContain(`copied ${lost.status?.archive?.copiedSince}, with 2 jobs`);
  await shell.run(restore!);
  expect((await cluster.read()).status?.lastOperation).toMatchObject({ kind: "Start", result: "Succeeded" });
  const { status } = await cluster.ready(3);
  expect(Object.fromEntries((status?.jobs ?? []).map((job) => [job.name, job.status]))).toEqual({
    counter: "RUNNING",
    paused: "SUSPENDED",
  });
  reader = await nextReader(reader, { namespace, labels: client, engine });
  progress = await waitForNewProgress(reader, progress);
});
