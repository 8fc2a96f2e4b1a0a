/** The ledger and the PVC stamp store each kind of loss in a field of its own. */

import * as z from "zod";
import { type Archive, archiveSchema, evidenceSchema } from "./archive-record-schema.ts";
import type { LedgerJobRecords } from "./job-record-schemas.ts";
import { type Copies, combineEvidence, type LossRecord, partialLossSchema, totalLossSchema } from "./loss-record.ts";

export const storedLossSchema = z.object({
  stateLost: totalLossSchema.optional(),
  partLost: partialLossSchema.optional(),
  earlierLoss: evidenceSchema.optional(),
  lastGood: archiveSchema.optional(),
});

export type StoredLoss = z.output<typeof storedLossSchema>;

interface RelatedFields {
  readonly archive?: Archive | undefined;
  readonly jobs?: LedgerJobRecords | undefined;
}

const fieldOfKind = { Total: "stateLost", Partial: "partLost", BeforeStop: "earlierLoss" } as const;

export function toStoredLoss<Record extends Copies & RelatedFields>({
  loss,
  ...record
}: Record): Omit<Record, "loss"> & StoredLoss {
  const stored = { ...record, ...(loss && storedFields(loss)) };
  const { archive } = record;
  // An explicit mark overrides the comparison of times, which come from the clocks of different nodes.
  return archive && wasCopiedAfterLoss(stored, archive)
    ? { ...stored, archive: { doubtful: false, ...archive } }
    : stored;
}

function storedFields({ kind, lastGood, ...loss }: LossRecord): StoredLoss {
  return { [fieldOfKind[kind]]: loss, ...(lastGood && { lastGood }) };
}

export function fromStoredLoss<Record extends StoredLoss & RelatedFields>(
  stored: Record,
): Omit<Record, keyof StoredLoss> & Copies {
  const { stateLost: _, partLost: __, earlierLoss: ___, lastGood, ...others } = stored;
  const loss = readLoss(stored);
  const record = { ...others, ...(loss && { loss: { ...loss, ...(lastGood && { lastGood }) } }) };
  if (!stored.archive) return record;
  const { doubtful = wasCopiedAfterLoss(stored, stored.archive), ...archive } = stored.archive;
  const lacks = loss?.kind !== "BeforeStop" && !doubtful && stored.earlierLoss;
  return { ...record, archive: { ...archive, ...(lacks && { lacks }), ...(doubtful && { doubtful }) } };
}

/** Earlier releases can have stored several losses. Markers cannot refute the one from before the stop. */
function readLoss({ stateLost, partLost, earlierLoss }: StoredLoss): LossRecord | undefined {
  if (stateLost) return { kind: "Total", ...stateLost };
  if (!partLost) return earlierLoss && { kind: "BeforeStop", ...earlierLoss };
  const { refutable: _, ...irrefutable } = partLost;
  return { kind: "Partial", ...(earlierLoss ? irrefutable : partLost), ...combineEvidence(earlierLoss, partLost) };
}

/** Earlier releases do not mark doubtful copies. */
function wasCopiedAfterLoss(
  { stateLost, partLost, earlierLoss, jobs }: StoredLoss & RelatedFields,
  archive: Archive,
): boolean {
  if (stateLost || (partLost && !archive.live)) return false;
  const findings = [...(partLost ? [partLost] : []), ...(jobs?.vanished ?? [])];
  return (
    (earlierLoss !== undefined || findings.length > 0) &&
    findings.every(({ at }) => Date.parse(at) < Date.parse(archive.at))
  );
}
