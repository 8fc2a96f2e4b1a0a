import type { Rule } from "../fields.ts";
import type { Node } from "./owned-key-schema.ts";
import { isThere, member, valueOfKey } from "./rule-language.ts";

/** Valid engine settings that cannot work in a JetCluster. A JetCluster that already has them may keep them. */

const group = ["config", "hazelcast", "partition-group"];
const groupType = [...group, "group-type"];
const cpMembers = ["config", "hazelcast", "cp-subsystem", "cp-member-count"];

/** A rule sees the value only of a key that has a type. */
export const looked: Readonly<Record<string, Node>> = {
  "partition-group.group-type": {
    ...{ type: "string", maxLength: 64, nullable: true, "x-kubernetes-preserve-unknown-fields": true },
    description:
      "How members are grouped. The replicas of a partition are kept in different groups. A change causes a full restart.",
  },
  "cp-subsystem.cp-member-count": {
    ...{ "x-kubernetes-int-or-string": true, maxLength: 16, nullable: true },
    description: "Number of members in the CP subsystem. A change causes a full restart.",
  },
};

/** Each of them takes a group from what the discovery knows of a member, and by DNS it knows nothing. */
const needData = ["ZONE_AWARE", "NODE_AWARE", "PLACEMENT_AWARE", "SPI"];

/** Partition groups that members cannot tell: there is one backup at most, whatever is asked for (seen on real engines). */
export function hasUntoldGroups({ config }: { readonly config?: { readonly hazelcast?: object } }): boolean {
  const hazelcast: Readonly<Record<string, unknown>> = { ...config?.hazelcast };
  const { enabled, "group-type": type }: Readonly<Record<string, unknown>> = {
    ...Object(hazelcast["partition-group"]),
  };
  return String(enabled) === "true" && needData.includes(String(type).toUpperCase());
}

/** Of no type: it can only be compared. */
const isEnabled = (object: string) =>
  `has(${object}.enabled) && (${object}.enabled == true || ${object}.enabled == 'true')`;
const type = member("self", groupType);
const needsData = `(${isThere("self", groupType)} && ${type}.matches('(?i)^(${needData.join("|")})$') && ${isEnabled(`dyn(${member("self", group)})`)})`;

/**
 * Whether the old spec had such a value in this section. What it costs to look at an old value is not known beforehand: it may only be
 * compared, or the API server refuses the rule.
 */
function had(section: string, isSo: string): string {
  const there = "oldSelf.hasValue() && has(oldSelf.value().config) && has(oldSelf.value().config.hazelcast)";
  const old = `[dyn(oldSelf.value().config.hazelcast)].map(o, ${valueOfKey("o", section)})`;
  return `(${there} && ${old}.exists(o, o != null && ${isSo}))`;
}
const sameGroups = had("partition-group", `${valueOfKey("o", "group-type")} == ${type} && ${isEnabled("o")}`);

const isSome = (count: string) => `${count} != 0 && ${count} != '0'`;
const hasConsensus = `(${isThere("self", cpMembers)} && ${isSome(member("self", cpMembers))})`;
const oldCount = valueOfKey("o", "cp-member-count");
const hadConsensus = had("cp-subsystem", `${oldCount} != null && ${isSome(oldCount)}`);

/** From 5.5 on the open-source engine does not start with it. */
const freeConsensus = "(has(self.version) && self.version.matches('^(4|5[.][2-4])[.]'))";

export const cannotWork: readonly Rule[] = [
  {
    rule: `!${needsData} || ${sameGroups}`,
    message:
      "config.hazelcast.partition-group.group-type cannot be ZONE_AWARE, NODE_AWARE, PLACEMENT_AWARE or SPI, because DNS discovery gives members no location and at most one backup would be kept: remove partition-group and set spec.zoneAware, or use PER_MEMBER",
    reason: "FieldValueForbidden",
    fieldPath: ".config.hazelcast",
    optionalOldSelf: true,
  },
  {
    rule: `!${hasConsensus} || has(self.licenseKeySecretRef) || ${freeConsensus} || ${hadConsensus}`,
    message:
      "config.hazelcast.cp-subsystem.cp-member-count above 0 needs licenseKeySecretRef, because the CP subsystem is an Enterprise feature from version 5.5: add a license or set the count to 0",
    reason: "FieldValueForbidden",
    fieldPath: ".config.hazelcast",
    optionalOldSelf: true,
  },
];
