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

/** Whether a stop could save everything, by what the members say they hold. The Job finds out before a stop begins. */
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
 * Most volumes are made only for the first pod that uses them, so that an unbound claim is as it should be, unless there
 * is nothing to make it from or the provisioner has refused.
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
  // Events are kept for an hour: what they said stands until others say that the claim only waits for its first pod.
  const said = cluster.status?.conditions?.find((condition) => condition.type === type);
  const stands = said?.reason === verdict.reason && !observation.bindLater.includes(claim.name);
  return stands ? { ...verdict, message: said.message } : undefined;
}

const bySize = ["ArchiveVolume", "ArchiveVolumeTooSmall", "MapsNotArchived"];

/** An operator that has just begun and not asked the members yet takes nothing back of what the last one said. */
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

/** By what the claim has; one that is not bound yet may be given more than it asks for. */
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

/** A small loss is no reason not to stop, but the user is to know of it before. */
function notKept(a: Assessment): string[] {
  return lossAtStop(a).lost.length === 0 ? [] : ["Some things are not kept: see the condition AllStateKept."];
}

/** Bytes of keys and values a second, copied and read back: what `npm run bench -- archive` measured (docs/performance.md). */
const usualRates = { least: 25e6, most: 200e6 } as const;

/** Of a smaller archive the time says nothing of the volume: a second or two go by whatever is in it. */
const tellingBytes = 10_000_000;

/** By how fast this very volume was, the last time; before the first time by what is usual. */
function howLong({ cluster, ledger }: Assessment, size: StateSize | undefined): string[] {
  // A backup takes its time, for the jobs' sake.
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

/** A deletion ends in its time whatever is saved by then: the user is told before, not after. */
function deletionTooShort({ graceful, timeoutSeconds }: JetCluster["spec"]["deletion"], seconds: number): string[] {
  if (!graceful || seconds < timeoutSeconds) return [];
  return [
    `A deletion waits only ${timeText(timeoutSeconds)} for it, and what is not saved by then is lost: set spec.deletion.timeoutSeconds higher, or suspend the cluster before it is deleted.`,
  ];
}

/** Bytes of keys and values a second, written and read back; undefined where that was not measured. */
export function rateOf({ bytes, millis }: Archive): number | undefined {
  return millis === undefined || millis === 0 ? undefined : Math.round((1_000 * bytes) / millis);
}
