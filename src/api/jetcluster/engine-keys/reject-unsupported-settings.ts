import type { Rule } from "../../common/reusable-field-schemas.ts";
import { celHasPath, celKeyValue, celSelect } from "./cel-expressions.ts";
import type { SchemaNode } from "./managed-key-schema.ts";

/**
 * Rules that reject valid engine settings that cannot work in a JetCluster. A JetCluster that already has such a
 * setting may keep it.
 */

const partitionGroupPath = ["config", "hazelcast", "partition-group"];
const groupTypePath = [...partitionGroupPath, "group-type"];
const cpMemberCountPath = ["config", "hazelcast", "cp-subsystem", "cp-member-count"];

/** Schemas for the keys that the rules below read. A CEL rule can only read the value of a key that has a type. */
export const typedKeySchemas: Readonly<Record<string, SchemaNode>> = {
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
const locationGroupTypes = ["ZONE_AWARE", "NODE_AWARE", "PLACEMENT_AWARE", "SPI"];

/**
 * Whether the spec enables partition groups that members cannot determine. The cluster then keeps at most one partition
 * backup, whatever the configured count (observed on real engines).
 */
export function hasUnresolvablePartitionGroups({
  config,
}: {
  readonly config?: { readonly hazelcast?: object };
}): boolean {
  const hazelcast: Readonly<Record<string, unknown>> = { ...config?.hazelcast };
  const { enabled, "group-type": type }: Readonly<Record<string, unknown>> = {
    ...Object(hazelcast["partition-group"]),
  };
  return String(enabled) === "true" && locationGroupTypes.includes(String(type).toUpperCase());
}

/** The `enabled` key has no declared type, so CEL can only compare it with other values. */
const isEnabled = (object: string) =>
  `has(${object}.enabled) && (${object}.enabled == true || ${object}.enabled == 'true')`;
const type = celSelect("self", groupTypePath);
const usesLocationGroups =
  `(${celHasPath("self", groupTypePath)} && ${type}.matches('(?i)^(${locationGroupTypes.join("|")})$') ` +
  `&& ${isEnabled(`dyn(${celSelect("self", partitionGroupPath)})`)})`;

/**
 * Returns a CEL expression that is true if this section of the old spec satisfies `condition`, in which the section is
 * called `o`. The condition may only compare values. The API server cannot estimate the cost of other operations on an
 * old value and would reject the rule.
 */
function oldSectionMatches(section: string, condition: string): string {
  const hasOldConfig = "oldSelf.hasValue() && has(oldSelf.value().config) && has(oldSelf.value().config.hazelcast)";
  const old = `[dyn(oldSelf.value().config.hazelcast)].map(o, ${celKeyValue("o", section)})`;
  return `(${hasOldConfig} && ${old}.exists(o, o != null && ${condition}))`;
}
const hadSameGroupType = oldSectionMatches(
  "partition-group",
  `${celKeyValue("o", "group-type")} == ${type} && ${isEnabled("o")}`,
);

const isNonZero = (count: string) => `${count} != 0 && ${count} != '0'`;
const hasCpMembers = `(${celHasPath("self", cpMemberCountPath)} && ${isNonZero(celSelect("self", cpMemberCountPath))})`;
const oldCount = celKeyValue("o", "cp-member-count");
const hadCpMembers = oldSectionMatches("cp-subsystem", `${oldCount} != null && ${isNonZero(oldCount)}`);

/** True for versions before 5.5. From 5.5 on, the open-source engine does not start with the CP subsystem enabled. */
const hasOpenSourceCp = "(has(self.version) && self.version.matches('^(4|5[.][2-4])[.]'))";

export const unsupportedSettingRules: readonly Rule[] = [
  {
    rule: `!${usesLocationGroups} || ${hadSameGroupType}`,
    message:
      "config.hazelcast.partition-group.group-type cannot be ZONE_AWARE, NODE_AWARE, " +
      "PLACEMENT_AWARE or SPI, because DNS discovery gives members no location and at most one " +
      "backup would be kept: remove partition-group and set spec.zoneAware, or use PER_MEMBER",
    reason: "FieldValueForbidden",
    fieldPath: ".config.hazelcast",
    optionalOldSelf: true,
  },
  {
    rule: `!${hasCpMembers} || has(self.licenseKeySecretRef) || ${hasOpenSourceCp} || ${hadCpMembers}`,
    message:
      "config.hazelcast.cp-subsystem.cp-member-count above 0 needs licenseKeySecretRef, " +
      "because the CP subsystem is an Enterprise feature from version 5.5: add a license or set the count to 0",
    reason: "FieldValueForbidden",
    fieldPath: ".config.hazelcast",
    optionalOldSelf: true,
  },
];
