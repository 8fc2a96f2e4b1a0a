import { keepsStateOnMemberVolumes } from "../../api/lossless-restart.ts";
import { fewestBackups } from "../../api/map-backups.ts";
import { backupsKept, fewBackupsText } from "../evidence/backups.ts";
import { copiesIn } from "../evidence/member-groups.ts";
import { memberOfPod } from "../evidence/member-of-pod.ts";
import type { Millis, Observation } from "../evidence/observation.ts";
import { ipOf, membershipViews, missingFrom, undividedView } from "../evidence/views.ts";
import type { Ledger } from "../ledger.ts";
import { notePartLoss } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { acceptedBeforeNews } from "./part-lost.ts";
import type { Step } from "./step.ts";

/**
 * `backupCount` is that of jobs' state. Maps of users have what their own configuration says; who wants none for one of them
 * does without its entries.
 */
function backupsOf({ cluster: { spec }, stateSize }: Observation, { groups }: Ledger): number {
  const hasMaps = stateSize?.known === true && stateSize.users;
  const observed = (stateSize?.known && stateSize.fewBackups?.map(({ backups }) => backups)) || [];
  const ofData = [...(hasMaps ? [fewestBackups(spec)] : []), ...observed].map((count) => Math.max(1, count));
  return Math.min(backupsKept(spec, groups), ...ofData);
}

/**
 * Copies of an entry that can have gone with these members of the last whole view: a group that is lost as a whole takes one. Which of
 * them was sent away is not known, and others of its group may have been lost.
 */
export function copiesWith(gone: readonly string[], { members = [], groups, ...ledger }: Ledger): number {
  const lost = gone.length - sentAway(ledger);
  if (!groups) return lost;
  const theirs = gone.map((uuid) => groups[members.indexOf(uuid)] ?? -1);
  return Math.min(lost, copiesIn(theirs, groups));
}

/**
 * More members missing from the one view than there are backups, while some that were there before live on. Seen only while it
 * lasts: members that were replaced one after the other look the same afterwards, and that costs nothing.
 */
export function tooManyMissing(observation: Observation, ledger: Ledger): string | undefined {
  const { members = [], formedSize = 0, operation, changing } = ledger;
  const view = undividedView(membershipViews(observation))?.members ?? [];
  const backupCount = backupsOf(observation, ledger);
  const allowed = backupCount + sentAway(ledger);
  // Until a start has ended, `formedSize` is that of the stop before it.
  const formed = operation?.kind === "Start" ? operation.to : formedSize;
  const size = Math.min(members.length, formed, (operation ?? changing)?.replicas ?? formed);
  const gone = missingFrom(view, members);
  if (size - view.length <= allowed || gone.length === members.length) return undefined;
  if (copiesWith(gone, ledger) <= backupCount) return undefined;
  // A pod that Kubernetes finds ready, and that neither we hear nor the others see, may be on another side of a split.
  const seen = view.map(({ address }) => ipOf(address));
  const silent = observation.pods.some(
    (pod) => pod.ready && !memberOfPod(observation, pod)?.known && !seen.includes(pod.address ?? ""),
  );
  if (silent) return undefined;
  return `${size - view.length} of ${size} members were missing at once (seen ${timeOf(observation)}), ${fewBackupsText(backupCount)}`;
}

/** One that was sent away has handed over first what it held. */
function sentAway({ changing, formedSize = 0 }: Pick<Ledger, "changing" | "formedSize">): number {
  if (!changing || changing.replicas > formedSize) return 0;
  return changing.replicas < formedSize || changing.rollout ? 1 : 0;
}

/**
 * A container that ends and starts again has its address, by which the engine lets it in also while PASSIVE or FROZEN, as the
 * owner of what its predecessor held, and that is nowhere any more: a third of three members' entries, whatever the backups (seen
 * on 5.7.0, test/integration/engine/passive-crash.test.ts). Our pods wait (src/core/desired/start-command.ts); where they got no
 * answer, this tells of it.
 */
function cameWhilePassive({ members }: Observation, { members: before }: Ledger): string | undefined {
  const fresh = members.flatMap((member) => {
    const closed = member.known && (member.clusterState === "PASSIVE" || member.clusterState === "FROZEN");
    const joined = closed && member.view.length > 1;
    if (!joined || !before || before.includes(member.uuid)) return [];
    // With all others still there it has taken nobody's place: a pod that had no room came at the last moment.
    return before.every((uuid) => member.view.some((seen) => seen.uuid === uuid)) ? [] : [member.pod];
  });
  if (fresh.length === 0) return undefined;
  return `${fresh.join(", ")} restarted while the cluster was PASSIVE, and the engine then drops what such a member held`;
}

/** They run again so soon that nobody saw them missing. Pods that are evicted one after the other come further apart. */
const atOnceMillis: Millis = 15_000;

/**
 * More members than there are backups are new since the last whole view, and began together; one that finds no node has begun, too. The
 * one before each of them is gone: what was only theirs went with them.
 */
function replacedAtOnce(observation: Observation, ledger: Ledger): string | undefined {
  const { members = [], changing, formedSize = 0 } = ledger;
  const backupCount = backupsOf(observation, ledger);
  const allowed = backupCount + sentAway(ledger);
  const view = undividedView(membershipViews(observation))?.members ?? [];
  const gone = missingFrom(view, members);
  if (copiesWith(gone, ledger) <= backupCount || gone.length === members.length) return undefined;
  const known = view.map(({ uuid, address }) => ({ address: ipOf(address), isFresh: !members.includes(uuid) }));
  // One that is ready and in nobody's view may be on another side of a split. Those by which the cluster grows take nobody's place.
  const starts = observation.pods
    .filter(({ ordinal }) => !changing || ordinal < formedSize)
    .filter(({ address, ready }) => known.find((member) => member.address === address)?.isFresh ?? !ready)
    .map(({ startedAt, createdAt }) => startedAt ?? createdAt);
  const together = Math.max(
    0,
    ...starts.map((from) => starts.filter((at) => at >= from && at - from < atOnceMillis).length),
  );
  if (together <= allowed) return undefined;
  return `${Math.min(together, gone.length)} of ${members.length} members were replaced at once (seen ${timeOf(observation)}), ${fewBackupsText(backupCount)}`;
}

/** More than there are backups were missing together, now or since the last whole view. */
export function lostAtOnce(observation: Observation, ledger: Ledger): string | undefined {
  return tooManyMissing(observation, ledger) ?? replacedAtOnce(observation, ledger);
}

/** Written down at once: when all are back nothing else tells of it but what the engine itself misses. */
export function watchMissing(observation: Observation, ledger: Ledger): Step | undefined {
  const { stateLost, stopped, partLost, operation, changing } = ledger;
  if (stateLost || stopped || partLost || keepsStateOnMemberVolumes(observation)) return undefined;
  const isFilled = operation?.kind === "Form" || (operation?.kind === "Start" && operation.step !== "Releasing");
  if (isFilled || operation?.step === "Halting") return undefined;
  // A change of size or template brings new members itself.
  const replaced = changing ? undefined : cameWhilePassive(observation, ledger);
  const says = replaced ?? lostAtOnce(observation, ledger);
  if (says === undefined) return undefined;
  const loss = { at: timeOf(observation), says, certain: replaced !== undefined };
  const next = { ...notePartLoss(ledger, loss), ...acceptedBeforeNews(observation, ledger) };
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
}
