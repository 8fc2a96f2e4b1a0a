/**
 * Edits objects that Flux's own apply code reconciles, on a real API server. No operator watches their namespace, so a test writes
 * the status that a command needs. test/e2e/install/flux.test.ts has the operator and real members.
 */

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { jetJobKind } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { snapshotAnnotation } from "../../../src/api/jetjob/snapshot-request.ts";
import { openSession } from "../../../src/cli/api-server-session.ts";
import { editJetJob } from "../../../src/cli/jetjob/edit-jet-job.ts";
import { overrideNotice } from "../../../src/cli/patch-cluster.ts";
import { patchCommand, restartCommand } from "../../../src/jetcluster/core/messages/kubectl-commands.ts";
import { acceptValueCommand } from "../../../src/jetcluster/core/model/spec/risk-acceptance-annotation.ts";
import { acceptRisk, patchJobCommand } from "../../../src/jetjob/core/plan/step/kubectl-commands.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { kustomization } from "../../cluster/flux.ts";
import { until } from "../../cluster/run.ts";
import { naming } from "../../naming.ts";
import { editingCommands } from "../../unit/cli/edited-objects.ts";
import { ledgerConfigMap } from "../../unit/cli/jetjob/job-fixture.ts";
import { read, repositoryRoot } from "../../unit/docs/pages.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";
import { type UserShell, userShell } from "./user-shell.ts";

let server: TestApiServer;
let shell: UserShell;

const manifest = (kind: string, name: string, spec: object) => ({
  apiVersion: jetJobKind.apiVersion,
  kind,
  metadata: { namespace: "default", name },
  spec,
});
const cluster = (name: string, spec = {}) => manifest("JetCluster", name, { replicas: 3, ...spec });
const sql = (table: string) => ({ statement: `SINK INTO a SELECT * FROM ${table}` });
const jar = (tag: number) => ({ image: `example.com/fraud:${tag}`, path: "/fraud.jar" });
const job = (name: string, spec: object = { sql: sql("b") }) =>
  manifest("JetJob", name, { cluster: "orders", ...spec });

type Manifest = ReturnType<typeof manifest>;

/** Puts an object into a Kustomization of its own. */
async function managed(object: Manifest) {
  const flux = kustomization(server.kubeconfig, `${object.kind}-${object.metadata.name}`.toLowerCase());
  const target = `${object.kind}/${object.metadata.name}`;
  const get = async (): Promise<JetJob> => JSON.parse(await server.kubectl(["get", target, "-o=json"]));
  await flux.commit(object);
  return {
    ...flux,
    get,
    created: await get(),
    setStatus: (status: object) =>
      server.kubectl([
        "patch",
        target,
        "--subresource=status",
        "--type=merge",
        `--patch=${JSON.stringify({ status })}`,
      ]),
    async expectKept(edit: object) {
      expect(await flux.correctDrift()).toEqual([]);
      expect(await get()).toMatchObject(edit);
    },
    async expectSpec(spec: object) {
      await flux.correctDrift();
      expect((await get()).spec).toEqual(spec);
      expect(await flux.correctDrift()).toEqual([]);
    },
  };
}

const limits = { timeoutMillis: 120_000 };
const plugin = (line: string) => shell.run(`kubectl jet ${line} 2>&1`);
const submit = (name: string, table: string, flags = "") =>
  shell.run(`echo '${sql(table).statement}' | kubectl jet submit orders - --name=${name} --no-wait ${flags} 2>&1`);
const annotated = (name: string) => ({ metadata: { annotations: { [name]: expect.any(String) } } });

beforeAll(async () => {
  server = await startTestApiServer();
  shell = userShell(server.kubeconfig);
  const installation = kustomization(server.kubeconfig, "operator");
  await installation.commit(read("manifests/install.yaml"));
  expect(await installation.correctDrift()).toEqual([]);
  await managed(cluster("orders", { jobs: { allowJetJobs: true } }));
});
afterAll(async () => {
  shell?.end();
  await server?.stop();
});

