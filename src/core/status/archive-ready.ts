import type { JetCluster } from "../../api/jet-cluster.ts";
import { numberOf } from "../desired/quantity.ts";
import { sizeText, timeText } from "../evidence/amounts.ts";
import type { ArchiveFacts } from "../evidence/archive.ts";
import { neededRoom, type StateSize } from "../evidence/state-size.ts";
import { troubleOf } from "../evidence/troubles.ts";
import { isStopRequested, needsFullRestart } from "../evidence/wishes.ts";
import type { Archive } from "../ledger.ts";
import { archiveImageKnown, ownArchive } from "../plan/archive-volume.ts";
import { lossAtStop } from "./all-state-kept.ts";
import type { Assessment, Verdict } from "./assessment.ts";

const type = "LosslessReady";

/**
 * Computes LosslessReady in Archive mode. It estimates from the members' statistics whether a stop could save
 * everything. The save Job makes the final check before a stop begins.
 */
export function archiveReady(a: Assessment): Verdict {
  const { archive, stateSize } = a.observation;
  const claim = archive?.claim;
  const last = a.ledger?.lastOperation;
  if (!claim || claim.deleting) {
    const message = claim ? `The claim ${claim.name} is being deleted.` : "There is no claim for archives yet.";
    return { type, status: "False", reason: "ArchiveVolumeMissing", message };
  }
  const noImage = archiveImageKnown(a.observation);
  if (noImage) {
    const message = `A stop can save nothing: ${noImage.observed}. What helps: ${noImage.remedy}.`;
    return { type, status: "False", reason: noImage.check, message };
  }
  const unavailable = volumeUnavailable(a, claim);
  if (unavailable) return unavailable;
  const foreign = ownArchive(a.observation);
  if (foreign) {
    const message = `${foreign.observed}: a stop saves nothing over it. What helps: ${foreign.remedy}.`;
    return { type, status: "False", reason: foreign.check, message };
  }
  if (last?.kind === "Stop" && last.result === "Abandoned" && last.message !== undefined) {
    const isWanted = isStopRequested(a.observation) || needsFullRestart(a.observation);
    const next = isWanted ? "The operator tries again every minute." : "The next stop tries again.";
    const again = a.step.kind === "blocked" ? "What the next attempt needs: see the condition Stalled." : next;
    return {
      type,
      status: "False",
      reason: "SaveFailed",
      message: `The last save failed, so no member was stopped: ${last.message}. ${again}`,
    };
  }
  const before = stateSize ? undefined : saidBefore(a);
  if (before) return before;
  const size = stateSize?.known ? stateSize : undefined;
  const lacking = roomLacking(a, claim, size) ?? (size && mapsLacking(size));
  if (lacking) return lacking;
  const message = [`A stop saves ${amount(a)} to the claim ${claim.name}.`, ...notKept(a), ...howLong(a, size)].join(
    " ",
  );
  return { type, status: "True", reason: "ArchiveVolume", message };
}

/**
 * Most volumes are provisioned only when the first pod uses them. An unbound PVC is therefore normal, unless it has no
 * StorageClass or provisioning has failed.
 */
function volumeUnavailable(
  { observation, cluster }: Assessment,
  claim: NonNullable<ArchiveFacts["claim"]>,
): Verdict | undefined {
  if (claim.bound) return undefined;
  const verdict = { type, status: "False", reason: "ArchiveVolumeUnavailable" } as const;
  if (claim.withoutClass) {
    const message = `The claim ${claim.name} gets no volume: it names no StorageClass and there is no default one. Mark a class as the default, or give the claim a volume. To do without, set spec.losslessRestart.mode to Disabled.`;
    return { ...verdict, message };
  }
  const says = troubleOf(observation, `PersistentVolumeClaim/${claim.name}`);
  if (says) return { ...verdict, message: `The claim ${claim.name} gets no volume: ${says}` };
  // Events expire after an hour. Keep the previous finding until new events show that the PVC only waits for its first
  // pod.
  const said = cluster.status?.conditions?.find((condition) => condition.type === type);
  const stands = said?.reason === verdict.reason && !observation.bindLater.includes(claim.name);
  return stands ? { ...verdict, message: said.message } : undefined;
}

const bySize = ["ArchiveVolume", "ArchiveVolumeTooSmall", "MapsNotArchived"];

/**
 * Returns the previous condition if it was based on the state size. A restarted operator keeps it until it has queried
 * the members.
 */
function saidBefore({ cluster }: Assessment): Verdict | undefined {
  const said = cluster.status?.conditions?.find((condition) => condition.type === type);
  if (!said || said.observedGeneration !== cluster.metadata.generation || !bySize.includes(said.reason))
    return undefined;
  return { type, status: said.status, reason: said.reason, message: said.message };
}

