import type { CoreV1Event } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { type PendingObjects, pendingObjects } from "../../../src/jetcluster/controller/observe/pending-objects.ts";
import { createWarningEventSource } from "../../../src/jetcluster/controller/observe/warning-events.ts";
import type { KubeClient } from "../../../src/kube/client/client.ts";
import { apiError } from "../../../src/kube/errors.ts";
import { observe } from "../core/observation-fixture.ts";
import { fakeClient } from "../kube/fake-client.ts";

const key = "shop/orders";
const nothing: PendingObjects = {
  ...{ namespace: "shop", statefulSet: "orders", saidFor: 0 },
  ...{ pods: [], unstarted: [], ended: [], claims: [] },
};
const { signal } = new AbortController();
const quota = 'pods "orders-2" is forbidden: exceeded quota: few';

const event = (type: string, reason: string, message: string, at: string) =>
  ({ type, reason, message, lastTimestamp: `2026-01-01T12:00:${at}Z` }) as unknown as CoreV1Event;
const failed = (at: string, pod = "orders-2") =>
  event("Warning", "FailedCreate", `create Pod ${pod} in StatefulSet orders failed error: ${quota}`, at);
const made = (at: string) =>
  event("Normal", "SuccessfulCreate", "create Pod orders-2 in StatefulSet orders successful", at);

function harness(events: readonly CoreV1Event[] | Error) {
  const asked: (string | undefined)[] = [];
  const list = (_: unknown, query: { fieldSelector?: string } = {}) => {
    asked.push(query.fieldSelector);
    return events instanceof Error ? Promise.reject(events) : Promise.resolve({ metadata: {}, items: events });
  };
  let now = 5;
  const source = createWarningEventSource(fakeClient({ list: list as KubeClient["list"] }), () => now);
  return {
    asked,
    at: async (seconds: number, wanting: Partial<PendingObjects>) => {
      now = 5 + seconds * 1_000;
      const { troubles } = await source.observe(key, { ...nothing, ...wanting }, signal);
      return troubles;
    },
    bindLater: async (seconds: number, wanting: Partial<PendingObjects>) => {
      now = 5 + seconds * 1_000;
      return (await source.observe(key, { ...nothing, ...wanting }, signal)).bindLater;
    },
  };
}

test("nothing is asked while nothing is wanting, nor before it has been for a while", async () => {
  const { asked, at } = harness([failed("01")]);
  for (const seconds of [0, 60, 120]) await at(seconds, {});
  for (const seconds of [130, 134, 139]) expect(await at(seconds, { pods: ["orders-2"] })).toEqual([]);
  expect(asked).toEqual([]);
});

test("an operator that has just started asks at once for what status has long said", async () => {
  const { at } = harness([failed("01")]);
  expect(await at(0, { pods: ["orders-2"], saidFor: 60_000 })).toHaveLength(1);
});

test("of a pod that is not made the StatefulSet's events say why, read every 20 seconds at most", async () => {
  const { asked, at } = harness([failed("01")]);
  await at(0, { pods: ["orders-2"] });
  for (const seconds of [10, 12, 20, 29]) {
    expect(await at(seconds, { pods: ["orders-2"] })).toEqual([
      { object: "Pod/orders-2", says: `FailedCreate: ${quota}` },
    ]);
  }
  expect(asked).toEqual(["involvedObject.kind=StatefulSet,involvedObject.name=orders"]);
  await at(30, { pods: ["orders-2"] });
  expect(asked).toHaveLength(2);
});

test.each<[string, readonly CoreV1Event[] | Error]>([
  ["a pod that was made since then", [failed("01"), made("02")]],
  ["another pod's events", [failed("01", "orders-1")]],
  ["events that may not be read", apiError("GET events", 403, { reason: "Forbidden" })],
])("%s: nothing is said", async (_, events) => {
  const { at } = harness(events);
  await at(0, { pods: ["orders-2"] });
  expect(await at(20, { pods: ["orders-2"] })).toEqual([]);
});

test("of an unbound claim its own newest event says why", async () => {
  const missing = event("Warning", "ProvisioningFailed", 'storageclass.storage.k8s.io "fast" not found', "03");
  const { asked, at } = harness([event("Normal", "WaitForFirstConsumer", "waiting", "01"), missing]);
  await at(0, { claims: ["data-orders-0"] });
  expect(await at(11, { claims: ["data-orders-0"] })).toEqual([
    {
      object: "PersistentVolumeClaim/data-orders-0",
      says: 'ProvisioningFailed: storageclass.storage.k8s.io "fast" not found',
    },
  ]);
  expect(asked).toEqual(["involvedObject.kind=PersistentVolumeClaim,involvedObject.name=data-orders-0"]);
});

