import { afterEach, beforeEach, expect, test } from "vitest";
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../../src/api/jetcluster/names.ts";
import { type Ledger, writeLedger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { currentRestoreRequest } from "../../../../src/jetcluster/core/model/archive/restore-request.ts";
import { naming } from "../../../naming.ts";
import { saved } from "../../core/archive-cases.ts";
import { formed } from "../../core/observation-fixture.ts";
import { type ApiServer, apiServer, touch } from "../api-server.ts";
import { condition, lost } from "../clusters.ts";
import { currentJob, finishListing, install, item, withBucket, writes } from "./fixture.ts";

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
});
afterEach(() => api.stop());

const volume = [item("backup", 2), item("backup", 4, "a"), { ...item("backup", 5), state: "complete" }];
const bucket = [item("backup", 1), item("backup", 2), item("backup", 4, "b")];
const stopped = { lossless: true, at: saved.at };

/** Runs the command. Each step is what the operator does while the plugin waits. */
function restore(steps: (() => void)[], ...words: string[]) {
  api.whileWaiting = () => {
    if (currentJob(api)) return finishListing(api, volume, bucket);
    const step = steps.shift();
    if (!step) throw new Error("the plugin waits for more than the test expects");
    step();
  };
  return api.plugin("backup", "restore", "orders", ...words);
}

function setLedger(ledger: Ledger): void {
  const annotations = { [annotation.ledger]: writeLedger(ledger) };
  api.objects["statefulsets"] = [
    { metadata: { name: "orders", namespace: "shop", resourceVersion: "1", annotations } },
  ];
}

function fulfil({ metadata }: JetCluster): void {
  const archive = { ...saved, digest: currentRestoreRequest(metadata)?.digest ?? "" };
  setLedger(formed(3, { stopped, archive, accepted: metadata.annotations?.[annotation.restore] }));
}

function setCondition(cluster: JetCluster, type: string, reason = type): void {
  cluster.status = {
    observedGeneration: cluster.metadata.generation ?? 0,
    conditions: [condition(type, "True", reason)],
  };
}

test.each([
  [["backup-2"], "volume"],
  [["backup-1"], "bucket"],
  [["backup-2", "--from=bucket"], "bucket"],
  [[`backup-4-${"b".repeat(16)}`], "bucket"],
])("%j stops the cluster, requests the copy in the %s, and starts the cluster", async (words, source) => {
  const orders = install(api);
  const verify = () => {
    expect(orders.spec.suspend).toBe(true);
    expect(currentRestoreRequest(orders.metadata)).toMatchObject({ source });
    fulfil(orders);
  };
  const ran = await restore([verify, () => setCondition(orders, "Ready")], ...words);
  expect(ran).toMatchObject({ code: 0, printed: naming("restored", source) });
  expect(orders.spec.suspend).toBe(false);
  expect(orders.metadata.annotations).toEqual({});
});

test("does not start a stopped cluster before the operator has fulfilled the request", async () => {
  const orders = install(api, { ...withBucket, suspend: true });
  setLedger(formed(3, { stopped: { ...stopped, lossless: false }, archive: { ...saved, digest: "2".repeat(64) } }));
  const staysStopped = () => expect(orders.spec.suspend).toBe(true);
  const steps = [staysStopped, staysStopped, () => fulfil(orders), () => setCondition(orders, "Ready")];
  expect(await restore(steps, "backup-2")).toMatchObject({ code: 0 });
});

test("reports a failed verification, and continues without another listing when it is run again", async () => {
  const orders = install(api);
  const failed = await restore([() => setCondition(orders, "Stalled", "RestoreFailed")], "backup-2");
  expect(failed).toMatchObject({ code: 1, complained: naming("RestoreFailed", "kubectl jet start orders") });
  expect(orders.spec.suspend).toBe(true);
  const before = writes(api).length;
  const again = await restore([() => fulfil(orders), () => setCondition(orders, "Ready")], "backup-2");
  expect(again.code).toBe(0);
  expect(writes(api).slice(before)).toEqual([naming("PATCH")]);
});

test("keeps waiting during a long download", async () => {
  const orders = install(api);
  const downloading = () => setCondition(orders, "Stalled", "Restoring");
  const steps = [downloading, () => fulfil(orders), () => setCondition(orders, "Ready")];
  expect(await restore(steps, "backup-1")).toMatchObject({ code: 0 });
});

test("only waits when it is run again during the start", async () => {
  const orders = install(api);
  const steps = [() => fulfil(orders), () => setCondition(orders, "Stalled", "TooFewForJobs")];
  expect(await restore(steps, "backup-2")).toMatchObject({ code: 1, complained: naming("TooFewForJobs") });
  const before = writes(api).length;
  expect(await restore([() => setCondition(orders, "Ready")], "backup-2")).toMatchObject({ code: 0 });
  expect(writes(api).slice(before)).toEqual([]);
});

test("leaves the cluster stopped if the spec is edited meanwhile", async () => {
  const orders = install(api);
  const ran = await restore([() => touch(api.objects["jetclusters"]![0]!, true)], "backup-2");
  expect(ran).toMatchObject({ code: 1, complained: naming("was changed") });
  expect(orders.spec.suspend).toBe(true);
});

test.each([
  ["backup-3", /"backup-3" was not found.*backup-2, backup-1/],
  ["archive-2", /"archive-2" was not found/],
  ["backup-4", /ambiguous.*backup-4-aaaa/],
  ["backup-5", /no verified copy/],
])("does not stop the cluster for %s, which it cannot restore", async (id, message) => {
  const orders = install(api);
  expect(await restore([], id)).toMatchObject({ code: 1, complained: naming(message) });
  expect(orders.spec.suspend).toBe(false);
});

test.each([
  ["has lost state", () => Object.assign(install(api), { status: lost("orders").status }), "acknowledge-loss"],
  ["has no replicas", () => install(api, { ...withBucket, replicas: 0 }), "spec.replicas"],
  ["is paused", () => Object.assign(install(api).metadata, { annotations: { [annotation.paused]: "true" } }), "paused"],
])("changes nothing if the cluster %s", async (_, arrange, message) => {
  arrange();
  expect(await restore([], "backup-2")).toMatchObject({ code: 1, complained: naming(message) });
  expect(writes(api)).toEqual([]);
});
