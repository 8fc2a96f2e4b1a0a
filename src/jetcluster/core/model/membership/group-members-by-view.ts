/**
 * Groups the members by their view, which is the member list that each one reports. Different views indicate a network
 * split or a membership change in progress.
 */

import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { Observation } from "../observation.ts";
import { observedLedger } from "../observed-ledger.ts";
import { canonicalAddress } from "../pods/ip-families.ts";
import type { PodFacts } from "../pods/pod-facts.ts";
import type { KnownMember, MemberFacts, SeenMember } from "./member-facts.ts";

/**
 * How long a new Jet 4.x member that sees only itself counts as joining. The engine searches for other members for this
 * long, and meanwhile already reports ACTIVE, size 1 and safe (observed on real engines). From 5.2, a member reports
 * whether it has joined.
 */
export const joinTimeoutMillis: Millis = 300_000;

/** A member list, with the pods that report it. */
export interface View {
  /** The sorted UUIDs and the master, so that equal keys mean equal views. */
  readonly key: string;
  readonly members: readonly SeenMember[];
  readonly master: string | undefined;
  /** The names of the pods that report this view. */
  readonly heldBy: readonly string[];
}

export interface Views {
  /**
   * The views of the members that have joined, largest first. More than one means that the cluster is split or still
   * converging.
   */
  readonly views: readonly View[];
  readonly joining: readonly string[];
  readonly unknown: readonly string[];
}

export function membershipViews(observation: Observation): Views {
  const joined = observation.members.filter((m): m is KnownMember => m.known && !isJoining(m, observation));
  const groups = new Map<string, KnownMember[]>();
  for (const member of joined) {
    const key = viewKey(member);
    groups.set(key, [...(groups.get(key) ?? []), member]);
  }
  const views = [...groups.entries()].map(([key, holders]) => buildView(key, holders)).sort(largestFirst);
  return {
    views,
    joining: observation.members.filter((m) => m.known && isJoining(m, observation)).map((m) => m.pod),
    unknown: observation.members.filter((m) => !m.known).map((m) => m.pod),
  };
}

/**
 * Returns whether a member responds but is not yet part of the cluster. Such a member neither indicates a split nor
 * counts as safe.
 */
export function isJoining(member: MemberFacts, observation: Observation): boolean {
  if (!member.known) return false;
  if (member.reportsJoined !== undefined) return !member.reportsJoined;
  const alone = member.view.length === 1 && (observation.statefulSet?.replicas ?? 0) > 1;
  if (alone && hasJoinedBefore(member, observation)) return false;
  const pod = observation.pods.find((p) => p.uid === member.podUid);
  return alone && pod !== undefined && observation.now - pod.createdAt < joinTimeoutMillis;
}

/**
 * Returns whether this UUID was in the last complete view. If so, a member that is alone now was cut off. A restarted
 * member gets a new UUID, unless its volume preserves the old one.
 */
function hasJoinedBefore({ uuid }: KnownMember, observation: Observation): boolean {
  if (keepsStateOnMemberVolumes(observation)) return false;
  return observedLedger(observation)?.members?.includes(uuid) === true;
}

/** Returns the single view if all responding members that have joined agree on the members and the master. */
export function undividedView(views: Views): View | undefined {
  return views.views.length === 1 ? views.views[0] : undefined;
}

/**
 * Returns the fully known sides of a split. Every member of such a side has responded with exactly this view, and no
 * member is in another view. Overlapping views only mean that some members have not seen the latest change yet.
 */
export function splitSides({ views }: Views): View[] {
  const apart = (view: View) => views.every((other) => other === view || !shareMember(view, other));
  return views.length < 2 ? [] : views.filter((v) => v.heldBy.length === v.members.length && apart(v));
}

/** Counts the members that count toward a quorum. */
export function dataMemberCount(view: Pick<View, "members"> | undefined): number {
  return view?.members.filter(({ lite }) => !lite).length ?? 0;
}

export function isLiteMember({ views }: Views, { uuid }: KnownMember): boolean {
  return views.some(({ members }) => members.some((member) => member.lite && member.uuid === uuid));
}

/** Describes the views, for example `orders-0, orders-1 see 2 members; orders-2 sees 1 member`. */
export function formatViews({ views }: Views): string {
  const sides = views.map(({ heldBy, members }) => {
    return `${heldBy.join(", ")} ${heldBy.length === 1 ? "sees" : "see"} ${formatCount(members.length, "member")}`;
  });
  return sides.join("; ");
}

/** Returns the sides that certainly have fewer than half of `size` members. */
export function minoritySides(views: Views, size: number): View[] {
  return splitSides(views).filter((side) => dataMemberCount(side) * 2 < size);
}

export function shareMember(a: View, b: View): boolean {
  return a.members.some(({ uuid }) => b.members.some((other) => other.uuid === uuid));
}

/** Returns whether the pod's member is in any member's view. */
export function inSomeView(pod: PodFacts, views: Views): boolean {
  return views.views.some((view) => view.members.some((m) => memberIp(m.address) === pod.address));
}

/** Extracts `10.244.0.5` from `[10.244.0.5]:5701`, in the form that Kubernetes uses for pod addresses. */
export function memberIp(address: string): string {
  const end = address.startsWith("[") ? address.lastIndexOf("]:") : -1;
  return end < 0 ? address : canonicalAddress(address.slice(1, end));
}

/** Returns the given member UUIDs that are not in the view. */
export function membersMissingFrom(view: readonly SeenMember[], members: readonly string[]): string[] {
  const presentUuids = new Set(view.map(({ uuid }) => uuid));
  return members.filter((uuid) => !presentUuids.has(uuid));
}

/**
 * Caches the key of each view. In steady state, members report the same views repeatedly, and the members of a forecast
 * share one.
 */
const viewKeyCache = new WeakMap<KnownMember["view"], string>();

function viewKey({ view }: KnownMember): string {
  const known = viewKeyCache.get(view);
  if (known !== undefined) return known;
  const key = [...view.map((m) => m.uuid).sort(), `master ${view[0]?.uuid ?? ""}`].join(" ");
  viewKeyCache.set(view, key);
  return key;
}

function buildView(key: string, holders: readonly KnownMember[]): View {
  // Members learn of a demotion one after another.
  const demoted = holders.flatMap(({ view }) => view.filter(({ lite }) => lite));
  const members = (holders[0]?.view ?? []).map((member) => demoted.find(({ uuid }) => uuid === member.uuid) ?? member);
  return { key, members, master: members[0]?.uuid, heldBy: holders.map((h) => h.pod).sort() };
}

function largestFirst(a: View, b: View): number {
  return dataMemberCount(b) - dataMemberCount(a) || (a.key < b.key ? -1 : 1);
}
