import { expect, test } from "vitest";
import { deadlineRequestPath, hurryRequestPath } from "../../../../src/api/jetcluster/archive-pod-requests.ts";
import { serveHealth } from "../../../../src/archive/job/health-server.ts";
import { timeForJournals } from "../../../../src/archive/job/journal-limits.ts";
import { watchDeadline } from "../../../../src/archive/job/save-task.ts";

test.for([
  [undefined, 120_000],
  ["2026-01-01T13:00:00Z", 120_000],
  ["2026-01-01T12:00:20Z", 20_000],
  ["2026-01-01T11:00:00Z", 3_000],
] as const)("at noon, a save that may copy journals until %s gives them %d ms", ([journalsUntil, millis]) => {
  expect(timeForJournals({ journalsUntil }, Date.parse("2026-01-01T12:00:00Z"))).toBe(millis);
});

test.each([
  ["own", 3_000],
  ["other", 120_000],
])("a request to hurry with the %s nonce leaves journals %d ms", async (nonce, millis) => {
  await using health = await serveHealth(0);
  const { journalMillis } = watchDeadline({ nonce: "own" }, { health, signal: new AbortController().signal });
  await fetch(`http://127.0.0.1:${health.port}${hurryRequestPath(nonce)}`, { method: "POST" });
  expect(journalMillis(0)).toBe(millis);
});

test("a save learns of a deadline before its journals have to end", async () => {
  await using health = await serveHealth(0);
  const { hasDeadline, journalMillis } = watchDeadline(
    { nonce: "own" },
    { health, signal: new AbortController().signal },
  );
  expect(hasDeadline()).toBe(false);
  await fetch(`http://127.0.0.1:${health.port}${deadlineRequestPath("own")}`, { method: "POST" });
  expect([hasDeadline(), journalMillis(0)]).toEqual([true, 120_000]);
});
