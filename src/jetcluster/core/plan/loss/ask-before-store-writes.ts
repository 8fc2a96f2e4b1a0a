/**
 * A restore with jobs on hold may be a drill or a rehearsal, whose MapStores still lead to production's database. It may
 * also be the real recovery, whose database needs the entries. Only the user knows, so the restore asks (docs/design/archives.md#mapstores).
 */

import type { StartOperation } from "../../ledger/operation.ts";
import { allowStoreWrites, recordStoreQuestion } from "../../ledger/start-transitions.ts";
import { accepting } from "../../messages/common-remedies.ts";
import type { ArchiveJobFacts } from "../../model/archive/archive-pvc-and-job-types.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { deleteArchiveJob } from "../archive/manage-archive-job.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { blocked, type Step } from "../step/step.ts";

/** Later starts and automatic restores do not ask, because they write only what this cluster has already held. */
export function protectsStores({ ledger, cluster }: LedgerContext, { storeWrites }: StartOperation): boolean {
  const { jobsOnHold, pendingRestore } = ledger;
  const { include = [] } = cluster.spec.losslessRestart.archive.maps;
  return Boolean(
    jobsOnHold && pendingRestore && !pendingRestore.automatic && storeWrites !== "Accepted" && include.length > 0,
  );
}

export function askBeforeStoreWrites(
  context: LedgerContext,
  { storeWrites }: StartOperation,
  work: ArchiveJobFacts | undefined,
): Step | undefined {
  const isRefused = work?.refusal === "MapStoreAdded";
  if (!storeWrites) return isRefused ? beginAsking(context) : undefined;
  const isAccepted = userAccepted(context, "lose-data");
  // The refused Job is deleted first, because it looks like one that fails despite the acceptance.
  if (isAccepted && !work) {
    const ledger = allowStoreWrites(context.ledger, requiredAcceptValue(context, "lose-data"));
    return planEffect(context, { kind: "WriteLedger", ledger }, "accepted: the restore writes to the MapStores");
  }
  if (!isRefused) return undefined;
  if (isAccepted) return deleteArchiveJob(context, "restoring again with the included maps");
  return blocked({
    check: "RestoreFailed",
    // The Job's own remedy is to include the map.
    observed: work.observed ?? "the restore would write to a MapStore",
    needed: "your decision whether this copy may overwrite the rows in that database",
    remedies: [
      {
        action:
          "for a drill or a rehearsal, set enabled: false for the store in spec.config, " +
          "and the operator starts again with the entries only in memory",
      },
      accepting(
        context,
        "lose-data",
        "for a real recovery or migration, a test database or a read-only MapLoader, allow the writes of all included maps",
      ),
    ],
    note: "no row has been written",
  });
}

/** An acceptance that exists before the question was given for something else. */
function beginAsking(context: LedgerContext): Step {
  const earlier = userAccepted(context, "lose-data") ? requiredAcceptValue(context, "lose-data") : undefined;
  const ledger = recordStoreQuestion(context.ledger, earlier);
  return planEffect(context, { kind: "WriteLedger", ledger }, "the restore would write to a MapStore");
}
