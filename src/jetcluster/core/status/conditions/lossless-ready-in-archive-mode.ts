import { findCondition } from "../../../../api/common/condition-and-blocker-entries.ts";
import { describeRemedies } from "../../../../api/common/obstacle-text.ts";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { hasNotice } from "../../../../api/reasons/cluster-notices.ts";
import { formatDuration, formatSize } from "../../../../lib/format-numbers.ts";
import { parseQuantity } from "../../../../lib/quantity.ts";
import { endSentence } from "../../../../lib/truncate-text-and-format-time.ts";
import type { Archive } from "../../ledger/archive-record-schema.ts";
import type { ArchiveFacts } from "../../model/archive/archive-pvc-and-job-types.ts";
import { occupiedRoom, requiredArchiveCapacity } from "../../model/archive/estimate-archive-size.ts";
import { pinnedArchives } from "../../model/archive/pinned-archives.ts";
import { mayReplaceVolume } from "../../model/archive/restore-request-annotation.ts";
import type { StateSize } from "../../model/archive/state-size-types.ts";
import { findWarningEvent } from "../../model/pods/find-warning-event.ts";
import { archivePodAdmitted } from "../../plan/checks/archive/archive-pod-can-start.ts";
import {
  archiveImageKnown,
  archiveVolumeExists,
  noForeignArchive,
} from "../../plan/checks/archive/archive-volume-usable.ts";
import { failedAttempt } from "../archive/failed-save-or-backup.ts";
import { describeStorageClassChange } from "../archive/storage-class-change.ts";
import { unreachableVolume } from "../archive/unreachable-volume.ts";
import { previousCondition } from "../carry-over-previous-status.ts";
import type { Assessment } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";
import { lossAtStop } from "./all-state-kept.ts";
import { stateLost } from "./state-lost.ts";

const type = "LosslessReady";

/**
 * Computes LosslessReady in Archive mode. It estimates from the members' statistics whether a stop could save
 * everything. The save Job makes the final check before a stop begins.
 */
export function archiveReady(assessment: Assessment): ConditionResult {
  const change = describeStorageClassChange(assessment.context, stateLost(assessment));
  const { brief, ...result } = assessVolume(assessment);
  const unreachable = result.status === "True" && unreachableVolume(assessment);
  if (unreachable) return { type, ...unreachable };
  const { cluster } = assessment;
  // The previous message may end with steps that are no longer safe.
  const mayHaveSteps = change || hasNotice(cluster, "ClaimReplaceable") || hasNotice(cluster, "ClaimStillNeeded");
  const message = (mayHaveSteps && brief) || result.message;
  if (!change) return { ...result, message };
  return { ...result, message: `${endSentence(message)} ${change.message}`, notices: [change.notice] };
}

interface VolumeResult extends ConditionResult {
  /** Set if the message is that of the previous status, for use where that cannot be repeated. */
  readonly brief?: string;
}

function assessVolume(assessment: Assessment): VolumeResult {
  const { archive, stateSize } = assessment.context;
  const claim = archive?.claim;
  if (!claim || claim.deleting) {
    return { type, status: "False", reason: "ArchiveVolumeMissing", message: describeMissingClaim(assessment) };
  }
  const noImage = archiveImageKnown(assessment.context);
  if (noImage) {
    const message = `A stop cannot save any state: ${noImage.observed}. To fix this: ${describeRemedies(noImage)}.`;
    return { type, status: "False", reason: noImage.check, message };
  }
  const unavailable = volumeUnavailable(assessment, claim);
  if (unavailable) return unavailable;
  const foreign = noForeignArchive(assessment.context);
  if (foreign) {
    const message = `${foreign.observed}: a stop does not overwrite it. To fix this: ${describeRemedies(foreign)}.`;
    return { type, status: "False", reason: foreign.check, message };
  }
  const refusal = archivePodAdmitted(assessment.context);
  if (refusal) {
    const message = `A stop cannot save any state, because ${refusal.observed}. To fix this: ${describeRemedies(refusal)}.`;
    return { type, status: "False", reason: "ArchivePodRefused", message };
  }
  const failed = failedAttempt(assessment);
  if (failed) return { type, status: "False", ...failed };
  const before = stateSize ? undefined : previousSizeCondition(assessment);
  if (before) return before;
  const size = stateSize?.known ? stateSize : undefined;
  const lacking = volumeTooSmall(assessment, claim, size) ?? (size && mapsNotArchived(size));
  if (lacking) return lacking;
  const message = [
    `A stop saves ${describeStateSize(assessment)} to the claim ${claim.name}.`,
    ...unsavedStateHint(assessment),
    ...describeSaveDuration(assessment, size),
  ].join(" ");
  return { type, status: "True", reason: "ArchiveVolume", message };
}

