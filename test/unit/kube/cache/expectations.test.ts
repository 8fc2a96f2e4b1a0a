import { describe, expect, test } from "vitest";
import { createExpectations, type ExpectationCache } from "../../../../src/kube/cache/expectations.ts";
import type { KubeObject } from "../../../../src/kube/resource-types.ts";

function setUp() {
  const objects = new Map<string, KubeObject>();
  let reached: string | undefined;
  const cache: ExpectationCache = { get: (_, name) => objects.get(name), reachedVersion: () => reached };
  return {
    expectations: createExpectations(() => cache),
    show: (object: KubeObject) => objects.set(object.metadata.name, object),
    hide: (name: string) => objects.delete(name),
    reach: (version: string) => {
      reached = version;
    },
  };
}

const object = (version: string, uid = "u", more: Partial<KubeObject["metadata"]> = {}): KubeObject => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "a", namespace: "ns", uid, resourceVersion: version, ...more },
});

describe("expectations", () => {
  test("are satisfied when nothing was written", () => {
    expect(setUp().expectations.satisfied()).toBe(true);
  });

  test.each([
    ["older", "99", false],
    ["the same", "100", true],
    ["newer, with more digits", "1001", true],
    ["older, although greater as text", "9", false],
  ])("a cached version that is %s", (_, cached, satisfied) => {
    const { expectations, show } = setUp();
    expectations.expect(object("100"));
    show(object(cached));
    expect(expectations.satisfied()).toBe(satisfied);
  });

  test("are not satisfied until a created object appears in the cache", () => {
    const { expectations, show } = setUp();
    expectations.expect(object("100"));
    expect(expectations.satisfied()).toBe(false);
    show(object("100"));
    expect(expectations.satisfied()).toBe(true);
  });

  test("are satisfied once the cache has passed the version of a written object that was then deleted", () => {
    const { expectations, reach } = setUp();
    expectations.expect(object("100"));
    reach("99");
    expect(expectations.satisfied()).toBe(false);
    reach("101");
    expect(expectations.satisfied()).toBe(true);
  });

  test("a later write of the same object replaces the earlier one", () => {
    const { expectations, show } = setUp();
    expectations.expect(object("100"));
    expectations.expect(object("200"));
    show(object("150"));
    expect(expectations.satisfied()).toBe(false);
  });

  test("the writes for one object do not block another object", () => {
    setUp().expectations.expect(object("100"));
    expect(setUp().expectations.satisfied()).toBe(true);
  });

  test("a deleted object must be gone, terminating or replaced", () => {
    const { expectations, show, hide } = setUp();
    const deleted = object("100");
    const isSatisfied = () => expectations.satisfied();
    const expectGone = () => expectations.expectGone(deleted);
    show(deleted);
    expectGone();
    expect(isSatisfied()).toBe(false);
    show(object("101", "u", { deletionTimestamp: "2026-01-01T00:00:00Z" }));
    expect(isSatisfied()).toBe(true);
    expectGone();
    show(object("102", "another"));
    expect(isSatisfied()).toBe(true);
    expectGone();
    hide("a");
    expect(isSatisfied()).toBe(true);
  });
});
