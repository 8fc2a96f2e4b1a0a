/** Keeps the restore of one map in the ledger, because its Job can be deleted while the map is incomplete (docs/design/backups.md#partial-restores). */

import { sameJson } from "../../../../lib/same-json.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { isUnderWay, type Loader, loaderKey, loaderOf, type MapRestore } from "../../ledger/map-restore-record.ts";
import { usedAcceptance, withNextEpoch } from "../../ledger/transition-helpers.ts";
import { currentMapRestores, mayAcknowledgeMaps, resolved } from "../../model/archive/current-map-restores.ts";
import { type ClusterContext, hasLedger, type LedgerContext } from "../../model/cluster-context.ts";
import { knownJetJobs } from "../../model/jobs/managed-jobs.ts";
import { observationTime } from "../../model/observation.ts";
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

/**
 * Returns the ledger with a record for each map that this JetJob is about to load. It is written with the grant of the
 * lock, so that no load begins without one. The JetJob takes over the open records of its name.
 */
export function withLoadRecorded(context: LedgerContext, holder: Loader): Ledger {
  const { ledger, cluster } = context;
  const { load } = knownJetJobs(context).find(({ uid }) => uid === holder.uid) ?? {};
  if (!load) return ledger;
  const job = loaderKey(holder);
  const kept = (ledger.mapRestores ?? []).map((record) =>
    loaderOf(record)?.name === holder.name && load.maps.includes(record.target) ? { ...record, job } : record,
  );
  const common = { job, owner: cluster.metadata.uid, state: "Writing", since: observationTime(context) } as const;
  const copy = { id: load.copy, nonce: /[0-9a-f]{16}$/.exec(load.copy)?.[0] };
  const added = load.maps
    .filter((name) => !kept.some((record) => record.job === job && record.target === name))
    .map((name) => ({ ...common, target: name, source: { ...copy, name } }));
  return { ...ledger, mapRestores: [...kept, ...added] };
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
