import { expect, test } from "vitest";
import { createChildren } from "../../../src/jetcluster/controller/apply/children.ts";
import type { Caches } from "../../../src/jetcluster/controller/caches.ts";
import { createRejectedWrites } from "../../../src/jetcluster/controller/rejected-writes.ts";
import type { DesiredContext } from "../../../src/jetcluster/core/desired/context.ts";
import type { KubeClient, ObjectRef } from "../../../src/kube/client/client.ts";
import { resources } from "../../../src/kube/objects.ts";
import { desiredContext } from "../core/desired/desired-fixture.ts";
import { observe } from "../core/observation-fixture.ts";

/** Children that were made, and then found as they are to be. */
async function settled() {
  const cached = new Map<string, object>();
  let reads = 0;
  const client = {
    async apply({ resource, name }: ObjectRef, body: object) {
      const counted = new Proxy(body, {
        get(target, field) {
          if (field === "spec") reads += 1;
          return Reflect.get(target, field);
        },
      });
      cached.set(`${resource.kind}/${name}`, counted);
      return counted;
    },
    create: async (_: ObjectRef, body: object) => body,
  } as unknown as KubeClient;
  const cacheOf = (kind: string) => ({ get: (_: string, name: string) => cached.get(`${kind}/${name}`) });
  const caches = Object.fromEntries(Object.entries(resources).map(([name, { kind }]) => [name, cacheOf(kind)]));
  const children = createChildren(client, caches as unknown as Caches);
  const context = desiredContext();
  const ensure = async (more: Partial<DesiredContext> = {}) => {
    reads = 0;
    const writes = createRejectedWrites(() => {}).begin("", "children", { now: 0, generation: 1 });
    const { written } = await children.ensure(
      { ...context, ...more },
      observe({}),
      writes,
      new AbortController().signal,
    );
    return { written: written.map(({ kind }) => kind), isCompared: reads > 0 };
  };
  await ensure();
  expect(await ensure()).toEqual({ written: [], isCompared: true });
  return { cached, ensure, name: context.cluster.metadata.name };
}

test("children are not compared again while neither they nor what they are made from has changed", async () => {
  const { ensure } = await settled();
  expect(await ensure()).toEqual({ written: [], isCompared: false });
});

test("what the moment asks of them is followed, and so is its end", async () => {
  const { ensure } = await settled();
  for (const disruptionsAllowed of [7, desiredContext().disruptionsAllowed]) {
    expect((await ensure({ disruptionsAllowed })).written).toEqual(["PodDisruptionBudget"]);
  }
});

test("one that somebody edits or deletes is put right", async () => {
  const { cached, ensure, name } = await settled();
  cached.set(`Service/${name}`, { ...cached.get(`Service/${name}`), spec: {} });
  cached.delete(`PodDisruptionBudget/${name}`);
  expect((await ensure()).written).toEqual(["Service", "PodDisruptionBudget"]);
});