function amount({ observation: { stateSize } }: Assessment): string {
  if (!stateSize) return "the state of jobs and the maps";
  if (stateSize.known) return `about ${sizeText(stateSize.bytes)}`;
  return `the state of jobs and the maps (how much is not known: ${stateSize.reason})`;
}

/** Uses the PVC's actual capacity if known. An unbound PVC may get more than it requests. */
function roomLacking(
  a: Assessment,
  claim: NonNullable<ArchiveFacts["claim"]>,
  size: StateSize | undefined,
): Verdict | undefined {
  const capacity = numberOf(claim.capacity ?? claim.requested ?? "");
  const { keep } = a.cluster.spec.losslessRestart.archive;
  const needed = neededRoom(size?.bytes ?? 0, keep, a.ledger?.archive);
  if (capacity === undefined || needed <= capacity) return undefined;
  const message = `The claim ${claim.name} has ${sizeText(capacity)}; ${keep + 1} archives (keep, and the next one, which may be half as large again) need ${sizeText(needed)}. Make spec.losslessRestart.archive.storage.size larger, keep fewer, or leave maps out (archive.maps.exclude).`;
  return { type, status: "False", reason: "ArchiveVolumeTooSmall", message };
}

const namedAtMost = 10;

function mapsLacking({ lacking }: StateSize): Verdict | undefined {
  if (lacking.length === 0) return undefined;
  const names = lacking.slice(0, namedAtMost).map(({ name, reason }) => `${name} (${reason})`);
  const more = lacking.length > namedAtMost ? ` and ${lacking.length - namedAtMost} more` : "";
  const message = `These maps are not archived: ${names.join(", ")}${more}. A stop continues without them. If their stores hold all entries, list them in spec.losslessRestart.archive.maps.exclude. To save them anyway, list them in spec.losslessRestart.archive.maps.include.`;
  return { type, status: "False", reason: "MapsNotArchived", message };
}

/** A small loss does not prevent a stop, but the user should know about it beforehand. */
function notKept(a: Assessment): string[] {
  return lossAtStop(a).lost.length === 0 ? [] : ["Some things are not kept: see the condition AllStateKept."];
}

/**
 * Typical bytes of keys and values per second for copying and reading back, measured with `npm run bench -- archive`
 * (docs/performance.md).
 */
const usualRates = { least: 25e6, most: 200e6 } as const;

/**
 * The duration of a smaller archive says nothing about the volume's speed, because every save takes a second or two.
 */
const tellingBytes = 10_000_000;

/** Estimates the duration of a save from the last save to this volume, or from typical rates before the first one. */
function howLong({ cluster, ledger }: Assessment, size: StateSize | undefined): string[] {
  // Backups are throttled to protect the running jobs, so their rate is not representative.
  const last = ledger?.archive?.live ? undefined : ledger?.archive;
  const rate = last && last.bytes >= tellingBytes && rateOf(last);
  if (!last || !rate) return size ? usually(cluster, size) : [];
  const before = `The last archive of ${sizeText(last.bytes)} was copied and read back in ${timeText((last.millis ?? 0) / 1_000)} (${sizeText(rate)}/s)`;
  if (!size) return [`${before}.`];
  const seconds = size.bytes / rate;
  return [
    `${before}: with the next stop, jobs and clients wait about ${timeText(seconds)} for the copy, beside the jobs' last snapshots and the end of the pods.`,
    ...deletionTooShort(cluster.spec.deletion, seconds),
  ];
}

function usually({ spec }: JetCluster, { bytes }: StateSize): string[] {
  const { least, most } = usualRates;
  const [longest, shortest] = [least, most].map((rate) => timeText(bytes / rate));
  const range = shortest === longest ? longest : `${shortest} to ${longest}`;
  return [
    `Jobs and clients wait ${range} for the copy, at the usual ${sizeText(least)}/s to ${sizeText(most)}/s; the first save will show how fast this volume is.`,
    ...deletionTooShort(spec.deletion, bytes / least),
  ];
}

/**
 * Warns in advance if a save would outlast the deletion timeout, because the deletion proceeds regardless of what has
 * been saved.
 */
function deletionTooShort({ graceful, timeoutSeconds }: JetCluster["spec"]["deletion"], seconds: number): string[] {
  if (!graceful || seconds < timeoutSeconds) return [];
  return [
    `A deletion waits only ${timeText(timeoutSeconds)} for it, and what is not saved by then is lost: set spec.deletion.timeoutSeconds higher, or suspend the cluster before it is deleted.`,
  ];
}

/** Returns the bytes of keys and values written and read back per second, or undefined if that was not measured. */
export function rateOf({ bytes, millis }: Archive): number | undefined {
  return millis === undefined || millis === 0 ? undefined : Math.round((1_000 * bytes) / millis);
}
