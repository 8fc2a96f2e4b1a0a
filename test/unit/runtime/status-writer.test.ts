import { expect, test } from "vitest";
import type { KubeClient } from "../../../src/kube/client/client.ts";
import { apiError } from "../../../src/kube/errors.ts";
import type { KubeObject } from "../../../src/kube/resource-types.ts";
import { createRejectedWrites } from "../../../src/runtime/rejected-write-backoff.ts";
import { createStatusCache, writeStatus } from "../../../src/runtime/status-writer.ts";
import { fakeClient } from "../kube/fake-client.ts";

type Widget = KubeObject & { readonly status?: { readonly size: number } };

const resource = { group: "example.com", version: "v1", plural: "widgets", kind: "Widget", namespaced: true };
const widget: Widget = { metadata: { name: "a", namespace: "shop", uid: "u" } };
const status = { size: 3 };

function write(
  apply: (ref: unknown, body: object) => Promise<object>,
  cache = createStatusCache<Widget>(),
  object = widget,
) {
  return writeStatus(object, status, {
    client: fakeClient({ apply: apply as KubeClient["apply"] }),
    resource,
    events: { record: () => {} },
    published: undefined,
    fieldManager: "test",
    cache,
    writes: createRejectedWrites(() => {}).begin("status", { now: 0, generation: 1 }),
    signal: new AbortController().signal,
  });
}

test("writes the status of any kind, and recognizes the watch event that arrives before the response", async () => {
  const cache = createStatusCache<Widget>();
  const written = await write(async (_, body) => ({ ...body, isOwn: cache.isOwnWrite({ ...widget, status }) }), cache);
  expect(written).toEqual({ apiVersion: "example.com/v1", kind: "Widget", ...widget, status, isOwn: true });
});

test("writes the status of a deleted object only while a finalizer keeps it, because its name may be in use again", async () => {
  const writeWith = (finalizers: string[]) => {
    const metadata = { ...widget.metadata, deletionTimestamp: "2026-01-01T12:00:00Z", finalizers };
    return write(async (_, body) => body, undefined, { metadata });
  };
  expect(await writeWith(["example.com/keep"])).toMatchObject({ status });
  expect(await writeWith([])).toBeUndefined();
});

test("tolerates a rejected status", async () => {
  expect(await write(() => Promise.reject(apiError("PATCH", 403, { reason: "Forbidden" })))).toBeUndefined();
});

test("restores a wiped status even if no reconcile has read it yet", () => {
  const cache = createStatusCache<Widget>();
  cache.restore({ ...widget, status: { size: 1 } });
  cache.expect(status);
  cache.isOwnWrite({ ...widget, status });
  expect(cache.restore(widget).status).toEqual(status);
});

test("reconciles if a write that has failed arrives after all, because its status may be outdated", async () => {
  const cache = createStatusCache<Widget>();
  await expect(write(() => Promise.reject(new Error("timed out")), cache)).rejects.toThrow("timed out");
  expect(cache.isOwnWrite({ ...widget, status })).toBe(false);
});
