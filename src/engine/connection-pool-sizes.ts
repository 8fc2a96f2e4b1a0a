import { readFileSync } from "node:fs";

/** The file descriptor limit to assume if the system does not report one. */
const defaultFileLimit = 1_024;
/**
 * The most file descriptors that the pools are sized for, which is enough for 5,000 clusters of three members. Each
 * connection costs about 10 kB.
 */
const maxFileDescriptors = 25_000;

/**
 * Returns the maximum size of each connection pool. A fifth of the process's file descriptors is left for uses other
 * than these two pools.
 * @foreign operating system
 */
export function connectionPoolSizes(limits = readProcessLimits()): { readonly health: number; readonly jobs: number } {
  const files = Math.min(maxFileDescriptors, Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? defaultFileLimit));
  return { health: Math.floor(0.6 * files), jobs: Math.floor(0.2 * files) };
}

/** The operator's memory, from `npm run bench -- scale`. */
const bytesOf = { process: 135e6, cluster: 125e3, tlsConnection: 65e3 };
/** This is enough for a few clusters even under a limit that the estimate exceeds. */
const minTlsConnections = 32;

/**
 * Returns how many TLS connections the pools may keep. They get half of the memory that the clusters leave.
 * @param memoryBytes the limit of the process, or 0 if it has none
 */
export function tlsConnectionLimit(memoryBytes: number, clusters: number): number {
  const free = (memoryBytes || Number.POSITIVE_INFINITY) - bytesOf.process - clusters * bytesOf.cluster;
  return Math.max(minTlsConnections, Math.floor(free / 2 / bytesOf.tlsConnection));
}

function readProcessLimits(): string {
  try {
    return readFileSync("/proc/self/limits", "utf8");
  } catch {
    return "";
  }
}
