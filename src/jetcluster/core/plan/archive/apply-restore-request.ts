import { annotation } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { contentHash } from "../../../../lib/hash.ts";
import type { Archive } from "../../ledger/archive-record-schema.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import { toArchiveRecord } from "../../model/archive/build-archive-record.ts";
import { type ArchiveAttempt, findArchiveJob } from "../../model/archive/find-archive-job.ts";
import type { ArchiveResult } from "../../model/archive/parse-archive-job-result.ts";
import {
  currentRestoreRequest,
  fullBackupId,
  parseRestoreValue,
  type RestoreRequest,
  restoreValue,
  restoreValueFormat,
} from "../../model/archive/restore-request-annotation.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import { archiveVolumeExists } from "../checks/archive/archive-volume-usable.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, blocked, type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import { archiveJobNotReady, deleteArchiveJob, mayRetry, startArchiveJob } from "./manage-archive-job.ts";

/**
 * Makes the backup in the restore annotation the archive that a stopped cluster starts from. A Job verifies or
 * downloads it first, and the ledger changes only after that Job has succeeded. The rule never acts on a cluster that
 * has members, so it cannot discard running state.
 *
 * The ledger's `accepted` field records the annotation's value, which tells this rule and the kubectl plugin that the
 * request is fulfilled.
 */
export function selectBackup(context: LedgerContext): Step | undefined {
  const { metadata, spec } = context.cluster;
  const value = metadata.annotations?.[annotation.restore];
  const applies = context.ledger.stopped && spec.suspend && usesArchive(context) && stopPolicy(context).allowsRestore;
  if (!applies || value === undefined || value === context.ledger.accepted) return deleteSelectionJob(context);
  const request = currentRestoreRequest(metadata);
  if (request) return fulfillRequest(context, request);
  return deleteSelectionJob(context) ?? (parseRestoreValue(value) ? undefined : blocked(malformedRequest(value)));
}

function deleteSelectionJob(context: ClusterContext): Step | undefined {
  if (!context.archive?.work?.run?.startsWith("select/")) return undefined;
  return deleteArchiveJob(context, "deleting the Job that verified a requested backup");
}

function fulfillRequest(context: LedgerContext, request: RestoreRequest): Step {
  const { metadata, spec } = context.cluster;
  const blocker = archiveVolumeExists(context);
  if (blocker) return waitOrBlocked(blocker);
  if (request.source === "bucket" && !spec.backup?.to)
    return blocked(restoreFailed(request, "spec.backup.to is not set"));
  const value = restoreValue(metadata, request);
  const task: ArchiveAttempt = { kind: "select", size: 0, nonce: contentHash(value), requested: request };
  const work = findArchiveJob(context, task);
  if (!work) return startArchiveJob(context, task, `verifying ${describeRequest(request)} before it is restored`);
  if (work.phase === "Ready" && request.source === "bucket") return waitFor(downloading(request));
  if (work.phase === "Starting" || work.phase === "Ready") return waitFor(archiveJobNotReady(context));
  const { result, phase, problem } = work;
  if (result?.digest === request.digest) {
    const next = startingFrom(context.ledger, archiveFrom(context, result), value, observationTime(context));
    const message = `${describeRequest(request)} is verified, and the next start restores it`;
    return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
  }
  const isResultLost = phase === "Succeeded" && !result;
  if (isResultLost || mayRetry(context, work)) {
    return (
      deleteArchiveJob(context, `verifying ${describeRequest(request)} again`) ?? waitFor(archiveJobNotReady(context))
    );
  }
  const cause = result ? `its digest is ${result.digest}, not ${request.digest}` : (problem ?? "the Job failed");
  return blocked(restoreFailed(request, cause));
}

/**
 * The ledger no longer knows the jobs of an older backup or archive, nor the serialization settings that it was saved
 * with. Setting `live` makes the restore take the jobs from the manifest, which also works for an archive that a stop
 * saved.
 */
function archiveFrom(context: ClusterContext, result: ArchiveResult): Archive {
  const { since, savedAt, jobs, quorum = 0, names } = result;
  const at = since ?? savedAt ?? observationTime(context);
  const { savedWith: _, millis: __, ...archive } = toArchiveRecord(result, context, { at, jobs: [] });
  return {
    ...archive,
    ...(since === undefined && { savedByStop: true }),
    live: { jobs, quorum, ...(names && { names }) },
  };
}

/** Drops everything that describes the jobs and losses of the abandoned state. */
function startingFrom(ledger: Ledger, verified: Archive, accepted: string, now: string): Ledger {
  const known =
    ledger.archive?.digest === verified.digest && ledger.archive.unreadable === undefined ? ledger.archive : undefined;
  if (known && ledger.stopped?.lossless) return { ...withNextEpoch(ledger), accepted };
  const { jobs, partLost, earlierLoss, stateLost, unsaved, toSubmit, withoutState, clusterId, ...kept } =
    withNextEpoch(ledger);
  const archive = known ?? verified;
  return {
    ...kept,
    accepted,
    archive,
    pendingRestore: { nonce: archive.nonce },
    stopped: { lossless: true, at: ledger.stopped?.at ?? now },
  };
}

function describeRequest(request: RestoreRequest): string {
  return `${fullBackupId(request)} ${request.source === "bucket" ? "in the bucket" : "on the volume"}`;
}

function downloading(request: RestoreRequest): Blocker {
  return {
    check: "Restoring",
    observed: `downloading and verifying ${fullBackupId(request)}`,
    needed: "an intact copy of the requested backup on the volume",
    remedy: "wait: the time depends on the size of the backup and the speed of the bucket",
  };
}

function restoreFailed(request: RestoreRequest, cause: string): Blocker {
  return {
    check: "RestoreFailed",
    observed: `${describeRequest(request)} cannot be restored: ${cause}`,
    needed: "an intact copy of the requested backup",
    remedy:
      "nothing has changed, and the operator retries every minute; fix the cause, choose another backup " +
      "with kubectl jet backup restore, or set spec.suspend to false to start without restoring it",
  };
}

function malformedRequest(value: string): Blocker {
  return {
    check: "RestoreFailed",
    observed: `the annotation ${annotation.restore} has the invalid value ${JSON.stringify(value.slice(0, 200))}`,
    needed: `a value of the form ${restoreValueFormat}`,
    remedy: "remove the annotation, or let kubectl jet backup restore set it",
  };
}
