import type { Cost } from "./scale-operator.ts";

/** What one run is asked for. */
export interface ScaleTask {
  readonly clusters: number;
  /** The operator's bundle, and the CustomResourceDefinition that belongs to it. */
  readonly program: string;
  readonly crd: string;
  readonly nodeOptions: readonly string[];
  /** Running in each cluster. */
  readonly jobs: number;
  readonly memoryMiB: number;
  readonly restSeconds: number;
  /** Directory for CPU profiles of the operator, one for each time that it runs. They cost some CPU themselves. */
  readonly profile?: string;
  /** File for the phases, as JSON. */
  readonly figures: string;
}

/** From an edit that the API server has taken to the child that follows it. */
export interface Latency {
  readonly p50: number;
  readonly p99: number;
}

export interface Phase extends Cost {
  readonly name: string;
  /** Until it had happened; what it cost counts on until nothing more is written, but for the CPU of `coming up`. */
  readonly seconds: number;
  readonly latency?: Latency;
}

export const tableHead = `| | s | CPU, s | ms a cluster | requests | writes | resident, MB | peak | edit to child, ms p50 / p99 |
|---|---|---|---|---|---|---|---|---|`;

export function tableLine(phase: Phase, clusters: number): string {
  const { name, seconds, cpuSeconds, requests, writes, residentMB, peakMB, latency } = phase;
  const asked = Object.values(requests).reduce((all, times) => all + times, 0);
  const told = latency ? `${Math.round(latency.p50)} / ${Math.round(latency.p99)}` : "";
  const each = Math.round((1_000 * cpuSeconds) / clusters);
  const cells = [
    name,
    seconds.toFixed(1),
    cpuSeconds.toFixed(2),
    each,
    asked,
    writes,
    ...[residentMB, peakMB].map(Math.round),
    told,
  ];
  return `| ${cells.join(" | ")} |`;
}
