import fc from "fast-check";
import { expect, test } from "vitest";
import { parseWithoutManagedFields } from "../../../src/kube/client/managed-fields.ts";

const managedFields = [{ manager: "kubelet]", fieldsV1: { 'k:{"name":"a\\]"}': { ".": {} } } }];
const bare = { metadata: { name: "a" }, spec: { ports: [1] } };
const whole = { ...bare, metadata: { managedFields, ...bare.metadata } };
const parsed = (value: unknown) => parseWithoutManagedFields(JSON.stringify(value));

test("an object, a list and an event come without them", () => {
  expect(parsed(whole)).toEqual(bare);
  expect(parsed({ metadata: {}, items: [whole, bare, whole] })).toEqual({ metadata: {}, items: [bare, bare, bare] });
  expect(parsed({ type: "ADDED", object: whole })).toEqual({ type: "ADDED", object: bare });
});

test("nothing else is ever lost, whatever users call their fields and write into them", () => {
  const words = fc.constantFrom("managedFields", 'x"managedFields', '"managedFields":[', "metadata", "]", "\\");
  const spec = fc.object({ key: words, values: [words, fc.constant(0)], maxKeys: 3 });
  const item = fc.record({ metadata: fc.constantFrom(bare.metadata, whole.metadata), spec });
  const keeps = fc.property(fc.array(item, { maxLength: 3 }), (items) => {
    const found = parsed({ items }) as { items: typeof items };
    const said = (all: typeof items) => JSON.stringify(all.map((each) => [each.metadata.name, each.spec]));
    expect(said(found.items)).toBe(said(items));
  });
  fc.assert(keeps, { numRuns: 2_000, seed: 23 });
});

test("what is no JSON is a SyntaxError, also where managed fields break off", () => {
  expect(() => parseWithoutManagedFields(JSON.stringify(whole).slice(0, 50))).toThrow(SyntaxError);
});
