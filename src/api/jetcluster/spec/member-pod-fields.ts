import * as z from "zod";
import {
  annotationMap,
  atomic,
  dataKey,
  labelKey,
  labelMap,
  labelSelector,
  labelValue,
  listMap,
  listSet,
  objectName,
  quantity,
  type Rule,
  resourceList,
  rules,
  text,
} from "../../common/reusable-field-schemas.ts";
import {
  agreeingProperties,
  ownedEnvironment,
  ownedEnvironmentPrefix,
  ownedJvmOptions,
  ownedProperties,
  ownedPropertyMessage,
} from "../operator-managed-settings.ts";

/**
 * The spec fields that each set one aspect of the member pods, such as resources, JVM options or scheduling. None of
 * them can violate the restricted Pod Security Standard.
 * All other pod settings are in src/api/jetcluster/spec/pod-template.ts.
 */

const rollingUpdateNote = "Changing it triggers a rolling update.";

export const resources = z
  .object({
    requests: resourceList("Resources reserved for each member, for example `cpu: 2`.").exactOptional(),
    limits: resourceList("Resource limits of each member. The heap size is derived from `memory`.").exactOptional(),
  })
  .describe(
    "Compute resources of each member. A cluster that starts empty defaults to a memory request and limit of 2Gi, " +
      `and a CPU request of 100m. status.inEffect.resources shows the values in effect. ${rollingUpdateNote}`,
  );

/** The start script passes options through a shell, so whitespace and characters that a shell expands are rejected. */
const jvmOption = text(
  1_024,
  "^-(D|X|ea|da|esa|dsa|verbose|javaagent:|agentlib:|agentpath:|-(add|enable|illegal|sun)-[a-z])[-A-Za-z0-9_./:=,+%@*~#^]*$",
);

const optionRules: readonly Rule[] = [
  ...Object.entries(ownedJvmOptions).map(([prefix, instead]) => ({
    rule: `!self.startsWith('${prefix}')`,
    message: `jvm.options: ${prefix} is managed by the operator: ${instead}`,
    reason: "FieldValueForbidden" as const,
  })),
  ...Object.keys(ownedProperties).map((name) => {
    const accepted = agreeingProperties[name];
    return {
      rule: `!self.startsWith('-D${name}=')${accepted === undefined ? "" : ` || self == '-D${name}=${accepted}'`}`,
      message: ownedPropertyMessage(`jvm.options: -D${name}`, name),
      reason: "FieldValueForbidden" as const,
    };
  }),
  {
    rule: "!self.startsWith('-Dhazelcast.partition.count=')",
    message:
      "jvm.options: set hazelcast.partition.count in spec.config.properties: all members must agree on it, so that a change restarts them together",
    reason: "FieldValueForbidden",
  },
];

export const jvm = z
  .object({
    heapPercent: z
      .int()
      .min(10)
      .max(90)
      .default(60)
      .describe(
        `Heap size as a percentage of the container's memory limit. The rest is left for threads, buffers and metaspace. ${rollingUpdateNote}`,
      ),
    options: z
      .array(jvmOption.meta(rules(...optionRules)))
      .max(64)
      .meta({
        ...listSet,
        description:
          `Additional JVM options, one per item, such as \`-XX:+UseZGC\`. Whitespace and quotes are not allowed. ` +
          `Options that the operator manages, including the maximum heap size, are rejected. ${rollingUpdateNote}`,
      })
      .default([]),
  })
  .describe("JVM settings of the members.");

const keyRef = (kind: string) =>
  z.object({
    name: objectName().describe(`Name of the ${kind}, in the cluster's namespace.`),
    key: dataKey().describe("Key to read."),
    optional: z.boolean().describe(`Whether the pod may start if the ${kind} or the key is missing.`).exactOptional(),
  });

