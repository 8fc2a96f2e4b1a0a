import { describe, expect, test } from "vitest";
import { computeJobProgress } from "../../e2e/support/jobs/sample-job.ts";

const began = 1_700_000_000_000;
const restarted = began + 60_000;

describe("the progress computed from the sample job's map", () => {
  test("is undefined before the first value", () => {
    expect(computeJobProgress([])).toBeUndefined();
  });

  test.each([
    {
      case: "every key's count matches its events",
      values: [`40:5:ok:${began}`, `41:5:ok:${began}`, `33:4:ok:${began}`],
      output: { count: 42, bad: 0, keys: 3, origin: began },
    },
    {
      case: "a key lost or repeated an update",
      values: [`40:5:ok:${began}`, `41:7:BAD:${began}`],
      output: { count: 42, bad: 1, keys: 2, origin: began },
    },
    {
      case: "the job restarted without state and has not reached every key yet",
      values: [`3:1:ok:${restarted}`, `9001:901:ok:${began}`],
      output: { count: 4, bad: 0, keys: 2, origin: restarted },
    },
  ])("$case", ({ values, output }) => {
    expect(computeJobProgress(values)).toEqual(output);
  });

  test.each(["", "42", "1:1:fine:5", "1:1:ok", 7])("rejects %s, which the sample job does not write", (value) => {
    expect(() => computeJobProgress([value])).toThrow("n:count:ok|BAD:origin is expected");
  });
});
