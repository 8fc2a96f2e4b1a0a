/** Keeps the report of a job's lost input or output in the ledger until the user acknowledges it. */

import type { LostRecords } from "../../../../api/common/lost-records.ts";
import { contentHash } from "../../../../lib/hash.ts";
import type { Millis } from "../../../../lib/millis.ts";
import { sameJson } from "../../../../lib/same-json.ts";
import type { LostRecordsNotice, OpenLoss } from "../../ledger/job-record-schemas.ts";
import { mayAcknowledgeRecords } from "../../ledger/ledger.ts";
import { usedAcceptance, withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { unfinishedJobs } from "../../model/jobs/job-status-queries.ts";
import { knownJetJobs } from "../../model/jobs/managed-jobs.ts";
import { observationTime } from "../../model/observation.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/** A journal can overflow all the time, and each write takes the place of another step. */
const refreshMillis: Millis = 60_000;
/** Bounds the size of the ledger. Further losses are recorded after the acknowledgment. */
const maxOpenLosses = 20;

export function trackLostRecords(context: LedgerContext): Step | undefined {
  const stored = context.ledger.lostRecords ?? { open: [], acknowledged: [] };
  const open = currentLosses(context, stored);
  const mayAcknowledge = mayAcknowledgeRecords({ ...context.ledger, lostRecords: { ...stored, open } });
  const isAccepted = mayAcknowledge && userAccepted(context, "acknowledge-loss");
  const accepted = isAccepted ? requiredAcceptValue(context, "acknowledge-loss") : undefined;
  const write = (lostRecords: LostRecordsNotice, message: string) => {
    const ledger = { ...withNextEpoch(context.ledger), ...usedAcceptance(accepted), lostRecords };
    return planEffect(context, { kind: "WriteLedger", ledger }, message);
  };
  // An acknowledgment that already exists was not given for a further loss.
  if (isAccepted && open.length === stored.open.length)
    return write(acknowledge(context, stored), "the lost records are acknowledged");
  return sameJson(open, stored.open) ? undefined : write({ ...stored, open }, "recording that a job has lost records");
}

function currentLosses(context: LedgerContext, { open, acknowledged }: LostRecordsNotice): OpenLoss[] {
  const at = observationTime(context);
  const reported = unfinishedJobs(context)
    .flatMap(({ id, name, lostRecords = [], futureRecords }) =>
      [...lostRecords, ...lateEvents(context, id, futureRecords)].map(
        (loss): OpenLoss => ({ jobId: id, ...(name !== undefined && { name }), ...loss, at }),
      ),
    )
    .filter((loss) => !acknowledged.some((seen) => isSameKind(seen, loss) && seen.hash === contentHash(loss.extent)));
  const refreshed = open.map((loss) => {
    const now = reported.find((each) => isSameKind(each, loss) && each.extent !== loss.extent);
    // A journal's count begins again after a quiet hour, and that of lost output after a stop.
    const isLess = Number.parseInt(now?.extent ?? "", 10) < Number.parseInt(loss.extent, 10);
    return now && !isLess && context.now - Date.parse(loss.at) >= refreshMillis ? now : loss;
  });
  const added = reported.filter((loss) => !open.some((each) => isSameKind(each, loss)));
  return [...refreshed, ...added].slice(0, maxOpenLosses);
}

/** The source knows the record, and only the JetJob's status says whether events were dropped after it. */
function lateEvents(context: LedgerContext, id: string, futureRecords: string | undefined): LostRecords[] {
  if (futureRecords === undefined) return [];
  const hasDropped = knownJetJobs(context).some(({ jobId, dropsAllEvents }) => jobId === id && dropsAllEvents);
  return hasDropped ? [{ reason: "DroppedAsLate", extent: futureRecords }] : [];
}

function acknowledge(context: LedgerContext, { open, acknowledged }: LostRecordsNotice): LostRecordsNotice {
  const mayBeRepeated = (jobId: string) =>
    !context.jobs?.known || unfinishedJobs(context).some(({ id }) => id === jobId);
  const earlier = acknowledged.filter((seen) => !open.some((loss) => isSameKind(seen, loss)));
  const added = open.map(({ jobId, reason, extent }) => ({ jobId, reason, hash: contentHash(extent) }));
  return { open: [], acknowledged: [...earlier, ...added].filter(({ jobId }) => mayBeRepeated(jobId)) };
}

function isSameKind(a: Pick<OpenLoss, "jobId" | "reason">, b: Pick<OpenLoss, "jobId" | "reason">): boolean {
  return a.jobId === b.jobId && a.reason === b.reason;
}
