/** Keeps the restore of one map in the ledger, because its Job can be deleted while the map is incomplete (docs/decisions/0091). */

import { sameJson } from "../../../../lib/same-json.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { isUnderWay, type MapRestore } from "../../ledger/map-restore-record.ts";
import { usedAcceptance, withNextEpoch } from "../../ledger/transition-helpers.ts";
import { currentMapRestores, mayAcknowledgeMaps, resolved } from "../../model/archive/current-map-restores.ts";
import { type ClusterContext, hasLedger, type LedgerContext } from "../../model/cluster-context.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

export function trackMapRestores(context: LedgerContext): Step | undefined {
  const records = currentMapRestores(context);
  if (!sameJson(records, context.ledger.mapRestores ?? []))
    return write(context, records, "recording the progress of a map's restore");
  if (!acknowledgment(context, records)) return undefined;
  const accepted = records.map((record) => (record.state === "Interrupted" ? resolved(context, record) : record));
  return write(context, accepted, "the incomplete map is accepted as it is");
}

/** Must precede the deletion of a Job that may restore a map. That deletion would otherwise count as the user's decision. */
export function recordInterruption(context: ClusterContext, jobUid: string): Step | undefined {
  const records = currentMapRestores(context);
  const own = records.find((record) => record.job === jobUid && (isUnderWay(record) || record.state === "Failed"));
  if (!own || !hasLedger(context)) return undefined;
  const next = records.map((record): MapRestore => (record === own ? { ...own, state: "Interrupted" } : record));
  return write(context, next, "recording that the restore of a map is interrupted");
}

function acknowledgment(context: LedgerContext, records: Ledger["mapRestores"]): string | undefined {
  const applies = mayAcknowledgeMaps(context.ledger, records) && userAccepted(context, "acknowledge-loss");
  return applies ? requiredAcceptValue(context, "acknowledge-loss") : undefined;
}

/** Every write uses up an acknowledgment, because one that already exists was not given for what is recorded now. */
function write(context: LedgerContext, records: MapRestore[], message: string): Step {
  const { mapRestores: before = [], ...next } = withNextEpoch(context.ledger);
  const used = usedAcceptance(acknowledgment(context, [...before, ...records]));
  const ledger = { ...next, ...used, ...(records.length > 0 && { mapRestores: records }) };
  return planEffect(context, { kind: "WriteLedger", ledger }, message);
}
