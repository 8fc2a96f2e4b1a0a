import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseRoute } from "../../../../../src/dashboard/browser/model/routes.ts";
import { clusterPath, engineJobPath, jetJobPath } from "../../../../../src/dashboard/views/page-paths.ts";

test("reads every path that the server puts in a link", async () => {
  const label = fc.stringMatching(/^[a-z0-9][a-z0-9.-]{0,20}$/);
  const id = "0e4c-91a7-3b40-0001";
  const property = fc.property(label, label, (namespace, name) => {
    for (const [path, expected] of [
      [clusterPath({ namespace, name }), { page: "cluster", name }],
      [jetJobPath({ namespace, name }), { page: "job", name }],
      [engineJobPath({ namespace, name }, id), { page: "job", name: id }],
    ] as const) {
      expect(parseRoute(path)).toEqual({ ...expected, stream: `/api${path}` });
      expect(parseRoute(`${path}/`)).toEqual(parseRoute(path));
    }
  });
  await fc.assert(property, { seed: 1 });
});

test("the root is the overview", () => {
  expect(parseRoute("/")).toEqual({ page: "overview" });
});

test.each(["/clusters", "/clusters/shop", "/jetjobs/shop/a/jobs/1", "/clusters/shop/a%2Fb", "//clusters/shop/a"])(
  "%s is no page",
  (path) => expect(parseRoute(path)).toEqual({ page: "unknown" }),
);
