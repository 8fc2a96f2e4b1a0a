import type { Archive } from "../../ledger/archive-record-schema.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { desiredReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { acceptanceValue } from "../../model/spec/risk-acceptance-annotation.ts";
import { fitsAfterRestore, memoryRiskAcceptance } from "../checks/data-fits-in-memory.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { blocked, type Step } from "../step/step.ts";

/**
 * Refuses to start members that are too small for the saved state. An acceptance is recorded before the start, because
 * the start may need another one, which would replace it in the annotation.
 */
export function holdStartForMemory(context: LedgerContext, archive: Archive | undefined): Step | undefined {
  const { ledger, cluster } = context;
  const wasAccepted = ledger.accepted?.startsWith(acceptanceValue(cluster.metadata, undefined, "lose-data"));
  if (!ledger.stopped?.lossless || wasAccepted) return undefined;
  const fits = fitsAfterRestore(archive ? desiredReplicas(cluster.spec) : (ledger.formedSize ?? 1), archive);
  const blocker = fits(context);
  if (!blocker) return undefined;
  const accepted = memoryRiskAcceptance(context, fits);
  if (accepted === undefined) return blocked(blocker);
  const next = { ...withNextEpoch(ledger), accepted };
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "the risk of running out of heap is accepted");
}