function describeMissingClaim({ context, ledger }: Assessment): string {
  const needsVolume =
    ledger?.stopped?.lossless && ledger.archive && !mayReplaceVolume(ledger, context.cluster.metadata);
  const blocker = needsVolume && archiveVolumeExists(context);
  if (blocker)
    return `The cluster cannot start from its archive: ${blocker.observed}. To fix this: ${describeRemedies(blocker)}`;
  const claim = context.archive?.claim;
  return claim ? `The claim ${claim.name} is being deleted.` : "There is no claim for archives yet.";
}

/**
 * Most volumes are provisioned only when the first pod uses them. An unbound PVC is therefore normal, unless it has no
 * StorageClass or provisioning has failed.
 */
function volumeUnavailable(
  { context, cluster }: Assessment,
  claim: NonNullable<ArchiveFacts["claim"]>,
): VolumeResult | undefined {
  if (claim.bound) return undefined;
  const verdict = { type, status: "False", reason: "ArchiveVolumeUnavailable" } as const;
  if (claim.withoutClass) {
    const message =
      `The claim ${claim.name} gets no volume: it names no StorageClass and there is no default one. ` +
      "Mark a class as the default, or give the claim a volume. " +
      "To run without archives, set spec.losslessRestart.mode to Disabled.";
    return { ...verdict, message };
  }
  const warningText = findWarningEvent(context, `PersistentVolumeClaim/${claim.name}`);
  if (warningText) return { ...verdict, message: `The claim ${claim.name} gets no volume: ${warningText}` };
  // Events expire after an hour. Keep the previous finding until new events show that the PVC only waits for its first
  // pod.
  const previous = findCondition(cluster, type);
  const stillApplies = previous?.reason === verdict.reason && !context.claimsAwaitingPod.includes(claim.name);
  return stillApplies
    ? { ...verdict, message: previous.message, brief: `The claim ${claim.name} gets no volume.` }
    : undefined;
}

const briefBySizeBasedReason: Readonly<Record<string, string>> = {
  ArchiveVolume: "A stop saves the state of jobs and the maps to the claim.",
  ArchiveVolumeTooSmall:
    "The claim was too small when the state was last measured. Make spec.losslessRestart.archive.storage.size larger.",
  MapsNotArchived: "Some maps were not archived when the state was last measured. A stop continues without them.",
};

/**
 * Returns the previous condition if it was based on the state size. A restarted operator keeps it until it has queried
 * the members.
 */
function previousSizeCondition({ cluster }: Assessment): VolumeResult | undefined {
  if (findCondition(cluster, type)?.observedGeneration !== cluster.metadata.generation) return undefined;
  const previous = previousCondition(cluster, type);
  const brief = previous && briefBySizeBasedReason[previous.reason];
  return previous && brief ? { ...previous, brief } : undefined;
}

function describeStateSize({ context: { stateSize } }: Assessment): string {
  if (!stateSize) return "the state of jobs and the maps";
  if (stateSize.known) return `about ${formatSize(stateSize.bytes)}`;
  return `the state of jobs and the maps (size unknown: ${stateSize.reason})`;
}

/**
 * Reports an archive volume that is too small. It uses the PVC's actual capacity if that is known, because a PVC may
 * get more than it requests.
 */
function volumeTooSmall(
  assessment: Assessment,
  claim: NonNullable<ArchiveFacts["claim"]>,
  size: StateSize | undefined,
): ConditionResult | undefined {
  const capacity = parseQuantity(claim.capacity ?? claim.requested ?? "");
  const keep = keptArchives(assessment);
  const needed = requiredArchiveCapacity(size?.bytes ?? 0, keep, assessment.ledger?.archive);
  if (capacity === undefined || needed <= capacity) return undefined;
  const { otherBytes } = occupiedRoom(assessment.ledger?.archive);
  const others = otherBytes > 0 ? `, and the ${formatSize(otherBytes)} of other copies at the last backup or stop` : "";
  const message =
    `The claim ${claim.name} has ${formatSize(capacity)}; ${keep + 1} archives (those kept, ` +
    `plus the next one, which may be 50 % larger)${others} need ${formatSize(needed)}. ` +
    "Make spec.losslessRestart.archive.storage.size larger, keep fewer, " +
    (otherBytes > 0 ? "delete a copy with kubectl jet backup delete, " : "") +
    "or leave maps out (archive.maps.exclude).";
  return { type, status: "False", reason: "ArchiveVolumeTooSmall", message };
}

