import { describe, expect, test } from "vitest";
import type { KubeClient } from "../../../../src/kube/client/client.ts";
import { createApplier } from "../../../../src/kube/client/server-side-apply.ts";
import { type KubeObject, resources } from "../../../../src/kube/resource-types.ts";
import { fakeClient } from "../fake-client.ts";

interface ConfigMap extends KubeObject {
  data?: Record<string, string>;
}

const ref = { resource: resources.configMaps, namespace: "ns", name: "a" };
const desired = (data: Record<string, string>): ConfigMap => ({ metadata: { name: "a", namespace: "ns" }, data });

/** Creates an applier with a fake API server that merges `data` and then transforms it with `rewrite`. */
function setUp(rewrite: (data: Record<string, string>) => Record<string, string> = (data) => data) {
  let live: ConfigMap | undefined;
  let applies = 0;
  const touch = (data: Record<string, string>) => {
    const version = String(Number(live?.metadata.resourceVersion ?? 0) + 1);
    live = { metadata: { name: "a", namespace: "ns", uid: "u", resourceVersion: version }, data };
    return live;
  };
  const apply = (async (_: unknown, body: ConfigMap) => {
    applies += 1;
    const data = rewrite({ ...live?.data, ...body.data });
    return JSON.stringify(data) === JSON.stringify(live?.data) ? live : touch(data);
  }) as unknown as KubeClient["apply"];
  const applier = createApplier(fakeClient({ apply }), "test");
  return {
    ensure: (data: Record<string, string>) => applier.ensure({ ref, desired: desired(data), live, whole: [["data"]] }),
    foreignEdit: (data: Record<string, string>) => touch({ ...live?.data, ...data }),
    applies: () => applies,
  };
}

describe("an applier", () => {
  test("creates a missing object, writes nothing in the steady state, and reverts an external edit", async () => {
    const { ensure, foreignEdit, applies } = setUp();
    expect(await ensure({ k: "1" })).toMatchObject({ data: { k: "1" } });
    expect(await ensure({ k: "1" })).toBeUndefined();
    expect(applies()).toBe(1);
    foreignEdit({ k: "2" });
    expect(await ensure({ k: "1" })).toMatchObject({ data: { k: "1" } });
    expect(await ensure({ k: "1" })).toBeUndefined();
    expect(applies()).toBe(2);
  });

  test("does not keep reapplying a value that the API server normalizes", async () => {
    const { ensure, applies } = setUp((data) => ({ ...data, k: "normalised" }));
    await ensure({ k: "1" });
    for (let round = 0; round < 5; round += 1) expect(await ensure({ k: "1" })).toBeUndefined();
    expect(applies()).toBe(1);
  });

  test("does not keep trying to remove a field that another manager owns", async () => {
    const { ensure, foreignEdit, applies } = setUp();
    await ensure({ k: "1" });
    foreignEdit({ foreign: "x" });
    for (let round = 0; round < 5; round += 1) await ensure({ k: "1" });
    expect(applies()).toBe(2);
  });

  test("applies again when the desired state or the live object has changed", async () => {
    const { ensure, foreignEdit, applies } = setUp((data) => ({ ...data, k: "normalised" }));
    await ensure({ k: "1" });
    await ensure({ k: "2" });
    expect(applies()).toBe(2);
    foreignEdit({ k: "3" });
    await ensure({ k: "2" });
    expect(applies()).toBe(3);
  });
});
