import { expect, test } from "vitest";
import type { Caches } from "../../../../../src/jetcluster/controller/informer-caches.ts";
import { findClusterPods } from "../../../../../src/jetcluster/controller/observe/find-cluster-objects.ts";
import { createStore } from "../../../../../src/kube/cache/store.ts";
import { observe } from "../../core/observation-fixture.ts";

test("finds the pods of a cluster without a StatefulSet by name, in the order of their ordinals", () => {
  const pods = createStore();
  for (const name of ["orders-10", "orders-2", "orders-02", "orders-2-0", "orders-archive-1", "orders-24567"])
    pods.put({ metadata: { namespace: "shop", name } });
  pods.put({ metadata: { namespace: "bank", name: "orders-0" } });
  const { own } = findClusterPods({ pods, statefulSets: createStore() } as unknown as Caches, observe({}).cluster);
  expect(own.map(({ metadata }) => metadata?.name)).toEqual(["orders-2", "orders-10"]);
});
