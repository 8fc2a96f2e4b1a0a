import { allMemberUuids, type Facts } from "./facts.ts";

/** A member's description of itself, which it sends to members that are searching for a cluster. */
export interface Hello {
  readonly uuid: string;
  readonly address: string;
  readonly boot: string;
  readonly clusterName: string;
  readonly phase: "New" | "Recovering" | "Joined";
  /** The cluster state that the member read from its volume or received after joining. */
  readonly facts: Facts | undefined;
}

export type Decision =
  /** Send a join request to the master of a running cluster. */
  | { readonly kind: "join"; readonly master: string }
  /** Form a new cluster, because no member has persisted data. */
  | { readonly kind: "form" }
  /** All members are back, and the first of them reassembles the cluster. */
  | { readonly kind: "recover"; readonly members: readonly Hello[] }
  | { readonly kind: "wait"; readonly why: string };

/**
 * Decides what a starting member does, given the members that it discovered. `settled` means that no new member has
 * appeared for a while.
 */
export function decideStartup(self: Hello, others: readonly Hello[], settled: boolean): Decision {
  const found = others.filter(({ clusterName, uuid }) => clusterName === self.clusterName && uuid !== self.uuid);
  const joined = found.find(({ phase }) => phase === "Joined");
  if (joined) return { kind: "join", master: joined.facts?.members[0]?.address ?? joined.address };
  if (self.phase === "Recovering") return decideRecovery(self, found);
  if (found.some(({ phase }) => phase === "Recovering")) {
    return { kind: "wait", why: "others recover; a member with an empty volume is none of them" };
  }
  if (!settled) return { kind: "wait", why: "looking for others" };
  const first = [self, ...found].sort((a, b) => compareAddresses(a.address, b.address))[0];
  return first === self ? { kind: "form" } : { kind: "wait", why: `${first?.address} is to begin` };
}

/**
 * Implements FULL_RECOVERY_ONLY: every member of the newest member list must be present, with data from that list
 * version.
 */
function decideRecovery(self: Hello, found: readonly Hello[]): Decision {
  const candidates = [self, ...found].filter(
    ({ phase, facts }) => phase === "Recovering" && facts?.clusterId === self.facts?.clusterId,
  );
  const newest = Math.max(...candidates.map(listVersion));
  if (listVersion(self) < newest) return { kind: "wait", why: "what is on this volume is older than what others have" };
  const current = candidates.filter((candidate) => listVersion(candidate) === newest);
  const list = self.facts ? allMemberUuids(self.facts) : [];
  const missing = list.filter((uuid) => !current.some((candidate) => candidate.uuid === uuid));
  if (missing.length > 0) {
    const stale = candidates.filter(({ uuid }) => missing.includes(uuid)).map(({ uuid }) => uuid);
    const also = stale.length > 0 ? `; older data on the volume of ${stale.join(", ")}` : "";
    return { kind: "wait", why: `missing members: ${missing.join(", ")}${also}` };
  }
  if (list[0] !== self.uuid) return { kind: "wait", why: `${list[0]} is to put the cluster together` };
  return {
    kind: "recover",
    members: list.flatMap((uuid) => current.find((candidate) => candidate.uuid === uuid) ?? []),
  };
}

function listVersion({ facts }: Hello): number {
  return facts?.listVersion ?? 0;
}

function compareAddresses(a: string, b: string): number {
  const numbers = (address: string) => (address.match(/\d+/g) ?? []).map((part) => part.padStart(5, "0")).join(".");
  return numbers(a) < numbers(b) ? -1 : 1;
}

/** The master's response to a join request. */
export type Admission =
  | { readonly kind: "admit" }
  /** The joiner should retry later. */
  | { readonly kind: "refuse"; readonly why: string }
  /** The joiner's data is stale. It may join as a new member after discarding that data. */
  | { readonly kind: "stale" };

/**
 * Decides on a join request. A FROZEN or PASSIVE cluster admits only its missing members, with their data intact. An
 * ACTIVE cluster admits any member but not its old data, because its partitions have been reassigned.
 */
export function decideAdmission(facts: Facts, joiner: Hello): Admission {
  if (facts.members.some(({ uuid }) => uuid === joiner.uuid)) {
    return { kind: "refuse", why: "the member of this uuid has not been dropped yet" };
  }
  if (facts.state === "FROZEN" || facts.state === "PASSIVE") {
    const known = facts.missing.includes(joiner.uuid) && joiner.facts?.listVersion === facts.listVersion;
    return known
      ? { kind: "admit" }
      : { kind: "refuse", why: `Cluster state either is locked or doesn't allow new members to join: ${facts.state}` };
  }
  return joiner.facts ? { kind: "stale" } : { kind: "admit" };
}
