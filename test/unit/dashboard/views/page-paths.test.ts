import * as fc from "fast-check";
import { expect, test } from "vitest";
import { clusterPath, engineJobPath, jetJobPath, parsePagePath } from "../../../../src/dashboard/views/page-paths.ts";

test("the path of each page leads back to it", () => {
  const object = { namespace: "1-shop", name: "orders" };
  const id = "0a1b-2c3d-4e5f-0001";
  expect(parsePagePath(clusterPath(object))).toEqual({ page: "cluster", ...object });
  expect(parsePagePath(jetJobPath(object))).toEqual({ page: "jetJob", ...object });
  expect(parsePagePath(engineJobPath(object, id))).toEqual({ page: "engineJob", ...object, id });
  expect(parsePagePath(`${jetJobPath(object)}/jobs/${id}`)).toBeUndefined();
});

test("an accepted path has only letters, digits and hyphens in its names", async () => {
  const word = fc.string({ unit: fc.constantFrom(..."aab1-./%,= \n$"), maxLength: 4 });
  const property = fc.property(word, word, (namespace, name) => {
    fc.pre(parsePagePath(clusterPath({ namespace, name })) !== undefined);
    expect(`${namespace}/${name}`).toMatch(/^[a-z0-9][-a-z0-9]*\/[a-z][-a-z0-9]*$/);
  });
  await fc.assert(property, { numRuns: 30, seed: 1, maxSkipsPerRun: 1_000 });
});