const source = z
  .object({
    secretKeyRef: keyRef("Secret").describe("Selects a key of a Secret.").exactOptional(),
    configMapKeyRef: keyRef("ConfigMap").describe("Selects a key of a ConfigMap.").exactOptional(),
    fieldRef: z
      .object({ fieldPath: text(256).describe("Path of the field, such as `metadata.name`.") })
      .describe("Selects a field of the pod.")
      .exactOptional(),
    resourceFieldRef: z
      .object({
        resource: text(128).describe("Resource to select, such as `limits.memory`."),
        divisor: quantity().describe("Unit of the value. Defaults to 1.").exactOptional(),
      })
      .describe("Selects a resource request or limit of the `engine` container.")
      .exactOptional(),
  })
  .meta({
    description: "Source of the value. Cannot be combined with value.",
    ...rules({
      rule: "[has(self.secretKeyRef), has(self.configMapKeyRef), has(self.fieldRef), has(self.resourceFieldRef)].filter(x, x).size() == 1",
      message: "exactly one of secretKeyRef, configMapKeyRef, fieldRef and resourceFieldRef must be given",
    }),
  });

const environmentRules: readonly Rule[] = [
  ...Object.entries(ownedEnvironment).map(([name, instead]) => ({
    rule: `self.name != '${name}'`,
    message: `env ${name} is managed by the operator: ${instead}`,
    reason: "FieldValueForbidden" as const,
    fieldPath: ".name",
  })),
  {
    rule: `!self.name.startsWith('${ownedEnvironmentPrefix}')`,
    message:
      `env ${ownedEnvironmentPrefix}*: the engine reads such variables as configuration keys: ` +
      "use spec.config.hazelcast, or spec.licenseKeySecretRef for the license key",
    reason: "FieldValueForbidden",
    fieldPath: ".name",
  },
  { rule: "!(has(self.value) && has(self.valueFrom))", message: "value and valueFrom cannot both be set" },
];

const environmentVariable = z
  .object({
    name: text(253, "^[-._a-zA-Z][-._a-zA-Z0-9]*$").describe("Name of the variable. Must be unique."),
    value: z.string().max(32_768).describe("Literal value. Cannot be combined with valueFrom.").exactOptional(),
    valueFrom: source.exactOptional(),
  })
  .meta(rules(...environmentRules));

export const env = z
  .array(environmentVariable)
  .max(64)
  .meta({
    ...listMap("name"),
    description:
      `Additional environment variables for the \`engine\` container. ` +
      `Variables that the operator manages are rejected. ${rollingUpdateNote} Editing a referenced ` +
      "Secret or ConfigMap does not; set the jet-operator.io/restart-at annotation to apply such an edit.",
  });

const reservedKeys = (what: string): Rule => ({
  rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')",
  message: `${what}: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator`,
  reason: "FieldValueForbidden",
});

export const podMetadataSchema = (where: string) =>
  z
    .object({
      labels: labelMap("Labels to add.", reservedKeys(`${where}.labels`)).exactOptional(),
      annotations: annotationMap("Annotations to add.", reservedKeys(`${where}.annotations`)).exactOptional(),
    })
    .describe(`Additional labels and annotations for the member pods. ${rollingUpdateNote}`);

export const imagePullSecrets = z
  .array(
    z.object({ name: objectName().describe("Name of a Secret of type dockerconfigjson in the cluster's namespace.") }),
  )
  .max(16)
  .meta({ ...listMap("name"), description: `Secrets used to pull images. ${rollingUpdateNote}` });

const looseObjectSchema = (description: string) => z.looseObject({}).meta({ maxProperties: 16, description });

const toleration = z
  .object({
    key: labelKey().describe("Taint key. Omit it with operator Exists to match all taints.").exactOptional(),
    operator: z.enum(["Exists", "Equal"]).describe("How the taint is matched. Defaults to Equal.").exactOptional(),
    value: labelValue().describe("Taint value to match with operator Equal.").exactOptional(),
    effect: z
      .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
      .describe("Taint effect to match. If omitted, all effects match.")
      .exactOptional(),
    tolerationSeconds: z
      .int()
      .min(0)
      .max(2_147_483_647)
      .describe("How long the pod stays on a node after a NoExecute taint is added. If omitted, it stays indefinitely.")
      .exactOptional(),
  })
  .meta(
    rules({
      rule: "has(self.key) || (has(self.operator) && self.operator == 'Exists')",
      message: "a toleration without key needs operator Exists",
    }),
  );

