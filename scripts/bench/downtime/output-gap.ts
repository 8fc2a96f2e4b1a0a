/** Reads the jobs' results, verifies them and finds their pauses. */

import { isDeepStrictEqual } from "node:util";
import { Client } from "hazelcast-client";
import { historyAfterProgress, type ResultReader, readResults } from "../../../test/e2e/support/jobs/versioned-job.ts";
import { type Interval, longestGap, totalPauseMillis } from "../job-upgrade/gaps.ts";
import type { SideContext } from "./side.ts";
import { verifyMap } from "./workloads.ts";

interface Pauses {
  /** The longest gap of any job. */
  readonly gap: Interval;
  /** The total of the job that paused the longest. */
  readonly pausedMillis: number;
}

/** @throws Error if state, results or map entries were lost */
export function readPauses(context: SideContext, window: Interval): Promise<Pauses> {
  const { cluster } = context;
  return withClient(context, async (client) => {
    const reader: ResultReader = { entries: async (map) => (await client.getMap(map)).entrySet() };
    // This also waits for results after the window, so that none within it is still on its way to the map.
    await Promise.all([...cluster.jobVersions].map(([name, versions]) => verifyResults(reader, name, versions)));
    await verifyMap(client, cluster.workload);
    const outputs: number[][] = [];
    for (const name of cluster.jobVersions.keys()) {
      outputs.push((await readResults(reader, name)).map(({ writtenAt }) => writtenAt));
    }
    const gaps = outputs.map((times) => longestGap(times, window));
    return {
      gap: gaps.reduce((longest, gap) => (gap.to - gap.from > longest.to - longest.from ? gap : longest)),
      pausedMillis: Math.max(...outputs.map((times) => totalPauseMillis(times, window))),
    };
  });
}

/** The client is connected only during this call. */
export async function withClient<T>({ engine }: SideContext, use: (client: Client) => Promise<T>): Promise<T> {
  const { address, clusterName } = engine.target();
  const client = await Client.newHazelcastClient({
    clusterName,
    network: { clusterMembers: [`${address.host}:${address.port}`] },
    connectionStrategy: { connectionRetry: { clusterConnectTimeoutMillis: 30_000 } },
    properties: { "hazelcast.logging.level": "OFF" },
  });
  try {
    return await use(client);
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
