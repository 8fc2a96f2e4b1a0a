/** Runs the reconcilers against a real API server, with observations from fixtures and a clock that the test advances. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { jetJobResource } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import type { ReconcilerDependencies } from "../../../src/jetcluster/controller/reconcile-context.ts";
import { createReconciler } from "../../../src/jetcluster/controller/reconciler.ts";
import type { Observation } from "../../../src/jetcluster/core/model/observation.ts";
import type { JobControllerDependencies } from "../../../src/jetjob/controller/dependencies.ts";
import { createJobReconciler } from "../../../src/jetjob/controller/reconciler.ts";
import type { EventRecord } from "../../../src/kube/events/deduplicate-and-throttle.ts";
import { ProgressTracker } from "../../../src/runtime/progress-tracker.ts";
import { statesWith } from "../../unit/jetcluster/controller/state-fixture.ts";
import { type Case, formedLedger, observe, now as start } from "../../unit/jetcluster/core/observation-fixture.ts";
import { created } from "../../unit/jetjob/core/job-fixture.ts";
import { namespace, type ServerWithKinds, signal, startServerWithKinds } from "./written-objects.ts";

let api: ServerWithKinds;
let now = start;

beforeAll(async () => {
  api = await startServerWithKinds();
});
afterAll(() => api?.server.stop());

const condition = ({ status }: JetCluster | JetJob, type: string) =>
  status?.conditions?.find((each) => each.type === type);
const healthy: Case = { size: 3 };
const growing: Case = { size: 3, spec: { replicas: 5 } };

async function reconciledCluster(name: string, writtenChildren: readonly object[] = []) {
  let live = await api.create(jetClusterResource, observe(healthy).cluster, name);
  const events: EventRecord[] = [];
  const states = statesWith({ progressTracker: new ProgressTracker(() => now) });
  const observeLive = async (scenario: Case | Error) => {
    if (scenario instanceof Error) throw scenario;
    const { uid } = live.metadata;
    const ledger = { ...formedLedger(3), ...scenario.ledger, uid };
    return {
      ...observe({ ...scenario, ledger, metadata: { name, uid }, ...(live.status && { status: live.status }) }),
      now,
    };
  };
  const runFor = async (seconds: number, scenario: Case | Error) => {
    const reconcile = createReconciler({
      client: api.client,
      observer: {
        cluster: () => live,
        observe: () => observeLive(scenario),
        rereadCaches: (_: unknown, seen: Observation) => seen,
        invalidate: () => {},
      },
      children: { ensure: async () => ({ written: writtenChildren, deleted: [], taken: [], reverted: [] }) },
      states,
      events: { record: (event: EventRecord) => events.push(event) },
      settings: {},
      onObserved: () => {},
    } as unknown as ReconcilerDependencies);
    for (const end = now + seconds * 1_000; now < end; now += 20_000) {
      await reconcile("shop/orders", signal).catch(() => undefined);
      live = await api.client.get({ resource: jetClusterResource, namespace, name });
    }
    return live;
  };
  return {
    runFor,
    warnings: (reason: string) => events.filter((each) => each.reason === reason && each.type === "Warning"),
  };
}

test("reports an effect that keeps failing once, with its error, until it no longer fails", async () => {
  // The StatefulSet does not exist, so each write to it fails with an error that is no rejection.
  const { runFor, warnings } = await reconciledCluster("failing");
  expect(condition(await runFor(40, growing), "Stalled")?.status).toBe("False");
  const stalled = await runFor(60, growing);
  const message = expect.stringContaining('"failing" not found');
  expect(condition(stalled, "Stalled")).toMatchObject({ status: "True", reason: "NoProgress", message });
  expect(stalled.status?.blockedBy).toMatchObject([{ check: "NoProgress", observed: message }]);
  expect((await runFor(100, growing)).metadata.resourceVersion).toBe(stalled.metadata.resourceVersion);
  expect(warnings("NoProgress")).toMatchObject([{ message }]);
  expect(condition(await runFor(40, healthy), "Stalled")?.status).toBe("False");
});

test("stops claiming Ready when the cluster cannot be observed", async () => {
  const { runFor } = await reconciledCluster("unobserved");
  expect(condition(await runFor(20, healthy), "Ready")?.status).toBe("True");
  const stalled = await runFor(100, new TypeError("a bug near password=hunter2"));
  expect(condition(stalled, "Ready")).toMatchObject({ status: "Unknown", message: expect.stringContaining("a bug") });
  expect(JSON.stringify(stalled)).not.toContain("hunter2");
  expect(condition(await runFor(40, healthy), "Ready")?.status).toBe("True");
});

test("reports an effect that is never reached, because a child is rewritten in every reconcile", async () => {
  const { runFor, warnings } = await reconciledCluster("repeating", [
    { kind: "Service", metadata: { name: "repeating" } },
  ]);
  expect(condition(await runFor(560, growing), "Stalled")?.status).toBe("False");
  expect(condition(await runFor(200, growing), "Stalled")).toMatchObject({ status: "True", reason: "NoProgress" });
  expect(warnings("NoProgress")).toHaveLength(1);
});

test("reports a JetJob whose reconciles keep failing, even before its first status", async () => {
  const job = await api.create(jetJobResource, created.jetJob, "fraud");
  const events: EventRecord[] = [];
  const broken = { get: () => expect.fail("the cache is broken") };
  const reconcile = createJobReconciler({
    client: api.client,
    caches: {
      jetJobs: { get: () => job },
      jetClusters: { get: () => undefined },
      configMaps: broken,
      jobs: { byIndex: () => [] },
    },
    engine: {},
    events: { record: (event: EventRecord) => events.push(event) },
    now: () => now,
    clock: { monotonic: () => now },
  } as unknown as JobControllerDependencies);
  for (const end = now + 120_000; now < end; now += 20_000)
    await expect(reconcile("shop/fraud", signal)).rejects.toThrow("the cache is broken");
  const live = await api.client.get<JetJob>({ resource: jetJobResource, namespace, name: "fraud" });
  expect(condition(live, "Stalled")).toMatchObject({ status: "True", reason: "NoProgress" });
  expect(events).toMatchObject([{ type: "Warning", reason: "NoProgress" }]);
});

test("reports a loss with an older CRD, names the CRD, and completes the status after its upgrade", async () => {
  const crd = "jetclusters.jet-operator.io";
  const patchCrd = (patch: object[]) =>
    api.server.kubectl(["patch", "crd", crd, "--type=json", "-p", JSON.stringify(patch)]);
  const { spec } = JSON.parse(await api.server.kubectl(["get", "crd", crd, "-o=json"]));
  const fields = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties";
  const { runFor, warnings } = await reconciledCluster("old");
  await runFor(20, healthy);
  await patchCrd([
    ...["acceptances", "quorumSummary", "members/items/properties/uuid"].map((field) => ({
      op: "remove",
      path: `${fields}/${field}`,
    })),
    { op: "add", path: `${fields}/readyMembers/enum`, value: [3] },
  ]);
  await expect.poll(async () => (await runFor(20, healthy)).status?.quorumSummary, { timeout: 60_000 }).toBeUndefined();

  const lost: Case = {
    size: 3,
    pod: { 0: { ready: false } },
    ledger: formedLedger(3, { loss: { kind: "Total", at: new Date(start).toISOString(), jobs: [] } }),
  };
  const reported = await runFor(40, lost);
  expect(condition(reported, "StateLost")?.status).toBe("True");
  expect(reported.status?.members).toHaveLength(3);
  expect(reported.status?.readyMembers).toBeUndefined();
  expect(warnings("StatusRejected")).toMatchObject([{ message: expect.stringContaining(crd) }]);

  await patchCrd([
    { op: "replace", path: fields, value: spec.versions[0].schema.openAPIV3Schema.properties.status.properties },
  ]);
  await expect.poll(async () => (await runFor(20, lost)).status?.readyMembers, { timeout: 60_000 }).toBe(2);
});
