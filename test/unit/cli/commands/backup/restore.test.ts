import { afterEach, beforeEach, expect, test } from "vitest";
import type { JetCluster } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../../../src/jetcluster/core/ledger/ledger.ts";
import { writeLedger } from "../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { currentRestoreRequest } from "../../../../../src/jetcluster/core/model/archive/restore-request-annotation.ts";
import { naming } from "../../../../naming.ts";
import { savedArchive } from "../../../jetcluster/core/archive-fixture.ts";
import { formedLedger } from "../../../jetcluster/core/observation-fixture.ts";
import { clusterWithLostState, condition } from "../../cluster-fixture.ts";
import { type ApiServer, apiServer, bumpVersion } from "../../fake-api-server.ts";
import { jetJob } from "../../jetjob/job-fixture.ts";
import { currentJob, finishListing, install, inventoryItem, withBucket, writes } from "../backup-fixture.ts";

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
});
afterEach(() => api.stop());

const volume = [
  inventoryItem("archive", 6, "c"),
  inventoryItem("backup", 2),
  inventoryItem("backup", 4, "a"),
  { ...inventoryItem("backup", 5), state: "complete" },
];
const bucket = [inventoryItem("backup", 1), inventoryItem("backup", 2), inventoryItem("backup", 4, "b")];
const stopped = { lossless: true, at: savedArchive.at };

/** Runs the command. Each step is what the operator does while the plugin waits. */
function restore(steps: (() => void)[], ...args: string[]) {
  api.whileWaiting = () => {
    if (currentJob(api)) return finishListing(api, volume, bucket);
    const step = steps.shift();
    if (!step) throw new Error("the plugin waits for more than the test expects");
    step();
  };
  return api.plugin("backup", "restore", "orders", ...args);
}

function setLedger(ledger: Ledger): void {
  const annotations = { [annotation.ledger]: writeLedger(ledger) };
  api.objects["statefulsets"] = [
    { metadata: { name: "orders", namespace: "shop", resourceVersion: "1", annotations } },
  ];
}

function fulfillRequest({ metadata }: JetCluster): void {
  const archive = { ...savedArchive, digest: currentRestoreRequest(metadata)?.digest ?? "" };
  setLedger(formedLedger(3, { stopped, archive, accepted: metadata.annotations?.[annotation.restore] }));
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
])("%j stops the cluster, requests the copy in the %s, and starts the cluster", async (args, source) => {
  const orders = install(api);
  const verify = () => {
    expect(orders.spec.suspend).toBe(true);
    expect(currentRestoreRequest(orders.metadata)).toMatchObject({ source });
    fulfillRequest(orders);
  };
  const result = await restore([verify, () => setCondition(orders, "Ready")], ...args);
  expect(result).toMatchObject({ code: 0, printed: naming("restored", source) });
  expect(orders.spec.suspend).toBe(false);
  expect(orders.metadata.annotations).toEqual({});
});

test.each([
  ["backup-2", true],
  ["archive-6", false],
])("the restore of %s says that results can be counted twice: %s", async (id, isSaid) => {
  const orders = install(api);
  const { code, errors } = await restore([() => fulfillRequest(orders), () => setCondition(orders, "Ready")], id);
  expect({ code, isSaid: /twice.*suspend.*the cluster to stop/s.test(errors) }).toEqual({ code: 0, isSaid });
});

test("names the cluster's unfinished JetJobs that are newer than the copy, before the cluster stops", async () => {
  const orders = install(api);
  const created = (name: string, year: number, cluster = "orders", phase = "Running") => {
    const { metadata, spec } = jetJob(name);
    const creationTimestamp = `${year}-01-01T00:00:00Z`;
    return { metadata: { ...metadata, creationTimestamp }, spec: { ...spec, cluster }, status: { phase } };
  };
  api.objects["jetjobs"] = [
    created("older", 2020),
    created("newer", 2030),
    created("foreign", 2030, "stock"),
    created("batch", 2030, "orders", "Completed"),
  ];
  const { code, errors } = await restore(
    [() => fulfillRequest(orders), () => setCondition(orders, "Ready")],
    "backup-2",
  );
  expect(code).toBe(0);
  expect(errors.match(/--job=\w+/g)).toEqual(["--job=newer"]);
  expect(errors).toMatch(/StateLost.*not doubtful.*--map=.*--job=.*the cluster to stop/s);
});

test("does not start a stopped cluster before the operator has fulfilled the request", async () => {
  const orders = install(api, { ...withBucket, suspend: true });
  setLedger(
    formedLedger(3, { stopped: { ...stopped, lossless: false }, archive: { ...savedArchive, digest: "2".repeat(64) } }),
  );
  const staysStopped = () => expect(orders.spec.suspend).toBe(true);
  const steps = [staysStopped, staysStopped, () => fulfillRequest(orders), () => setCondition(orders, "Ready")];
  expect(await restore(steps, "backup-2")).toMatchObject({ code: 0 });
});

