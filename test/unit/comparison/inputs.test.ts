import { expect, test } from "vitest";
import { caseName, faults, selectCases } from "../../comparison/cases.ts";
import { readManifests } from "../../comparison/recommended.ts";

test("selects cases by fault, by duration or by both, and rejects an unknown one", () => {
  expect(selectCases("frozen,isolated:80").map(caseName)).toEqual(["frozen:25", "frozen:80", "isolated:80"]);
  expect(selectCases("25").map(({ fault }) => fault)).toEqual(faults);
  expect(() => selectCases("frozen:7")).toThrow('"frozen:7"');
});

test("finds a cluster and its job in the production example", () => {
  expect(readManifests("production")).toMatchObject({
    cluster: { replicas: expect.any(Number), jobs: { allowJetJobs: true } },
    job: { cluster: expect.any(String) },
  });
});