function keptArchives({ cluster, ledger, context }: Assessment): number {
  const { lastGood } = ledger?.loss ?? {};
  const { keep } = cluster.spec.losslessRestart.archive;
  return Math.max(keep, 1 + pinnedArchives(context).length) + (lastGood && !lastGood.live ? 1 : 0);
}

const maxListedNames = 10;

function mapsNotArchived({ lacking }: StateSize): ConditionResult | undefined {
  if (lacking.length === 0) return undefined;
  const names = lacking.slice(0, maxListedNames).map(({ name, reason }) => `${name} (${reason})`);
  const more = lacking.length > maxListedNames ? ` and ${lacking.length - maxListedNames} more` : "";
  const message =
    `These maps are not archived: ${names.join(", ")}${more}. A stop continues without them. ` +
    "If their stores hold all entries, list them in spec.losslessRestart.archive.maps.exclude. " +
    "To save them anyway, list them in spec.losslessRestart.archive.maps.include.";
  return { type, status: "False", reason: "MapsNotArchived", message };
}

/**
 * Points to AllStateKept if a stop would lose anything. A small loss does not prevent a stop, but the user should know
 * about it beforehand.
 */
function unsavedStateHint(assessment: Assessment): string[] {
  return lossAtStop(assessment).lost.length === 0 ? [] : ["Some state is not kept: see the condition AllStateKept."];
}

/**
 * Typical bytes of keys and values per second for copying and reading back, measured with `npm run bench -- archive`
 * (docs/reference/performance.md).
 */
const typicalRates = { least: 25e6, most: 200e6 } as const;

/**
 * The minimum size of an archive from which the volume's speed is estimated. The duration of a smaller save says
 * nothing about the speed, because every save takes a second or two.
 */
const minBytesForRate = 10_000_000;

/** Estimates the duration of a save from the last save to this volume, or from typical rates before the first one. */
function describeSaveDuration({ cluster, ledger }: Assessment, size: StateSize | undefined): string[] {
  // Backups are throttled to protect the running jobs, so their rate is not representative.
  const last = ledger?.archive?.live ? undefined : ledger?.archive;
  const rate = last && last.bytes >= minBytesForRate && archiveBytesPerSecond(last);
  if (!last || !rate) return size ? describeTypicalDuration(cluster, size) : [];
  const before =
    `The last archive of ${formatSize(last.bytes)} was copied and read back ` +
    `in ${formatDuration((last.millis ?? 0) / 1_000)} (${formatSize(rate)}/s)`;
  if (!size) return [`${before}.`];
  const seconds = size.bytes / rate;
  return [
    `${before}: with the next stop, jobs and clients wait about ${formatDuration(seconds)} for the copy, ` +
      "in addition to the jobs' final snapshots and pod termination.",
    ...deletionTimeoutWarning(cluster.spec.deletion, seconds),
  ];
}

function describeTypicalDuration({ spec }: JetCluster, { bytes }: StateSize): string[] {
  const { least, most } = typicalRates;
  const [longest, shortest] = [least, most].map((rate) => formatDuration(bytes / rate));
  const range = shortest === longest ? longest : `${shortest} to ${longest}`;
  return [
    `Jobs and clients wait ${range} for the copy, at the usual ${formatSize(least)}/s to ${formatSize(most)}/s; ` +
      "the next stop will show how fast this volume is.",
    ...deletionTimeoutWarning(spec.deletion, bytes / least),
  ];
}

/**
 * Warns in advance if a save would outlast the deletion timeout, because the deletion proceeds regardless of what has
 * been saved.
 */
function deletionTimeoutWarning(
  { graceful, timeoutSeconds }: JetCluster["spec"]["deletion"],
  seconds: number,
): string[] {
  if (!graceful || timeoutSeconds === undefined || seconds < timeoutSeconds) return [];
  return [
    `A deletion waits only ${formatDuration(timeoutSeconds)} for it, and what is not saved by then is lost: ` +
      "remove spec.deletion.timeoutSeconds, so that it waits for the save.",
  ];
}

/** Returns the bytes of keys and values written and read back per second, or undefined if that was not measured. */
export function archiveBytesPerSecond({ bytes, millis }: Archive): number | undefined {
  return millis === undefined || millis === 0 ? undefined : Math.round((1_000 * bytes) / millis);
}
