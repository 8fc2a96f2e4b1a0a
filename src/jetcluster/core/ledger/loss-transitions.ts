/** The transitions that record a loss of state, or the user's acknowledgment or acceptance of one. */

import type { Ledger } from "./ledger.ts";
import { withNextEpoch } from "./transition-helpers.ts";
import { type ClusterIdentity, recordClusterIdentity, recordMembershipChange, withJobRecords } from "./transitions.ts";

/**
 * Records that the JetCluster is being deleted and its state can no longer be saved. The record is for a later
 * JetCluster of the same name.
 */
export function recordUnsaved(ledger: Ledger, jobs: readonly string[], at: string): Ledger {
  return { ...withNextEpoch(ledger), unsaved: { at, jobs: jobs.slice(0, 100) } };
}

/**
 * Records a total loss: no member of the last complete view is left, the cluster ID has changed, and no stop was
 * requested.
 */
export function recordTotalLoss(
  ledger: Ledger,
  loss: ClusterIdentity & { jobs: readonly string[] },
  at: string,
): Ledger {
  const { jobs: _, partLost: __, unsaved: ___, toSubmit: ____, ...rest } = recordClusterIdentity(ledger, loss);
  const { unsaved } = ledger;
  const { toSubmit } = ledger.stateLost ?? ledger;
  const jobs = [...(unsaved?.jobs ?? loss.jobs), ...(ledger.toSubmit ?? [])].slice(0, 100);
  const clusterId = lostClusterId(ledger);
  const waiting = ledger.stateLost ? ledger.stateLost.waiting : ledger.jobs?.waiting;
  const known = { ...(unsaved && { deletedAt: unsaved.at }), ...(clusterId !== undefined && { clusterId }) };
  const inBackups = { ...(waiting?.length && { waiting }), ...(toSubmit && { toSubmit }) };
  return {
    ...rest,
    ...lossInChange(ledger, "all jobs and data are lost"),
    stateLost: { at, jobs, ...known, ...inBackups },
  };
}

/**
 * Returns the ID of the cluster whose backups the user would want to restore. After an earlier total loss, this is
 * still the original cluster, because its replacement had no state. After a partial loss, the result is undefined if an
 * archive exists, because newer backups may lack data that the archive still has.
 */
function lostClusterId({ stateLost, archive, partLost, jobs, clusterId }: Ledger): string | undefined {
  if (stateLost) return stateLost.clusterId;
  const hadPartialLoss = partLost !== undefined || (jobs?.vanished.length ?? 0) > 0;
  return archive && hadPartialLoss ? undefined : clusterId;
}

/**
 * Records the user's acknowledgment of a partial loss, of vanished jobs, and of jobs that were suspended for an unknown
 * reason.
 */
export function acknowledgeLostJobs(ledger: Ledger, accepted: string): Ledger {
  const { jobs } = ledger;
  const waiting = jobs?.waiting.filter((job) => job.snapshots.length > 0) ?? [];
  const next = withJobRecords(ledger, jobs && { ...jobs, waiting, vanished: [] });
  const { partLost, earlierLoss: _, markers, ...rest } = next;
  // The markers may not have been counted since this loss, and would then report it a second time.
  return { ...rest, ...(!partLost && markers && { markers }), accepted };
}

/**
 * Records a certain or possible partial loss of state. The archive is not overwritten until the user has decided how to
 * continue.
 */
export function withPartialLoss(
  ledger: Ledger,
  { refutable: _, ...partLost }: NonNullable<Ledger["partLost"]>,
): Ledger {
  const loss = `some jobs or data ${partLost.certain ? "are" : "may be"} lost: ${partLost.says}`;
  return {
    ...withNextEpoch(ledger),
    ...lossInChange(ledger, loss),
    partLost: { ...partLost, ...(ledger.changing && { duringChange: true }) },
  };
}

function lossInChange({ changing }: Ledger, loss: string): Pick<Ledger, "changing"> {
  if (!changing) return {};
  const { lossInferred: _, ...rest } = changing;
  return { changing: { ...rest, loss } };
}

/** Like `withPartialLoss`, for a loss whose only evidence is that members were missing. */
export function withInferredLoss(ledger: Ledger, partLost: NonNullable<Ledger["partLost"]>): Ledger {
  const recorded = withPartialLoss(ledger, partLost);
  const hasMarkers = ledger.markers?.withMultiMap && ledger.markers.clusterId === ledger.clusterId;
  const next: Ledger = hasMarkers
    ? { ...recorded, partLost: { ...partLost, ...recorded.partLost, refutable: true } }
    : recorded;
  const isRefutable = ledger.markers?.clusterId === ledger.clusterId && ledger.changing?.loss === undefined;
  return next.changing && isRefutable ? { ...next, changing: { ...next.changing, lossInferred: true } } : next;
}

/** Lets a change continue although members were missing. The possible loss is still reported. */
export function withoutLossInChange(ledger: Ledger): Ledger {
  const next = withNextEpoch(ledger);
  if (!next.changing || !next.partLost) return next;
  const { loss: _, lossInferred: __, ...changing } = next.changing;
  const { duringChange: ___, ...partLost } = next.partLost;
  return { ...next, changing, partLost };
}

/** Records that the partition markers were written. Without a record, they are written again. */
export function withMarkers(ledger: Ledger, markers: Ledger["markers"]): Ledger {
  const { markers: _, ...rest } = withLossIrrefutable(ledger);
  return { ...rest, ...(markers && { markers }) };
}

/** Markers that were missing or have been written again cannot show that nothing was lost. */
export function withLossIrrefutable(ledger: Ledger): Ledger {
  if (!ledger.partLost) return withNextEpoch(ledger);
  const { refutable: _, ...partLost } = ledger.partLost;
  return { ...withNextEpoch(ledger), partLost };
}

/** Records that the markers have refuted a possible loss. */
export function withoutPartialLoss(ledger: Ledger): Ledger {
  const { partLost: _, ...rest } = withNextEpoch(ledger);
  return rest;
}

/** Records the user's acknowledgment of a loss. */
export function recordLossAcknowledged(ledger: Ledger, accepted: string): Ledger {
  const { stateLost: _, earlierLoss: __, ...rest } = withNextEpoch(ledger);
  return { ...rest, accepted };
}

/**
 * Records that, during a stop or a membership change, the user accepted losing the entries that are missing from job
 * snapshots.
 */
export function acceptSnapshotLoss(ledger: Ledger, accepted: string, at: string): Ledger {
  if (!ledger.operation) return recordMembershipChange(ledger, {}, at, accepted);
  return { ...withNextEpoch(ledger), accepted, operation: { ...ledger.operation, lossAccepted: true } };
}
