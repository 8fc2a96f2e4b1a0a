import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { type AuditedRequest, readAuditedRequests } from "../../support/kubernetes/api-requests.ts";
import type { Release } from "../../support/operator/operator-release.ts";
import type { Story } from "./story.ts";

const { JET_TEST_REST_SECONDS: restSeconds = "120" } = process.env;
/** How long an idle cluster is observed for unexpected activity. */
const idleMillis = Number(restSeconds) * 1_000;
/** The jobs of an idle cluster are polled every 30 s, so the status can take this long to reflect the previous test. */
const settleMillis = 45_000;

export function testIdleOperator(story: Story): void {
  test("causes no writes or lists by the operator while idle", async () => {
    await story.cluster.ready(3);
    let period = await observeIdlePeriod(story.operator);
    // If the machine stalls for ten seconds, the operator loses its lease, restarts, and lists everything once.
    for (let repeats = 0; period.restarted && repeats < 2; repeats += 1)
      period = await observeIdlePeriod(story.operator);
    expect(period.requests.filter(({ resource }) => resource === "leases").length).toBeGreaterThan(0);
    expect(period.requests.filter(isUnexpected)).toEqual([]);
    console.log(`operator at rest: ${(period.residentBytes / 1e6).toFixed(1)} MB resident`);
    // Runs differ by several MB, which hides the effect of a single memory setting. A unit test checks those settings.
    expect(period.residentBytes).toBeLessThan(120e6);
  }, 1_800_000);
}

/** The operator may not watch its Secrets, so it looks for them with a dry run every five minutes. */
function isUnexpected({ verb, resource, isDryRun }: AuditedRequest): boolean {
  return verb !== "watch" && resource !== "leases" && !(resource === "secrets" && isDryRun);
}

/** The period begins after the last request that the operator makes while the status settles. */
async function observeIdlePeriod(operator: Release) {
  const restarts = await operator.restarts();
  const began = Date.now();
  await sleep(settleMillis);
  const since = (readAuditedRequests(operator.user, began).findLast(isUnexpected)?.at ?? began) + 1;
  // The median of five readings is not distorted by the timing of garbage collection.
  const readings: number[] = [];
  for (const millisBeforeEnd of [12_000, 9_000, 6_000, 3_000, 0]) {
    await sleep(Math.max(0, since + idleMillis - millisBeforeEnd - Date.now()));
    readings.push(Number(/^process_resident_memory_bytes\S* (\S+)$/m.exec(await operator.metrics())?.[1]));
  }
  return {
    requests: readAuditedRequests(operator.user, since),
    residentBytes: readings.sort((a, b) => a - b)[2]!,
    restarted: (await operator.restarts()) !== restarts,
  };
}
