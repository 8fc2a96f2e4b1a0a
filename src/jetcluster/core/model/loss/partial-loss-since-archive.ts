import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { nameAndId } from "../jobs/job-status-queries.ts";
import { findLoss, hasLoss } from "./list-unresolved-losses.ts";

/**
 * A partial loss since the newest archive was saved. More members than there are partition backups were lost at once,
 * while others survived. The cluster keeps its name and ID, but part of its data is gone, so the next archive would be
 * worse than the current one.
 */
export interface PartialLoss {
  /**
   * True if jobs or data were found to be missing or damaged. False if only members were missing, which loses nothing
   * if they shut down gracefully.
   */
  readonly certain: boolean;
  readonly message: string;
}

/**
 * Returns the partial loss that blocks a save. If there is no archive that a worse one could replace, only a certain
 * loss counts: data that two attempts to save found missing, or a member that restarted while the cluster was PASSIVE.
 */
export function partialLossSinceArchive(context: ClusterContext): PartialLoss | undefined {
  if (!context.ledger) return undefined;
  const { archive, stopped, operation } = context.ledger;
  const isStopped = stopped || operation?.step === "Halting";
  if (isStopped || !usesArchive(context)) return undefined;
  const partLost = findLoss(context, "Partial");
  if (!archive) return partLost?.certain ? { certain: true, message: partLost.says } : undefined;
  if (hasLoss(context, "Total")) return undefined;
  const vanished = findLoss(context, "VanishedJobs")?.jobs ?? [];
  const gone = vanished.filter(({ at }) => Date.parse(at) > Date.parse(archive.at)).map(nameAndId);
  const damaged = findLoss(context, "DamagedSnapshots")?.jobs.map(nameAndId) ?? [];
  // A backup that began after the loss lacks the same data.
  const lost = archive.live && partLost && Date.parse(partLost.at) < Date.parse(archive.at) ? undefined : partLost;
  const findings = [
    ...(gone.length > 0 ? [`jobs that are gone, although they were not cancelled: ${gone.join(", ")}`] : []),
    ...(damaged.length > 0 ? [`jobs whose snapshot is damaged: ${damaged.join(", ")}`] : []),
    ...(lost ? [lost.says] : []),
  ];
  if (findings.length === 0) return undefined;
  return { certain: gone.length > 0 || damaged.length > 0 || lost?.certain === true, message: findings.join("; ") };
}
