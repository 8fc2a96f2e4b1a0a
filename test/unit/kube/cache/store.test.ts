import { describe, expect, test } from "vitest";
import { createStore, type IndexFunction } from "../../../../src/kube/cache/store.ts";
import type { KubeObject } from "../../../../src/kube/resource-types.ts";

function object(name: string, version: string, owner?: string, namespace = "ns"): KubeObject {
  return {
    metadata: {
      name,
      namespace,
      uid: `uid-${name}`,
      resourceVersion: version,
      ...(owner && {
        ownerReferences: [{ apiVersion: "v1", kind: "Owner", name: owner, uid: owner, controller: true }],
      }),
    },
  };
}

const names = (objects: KubeObject[]) => objects.map((o) => o.metadata.name).sort();

describe("a store", () => {
  test("returns each change with the previous object", () => {
    const store = createStore();
    expect(store.put(object("a", "1"))).toMatchObject({ type: "added", initial: false });
    const updated = store.put(object("a", "2"));
    expect(updated).toMatchObject({ type: "updated", previous: { metadata: { resourceVersion: "1" } } });
    expect(store.remove(object("a", "3"))).toMatchObject({
      type: "deleted",
      previous: { metadata: { resourceVersion: "2" } },
    });
    expect(store.remove(object("a", "3"))).toBeUndefined();
    expect(store.size).toBe(0);
  });

  test("returns no change for a version that it already has", () => {
    const store = createStore();
    store.put(object("a", "1"));
    expect(store.put(object("a", "1"))).toBeUndefined();
  });

  test("keeps the same spec instance while the generation is unchanged", () => {
    const store = createStore();
    const at = (version: string, generation: number, uid = "a") => {
      const { metadata } = object("a", version);
      return { metadata: { ...metadata, uid, generation }, spec: { replicas: generation }, status: { version } };
    };
    const first = at("1", 1);
    const later = at("2", 1);
    const edited = at("3", 2);
    const another = at("4", 2, "b");
    const specAfter = (next: ReturnType<typeof at>) => {
      store.put(next);
      return (store.get("ns", "a") as ReturnType<typeof at>).spec;
    };
    const spec = specAfter(first);
    expect(specAfter(later)).toBe(spec);
    expect(store.get("ns", "a")).toMatchObject({ status: { version: "2" } });
    const next = specAfter(edited);
    expect(next).toEqual({ replicas: 2 });
    expect(specAfter(another)).not.toBe(next);
  });

  test("finds objects by their controller, also after the controller changed", () => {
    const store = createStore();
    store.put(object("a", "1", "x"));
    store.put(object("b", "1", "x"));
    store.put(object("b", "2", "y"));
    expect(names(store.ownedBy("x"))).toEqual(["a"]);
    expect(names(store.ownedBy("y"))).toEqual(["b"]);
    store.remove(object("b", "3"));
    expect(store.ownedBy("y")).toEqual([]);
  });

  test("ignores an owner that is not the controller", () => {
    const store = createStore();
    const owned = object("a", "1", "x");
    for (const owner of owned.metadata.ownerReferences ?? []) delete owner.controller;
    store.put(owned);
    expect(store.ownedBy("x")).toEqual([]);
  });

  test("builds an index on first use, and then keeps it up to date", () => {
    const byParity: IndexFunction = ({ metadata }) => (Number(metadata.resourceVersion) % 2 === 1 ? "odd" : undefined);
    const store = createStore();
    for (const each of [object("a", "1"), object("b", "2"), object("c", "3")]) store.put(each);
    expect(names(store.byIndex(byParity, "odd"))).toEqual(["a", "c"]);
    store.put(object("a", "4"));
    store.put(object("b", "5"));
    store.remove(object("c", "6"));
    expect(names(store.byIndex(byParity, "odd"))).toEqual(["b"]);
  });

  test("replaces its content with a list, and returns what was added, updated and deleted", () => {
    const store = createStore();
    for (const o of [object("same", "1"), object("changed", "1"), object("gone", "1")]) store.put(o);
    const changes = store.replace([object("same", "1"), object("changed", "2"), object("new", "3")]);
    expect(changes.map((c) => `${c.type} ${(c.object ?? c.previous)?.metadata.name} ${c.initial}`)).toEqual([
      "deleted gone true",
      "updated changed true",
      "added new true",
    ]);
  });

  test("leaves other namespaces unchanged when it replaces one", () => {
    const store = createStore();
    store.put(object("a", "1", undefined, "one"));
    store.put(object("a", "1", undefined, "two"));
    store.replace([], "one");
    expect(store.list()).toHaveLength(1);
    expect(store.get("two", "a")).toBeDefined();
    expect(store.list("one")).toEqual([]);
  });

  test("treats an object with the same name and a different UID as a change, whatever its version", () => {
    const store = createStore();
    store.put(object("a", "5"));
    const again = { metadata: { ...object("a", "5").metadata, uid: "another" } };
    expect(store.put(again)).toMatchObject({ type: "updated", object: { metadata: { uid: "another" } } });
  });
});
