import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/**
 * Records `exceed-memory` before the change begins, because the change may need another acceptance, which would replace
 * this one in the annotation.
 */
export function recordMemoryRisk(context: LedgerContext): Step | undefined {
  if (!userAccepted(context, "exceed-memory")) return undefined;
  const ledger = {
    ...withNextEpoch(context.ledger),
    accepted: requiredAcceptValue(context, "exceed-memory"),
    memoryRisk: { generation: context.cluster.metadata.generation ?? 0, at: observationTime(context) },
  };
  return planEffect(context, { kind: "WriteLedger", ledger }, "the risk of running out of heap is accepted");
}
