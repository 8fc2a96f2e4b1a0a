import type { Cost } from "./scale-operator.ts";

/** The parameters of one benchmark run. */
export interface ScaleTask {
  readonly clusters: number;
  /** Paths of the operator bundle and of its matching CustomResourceDefinition. */
  readonly program: string;
  readonly crd: string;
  /** The command line that starts Node under the memory limit. */
  readonly node: readonly string[];
  readonly nodeOptions: readonly string[];
  /** Number of jobs running in each cluster. */
  readonly jobs: number;
  readonly tls: "Required" | "Disabled";
  /** Whether to measure only the creation, the backups, the rest and a restart, without waiting in between. */
  readonly isShort: boolean;
  readonly memoryMiB: number;
  readonly restSeconds: number;
  /** Directory for the operator's CPU profiles, one per operator start. Profiling adds some CPU cost. */
  readonly profile?: string;
  /** Output file for the phase results, as JSON. */
  readonly resultsPath: string;
}

/** Time from the API server accepting an edit to the update of the child object. */
export interface Latency {
  readonly p50: number;
  readonly p99: number;
}

export interface Phase extends Cost {
  readonly name: string;
  /** Time until the phase reached its goal. Except in `coming up`, cost is counted further, until writes stop. */
  readonly seconds: number;
  readonly latency?: Latency;
}

export const tableHead = `| | s | CPU, s | ms a cluster | requests | writes | resident, MB | peak | edit to child, ms p50 / p99 |
|---|---|---|---|---|---|---|---|---|`;

export function tableLine(phase: Phase, clusters: number): string {
  const { name, seconds, cpuSeconds, requests, writes, residentMB, peakMB, latency } = phase;
  const requestCount = Object.values(requests).reduce((all, times) => all + times, 0);
  const latencyText = latency ? `${Math.round(latency.p50)} / ${Math.round(latency.p99)}` : "";
  const cpuMillisPerCluster = Math.round((1_000 * cpuSeconds) / clusters);
  const cells = [
    name,
    seconds.toFixed(1),
    cpuSeconds.toFixed(2),
    cpuMillisPerCluster,
    requestCount,
    writes,
    ...[residentMB, peakMB].map(Math.round),
    latencyText,
  ];
  return `| ${cells.join(" | ")} |`;
}
