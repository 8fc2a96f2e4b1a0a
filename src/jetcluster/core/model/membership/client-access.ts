import type { Ledger } from "../../ledger/ledger.ts";

/**
 * Returns whether clients may connect. Access opens once the cluster has formed at full size. Before that, a client
 * could submit jobs or write data to a member that has not joined yet. Access closes while the cluster stops and
 * starts. It stays open while a stop is being prepared or aborted, because the volume or final job snapshot that the
 * stop waits for may never arrive.
 */
export function clientAccess(ledger: Ledger | undefined): "open" | "closed" {
  if (ledger?.formedSize === undefined || ledger.stopped) return "closed";
  const { kind, step, clientsOut, clientsIn } = ledger.operation ?? {};
  if (kind === "Stop") {
    const isPreparing = step === "Preparing" || (step === "SuspendingJobs" && !clientsOut);
    const isAborting = step === "ResumingJobs" || (step === "Reactivating" && clientsIn);
    return isPreparing || isAborting ? "open" : "closed";
  }
  return kind === "Form" || kind === "Start" ? "closed" : "open";
}
