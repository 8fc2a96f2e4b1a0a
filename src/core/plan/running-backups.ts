import { mapStoresOf } from "../../api/map-stores.ts";
import type { BackupSource } from "../desired/context.ts";
import { countText } from "../evidence/amounts.ts";
import { type ArchiveResult, type ArchiveWork, archiveOf } from "../evidence/archive.ts";
import type { Observation } from "../evidence/observation.ts";
import { runningName } from "../evidence/wishes.ts";
import { type Ledger, suspendedJobs } from "../ledger.ts";
import { noteArchive } from "../ledger-stop-transitions.ts";
import { archiveImageKnown, ownArchive } from "./archive-volume.ts";
import { planEffect } from "./evidence.ts";
import { firstUnmet } from "./gates.ts";
import { partLossOf } from "./part-lost.ts";
import type { Step, Unmet } from "./step.ts";
import { missingJobs } from "./vanished.ts";

/**
 * Returns why no backup can be made. As with a stop, backups would eventually displace the archive of another
 * JetCluster from the volume.
 */
export function neverMade(observation: Observation): Unmet | undefined {
  return firstUnmet(observation, [archiveImageKnown, ownArchive]);
}

/** Returns what the backup CronJob should back up, or undefined if no backup is requested. */
export function backupSource(observation: Observation, ledger: Ledger | undefined): BackupSource | undefined {
  const { cluster, statefulSet } = observation;
  if (!cluster.spec.backup || !statefulSet || !ledger || neverMade(observation)) return undefined;
  const isLost = ledger.stateLost !== undefined || partLossOf(observation, ledger) !== undefined;
  // Jobs that the operator suspended for a membership change would be copied as if the user had suspended them.
  const isAtWork = !ledger.stopped && !ledger.operation && suspendedJobs(ledger).length === 0;
  return {
    clusterName: runningName(observation),
    mapStores: statefulSet.mapStores ?? mapStoresOf(cluster.spec),
    ...(observation.config?.running && { declared: observation.config.running.declared }),
    clusterId: isAtWork && !isLost ? ledger.clusterId : undefined,
    noted: ledger.archive?.nonce,
  };
}

/** Records the newest good backup as the archive to restore from, if it is newer than the archive of the last stop. */
export function noteBackup(observation: Observation, ledger: Ledger): Step | undefined {
  if (neverMade(observation)) return undefined;
  const [newest] = (observation.archive?.backups ?? [])
    .flatMap(({ phase, result }) => (result && hasEnded.includes(phase) ? [result] : []))
    .filter((result) => isOfStateKept(observation, ledger, result.clusterId) && !wasDisturbed(ledger, result))
    .sort((a, b) => beganAt(b) - beganAt(a));
  if (!newest || beganAt(newest) <= Date.parse(ledger.archive?.at ?? "1970-01-01")) return undefined;
  const at = new Date(beganAt(newest)).toISOString();
  const { jobs, quorum = 0, names } = newest;
  const copied = archiveOf(newest, observation, { at, jobs: [] });
  const waiting = ledger.stateLost ? ledger.stateLost.waiting : ledger.jobs?.waiting;
  const live = { jobs, quorum, ...(names && { names }), ...(waiting?.length && { waiting }) };
  const next = noteArchive(ledger, { ...copied, live });
  const says = `backup ${newest.generation} of ${at} is written and verified (${newest.entries} entries, ${countText(jobs, "job")})`;
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
}

/** A Failed Job with a result could not upload the backup to the bucket, but the copy on the volume is good. */
const hasEnded: readonly ArchiveWork["phase"][] = ["Succeeded", "Failed"];

const beganAt = ({ since = "" }: ArchiveResult) => Date.parse(since) || 0;

/**
 * Whether the backup started during a membership change or a restore. Jobs that the operator had suspended would then
 * look suspended by the user, and maps may have been incomplete.
 */
function wasDisturbed({ lastOperation }: Ledger, backup: ArchiveResult): boolean {
  return lastOperation !== undefined && beganAt(backup) < Date.parse(lastOperation.finishedAt);
}

/**
 * Whether the backup holds the state that is worth restoring. After a total loss, a backup of the lost cluster may be
 * reported late and is the one that the user wants, while a backup of the replacement cluster is useless. After a
 * partial loss, it is unknown whether the backup still has the lost data. The same applies while a job is missing but
 * not yet recorded as lost.
 */
function isOfStateKept(observation: Observation, ledger: Ledger, clusterId: string): boolean {
  if (ledger.stateLost) return clusterId === ledger.stateLost.clusterId;
  if (clusterId !== ledger.clusterId || partLossOf(observation, ledger)) return false;
  return observation.jobs?.known === true && missingJobs(observation, ledger).length === 0;
}
