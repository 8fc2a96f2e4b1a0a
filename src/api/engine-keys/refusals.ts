import type { Rule } from "../fields.ts";
import type { Node } from "./owned-key-schema.ts";
import { isThere, member, valueOfKey } from "./rule-language.ts";

/**
 * Rules that reject valid engine settings that cannot work in a JetCluster. A JetCluster that already has such a
 * setting may keep it.
 */

const group = ["config", "hazelcast", "partition-group"];
const groupType = [...group, "group-type"];
const cpMembers = ["config", "hazelcast", "cp-subsystem", "cp-member-count"];

/** Schemas for the keys that the rules below read. A CEL rule can only read the value of a key that has a type. */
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

/** These group types derive a member's group from discovery metadata, which DNS discovery does not provide. */
const needData = ["ZONE_AWARE", "NODE_AWARE", "PLACEMENT_AWARE", "SPI"];

/**
 * Whether the spec enables partition groups that members cannot determine. The cluster then keeps at most one partition
 * backup, whatever the configured count (observed on real engines).
 */
export function hasUntoldGroups({ config }: { readonly config?: { readonly hazelcast?: object } }): boolean {
  const hazelcast: Readonly<Record<string, unknown>> = { ...config?.hazelcast };
  const { enabled, "group-type": type }: Readonly<Record<string, unknown>> = {
    ...Object(hazelcast["partition-group"]),
  };
  return String(enabled) === "true" && needData.includes(String(type).toUpperCase());
}

/** The `enabled` key has no declared type, so CEL can only compare it with other values. */
const isEnabled = (object: string) =>
  `has(${object}.enabled) && (${object}.enabled == true || ${object}.enabled == 'true')`;
const type = member("self", groupType);
const needsData = `(${isThere("self", groupType)} && ${type}.matches('(?i)^(${needData.join("|")})$') && ${isEnabled(`dyn(${member("self", group)})`)})`;

/**
 * Returns a CEL expression that is true if this section of the old spec satisfies `condition`, in which the section is
 * called `o`. The condition may only compare values. The API server cannot estimate the cost of other operations on an
 * old value and would reject the rule.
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

/** True for versions before 5.5. From 5.5 on, the open-source engine does not start with the CP subsystem enabled. */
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
