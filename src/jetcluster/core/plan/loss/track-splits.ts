/** Keeps the notice of a split in the ledger, from the first evidence until the user acknowledges it (docs/design/failures.md#splits). */

import { sameJson } from "../../../../lib/same-json.ts";
import { isLossRecorded, type Ledger } from "../../ledger/ledger.ts";
import type { SplitRecord } from "../../ledger/split-record.ts";
import { usedAcceptance, withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { currentSplitRecord } from "../../model/loss/current-split-record.ts";
import { isSplitNow } from "../../model/membership/splits-and-merges.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

export function trackSplits(context: LedgerContext): Step | undefined {
  const { ledger } = context;
  // Another loss is shown first, so an acknowledgment belongs to it.
  const isAcknowledged = userAccepted(context, "acknowledge-loss") && !isLossRecorded(ledger);
  const accepted = isAcknowledged ? requiredAcceptValue(context, "acknowledge-loss") : undefined;
  const write = (splits: SplitRecord, message: string, used?: string) => {
    const next = { ...withNextEpoch(ledger), ...usedAcceptance(used), splits };
    return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
  };
  const current = currentSplitRecord(context);
  // An acknowledgment that already exists was not given for what is recorded now.
  if (!sameJson(current, ledger.splits ?? {})) return write(current, "recording a split", current.notice && accepted);
  const { notice, ...rest } = current;
  if (!notice || isSplitNow(context)) return undefined;
  if (isAcknowledged) return write(rest, "the split is acknowledged", accepted);
  return isUndoneByRestore(ledger, notice) ? write(rest, "the state from before the split is restored") : undefined;
}

function isUndoneByRestore({ restored }: Ledger, { since, until }: NonNullable<SplitRecord["notice"]>): boolean {
  return restored !== undefined && until !== undefined && restored.stateAt < since && until <= restored.at;
}
