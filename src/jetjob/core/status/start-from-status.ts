/** Reports which copy `spec.startFrom.copy` has chosen, how old it is, and what is repeated. */

import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetJob, JetJobStatus } from "../../../api/jetjob/jet-job.ts";
import type { ImportedCopy } from "../../../hazelcast/imported-copy.ts";
import { formatDuration } from "../../../lib/format-numbers.ts";
import { toApiTimestamp, truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import type { Imported, Rollout } from "../ledger/rollout-record.ts";
import { importedSnapshotName, importOfRollout } from "../model/imported-state.ts";
import type { JobObservation } from "../model/observation.ts";

type Result = "Pending" | "Applied" | "Withdrawn";

export function startFromStatus(jetJob: JetJob, ledger: JobLedger): Pick<JetJobStatus, "startFrom"> {
  const { imported } = ledger;
  const result = imported && resultOf(jetJob, ledger, imported);
  if (!imported || !result) return {};
  const { token, copy } = imported;
  if (!copy) return { startFrom: { token, result, message: "the copy has not been read yet" } };
  const sentences = [
    describeState(ledger, imported, copy, result),
    describeMaps(imported, result),
    ...(result === "Withdrawn" ? [] : describeRepetition(imported, copy)),
    result === "Applied" && "only a new token applies the field again",
  ];
  const message = truncateText(sentences.filter(Boolean).join("; "), statusLimit.text);
  const maps = copy.maps.map(({ name, entries }) => ({ name: truncateText(name, statusLimit.name), entries }));
  const times = { copiedAt: apiTime(copy.copiedAt), snapshotAt: apiTime(copy.snapshotAt) };
  return { startFrom: { token, result, copy: copy.id, ...times, ...(maps.length > 0 && { maps }), message } };
}

/**
 * The cluster records these maps when it grants the lock, and takes them as complete once they are no longer listed.
 * @param lock the request that the same status has
 */
export function unfinishedMapsStatus(
  observation: JobObservation,
  ledger: JobLedger,
  lock: Rollout["lock"],
): Pick<JetJobStatus, "unfinishedMaps"> {
  const { imported, rollout } = ledger;
  const isLoaded = rollout?.import?.task === "load" && rollout.import.members !== undefined;
  const isDue = lock && importOfRollout(ledger) && rollout?.step !== "Verifying" && !isLoaded;
  const listed = isDue || imported?.maps === "Begun" ? (imported?.source.maps ?? []) : [];
  const unfinishedMaps = imported ? listed.map(({ name }) => name) : stillUnfinished(observation);
  return unfinishedMaps.length > 0 ? { unfinishedMaps } : {};
}

/** The deletion of the ledger must not look like the end of the load. */
function stillUnfinished({ jetJob: { metadata, status }, cluster }: JobObservation): string[] {
  const loads = cluster?.unfinishedLoads;
  return (status?.unfinishedMaps ?? []).filter(
    (name) => !loads || loads.some(({ uid, map }) => uid === metadata.uid && map === name),
  );
}

function resultOf(jetJob: JetJob, ledger: JobLedger, { startFrom, snapshot, maps }: Imported): Result | undefined {
  // A later value of another form has replaced the state again.
  if (ledger.usedStartFrom?.includes(startFrom)) return ledger.usedStartFrom[0] === startFrom ? "Applied" : undefined;
  if (importOfRollout(ledger) || importedSnapshotName(jetJob) === snapshot) return "Pending";
  return maps && "Withdrawn";
}

function describeState(
  { history = [] }: JobLedger,
  { startFrom }: Imported,
  copy: ImportedCopy,
  result: Result,
): string {
  const state = `the state of ${apiTime(copy.snapshotAt)} in ${copy.id}`;
  if (result !== "Applied") return `the job ${result === "Pending" ? "is to start" : "has not started"} from ${state}`;
  const startedAt = history.find((job) => job.startFrom === startFrom)?.submittedAt;
  const age = startedAt && formatDuration((Date.parse(startedAt) - Date.parse(copy.snapshotAt)) / 1_000);
  return `the job has started from ${state}${age ? `, which was ${age} old` : ""}`;
}

function describeMaps({ maps, source }: Imported, result: Result): string | undefined {
  if (!source.maps?.length) return undefined;
  if (maps === undefined) return "no map has been written";
  const written = maps === "Loaded" ? "its maps were loaded" : "the maps may hold a part of its entries";
  return result === "Withdrawn" ? `${written}, and the operator has not removed them` : written;
}

function describeRepetition({ source }: Imported, { wasRunning, maps, writer }: ImportedCopy): (string | false)[] {
  return [
    "the output since that time is produced again",
    wasRunning && maps.length > 0 && "the maps can already hold some of it, because the job ran during the backup",
    source.original === "Running"
      ? "the output that was pending in the snapshot is left to the original"
      : "the output that was pending in the snapshot is committed, unless its transaction has timed out",
    !writer?.shape && "the copy has no record of its program, so only the names of the stages are checked",
  ];
}

const apiTime = (time: string) => toApiTimestamp(Date.parse(time));
