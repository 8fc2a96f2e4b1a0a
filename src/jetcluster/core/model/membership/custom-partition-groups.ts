/** Reproduces how the engine assigns members to the custom partition groups in `spec.config`. */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";

/** The address masks of one group. Each part of a mask is a number, a range or `*`. */
type MemberGroup = readonly string[];

/**
 * Returns the groups that the user defines by address. Returns undefined if the engine groups members in another way.
 */
function configuredGroups({ config }: Pick<JetClusterSpec, "config">): readonly MemberGroup[] | undefined {
  const hazelcast: Readonly<Record<string, unknown>> = { ...config?.hazelcast };
  const section: Readonly<Record<string, unknown>> = { ...Object(hazelcast["partition-group"]) };
  const { enabled, "group-type": type, "member-group": groups } = section;
  if (String(enabled) !== "true" || String(type).toUpperCase() !== "CUSTOM") return undefined;
  return (Array.isArray(groups) ? groups : []).map((group) =>
    Array.isArray(group) ? group.map((mask) => String(mask).trim()) : [],
  );
}

/**
 * Returns each member's group index. Like the engine, it picks the first group that matches the member's address. A
 * member with index -1 is in no group and holds no data.
 * @returns Undefined if the user defines no groups.
 */
export function partitionGroupIndexes(
  spec: Pick<JetClusterSpec, "config">,
  hosts: readonly string[],
): number[] | undefined {
  const groups = configuredGroups(spec);
  return groups && hosts.map((host) => groups.findIndex((masks) => masks.some((mask) => matchesMask(mask, host))));
}

/**
 * Returns how many partition backups the groups allow. Each group holds one replica, and the engine splits a single
 * group in two.
 * @param groups The group of each member (see `partitionGroupIndexes`). If undefined, the result is the most that the
 * configured groups allow.
 * @returns Undefined if groups impose no limit, because there are none or they allow one replica per member.
 */
export function backupsAllowedByGroups(
  spec: Pick<JetClusterSpec, "config">,
  groups: readonly number[] | undefined,
): number | undefined {
  if (!groups) {
    const given = configuredGroups(spec);
    return given && Math.max(1, given.length - 1);
  }
  const held = groups.filter((group) => group >= 0);
  const used = new Set(held).size;
  const copies = used === 1 ? Math.min(1, held.length - 1) : Math.max(0, used - 1);
  return copies < groups.length - 1 ? copies : undefined;
}

/**
 * Returns how many replicas of an entry can be lost with the given members. Members of the same group never hold the
 * same partition. If there is only one group, every member counts, because it is unknown how the engine split the
 * group.
 * @param gone The groups of the lost members. `all` has the groups of all members.
 */
export function replicasInGroups(gone: readonly number[], all: readonly number[]): number {
  const held = gone.filter((group) => group >= 0);
  const used = new Set(all.filter((group) => group >= 0)).size;
  return used === 1 ? held.length : new Set(held).size;
}

/** Matches an address as the engine does. A mask with a part that is not a number, a range or `*` matches nothing. */
function matchesMask(mask: string, host: string): boolean {
  const masks = splitAddress(mask);
  const parts = splitAddress(host);
  if (!masks || masks.length !== parts?.length) return false;
  const number = parts.length === 4 ? parseDecimalPart : parseHexPart;
  return masks.every((wanted, index) => {
    if (wanted === "*") return true;
    const [least = "", most = least, ...more] = wanted.split("-");
    const part = number(parts[index] ?? "");
    return more.length === 0 && part >= number(least) && part <= number(most);
  });
}

/** Returns NaN, which is in no range, for text that the engine does not accept as a number. */
function parseDecimalPart(text: string): number {
  return /^\d+$/.test(text) && Number(text) <= 255 ? Number(text) : Number.NaN;
}

function parseHexPart(text: string): number {
  return /^[\da-f]{1,4}$/i.test(text) ? Number.parseInt(text, 16) : Number.NaN;
}

/**
 * Splits an IPv4 address into four parts, even in IPv6 notation, and an IPv6 address into eight. Returns undefined for
 * anything else.
 */
function splitAddress(address: string): readonly string[] | undefined {
  if (address.includes(".")) {
    const parts = address.replace(/^.*:.*:/, "").split(".");
    return parts.length === 4 ? parts : undefined;
  }
  const [start = [], end, ...more] = address.split("::").map((half) => (half === "" ? [] : half.split(":")));
  const zeros = end ? Array<string>(Math.max(0, 8 - start.length - end.length)).fill("0") : [];
  const parts = [...start, ...zeros, ...(end ?? [])];
  return parts.length === 8 && more.length === 0 ? parts : undefined;
}
