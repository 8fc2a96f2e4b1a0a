import { expect, test } from "vitest";
import { summarizeFlow } from "../../../src/views/jet-job-summaries.ts";

test("counts without a state, as during a restart, are shown as Unknown", () => {
  const items = { in: 1_000, out: 0, countedAt: "2026-01-01T00:00:00Z" };
  expect(summarizeFlow({ flow: { items } })).toBe("Unknown, 1,000 in, 0 out");
});