const commandCases: Record<(typeof editingCommands)[number], () => Promise<void>> = {
  async stop() {
    for (const object of [cluster("stopped"), job("stopped")]) {
      const stopped = await managed(object);
      expect(await plugin(`stop ${object.kind}/stopped`)).not.toContain("manifest");
      await stopped.expectKept({ spec: { suspend: true } });
    }
  },
  async start() {
    const started = await managed(cluster("started"));
    await plugin("stop started && kubectl jet start started");
    await started.expectKept({ spec: { suspend: false } });
    // Git can still stop the cluster, and a revert starts it.
    await started.commit(cluster("started", { suspend: true }));
    await started.expectKept({ spec: { suspend: true } });
    await started.commit(cluster("started"));
    await started.expectKept({ spec: { suspend: false } });
  },
  async restart() {
    for (const object of [cluster("restarted"), job("restarted")]) {
      const restarted = await managed(object);
      await plugin(`restart ${object.kind}/restarted`);
      await restarted.expectKept(annotated(annotation.restartAt));
    }
  },
  async seek() {
    const moved = await managed(job("skipping"));
    await plugin("seek jetjob/skipping --topic=payments --partition=0 --skip=7");
    const seeking = plugin("seek jetjob/skipping --topic=payments --partition=0 --offset=9 --yes");
    const seek = await until("the request", async () => (await moved.get()).spec.kafka?.seek, limits);
    await moved.expectKept({ spec: { kafka: { seek, skip: [{ offset: 7 }] } } });
    await moved.setStatus({
      observedGeneration: 3,
      seek: { token: seek.token, result: "Succeeded", message: "moved" },
    });
    await seeking;
  },
  async snapshot() {
    const copied = await managed(job("copied"));
    const copying = plugin("snapshot jetjob/copied early");
    const request = await until(
      "the request",
      async () => (await copied.get()).metadata.annotations?.[snapshotAnnotation],
      limits,
    );
    await copied.expectKept(annotated(snapshotAnnotation));
    await copied.setStatus({ snapshotRequest: { request, result: "Succeeded", message: "copied" } });
    await copying;
  },
  async accept() {
    const asking = await managed(job("asking"));
    await asking.setStatus({ observedGeneration: 1, acceptance: "keep-sql-state:2" });
    await plugin("accept jetjob/asking keep-sql-state");
    await asking.expectKept(annotated(annotation.accept));
  },
  async submit() {
    const submitted = await managed(job("submitted"));
    expect(await submit("submitted", "c", "--guarantee=None")).toMatch(/spec\.sql\.statement in the manifest/);
    await submitted.expectSpec(submitted.created.spec);
  },
  async rollback() {
    const upgraded = await managed(job("upgraded", { jar: jar(2) }));
    const replaced = { number: 3, hash: "h3", by: 4, patch: { jar: { ...jar(1), arguments: ["old"] } } };
    const copies = [{ name: "upgraded.r4", at: "2026-01-01T00:00:00Z" }];
    const { data, metadata } = ledgerConfigMap(upgraded.created, { replaced, copies });
    const labels = { "jet-operator.io/job": "upgraded" };
    const ledger = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: metadata.name, labels }, data };
    await server.kubectl(["create", "-f", "-"], JSON.stringify(ledger));
    expect(await plugin("rollback jetjob/upgraded --state=previous")).toMatch(/spec\.jar\.image in the manifest/);
    await upgraded.expectSpec(upgraded.created.spec);
  },
  async "update-defaults"() {
    const spec = { splitBrain: { minority: "Hold" } };
    const chosen = await managed(cluster("chosen", spec));
    expect(await plugin("update-defaults --include-unknown")).toContain("your choice");
    await chosen.expectKept({ spec });
  },
};

test.each(editingCommands)("Flux keeps or wholly undoes the edit of %s", (command) => commandCases[command]());

test("Flux undoes an edit with kubectl's own field manager", async () => {
  const plain = await managed(cluster("plain"));
  await shell.run(`kubectl patch jetcluster plain --type=merge --patch='{"spec":{"suspend":true}}'`);
  await plain.expectSpec(plain.created.spec);
});

