/** Combines the ledger's records of map restores with their Job or JetJob, so that the status and retention never lag behind it. */

import { repairRun } from "../../../../api/archive/restored-part.ts";
import { awaitsAcknowledgment, type Ledger } from "../../ledger/ledger.ts";
import { lastGoodCopy } from "../../ledger/loss-record.ts";
import { affectsCopy, type Loader, loaderOf, type MapRestore } from "../../ledger/map-restore-record.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { areJetJobsUnknown, knownJetJobs } from "../jobs/managed-jobs.ts";
import { observationTime } from "../observation.ts";
import type { PartialRestoreFacts } from "./archive-pvc-and-job-types.ts";

/** This bounds the size of the ledger. */
const maxResolved = 10;

export function currentMapRestores(context: ClusterContext): MapRestore[] {
  const job = context.archive?.partialRestore;
  const recorded = context.ledger?.mapRestores ?? [];
  const isNew = job?.part === "map" && !job.deleting && !recorded.some((record) => record.job === job.uid);
  const records = [...recorded, ...(isNew ? [newRecord(context, job)] : [])]
    .flatMap((record) => {
      const loader = loaderOf(record);
      return (loader ? followLoader(context, record, loader) : followJob(context, record)) ?? [];
    })
    .map((record) => followLaterRestores(context, record));
  const surplus = records.filter(({ state }) => state === "Resolved").slice(0, -maxResolved);
  return records.filter((record) => !surplus.includes(record));
}

function newRecord({ cluster }: ClusterContext, { uid, target, source, createdAt }: PartialRestoreFacts): MapRestore {
  const since = new Date(createdAt).toISOString();
  return { job: uid, owner: cluster.metadata.uid, target, source, state: "Created", since };
}

/** @returns undefined if the restore has left its map complete */
function followJob(context: ClusterContext, record: MapRestore): MapRestore | undefined {
  const { partialRestore } = context.archive ?? {};
  const job = partialRestore?.uid === record.job ? partialRestore : undefined;
  if (job?.phase === "Succeeded" || (job?.phase === "Failed" && !job.leftMapIncomplete)) return undefined;
  if (record.state === "Interrupted" || record.state === "Resolved") return record;
  if (!job || job.deleting) return withoutJob(context, record);
  if (job.leftMapIncomplete) return { ...record, state: "Failed" };
  const mayBeErased = job.phase === "Ready" || job.run === repairRun;
  return record.state === "Created" && mayBeErased ? { ...record, state: "Writing" } : record;
}

/** A load that ends under the lock under which it began is in no copy, so it leaves no record. */
function followLoader(context: ClusterContext, record: MapRestore, { uid }: Loader): MapRestore | undefined {
  const jetJob = knownJetJobs(context).find((each) => each.uid === uid);
  if (jetJob && !jetJob.load?.maps.includes(record.target))
    return record.state === "Writing" ? undefined : resolved(context, record);
  const { jobLock, operation, stopped } = context.ledger ?? {};
  const holdsLock = jobLock?.uid === uid && (jetJob !== undefined || areJetJobsUnknown(context));
  return holdsLock && !operation && !stopped && !context.deleting ? record : { ...record, state: "Interrupted" };
}

function withoutJob(context: ClusterContext, record: MapRestore): MapRestore | undefined {
  const wentWithOwner = context.deleting || record.owner !== context.cluster.metadata.uid;
  if (record.state === "Writing" || wentWithOwner) return { ...record, state: "Interrupted" };
  return record.state === "Failed" ? resolved(context, record) : undefined;
}

/** A JetJob's status says nothing about a map that a later restore brings back, so the record stops following it. */
export function resolved(context: ClusterContext, record: MapRestore): MapRestore {
  return { ...record, job: loaderOf(record) ? "" : record.job, state: "Resolved", until: observationTime(context) };
}

/** Another restore of the map or of its whole source completes it, and a restore of another copy can bring the incomplete map back. */
function followLaterRestores(context: ClusterContext, record: MapRestore): MapRestore {
  const { restored } = context.ledger ?? {};
  const wentBackAt = restored ? Date.parse(restored.at) : 0;
  if (record.state === "Resolved") {
    const { until, ...open } = record;
    const isBack = restored && wentBackAt > Date.parse(until) && affectsCopy(record, restored.stateAt);
    return isBack ? { ...open, state: "Interrupted" } : record;
  }
  const hasSourceAgain = restored?.nonce === record.source.nonce && record.target === record.source.name;
  if (record.state === "Interrupted" && hasSourceAgain && wentBackAt > Date.parse(record.since))
    return resolved(context, record);
  const job = context.archive?.partialRestore;
  const isRepeated = job?.part === "map" && job.phase === "Succeeded" && job.target === record.target;
  // The finished Job of an earlier restore can still exist when a JetJob begins its load.
  const changedAt = Math.max(wentBackAt, loaderOf(record) ? Date.parse(record.since) : 0);
  return isRepeated && (job.endedAt ?? job.createdAt) > changedAt ? resolved(context, record) : record;
}

/** Returns the nonces of the copies that have entries which the members lack, or which a restore after a loss would lack. */
export function mapRestoreSources(context: ClusterContext): string[] {
  const newest = Date.parse(lastGoodCopy(context.ledger)?.at ?? "");
  return currentMapRestores(context)
    .filter((record) => record.state !== "Resolved" || newest <= Date.parse(record.until))
    .flatMap(({ source }) => source.nonce ?? []);
}

/** Whether `acknowledge-loss` applies to the interrupted restores. Anything else that takes it comes first. */
export function mayAcknowledgeMaps(ledger: Ledger | undefined, records = ledger?.mapRestores): boolean {
  if (!ledger || !records?.some(({ state }) => state === "Interrupted")) return false;
  return !awaitsAcknowledgment(ledger);
}
