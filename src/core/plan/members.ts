import { keepsStateWhenStopped } from "../../api/lossless-restart.ts";
import { lossAcknowledged } from "../evidence/accept.ts";
import { nameAndId } from "../evidence/jobs.ts";
import { groupsOf } from "../evidence/member-groups.ts";
import type { Observation } from "../evidence/observation.ts";
import { ipOf, membershipViews, undividedView } from "../evidence/views.ts";
import { isStopRequested, needsFullRestart } from "../evidence/wishes.ts";
import { zoneGroupsOf } from "../evidence/zones.ts";
import type { Ledger } from "../ledger.ts";
import { acceptLoss, type Identity, recordLoss, rememberIdentity } from "../ledger-transitions.ts";
import { ledgerOf, planEffect, timeOf } from "./evidence.ts";
import { firstUnmet, jobsKnown } from "./gates.ts";
import { acceptedBeforeNews } from "./part-lost.ts";
import { type Step, waitOrBlocked } from "./step.ts";

/**
 * Records the identity of the cluster and detects a total loss. The caller has checked that the cluster is settled and
 * safe.
 * The state is lost if no member of the last complete view is left, the cluster ID has changed, and the operator did
 * not stop the cluster in between. The new cluster then has the same name but none of the jobs' state. New members
 * alone prove nothing, because they may have been replaced one at a time while the operator was not watching.
 */
export function watchIdentity(observation: Observation, ledger: Ledger): Step | undefined {
  const noted = takeNoteOfLoss(observation, ledger);
  if (noted) return noted;
  const now = identityNow(observation);
  const { clusterId } = now;
  const sameMembers = now.members.join() === [...(ledger.members ?? [])].sort().join();
  const sameGroups = now.groups === undefined || now.groups.join() === ledger.groups?.join();
  if (sameMembers && sameGroups && (clusterId === undefined || clusterId === ledger.clusterId)) return undefined;
  const survivors = now.members.some((uuid) => ledger.members?.includes(uuid));
  // The missing members identify the jobs that their loss suspended (src/core/plan/job-memory.ts), so read the jobs
  // first. A deletion has a deadline and does not wait.
  const isDeleted = observation.cluster.metadata.deletionTimestamp !== undefined;
  if (survivors && !observation.jobs?.known && !isDeleted) return undefined;
  // If the cluster ID was never read, its jobs were never read either, so nothing is known to be lost. If the ledger
  // was lost, the members are unknown, but the status has kept the ID.
  if (survivors || ledger.clusterId === undefined) return remember(observation, ledger, now);
  const unheard = firstUnmet(observation, [jobsKnown]);
  if (unheard) return waitOrBlocked(unheard);
  if (clusterId !== undefined && clusterId === ledger.clusterId) return remember(observation, ledger, now);
  const loss = { ...now, jobs: jobsBefore(observation, ledger) };
  const next = { ...recordLoss(ledger, loss, timeOf(observation)), ...acceptedBeforeNews(observation, ledger) };
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "all members were replaced: the jobs' state is lost",
  );
}

/**
 * Records the user's acknowledgment of a total loss. This does not need a complete view, because whatever would
 * complete the cluster, such as a corrected spec, may be waiting for the acknowledgment. A stop that discards all state
 * needs lose-data for itself, and that acknowledges the loss too.
 */
export function takeNoteOfLoss(observation: Observation, ledger: Ledger): Step | undefined {
  const isForStop = isStopRequested(observation) && !keepsStateWhenStopped(observation);
  const acknowledged = lossAcknowledged(observation, isForStop);
  if (!ledger.stateLost || acknowledged === undefined) return undefined;
  const next = acceptLoss(ledger, acknowledged);
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "the loss of state is confirmed");
}

/**
 * Returns the identity of the cluster in this observation. The member list is empty unless the members form one view.
 */
export function identityNow(observation: Observation): Identity {
  const { cluster, jobs } = observation;
  const view = undividedView(membershipViews(observation))?.members ?? [];
  const sorted = [...view].sort((a, b) => (a.uuid < b.uuid ? -1 : 1));
  const members = sorted.map(({ uuid }) => uuid);
  const hosts = sorted.map(({ address }) => ipOf(address));
  const wanted = groupsOf(cluster.spec, hosts);
  const given = wanted && areInForce(observation, members, wanted) ? wanted : undefined;
  const groups = zoneGroupsOf(observation, hosts) ?? given;
  return { members, groups, clusterId: jobs?.known ? jobs.clusterId : undefined };
}

/**
 * Whether the configured partition groups are in effect. Members that have not restarted for a change yet do not know
 * the new groups. The recorded groups of the surviving members show whether the groups have changed.
 */
function areInForce(observation: Observation, members: readonly string[], groups: readonly number[]): boolean {
  if (!needsFullRestart(observation)) return true;
  const { members: known = [], groups: before = [] } = ledgerOf(observation) ?? {};
  const those = members.map((uuid, index) => ({ before: before[known.indexOf(uuid)], now: groups[index] }));
  const staying = those.filter((group) => group.before !== undefined);
  return staying.length > 0 && staying.every((group) => group.before === group.now);
}

function remember(observation: Observation, ledger: Ledger, now: Identity): Step {
  const next = rememberIdentity(ledger, now);
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "the members have changed");
}

/**
 * Returns the jobs that the status last reported, because the engine no longer knows them. If the loss happened while a
 * restore was resuming them, the status may have reported none.
 */
function jobsBefore({ cluster }: Observation, { archive, lastOperation }: Ledger): string[] {
  const told = cluster.status?.jobs ?? [];
  const restored = lastOperation?.kind === "Start" ? (archive?.jobs ?? []) : [];
  return (told.length > 0 ? told : restored).map((job) => nameAndId({ id: job.id, name: job.name }));
}
