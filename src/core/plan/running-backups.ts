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

/** As for a stop: what lies there of another JetCluster would in time be pushed off the volume. */
export function neverMade(observation: Observation): Unmet | undefined {
  return firstUnmet(observation, [archiveImageKnown, ownArchive]);
}

/** What Kubernetes is to back up by schedule; undefined where nobody asks for it. */
export function backupSource(observation: Observation, ledger: Ledger | undefined): BackupSource | undefined {
  const { cluster, statefulSet } = observation;
  if (!cluster.spec.backup || !statefulSet || !ledger || neverMade(observation)) return undefined;
  const isLost = ledger.stateLost !== undefined || partLossOf(observation, ledger) !== undefined;
  // Jobs that the operator has suspended for a change of members would be copied as if their users had.
  const isAtWork = !ledger.stopped && !ledger.operation && suspendedJobs(ledger).length === 0;
  return {
    clusterName: runningName(observation),
    mapStores: statefulSet.mapStores ?? mapStoresOf(cluster.spec),
    ...(observation.config?.running && { declared: observation.config.running.declared }),
    clusterId: isAtWork && !isLost ? ledger.clusterId : undefined,
    noted: ledger.archive?.nonce,
  };
}

/** The newest good backup is what the cluster can go back to, where it is newer than the archive of the last stop. */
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

/** Failed: it could not be brought to the bucket, and is good on the volume. */
const hasEnded: readonly ArchiveWork["phase"][] = ["Succeeded", "Failed"];

const beganAt = ({ since = "" }: ArchiveResult) => Date.parse(since) || 0;

/**
 * Somebody started it while members changed, or while an archive was being restored: jobs that the operator had suspended look as if their
 * users had, and maps may not have been filled yet.
 */
function wasDisturbed({ lastOperation }: Ledger, backup: ArchiveResult): boolean {
  return lastOperation !== undefined && beganAt(backup) < Date.parse(lastOperation.finishedAt);
}

/**
 * One of the cluster that was lost may be told of only now, and is what somebody wants back; those that took its place have nothing to go
 * back to. Of a part that was lost nobody knows whether the copy still has it, nor of a job that is missing before it is noted as lost.
 */
function isOfStateKept(observation: Observation, ledger: Ledger, clusterId: string): boolean {
  if (ledger.stateLost) return clusterId === ledger.stateLost.clusterId;
  if (clusterId !== ledger.clusterId || partLossOf(observation, ledger)) return false;
  return observation.jobs?.known === true && missingJobs(observation, ledger).length === 0;
}