test("the edits of the suggested commands last", async () => {
  const [advisedCluster, advisedJob] = [await managed(cluster("advised")), await managed(job("advised"))];
  const { metadata } = advisedCluster.created;
  const commands = [
    patchCommand(metadata, { suspend: true }),
    restartCommand(metadata),
    acceptValueCommand(metadata, "uid/1/lose-data"),
    patchJobCommand(advisedJob.created, { acceptFindings: ["RepeatedItems"] }),
    acceptRisk(advisedJob.created, "", "keep-sql-state:2").command,
  ];
  await shell.run(commands.join(" && "));
  await advisedCluster.expectKept({
    metadata: { annotations: { [annotation.restartAt]: expect.any(String), [annotation.accept]: "uid/1/lose-data" } },
    spec: { suspend: true },
  });
  await advisedJob.expectKept({ ...annotated(annotation.accept), spec: { acceptFindings: ["RepeatedItems"] } });
});

test("a field of the manifest returns to its value, and the plugin says so", async () => {
  const explicit = await managed(cluster("explicit", { suspend: false }));
  expect(await plugin("stop explicit")).toMatch(/spec\.suspend in the manifest/);
  await explicit.expectSpec(explicit.created.spec);
});

test("a later request in the manifest replaces an edited one as a whole", async () => {
  const moved = await managed(job("moved"));
  const seek = { topic: "payments", partition: 0, offset: 7, token: "1" };
  await shell.run(patchJobCommand(moved.created, { startFrom: { empty: true, token: "1" }, kafka: { seek } }));
  const later = { startFrom: { snapshot: "kept", token: "2" }, kafka: { seek: { resetWatermark: true, token: "2" } } };
  await moved.commit(job("moved", { sql: sql("b"), ...later }));
  await moved.expectSpec({ ...moved.created.spec, ...later });
});

/** Flux tries each apply before it takes fields over, and applies nothing if the API server rejects one. */
describe("the manifest can still be applied", () => {
  const uploaded = { upload: "fraud.jar", sha256: "ab".repeat(32) };

  test("after an upload has replaced its image", async () => {
    const replaced = await managed(job("replaced", { jar: jar(1) }));
    const session = openSession(loadKubeConfig(server.kubeconfig), {});
    const edit = await editJetJob(session, "replaced", () => [
      { op: "add", path: "/spec/jar", value: uploaded },
    ]).finally(session.close);
    expect(overrideNotice(edit)).toEqual([naming("spec.jar.image")]);
    await replaced.expectSpec(replaced.created.spec);
  });

  test("if it takes over a JetJob that was submitted", async () => {
    const submitted = JSON.stringify(job("adopted", { jar: uploaded }));
    await server.kubectl(["create", "--field-manager=kubectl-jet", "-f", "-"], submitted);
    expect((await managed(job("adopted", { jar: jar(1) }))).created.spec.jar).toEqual(jar(1));
  });

  test("because the plugin refuses a switch between a JAR and SQL", async () => {
    const switched = await managed(job("switched", { jar: jar(1) }));
    await expect(submit("switched", "c")).rejects.toThrow("kustomize-controller manages spec.jar");
    await switched.expectKept({ spec: switched.created.spec });
    await switched.commit(job("switched"));
    await switched.expectKept({ spec: { sql: sql("b") } });
  });
});

test("the example's production takes a promotion and its revert, and a prune spares its namespaces", async () => {
  const production = await server.kubectl(["kustomize", join(repositoryRoot, "examples/environments/production")]);
  const flux = kustomization(server.kubeconfig, "production");
  const having = (wanted: string, actions: Record<string, string>) =>
    Object.keys(actions).filter((object) => actions[object] === wanted);
  expect(having("created", await flux.commit(production))).toHaveLength(6);
  for (const commit of [production.replace("ranking:2.0", "ranking:2.1"), production]) {
    expect(await flux.correctDrift()).toEqual([]);
    expect(having("configured", await flux.commit(commit))).toEqual(["JetJob/search-production/ranking"]);
  }
  expect(having("skipped", await flux.commit())).toEqual([
    "Namespace/payments-production",
    "Namespace/search-production",
  ]);
});
