import { expect, test } from "vitest";
import type { PendingObjects } from "../../../../../src/jetcluster/controller/observe/find-pending-pods-and-pvcs.ts";
import { createWarningEventSource } from "../../../../../src/jetcluster/controller/observe/read-warning-events.ts";
import type { KubeClient } from "../../../../../src/kube/client/client.ts";
import { createWarningIndex } from "../../../../../src/runtime/objects-with-warnings-cache.ts";
import { fakeClient } from "../../../kube/fake-client.ts";
import { emptyStates } from "../state-fixture.ts";

const failedCreateEvent = {
  type: "Warning",
  reason: "FailedCreate",
  involvedObject: { kind: "StatefulSet", name: "b" },
  message: "create Pod b-0 in StatefulSet b failed error: exceeded quota",
};

function createHarness(metadata: object = {}) {
  const requests: string[] = [];
  let now = 0;
  const list = async (_: unknown, { fieldSelector = "" }) => {
    requests.push(fieldSelector.replaceAll("involvedObject.", ""));
    return { metadata, items: [failedCreateEvent] };
  };
  const client = fakeClient({ list: list as KubeClient["list"] });
  const source = createWarningEventSource(
    client,
    () => now,
    createWarningIndex(client, () => now),
  );
  const states = emptyStates();
  const warningEvents = async (seconds: number, name: string, more: Partial<PendingObjects> = {}) => {
    now = seconds * 1_000;
    const pending = {
      namespace: "shop",
      statefulSet: { name },
      pods: [`${name}-0`],
      unstarted: [],
      ended: [],
      claims: [],
    };
    return (
      await source.observe(
        states.get(name),
        { ...pending, blockedForMillis: 60_000, ...more },
        new AbortController().signal,
      )
    ).warningEvents;
  };
  return { requests, warningEvents, source, states };
}

test("shares one list among the clusters of a namespace for 5 s, and reads events only for objects with a Warning", async () => {
  const { requests, warningEvents } = createHarness();
  expect(await warningEvents(0, "a", { claims: ["a-archive"] })).toEqual([]);
  expect(await warningEvents(1, "b")).toEqual([{ object: "Pod/b-0", message: "FailedCreate: exceeded quota" }]);
  await warningEvents(4, "c");
  await warningEvents(5, "d");
  expect(requests).toEqual(["type=Warning", "kind=StatefulSet,name=b", "type=Warning"]);
});

test("reads the events of each object when the list of Warnings is truncated", async () => {
  const { requests, warningEvents } = createHarness({ continue: "more" });
  await warningEvents(0, "a");
  expect(requests).toEqual(["type=Warning", "kind=StatefulSet,name=a"]);
});

test("reads the events of a PVC that the status reports as rejected, because the event that clears it is not a Warning", async () => {
  const { requests, warningEvents } = createHarness();
  await warningEvents(0, "a", { pods: [], claims: ["a-archive"], unprovisionedClaim: "a-archive" });
  expect(requests).toEqual(["kind=PersistentVolumeClaim,name=a-archive"]);
});

test("reports when the events of a cluster without members are read next", async () => {
  const { source, states, warningEvents } = createHarness();
  const dueAfter = async (seconds: number) => {
    await warningEvents(seconds, "a", { blockedForMillis: 0 });
    return source.millisUntilRead(states.get("a")) / 1_000;
  };
  expect([await dueAfter(0), await dueAfter(4), await dueAfter(10), await dueAfter(25)]).toEqual([10, 6, 20, 5]);
});

test("assumes that any object may have a Warning when the namespace's Warnings cannot be listed", async () => {
  const mayHaveWarning = createWarningIndex(fakeClient({ list: () => Promise.reject(new Error("busy")) }), () => 0);
  expect(await mayHaveWarning({ namespace: "shop", kind: "Pod", name: "a-0" }, new AbortController().signal)).toBe(
    true,
  );
});

test("warns of a pod that stays missing without an event, and gives a newly missing pod its own time", async () => {
  const { warningEvents } = createHarness();
  for (const seconds of [0, 100]) expect(await warningEvents(seconds, "a")).toEqual([]);
  expect(await warningEvents(130, "a", { pods: ["a-0", "a-1"] })).toEqual([
    { object: "Pod/a-0", message: expect.stringContaining("no event") },
  ]);
});
