/** Reads the jobs' results, verifies them and finds their longest gap. */

import { isDeepStrictEqual } from "node:util";
import { Client } from "hazelcast-client";
import { historyAfterProgress, type ResultReader, readResults } from "../../../test/e2e/support/jobs/versioned-job.ts";
import { type Interval, longestGap } from "../job-upgrade/gaps.ts";
import type { SideContext } from "./side.ts";

/**
 * Returns the longest gap of any job in the window. The client is connected only during this call, so that it takes no
 * CPU time from an operation.
 * @throws Error if state or results were lost
 */
export async function readLongestGap({ cluster, engine }: SideContext, window: Interval): Promise<Interval> {
  const { address, clusterName } = engine.target();
  const client = await Client.newHazelcastClient({
    clusterName,
    network: { clusterMembers: [`${address.host}:${address.port}`] },
    connectionStrategy: { connectionRetry: { clusterConnectTimeoutMillis: 30_000 } },
    properties: { "hazelcast.logging.level": "OFF" },
  });
  try {
    const reader: ResultReader = { entries: async (map) => (await client.getMap(map)).entrySet() };
    const gaps: Interval[] = [];
    // This also waits for results after the window, so that none within it is still on its way to the map.
    await Promise.all([...cluster.jobVersions].map(([name, versions]) => verifyResults(reader, name, versions)));
    for (const name of cluster.jobVersions.keys()) {
      const times = (await readResults(reader, name)).map(({ writtenAt }) => writtenAt);
      gaps.push(longestGap(times, window));
    }
    return gaps.reduce((longest, gap) => (gap.to - gap.from > longest.to - longest.from ? gap : longest));
  } finally {
    await client.shutdown();
  }
}

/** Repeated results are accepted, because the sink has no transactions and a job replays events after a member's loss. */
async function verifyResults(reader: ResultReader, name: string, versions: readonly string[]): Promise<void> {
  const { repeated: _, ...history } = await historyAfterProgress(reader, name, versions.at(-1) ?? "");
  const expected = { versions, emptyStarts: 1, wrong: 0, missing: 0 };
  if (isDeepStrictEqual(history, expected)) return;
  throw new Error(`the results of ${name} are ${JSON.stringify(history)}; expected ${JSON.stringify(expected)}`);
}
