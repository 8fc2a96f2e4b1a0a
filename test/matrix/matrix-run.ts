/** What the matrix's test files share: the cluster, the search of the members' logs, and the report. */

import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../cluster/cluster.ts";
import { readPodLogs } from "../cluster/logs.ts";
import { cleanCluster } from "../e2e/support/archive/archived-clusters.ts";
import { smallSpec } from "../e2e/support/jobs/job-cluster.ts";
import { type EngineVersion, importEngineImage, newestEngine } from "../e2e/support/members/engines.ts";
import { type TestedCluster, testedCluster } from "../e2e/support/members/jet-clusters.ts";
import { signalMembers } from "../e2e/support/members/member-processes.ts";
import { installOperator, type Release, removeClusters } from "../e2e/support/operator/operator-release.ts";
import { type Cell, failures } from "./cells.ts";
import { withMatrixRows } from "./cluster-spec.ts";
import type { Operation } from "./operations.ts";
import { type Collector, collectorOptions, settings } from "./settings.ts";

export const namespace = `jet-${settings.name}`;
const clusterName = `rows-${settings.name}`;
const reportDirectory = join(import.meta.dirname, "../../test-reports");

/** The time allowed for one operation and its checks. */
export const columnMillis = 1_800_000;

export const sizing = {
  // Each health check and each migration visits some hundred structures in every partition.
  small: { heapMebibytes: 512, partitions: 13 },
  // A partition is a larger share of the heap than with the default of 271, which makes each migration harder.
  large: { heapMebibytes: 256, partitions: 31 },
};

/** Each poll for work visits a thousand processors. */
const lowCpuProperties = {
  "jet.idle.cooperative.min.microseconds": 50_000,
  "jet.idle.cooperative.max.microseconds": 100_000,
  "jet.idle.noncooperative.min.microseconds": 200_000,
  "jet.idle.noncooperative.max.microseconds": 250_000,
};

/** Installs the operator with enough of a CPU share to keep up with busy members on a small machine. */
export async function startOperator(): Promise<Release> {
  await up({}, console.log);
  return await installOperator({
    name: settings.name,
    watches: [namespace],
    values: ["--set=resources.requests.cpu=100m"],
  });
}

export interface Setup {
  readonly version: EngineVersion;
  readonly collector: Collector;
}

/** Older engines run only with G1. */
export function setups(versions: readonly EngineVersion[]): Setup[] {
  return versions
    .flatMap((version) => settings.collectors.map((collector) => ({ version, collector })))
    .filter(({ version, collector }) => version === newestEngine || collector === "G1");
}

export function operationsFor(version: EngineVersion): Operation[] {
  return settings.operations.filter(({ name }) => name !== "engine-upgrade" || version !== newestEngine);
}

/** Removes what an earlier run has left, and returns a handle on a cluster that does not exist yet. */
export async function emptyNamespace(version: EngineVersion): Promise<TestedCluster> {
  await importEngineImage(version);
  await removeClusters(namespace);
  await clusterHost.kubectl(["-n", namespace, "delete", "pods", "--all", "--grace-period=1", "--wait=false"]);
  // A member that is out of heap does not finish its shutdown, and would use up its original grace period.
  for (const pod of await testedCluster(namespace, clusterName).pods()) signalMembers([pod], "SIGKILL");
  return await cleanCluster(namespace, clusterName);
}

export function matrixSpec({ version, collector }: Setup, rows: keyof typeof sizing): JetClusterSpecInput {
  const { heapMebibytes, partitions } = sizing[rows];
  // ZGC has no compressed pointers, and counts recent garbage as used. The memory check would refuse the scale-down.
  const heapPercent = collector === "ZGC" && rows === "small" ? 50 : 25;
  return withMatrixRows({
    ...smallSpec(version),
    // A small heap leaves the rest of the JVM as large as ever.
    // A job loads its classes on the threads that all jobs share. With a smaller CPU share than a dozen helper pods,
    // that takes over a minute, after which the engine takes the input of a window for idle and drops rows as late.
    resources: { requests: { cpu: "250m", memory: "300Mi" }, limits: { memory: `${4 * heapMebibytes}Mi` } },
    jvm: { heapPercent, options: collectorOptions[collector] },
    losslessRestart: {
      mode: "Archive",
      archive: { storage: { size: "4Gi" }, resources: { requests: { cpu: "100m" }, limits: { memory: "1Gi" } } },
    },
    backup: { keep: 2 },
    splitBrain: { settleSeconds: 5 },
    config: {
      properties: {
        ...lowCpuProperties,
        "hazelcast.partition.count": partitions,
      },
    },
  });
}

/**
 * Runs the checks of one operation, adds a cell for the members' logs, and appends all cells to test-reports/matrix.tsv.
 * @returns the failures
 */
export async function runColumn(
  { version, collector }: Setup,
  column: string,
  check: () => Promise<Cell[]>,
): Promise<string[]> {
  const began = Date.now();
  const checked = await check().catch((error: unknown): Cell[] => [
    { row: "operation", verdict: "Failed", detail: String(error) },
  ]);
  const cells = [...checked, memberLogsCell(began)];
  const prefix = [new Date(began).toISOString(), version, collector, column];
  const lines = cells.map(
    ({ row, verdict, detail }) => `${[...prefix, row, verdict, detail.replaceAll(/\s+/g, " ")].join("\t")}\n`,
  );
  mkdirSync(reportDirectory, { recursive: true });
  appendFileSync(join(reportDirectory, "matrix.tsv"), lines.join(""));
  const counts = [...Map.groupBy(cells, ({ verdict }) => verdict)].map(
    ([verdict, { length }]) => `${length} ${verdict}`,
  );
  console.log(`${prefix.join(" ")}: ${counts.join(", ")} in ${Math.round((Date.now() - began) / 1000)} s`);
  return failures(cells);
}

/** Each of these loses data or a job, unless a race happens to end well. */
const forbiddenErrors = ["java.lang.OutOfMemoryError", "demoted to lite member"];

export function memberLogsCell(since: number): Cell {
  const isNew = (line: string) => Date.parse(line.split(" ", 1)[0] ?? "") >= since;
  const errorsIn = (text: string) =>
    forbiddenErrors.filter((error) => text.split("\n").some((line) => line.includes(error) && isNew(line)));
  const found = readPodLogs(since)
    .filter(({ pod }) => pod.startsWith(`${clusterName}-`))
    .flatMap(({ pod, text }) => errorsIn(text).map((error) => `${error} in ${pod}`));
  if (found.length === 0) return { row: "logs", verdict: "Exact", detail: "" };
  return { row: "logs", verdict: "Failed", detail: found.join(", ") };
}
