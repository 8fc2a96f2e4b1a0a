import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseWithoutManagedFields } from "../../../../src/kube/client/parse-without-managed-fields.ts";

const managedFields = [{ manager: "kubelet]", fieldsV1: { 'k:{"name":"a\\]"}': { ".": {} } } }];
const bare = { metadata: { name: "a" }, spec: { ports: [1] } };
const withManagedFields = { ...bare, metadata: { managedFields, ...bare.metadata } };
const parsed = (value: unknown) => parseWithoutManagedFields(JSON.stringify(value));

test("removes managedFields from an object, a list and a watch event", () => {
  expect(parsed(withManagedFields)).toEqual(bare);
  expect(parsed({ metadata: {}, items: [withManagedFields, bare, withManagedFields] })).toEqual({
    metadata: {},
    items: [bare, bare, bare],
  });
  expect(parsed({ type: "ADDED", object: withManagedFields })).toEqual({ type: "ADDED", object: bare });
});

test("removes nothing else, whatever field names and values users choose", async () => {
  const words = fc.constantFrom("managedFields", 'x"managedFields', '"managedFields":[', "metadata", "]", "\\");
  const spec = fc.object({ key: words, values: [words, fc.constant(0)], maxKeys: 3 });
  const item = fc.record({ metadata: fc.constantFrom(bare.metadata, withManagedFields.metadata), spec });
  const keeps = fc.property(fc.array(item, { maxLength: 3 }), (items) => {
    const found = parsed({ items }) as { items: typeof items };
    const userData = (all: typeof items) => JSON.stringify(all.map((each) => [each.metadata.name, each.spec]));
    expect(userData(found.items)).toBe(userData(items));
  });
  await fc.assert(keeps, { numRuns: 2_000, seed: 23 });
});

test("throws a SyntaxError for invalid JSON, even if it is truncated inside managedFields", () => {
  expect(() => parseWithoutManagedFields(JSON.stringify(withManagedFields).slice(0, 50))).toThrow(SyntaxError);
});
