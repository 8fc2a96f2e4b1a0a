/**
 * After a network split, the engine merges users' data but not the state of jobs. Such a loss is repaired job by job,
 * because a restore of the whole cluster would discard the entries that have survived.
 */

import { type Archive, archiveKind, type RepairSource } from "../../ledger/archive-record-schema.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { lastGoodCopy, partialLoss } from "../../ledger/loss-record.ts";
import { fullBackupId } from "../archive/restore-request-annotation.ts";

/** Returns the last good copy, unless it is unusable or more than job state may be lost. */
export function copyForJobRepair(ledger: Ledger | undefined): Archive | undefined {
  const copy = lastGoodCopy(ledger);
  if (!ledger || !copy || copy.doubtful || (copy.unreadable !== undefined && !copy.location)) return undefined;
  if (ledger.loss) return partialLoss(ledger)?.extent === "JobState" ? copy : undefined;
  // With the multimap's markers, a loss of users' data would have been recorded. An acknowledgment briefly removes them.
  return (ledger.markers?.withMultiMap ?? copy.repairSource) ? copy : undefined;
}

/** Returns undefined if a backup has more jobs than its Job could report. */
export function savedJobNames({ live, jobs }: Archive): string[] | undefined {
  if (!live) return jobs.map(({ id, name = id }) => name);
  const { names = [] } = live;
  return names.length < live.jobs ? undefined : names;
}

export function mayHaveJob(copy: Archive, name: string): boolean {
  return savedJobNames(copy)?.includes(name) ?? true;
}

export function asRepairSource(copy: Archive): Omit<RepairSource, "jetJobs"> {
  const { generation: number, nonce, at } = copy;
  return { id: fullBackupId({ kind: archiveKind(copy), number, nonce }), nonce, at };
}