test("reports a failed verification, and continues without another listing when it is run again", async () => {
  const orders = install(api);
  const failed = await restore([() => setCondition(orders, "Stalled", "RestoreFailed")], "backup-2");
  expect(failed).toMatchObject({ code: 1, errors: naming("RestoreFailed", "kubectl jet start orders") });
  expect(orders.spec.suspend).toBe(true);
  const before = writes(api).length;
  const again = await restore([() => fulfillRequest(orders), () => setCondition(orders, "Ready")], "backup-2");
  expect(again.code).toBe(0);
  expect(writes(api).slice(before)).toEqual([naming("PATCH")]);
});

test("keeps waiting during a long download", async () => {
  const orders = install(api);
  const downloading = () => setCondition(orders, "Stalled", "Restoring");
  const steps = [downloading, () => fulfillRequest(orders), () => setCondition(orders, "Ready")];
  expect(await restore(steps, "backup-1")).toMatchObject({ code: 0 });
});

test("returns when the cluster has started without one of its pods, but not before", async () => {
  const orders = install(api);
  const lacksPod = () => {
    orders.status = {
      observedGeneration: orders.metadata.generation ?? 0,
      conditions: [condition("Ready", "False", "PodsNotReady")],
    };
  };
  const lastOperation = { kind: "Start", result: "Succeeded", finishedAt: savedArchive.at } as const;
  const steps = [() => fulfillRequest(orders), lacksPod, () => setLedger(formedLedger(3, { lastOperation }))];
  expect(await restore(steps, "backup-2")).toMatchObject({ code: 0 });
  expect(steps).toEqual([]);
});

test("only waits when it is run again during the start", async () => {
  const orders = install(api);
  const steps = [() => fulfillRequest(orders), () => setCondition(orders, "Stalled", "TooFewForJobs")];
  expect(await restore(steps, "backup-2")).toMatchObject({ code: 1, errors: naming("TooFewForJobs") });
  const before = writes(api).length;
  expect(await restore([() => setCondition(orders, "Ready")], "backup-2")).toMatchObject({ code: 0 });
  expect(writes(api).slice(before)).toEqual([]);
});

test.each([false, true])("returns to spec.suspend: %s if the spec is edited meanwhile", async (suspend) => {
  const orders = install(api, { ...withBucket, suspend });
  const result = await restore(
    [() => bumpVersion(orders, true), () => setCondition(orders, "Reconciling")],
    "backup-2",
  );
  expect(result).toMatchObject({ code: 1, errors: naming("was changed") });
  expect(result.errors.includes("spec.suspend is still set")).toBe(suspend);
  expect(orders.spec.suspend).toBe(suspend);
  await api.plugin("stop", "orders");
  expect(orders.metadata.annotations).toEqual({});
});

test.each([
  ["backup-3", /"backup-3" was not found.*backup-2, backup-1/],
  ["archive-2", /"archive-2" was not found/],
  ["backup-4", /ambiguous.*backup-4-aaaa/],
  ["backup-5", /no verified copy/],
])("does not stop the cluster for %s, which it cannot restore", async (id, message) => {
  const orders = install(api);
  expect(await restore([], id)).toMatchObject({ code: 1, errors: naming(message) });
  expect(orders.spec.suspend).toBe(false);
});

test.each([
  ["has no replicas", () => install(api, { ...withBucket, replicas: 0 }), "spec.replicas"],
  ["is paused", () => Object.assign(install(api).metadata, { annotations: { [annotation.paused]: "true" } }), "paused"],
])("changes nothing if the cluster %s", async (_, arrange, message) => {
  arrange();
  expect(await restore([], "backup-2")).toMatchObject({ code: 1, errors: naming(message) });
  expect(writes(api)).toEqual([]);
});

test("needs no acknowledgment of a loss, which would resume the backups of the empty cluster", async () => {
  const orders = Object.assign(install(api), { status: clusterWithLostState("orders").status });
  const steps = [
    () => setCondition(orders, "Ready"),
    () => fulfillRequest(orders),
    () => setCondition(orders, "Ready"),
  ];
  expect(await restore(steps, "backup-2")).toMatchObject({ code: 0, printed: naming("restored backup-2") });
});

test("withdraws a request that is refused while the members still run", async () => {
  const orders = install(api);
  setLedger(formedLedger(3));
  const refuse = () => {
    expect(currentRestoreRequest(orders.metadata)?.suspendJobs).toBe(true);
    setCondition(orders, "Stalled", "RestoreFailed");
  };
  expect(await restore([refuse], "backup-2", "--suspend-jobs")).toMatchObject({
    code: 1,
    errors: naming("keeps running"),
  });
  expect(orders.spec.suspend).toBe(false);
  expect(orders.metadata.annotations).toEqual({});
});
