import { usesArchive } from "../../api/lossless-restart.ts";
import { annotation } from "../../api/names.ts";
import { hashOf } from "../desired/hash.ts";
import { type ArchiveResult, archiveOf } from "../evidence/archive.ts";
import type { Observation } from "../evidence/observation.ts";
import {
  fullBackupId,
  parseRestoreValue,
  type RestoreRequest,
  restoreRequestOf,
  restoreValue,
  restoreValueFormat,
} from "../evidence/restore-request.ts";
import type { Archive, Ledger } from "../ledger.ts";
import { advanced } from "../ledger-change.ts";
import { archiveVolumeThere } from "./archive-volume.ts";
import { endWork, mayRetry, preparing, startWork, type Work, workOf } from "./archive-work.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { blocked, type Step, type Unmet, waitFor, waitOrBlocked } from "./step.ts";

/**
 * Makes the backup in the restore annotation the archive that a stopped cluster starts from. A Job verifies or downloads it first, and the
 * ledger changes only after that Job has succeeded. The rule never acts on a cluster that has members, so it cannot discard running state.
 *
 * The ledger's `accepted` field records the annotation's value, which tells this rule and the plugin that the request is fulfilled.
 */
export function selectBackup(observation: Observation, ledger: Ledger): Step | undefined {
  const { metadata, spec } = observation.cluster;
  const value = metadata.annotations?.[annotation.restore];
  const applies = ledger.stopped && spec.suspend && usesArchive(observation) && !metadata.deletionTimestamp;
  if (!applies || value === undefined || value === ledger.accepted) return deleteSelectionJob(observation);
  const request = restoreRequestOf(metadata);
  if (request) return fulfil(observation, ledger, request);
  return deleteSelectionJob(observation) ?? (parseRestoreValue(value) ? undefined : blocked(malformed(value)));
}

function deleteSelectionJob(observation: Observation): Step | undefined {
  if (!observation.archive?.work?.run?.startsWith("select/")) return undefined;
  return endWork(observation, "deleting the Job that verified a requested backup");
}

function fulfil(observation: Observation, ledger: Ledger, request: RestoreRequest): Step {
  const { metadata, spec } = observation.cluster;
  const unmet = archiveVolumeThere(observation);
  if (unmet) return waitOrBlocked(unmet);
  if (request.source === "bucket" && !spec.backup?.to) return blocked(failed(request, "spec.backup.to is not set"));
  const value = restoreValue(metadata, request);
  const task: Work = { does: "select", size: 0, nonce: hashOf(value), requested: request };
  const work = workOf(observation, task);
  if (!work) return startWork(observation, task, `verifying ${describe(request)} before it is restored`);
  if (work.phase === "Ready" && request.source === "bucket") return waitFor(downloading(request));
  if (work.phase === "Starting" || work.phase === "Ready") return waitFor(preparing(observation));
  const { result, phase, trouble } = work;
  if (result?.digest === request.digest) {
    const next = startingFrom(ledger, archiveFrom(observation, result), value, timeOf(observation));
    const says = `${describe(request)} is verified, and the next start restores it`;
    return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
  }
  const isResultLost = phase === "Succeeded" && !result;
  if (isResultLost || mayRetry(observation, work)) {
    return endWork(observation, `verifying ${describe(request)} again`) ?? waitFor(preparing(observation));
  }
  const cause = result ? `its digest is ${result.digest}, not ${request.digest}` : (trouble ?? "the Job failed");
  return blocked(failed(request, cause));
}

/**
 * The ledger no longer knows the jobs of an older copy, nor the serialization settings that it was saved with. `live` makes the restore
 * take the jobs from the manifest, which works for stop archives too.
 */
function archiveFrom(observation: Observation, result: ArchiveResult): Archive {
  const { since, savedAt, jobs, quorum = 0, names } = result;
  const at = since ?? savedAt ?? timeOf(observation);
  const { savedWith: _, millis: __, ...archive } = archiveOf(result, observation, { at, jobs: [] });
  return { ...archive, live: { jobs, quorum, ...(names && { names }) } };
}

/** Drops everything that describes the jobs and losses of the abandoned state. */
function startingFrom(ledger: Ledger, verified: Archive, accepted: string, now: string): Ledger {
  const known = ledger.archive?.digest === verified.digest ? ledger.archive : undefined;
  if (known && ledger.stopped?.lossless) return { ...advanced(ledger), accepted };
  const { jobs, partLost, stateLost, unsaved, toSubmit, withoutState, clusterId, ...kept } = advanced(ledger);
  return { ...kept, accepted, archive: known ?? verified, stopped: { lossless: true, at: ledger.stopped?.at ?? now } };
}

function describe(request: RestoreRequest): string {
  return `${fullBackupId(request)} ${request.source === "bucket" ? "in the bucket" : "on the volume"}`;
}

function downloading(request: RestoreRequest): Unmet {
  return {
    check: "Restoring",
    observed: `downloading and verifying ${fullBackupId(request)}`,
    needed: "an intact copy of the requested backup on the volume",
    remedy: "wait: the time depends on the size of the backup and the speed of the bucket",
  };
}

function failed(request: RestoreRequest, cause: string): Unmet {
  return {
    check: "RestoreFailed",
    observed: `${describe(request)} cannot be restored: ${cause}`,
    needed: "an intact copy of the requested backup",
    remedy:
      "nothing has changed, and the operator retries every minute; fix the cause, choose another backup with kubectl jet backup restore, or set spec.suspend to false to start without restoring it",
  };
}

function malformed(value: string): Unmet {
  return {
    check: "RestoreFailed",
    observed: `the annotation ${annotation.restore} has the invalid value ${JSON.stringify(value.slice(0, 200))}`,
    needed: `a value of the form ${restoreValueFormat}`,
    remedy: "remove the annotation, or let kubectl jet backup restore set it",
  };
}
