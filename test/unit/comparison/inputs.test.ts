import { expect, test } from "vitest";
import { caseName, faults, selectCases } from "../../comparison/cases.ts";
import { readManifests } from "../../comparison/recommended.ts";

test("selects cases by fault, by duration or by both, and rejects an unknown one", () => {
  expect(selectCases("frozen,isolated:80").map(caseName)).toEqual(["frozen:25", "frozen:80", "isolated:80"]);
  expect(selectCases("25").map(({ fault }) => fault)).toEqual(faults);
  expect(() => selectCases("frozen:7")).toThrow('"frozen:7"');
});

test.each(["readme", "production"] as const)("finds a cluster with a protected exactly-once job for %s", (name) => {
  expect(readManifests(name)).toMatchObject({
    cluster: { replicas: expect.any(Number), jobs: { allowJetJobs: true } },
    job: { config: { processingGuarantee: "ExactlyOnce", splitBrainProtection: true } },
  });
});
