import * as fc from "fast-check";
import { expect, test } from "vitest";
import { shareEqualParts } from "../../../../src/kube/cache/structure-sharing.ts";

test("shares equal subtrees between objects, but never the spec object itself", () => {
  const named = (name: string) => ({ metadata: { name, labels: { app: "jet" } }, spec: { ports: [{ port: 1 }] } });
  const one = named("one");
  const other = named("other");
  shareEqualParts(one, other);
  expect(one.metadata.labels).toBe(other.metadata.labels);
  expect(one.spec.ports).toBe(other.spec.ports);
  expect(one.spec).not.toBe(other.spec);
});

test("does not change the content of any object", async () => {
  const key = fc.constantFrom("a", "b", "0", "length", "__proto__");
  const text = fc.object({ key, values: [fc.constantFrom(0, "0", null)], maxKeys: 3 }).map((it) => JSON.stringify(it));
  const unchanged = fc.property(fc.array(text, { maxLength: 4 }), (texts) => {
    const objects: object[] = texts.map((each) => JSON.parse(each));
    for (const object of objects) for (const reference of objects) shareEqualParts(object, reference);
    expect(objects.map((object) => JSON.stringify(object))).toEqual(texts);
  });
  await fc.assert(unchanged, { numRuns: 1_000 });
});
