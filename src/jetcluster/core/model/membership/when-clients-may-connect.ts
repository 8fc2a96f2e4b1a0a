import type { Ledger } from "../../ledger/ledger.ts";
import type { StopOperation } from "../../ledger/operation.ts";

/**
 * Returns whether clients may connect. Access opens once the cluster has formed at full size. Before that, a client
 * could submit jobs or write data to a member that has not joined yet. Access closes while the cluster stops and
 * starts. It stays open while a stop is being prepared or aborted, because the volume or final job snapshot that the
 * stop waits for may never arrive.
 */
export function clientAccess(ledger: Ledger | undefined): "open" | "closed" {
  if (ledger?.formedSize === undefined || ledger.stopped) return "closed";
  const { operation } = ledger;
  switch (operation?.kind) {
    case undefined:
      return "open";
    case "Form":
    case "Start":
      return "closed";
    case "Stop":
      return clientAccessDuringStop(operation);
  }
}

function clientAccessDuringStop({ step, clientsOut, clientsIn }: StopOperation): "open" | "closed" {
  switch (step) {
    case "Preparing":
    case "ResumingJobs":
      return "open";
    case "SuspendingJobs":
      return clientsOut ? "closed" : "open";
    case "Quiescing":
    case "Saving":
    case "Halting":
      return "closed";
    case "Reactivating":
      return clientsIn ? "open" : "closed";
  }
}