const topologySpreadConstraint = z.object({
  maxSkew: z
    .int()
    .min(1)
    .max(1_000)
    .describe("Maximum difference in the number of members between two topology domains."),
  topologyKey: labelKey().describe(
    "Node label that defines the topology domains, such as `topology.kubernetes.io/zone`.",
  ),
  whenUnsatisfiable: z
    .enum(["DoNotSchedule", "ScheduleAnyway"])
    .describe("Whether the constraint is required or preferred."),
  labelSelector: labelSelector("Pods to count. Defaults to the members of this cluster.").exactOptional(),
  minDomains: z.int().min(1).max(1_000).describe("Minimum number of domains. Requires DoNotSchedule.").exactOptional(),
  nodeAffinityPolicy: z
    .enum(["Honor", "Ignore"])
    .describe("Whether to count only nodes that match affinity and nodeSelector. Defaults to Honor.")
    .exactOptional(),
  nodeTaintsPolicy: z
    .enum(["Honor", "Ignore"])
    .describe("Whether to exclude nodes with taints that the pod does not tolerate. Defaults to Ignore.")
    .exactOptional(),
});

export const scheduling = z
  .object({
    nodeSelector: labelMap("Labels that a member's node must have.").exactOptional(),
    affinity: z
      .object({
        nodeAffinity: looseObjectSchema("Node affinity, as in a pod spec.").exactOptional(),
        podAffinity: looseObjectSchema("Pod affinity, as in a pod spec.").exactOptional(),
        podAntiAffinity: looseObjectSchema("Pod anti-affinity, as in a pod spec.").exactOptional(),
      })
      .describe("Affinity of the member pods.")
      .exactOptional(),
    tolerations: z
      .array(toleration)
      .max(32)
      .meta({ ...atomic, description: "Tolerations of the member pods." })
      .exactOptional(),
    topologySpreadConstraints: z
      .array(topologySpreadConstraint)
      .max(16)
      .meta({
        ...listMap("topologyKey", "whenUnsatisfiable"),
        description: "How members are spread across zones or nodes.",
      })
      .exactOptional(),
    priorityClassName: objectName().describe("PriorityClass of the member pods.").exactOptional(),
  })
  .describe(`Scheduling constraints for the member pods. ${rollingUpdateNote}`);

const userId = (what: string) => z.int().min(1).max(2_147_483_647).describe(what).exactOptional();
const groupId = (what: string) => z.int().min(0).max(2_147_483_647).describe(what).exactOptional();

const seccompProfile = z
  .object({
    type: z
      .enum(["RuntimeDefault", "Localhost"])
      .describe("RuntimeDefault uses the container runtime's profile. Localhost uses a file on the node."),
    localhostProfile: text(1_024)
      .describe("Path of the profile, relative to the kubelet's seccomp directory. Required with Localhost.")
      .exactOptional(),
  })
  .meta(
    rules({
      rule: "(self.type == 'Localhost') == has(self.localhostProfile)",
      message: "localhostProfile must be given with type Localhost, and only then",
    }),
  );

export const podSecurityContext = z
  .object({
    runAsUser: userId("User ID that Hazelcast runs as. Must not be 0. Defaults to 1000."),
    runAsGroup: groupId("Primary group ID that Hazelcast runs as. Defaults to 1000."),
    fsGroup: groupId("Group ID that owns the volumes. Defaults to 1000."),
    fsGroupChangePolicy: z
      .enum(["OnRootMismatch", "Always"])
      .describe("When volume ownership is changed. Defaults to OnRootMismatch.")
      .exactOptional(),
    supplementalGroups: z
      .array(z.int().min(0).max(2_147_483_647))
      .max(16)
      .meta({ ...listSet, description: "Additional group IDs." })
      .exactOptional(),
    seccompProfile: seccompProfile.describe("Seccomp profile. Defaults to RuntimeDefault.").exactOptional(),
  })
  .describe(
    `Security context of the member pods. They run as non-root, without privileges or capabilities, unless podTemplate overrides this. ${rollingUpdateNote}`,
  );

export const containerSecurityContext = z
  .object({
    runAsUser: userId("User ID of the container. Must not be 0. Defaults to the value in podSecurityContext."),
    runAsGroup: groupId("Primary group ID of the container. Defaults to the value in podSecurityContext."),
    readOnlyRootFilesystem: z
      .boolean()
      .describe("Whether the root filesystem is read-only. Defaults to true.")
      .exactOptional(),
    seccompProfile: seccompProfile
      .describe("Seccomp profile. Defaults to the value in podSecurityContext.")
      .exactOptional(),
  })
  .describe(`Security context of the \`engine\` container. It overrides podSecurityContext. ${rollingUpdateNote}`);
