/** Decides whether a cell of the matrix passes. */

import { setTimeout as sleep } from "node:timers/promises";
import { matchesAnyPattern } from "../../src/api/jetcluster/maps/match-name-patterns.ts";
import { podUids } from "../e2e/support/jobs/job-cluster.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import type { Finding } from "./java-client.ts";

export interface Cell {
  readonly row: string;
  readonly verdict: "Exact" | "LossNamed" | "Refused" | "Failed";
  readonly detail: string;
}

/** Whether an operation keeps the cluster running, takes its state through an archive, or sets it back to a backup. */
export type Passage = "Live" | "Archive" | "Backup";

export const allCpData = "CP Subsystem/*";

/**
 * A loss passes only if `status.notKept` named it. That list is about archives, so in a running cluster it excuses only
 * the jobs without snapshots, which the engine itself restarts whenever the members change. A restore of a backup
 * discards the later writes on purpose.
 */
export function judge({ row, outcome, item, detail }: Finding, passage: Passage, named: ReadonlySet<string>): Cell {
  if (outcome === "Exact") return { row, verdict: "Exact", detail };
  if (outcome === "Wrong") return { row, verdict: "Failed", detail };
  const isAfterBackup = passage === "Backup" && item === "acknowledged writes";
  const isNamed = named.has(item) || (item.startsWith("CP ") && named.has(allCpData));
  const isExcused = isAfterBackup || (isNamed && (passage !== "Live" || item.startsWith("job/")));
  return { row, verdict: isExcused ? "LossNamed" : "Failed", detail: `${item}: ${detail}` };
}

export function failures(cells: readonly Cell[]): string[] {
  return cells.filter(({ verdict }) => verdict === "Failed").map(({ row, detail }) => `${row}: ${detail}`);
}

/** Runs an operation, and returns the losses that the status named while all the original members were still there. */
export async function lossesNamedBefore(
  cluster: TestedCluster,
  operation: () => Promise<unknown>,
): Promise<Set<string>> {
  const original = await podUids(cluster);
  const named = new Set<string>();
  let isWatching = true;
  const sample = async () => {
    const { spec, status } = await cluster.read();
    const staying = (await cluster.pods()).filter(({ metadata }) => !metadata.deletionTimestamp);
    if (!original.every((uid) => staying.some(({ metadata }) => metadata.uid === uid))) isWatching = false;
    if (!isWatching) return;
    for (const { kind, name } of status?.notKept ?? []) named.add(`${kind}/${name}`);
    // The status leaves out the jobs whose loss the spec accepts.
    for (const item of (status?.jobs ?? []).map(({ name }) => `job/${name}`))
      if (matchesAnyPattern(spec.losslessRestart.mayLose ?? [], item)) named.add(item);
  };
  const watch = async () => {
    // The operation may delete the JetCluster.
    while (isWatching) await Promise.all([sample().catch(() => undefined), sleep(1_000)]);
  };
  await sample();
  const watching = watch();
  try {
    await operation();
  } finally {
    isWatching = false;
    await watching;
  }
  return named;
}