const unstarted = [{ name: "orders-0", uid: "p1" }];
const inUse = event("Warning", "FailedAttachVolume", 'Multi-Attach error for volume "pvc-1"', "02");
const timedOut = event("Warning", "FailedMount", "Unable to attach or mount volumes: timed out", "40");

test("a claim whose volume is made with its first pod is asked after once, until something waits for it", async () => {
  const { asked, at, bindLater } = harness([
    event("Normal", "WaitForFirstConsumer", "waiting for first consumer", "01"),
  ]);
  for (const seconds of [0, 11, 35, 60])
    await at(seconds, { claims: ["orders-archive"], unusedClaim: "orders-archive" });
  expect(asked).toHaveLength(1);
  expect(await bindLater(70, { claims: ["orders-archive"], unusedClaim: "orders-archive" })).toEqual([
    "orders-archive",
  ]);
  await at(90, { claims: ["orders-archive"], unstarted: [{ name: "orders-archive-1", uid: "a" }] });
  expect(asked.at(-1)).toContain("PersistentVolumeClaim");
});

test("a member's claim is asked after again although its pod has found no node before: a volume may be refused by then", async () => {
  const events = [event("Normal", "WaitForFirstConsumer", "waiting for first consumer", "01")];
  const { at } = harness(events);
  const wanting = pendingObjects(
    observe({
      size: 1,
      claims: [{ bound: false }],
      pod: { 0: { address: undefined, ready: false, trouble: "no room" } },
    }),
  );
  for (const seconds of [0, 11]) expect(await at(seconds, wanting)).toEqual([]);
  events.push(event("Warning", "ProvisioningFailed", "quota exceeded", "40"));
  expect(await at(35, wanting)).toMatchObject([{ object: "PersistentVolumeClaim/data-orders-0" }]);
});

test("of a pod that does not start its own events say which volume cannot be mounted, and why", async () => {
  const scheduled = event("Normal", "Scheduled", "Successfully assigned shop/orders-0 to node", "03");
  const noRoom = event("Warning", "FailedScheduling", "Insufficient memory", "01");
  const { asked, at } = harness([noRoom, inUse, scheduled, timedOut]);
  await at(0, { unstarted });
  const says = [
    'FailedAttachVolume: Multi-Attach error for volume "pvc-1"',
    "FailedMount: Unable to attach or mount volumes: timed out",
  ].join("; ");
  expect(await at(11, { unstarted })).toEqual([{ object: "Pod/orders-0", uid: "p1", says }]);
  expect(asked).toEqual(["involvedObject.kind=Pod,involvedObject.name=orders-0,involvedObject.uid=p1"]);
  // Neither of the next pod of this name, nor of one that is not made.
  expect(await at(12, { unstarted: [{ name: "orders-0", uid: "p2" }] })).toEqual([]);
  expect(await at(13, { pods: ["orders-0"] })).toEqual([]);
});

test.each([
  ["is mounted by now", event("Normal", "Pulling", "Pulling image", "41")],
  ["is attached by now", event("Normal", "SuccessfulAttachVolume", "AttachVolume.Attach succeeded", "41")],
])("nothing is said of a volume that %s", async (_, success) => {
  const { at } = harness([inUse, timedOut, success]);
  await at(0, { unstarted });
  expect(await at(11, { unstarted })).toEqual([]);
});

test("of a member that was killed its pod's events say which probe had failed", async () => {
  const says = "Container engine failed liveness probe, will be restarted";
  const stopped = event("Normal", "Killing", "Stopping container engine", "05");
  const { at } = harness([
    event("Normal", "Killing", says, "02"),
    event("Normal", "Started", "Started", "04"),
    stopped,
  ]);
  const ended = [{ name: "orders-0", uid: "p1" }];
  expect(await at(0, { ended })).toEqual([{ object: "Pod/orders-0", uid: "p1", says }]);
  expect(await at(12, {})).toEqual([]);
});

test("what is there again is forgotten: the next want has its own patience", async () => {
  const { asked, at } = harness([failed("01")]);
  await at(0, { pods: ["orders-2"] });
  await at(11, { pods: ["orders-2"] });
  await at(12, {});
  expect(await at(13, { pods: ["orders-2"] })).toEqual([]);
  expect(asked).toHaveLength(1);
});

test("of a Job without a pod its own newest event says why, in the same words at each try", async () => {
  const job = { name: "orders-archive", uid: "j1" };
  const refused = event(
    "Warning",
    "FailedCreate",
    'Error creating: pods "orders-archive-x7f2k" is forbidden: few',
    "03",
  );
  const { asked, at } = harness([refused]);
  await at(0, { job });
  const says = "FailedCreate: Error creating: forbidden: few";
  expect(await at(11, { job })).toEqual([{ object: "Job/orders-archive", uid: "j1", says }]);
  expect(asked).toEqual(["involvedObject.kind=Job,involvedObject.name=orders-archive,involvedObject.uid=j1"]);
  expect(await at(12, {})).toEqual([]);
});
