/** Specs that the CRD's validation rules must reject or accept when a JetCluster is created. */

import { hazelcastJetKeys } from "../../../src/api/jetcluster/engine-keys/hazelcast-jet-yaml-key-policies.ts";
import { hazelcastKeys } from "../../../src/api/jetcluster/engine-keys/hazelcast-yaml-key-policies.ts";
import {
  agreeingProperties,
  type OwnedKey,
  ownedEnvironment,
  ownedHazelcastJetKeys,
  ownedHazelcastKeys,
  ownedJvmOptions,
  ownedProperties,
} from "../../../src/api/jetcluster/operator-managed-settings.ts";
import { agreeingSpecs } from "../../unit/api/jetcluster/agreeing-specs.ts";
import { acceptedAutoscalingSpecs, rejectedAutoscalingCases } from "./autoscaling-rule-cases.ts";
import type { Json } from "./jet-cluster-server.ts";
import { acceptedPodSpecs, rejectedPodCases } from "./pod-rule-cases.ts";

/** A spec that violates exactly one validation rule. */
export interface RejectedCase {
  /** The path of the field that carries the rule. */
  readonly at: string;
  /** The beginning of the rule's message. */
  readonly message: string;
  readonly spec: Json;
}

/** Builds an otherwise empty spec with `value` at `path`. In the path, `[]` stands for a list with one item. */
export function specWith(path: string, value: unknown): Json {
  const inner = path
    .split(/(?=\[\])|\./)
    .reduceRight<unknown>((content, key) => (key === "[]" ? [content] : { [key]: content }), value);
  return inner as Json;
}

const license: Json = { licenseKeySecretRef: { name: "license", key: "key" } };
export const hotRestart = (storage: Json = { size: "10Gi" }): Json => ({
  ...license,
  losslessRestart: { mode: "HotRestart", hotRestart: { storage } },
});
const archive = (more: Json = {}) => ({ losslessRestart: { archive: { storage: { size: "20Gi" }, ...more } } });
const spread = (labelSelector: Json) => ({
  scheduling: {
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: "topology.kubernetes.io/zone", whenUnsatisfiable: "ScheduleAnyway", labelSelector },
    ],
  },
});

const s3 = (more: Json = {}): Json => ({ s3: { bucket: "backups", ...more } });

const invalidBucketFields = [
  ...["s3://backups/team", "gs://backups", "Backups", "b"].map((value) => ({
    field: "bucket",
    message: "must be a bucket name",
    value,
  })),
  ...["team//orders", "team/../orders", "my team", "/", "$(HOME)"].map((value) => ({
    field: "prefix",
    message: "must be a relative path",
    value,
  })),
  { field: "region", message: "must be a region code", value: "EU (Frankfurt)" },
  {
    field: "env[]",
    message: "set either value or valueFrom",
    value: { name: "HTTPS_PROXY", value: "x", valueFrom: { secretKeyRef: { name: "proxy", key: "url" } } },
  },
];

const window = (more: Json): Json => ({
  maintenanceWindows: [{ name: "nightly", schedule: "0 2 * * 6", durationSeconds: 7_200, ...more }],
});

/** For each field that takes labels or annotations, a function that builds a spec with the given map in that field. */
const labelMapFields: Readonly<Record<string, (map: Json) => Json>> = {
  "spec.podMetadata.labels": (map) => specWith("podMetadata.labels", map),
  "spec.podMetadata.annotations": (map) => specWith("podMetadata.annotations", map),
  "spec.podTemplate.metadata.labels": (map) => specWith("podTemplate.metadata.labels", map),
  "spec.podTemplate.metadata.annotations": (map) => specWith("podTemplate.metadata.annotations", map),
  "spec.serviceAccount.annotations": (map) => specWith("serviceAccount.annotations", map),
  "spec.externalAccess.annotations": (annotations) => ({ externalAccess: { type: "NodePort", annotations } }),
  "spec.service.annotations": (map) => specWith("service.annotations", map),
  "spec.scheduling.nodeSelector": (map) => specWith("scheduling.nodeSelector", map),
  "spec.scheduling.topologySpreadConstraints[].labelSelector.matchLabels": (map) => spread({ matchLabels: map }),
  "spec.network.clients[].podSelector.matchLabels": (map) => specWith("network.clients[].podSelector.matchLabels", map),
  "spec.network.clients[].namespaceSelector.matchLabels": (map) =>
    specWith("network.clients[].namespaceSelector.matchLabels", map),
};
const resourceListFields: Readonly<Record<string, (map: Json) => Json>> = {
  "spec.resources.requests": (map) => specWith("resources.requests", map),
  "spec.resources.limits": (map) => specWith("resources.limits", map),
  "spec.losslessRestart.archive.resources.requests": (map) => archive({ resources: { requests: map } }),
  "spec.losslessRestart.archive.resources.limits": (map) => archive({ resources: { limits: map } }),
};
const selectorFields: Readonly<Record<string, (requirement: Json) => Json>> = {
  "spec.network.clients[].podSelector.matchExpressions[]": (requirement) =>
    specWith("network.clients[].podSelector.matchExpressions[]", requirement),
  "spec.network.clients[].namespaceSelector.matchExpressions[]": (requirement) =>
    specWith("network.clients[].namespaceSelector.matchExpressions[]", requirement),
  "spec.scheduling.topologySpreadConstraints[].labelSelector.matchExpressions[]": (requirement) =>
    spread({ matchExpressions: [requirement] }),
};

const badKeys = ["", "-a", "a b", "a/b/c", "Ex.com/a", `${"a".repeat(64)}`, "a\nb", "äöü", "/a"];
const badRequirements = [
  { key: "app", operator: "In" },
  { key: "app", operator: "NotIn", values: [] },
  { key: "app", operator: "Exists", values: ["a"] },
];

const sharedRuleCases: readonly RejectedCase[] = [
  ...Object.entries({ ...labelMapFields }).flatMap(([at, within]) =>
    badKeys.map((key) => ({ at, message: "every key must be a name", spec: within({ [key]: "x" }) })),
  ),
  ...Object.entries(resourceListFields).flatMap(([at, within]) => [
    { at, message: "every key must be a name", spec: within({ "my memory": "1Gi" }) },
    { at, message: "quantities must not be negative", spec: within({ cpu: "-100m" }) },
    { at, message: "quantities must not be negative", spec: within({ cpu: -1 }) },
    { at, message: "written as 500m, 2 or 1.5Gi (not 1.5GB)", spec: within({ memory: "1GB" }) },
  ]),
  ...Object.entries(selectorFields).flatMap(([at, within]) =>
    badRequirements.map((requirement) => ({ at, message: "In and NotIn need values", spec: within(requirement) })),
  ),
];

const conflicting = { object: { enabled: true, other: 1 }, string: "x", integer: 5 };

/**
 * Returns a value that conflicts with the operator's own. The operator's boolean keys are false, except for the two
 * listed here.
 */
function conflictingValue({ path, type }: OwnedKey): unknown {
  return type === "boolean"
    ? !["jet.enabled", "jet.resource-upload-enabled"].includes(path.join("."))
    : conflicting[type];
}

const managedKey = (path: string, spec: Json): RejectedCase => ({
  at: `spec.config.${path}`,
  message: `config.${path} is managed by the operator`,
  spec,
});

const withKey = (path: string, value: unknown) => specWith(`config.hazelcast.${path}`, value);

const managedKeyCases: readonly RejectedCase[] = [
  ...Object.entries({ hazelcast: ownedHazelcastKeys, hazelcastJet: ownedHazelcastJetKeys }).flatMap(([file, keys]) =>
    keys.map((key) => {
      const path = [file, ...key.path].join(".");
      const version = file === "hazelcastJet" ? "4.5.4" : "5.7.0";
      return managedKey(path, { version, ...specWith(`config.${path}`, conflictingValue(key)) });
    }),
  ),
  managedKey("hazelcast.network.port", withKey("network.port", { port: 5_702 })),
  managedKey("hazelcast.network.ssl", withKey("network.ssl", { "factory-class-name": "a.B" })),
  managedKey("hazelcast.network.join", withKey("network.join", { multicast: { enabled: true } })),
  managedKey("hazelcast.network.join", withKey("network.join", { kubernetes: { enabled: true, namespace: "a" } })),
  managedKey("hazelcast.network.rest-api", withKey("network.rest-api.endpoint-groups.DATA", { enabled: true })),
  managedKey("hazelcast.cluster-name", { clusterName: "prod", ...withKey("cluster-name", "orders") }),
  managedKey("hazelcast.persistence", { ...hotRestart(), ...withKey("persistence", { enabled: false }) }),
  ...Object.keys(ownedProperties).map((name) => ({
    at: "spec.config.properties",
    message: `config.properties["${name}"] is managed by the operator`,
    spec: { config: { properties: { [name]: agreeingProperties[name] === "true" ? "false" : "true" } } },
  })),
  ...Object.keys(ownedProperties).map((name) => ({
    at: "spec.jvm.options[]",
    message: `jvm.options: -D${name} is managed by the operator`,
    spec: { jvm: { options: [`-D${name}=${agreeingProperties[name] !== "true"}`] } },
  })),
  ...Object.entries(ownedJvmOptions).map(([beginning, instead]) => ({
    at: "spec.jvm.options[]",
    message: `jvm.options: ${beginning} is managed by the operator: ${instead}`,
    spec: { jvm: { options: [`${beginning}1`] } },
  })),
  ...Object.entries(ownedEnvironment).map(([name, instead]) => ({
    at: "spec.env[]",
    message: `env ${name} is managed by the operator: ${instead}`,
    spec: { env: [{ name, value: "x" }] },
  })),
];

const individualRuleCases: readonly RejectedCase[] = [
  { at: "spec.version", message: "must have three numbers, such as 5.7.0", spec: { version: "5.7" } },
  { at: "spec", message: "replicas must be odd", spec: { replicas: 2 } },
  { at: "spec", message: "replicas must be odd", spec: { replicas: 98, evenReplicas: "Reject" } },
  {
    at: "spec",
    message: "losslessRestart.mode HotRestart needs licenseKeySecretRef",
    spec: { ...hotRestart(), licenseKeySecretRef: undefined },
  },
  {
    at: "spec.losslessRestart",
    message: "losslessRestart.mode HotRestart needs losslessRestart.hotRestart.storage",
    spec: { licenseKeySecretRef: { name: "license", key: "key" }, losslessRestart: { mode: "HotRestart" } },
  },
  {
    at: "spec.losslessRestart",
    message: "losslessRestart.hotRestart is only used with losslessRestart.mode HotRestart",
    spec: { losslessRestart: { hotRestart: { storage: { size: "1Gi" } } } },
  },
  ...[0, "0", "-1Gi", "0.0", "-0"].map((size) => ({
    at: "spec.losslessRestart.hotRestart.storage.size",
    message: "must be larger than 0",
    spec: hotRestart({ size }),
  })),
  {
    at: "spec.losslessRestart.archive.storage.size",
    message: "must be larger than 0",
    spec: archive({ storage: { size: 0 } }),
  },
  {
    at: "spec.losslessRestart.archive.storage.size",
    message: "written as 10Gi (not 10GB)",
    spec: archive({ storage: { size: "10GB" } }),
  },
  {
    at: "spec",
    message: "backup needs losslessRestart.mode Archive",
    spec: { backup: {}, losslessRestart: { mode: "Disabled" } },
  },
  {
    at: "spec",
    message: "restoreFrom needs losslessRestart.mode Archive",
    spec: { restoreFrom: s3(), losslessRestart: { mode: "Disabled" } },
  },
  ...["ftp://store", "store:9000", "https://user:word@store"].flatMap((endpoint) => [
    {
      at: "spec.backup.to.s3.endpoint",
      message: "must be a URL with http or https",
      spec: { backup: { to: s3({ endpoint }) } },
    },
    {
      at: "spec.restoreFrom.s3.endpoint",
      message: "must be a URL with http or https",
      spec: { restoreFrom: s3({ endpoint }) },
    },
  ]),
  ...invalidBucketFields.flatMap(({ field, message, value }) => [
    { at: `spec.backup.to.s3.${field}`, message, spec: { backup: { to: s3(specWith(field, value)) } } },
    { at: `spec.restoreFrom.s3.${field}`, message, spec: { restoreFrom: s3(specWith(field, value)) } },
  ]),
  {
    at: "spec.restoreFrom.name",
    message: "must be a backup number",
    spec: { restoreFrom: { ...s3(), name: "newest" } },
  },
  ...Object.entries({
    "spec.backup.to": (to: object) => ({ backup: { to } }),
    "spec.restoreFrom": (restoreFrom: object) => ({ restoreFrom }),
  }).flatMap(([at, within]) => [
    { at, message: "set exactly one of s3 and azure", spec: within({}) },
    ...[
      ...invalidBucketFields.filter(({ field }) => /^(prefix|env)/.test(field)),
      { field: "account", value: "My-Account", message: "must be a storage account name" },
      { field: "container", value: "backups/orders", message: "must be a container name" },
      { field: "endpoint", value: "https://shop.test?sig=x", message: "must be the account's URL" },
    ].map(({ field, value, message }) => ({
      at: `${at}.azure.${field}`,
      message,
      spec: within({ azure: { account: "shop", container: "backups", ...specWith(field, value) } }),
    })),
  ]),
  {
    at: "spec.restoreFrom",
    message: "ifNoBackup: StartEmpty cannot be combined with name",
    spec: { restoreFrom: { ...s3(), name: "7", ifNoBackup: "StartEmpty" } },
  },
  ...[
    { at: "spec.restoreFrom.cluster.address", message: "must be one HOST", address: "a:5701,b:5701" },
    { at: "spec.restoreFrom", message: "cluster cannot be combined", more: { ifNoBackup: "StartEmpty" } },
    { at: "spec.restoreFrom", message: "set exactly one", more: s3() },
    { at: "spec.suspend", message: "must be true until", suspend: false },
  ].map(({ at, message, address = "[fd00::1]:5702", more, suspend = true }) => ({
    at,
    message,
    spec: { suspend, restoreFrom: { cluster: { address, clusterName: "dev" }, ...more } },
  })),
  ...["daily", "@reboot", "@every 0m", "0 0 2 * * *", "TZ=UTC 0 2 * * *"].map((schedule) => ({
    at: "spec.backup.schedule",
    message: "must be minute, hour, day of month",
    spec: { backup: { schedule } },
  })),
  { at: "spec.backup.timeZone", message: "must be a name of the IANA", spec: { backup: { timeZone: "Local" } } },
  ...["99k", 0, "-1Gi", "50MB"].map((bytesPerSecond) => ({
    at: "spec.backup.bytesPerSecond",
    message: "must be 100k or more",
    spec: { backup: { bytesPerSecond } },
  })),
  { at: "spec", message: "image.tag and image.digest need version", spec: { image: { tag: "5.7.0" } } },
  {
    at: "spec",
    message: "image.tag and image.digest need version",
    spec: { image: { digest: `sha256:${"0".repeat(64)}` } },
  },
  {
    at: "spec",
    message: "config.hazelcastJet is read by stand-alone Jet 4.x only",
    spec: { config: { hazelcastJet: { instance: {} } } },
  },
  {
    at: "spec",
    message: "config.hazelcast.jet is read by Hazelcast Platform 5.x only",
    spec: { version: "4.5.4", config: { hazelcast: { jet: { "flow-control-period": 50 } } } },
  },
  ...[{}, { ipBlock: { cidr: "10.0.0.0/8" }, podSelector: {} }].map((client) => ({
    at: "spec.network.clients[]",
    message: "a client needs podSelector",
    spec: { network: { clients: [client] } },
  })),
  ...["10.0.0.0/8", "10.20.0.0/16", "10.21.0.0/17", "0.0.0.0/0"].map((except) => ({
    at: "spec.network.clients[].ipBlock",
    message: "each range of except must be a part of cidr",
    spec: { network: { clients: [{ ipBlock: { cidr: "10.20.0.0/16", except: ["10.20.1.0/24", except] } }] } },
  })),
  ...[
    { cidr: "10.20.0.0/16", except: ["fd00::/64"] },
    { cidr: "fd00::/8", except: ["10.20.0.0/16"] },
  ].map((ipBlock) => ({
    at: "spec.network.clients[].ipBlock",
    message: "each range of except must be of the IP family of cidr",
    spec: { network: { clients: [{ ipBlock }] } },
  })),
  ...["fd00::", "fd00::/129", "fd00::1::/64", "fd00:1/64", "1:2:3:4::5:6:7:8/64", "fd000::/8"].map((cidr) => ({
    at: "spec.network.clients[].ipBlock.cidr",
    message: "must be a range of IPv4 addresses",
    spec: { network: { clients: [{ ipBlock: { cidr } }] } },
  })),
  ...["10.20.0.0", "10.20.0.0/33", "10.20.0/16", "256.0.0.0/8", "010.0.0.0/8", "office"].flatMap((range) => [
    {
      at: "spec.network.clients[].ipBlock.cidr",
      message: "must be a range of IPv4 addresses",
      spec: { network: { clients: [{ ipBlock: { cidr: range } }] } },
    },
    {
      at: "spec.network.clients[].ipBlock.except[]",
      message: "must be a range of IPv4 addresses",
      spec: { network: { clients: [{ ipBlock: { cidr: "10.20.0.0/16", except: [range] } }] } },
    },
  ]),
  ...["*.records", "*Records", "__*.results", "*ecords"].map((name) => ({
    at: "spec.config.hazelcast.map",
    message: "config.hazelcast.map: a pattern also matches the engine's internal maps",
    spec: { config: { hazelcast: { map: { [name]: { "backup-count": 0 } } } } },
  })),
  ...["__jet.*", "__sql.catalog", "__jetcustom"].map((name) => ({
    at: "spec.config.hazelcast.map",
    message: "config.hazelcast.map: the engine's internal maps",
    spec: { config: { hazelcast: { map: { [name]: { "backup-count": 0 } } } } },
  })),
  {
    at: "spec.config.properties",
    message: "every key must be of letters",
    spec: { config: { properties: { "a b": "" } } },
  },
  {
    at: "spec.jvm.options[]",
    message: "jvm.options: set hazelcast.partition.count in spec.config.properties",
    spec: { jvm: { options: ["-Dhazelcast.partition.count=31"] } },
  },
  { at: "spec.env[]", message: "env HZ_*", spec: { env: [{ name: "HZ_CLUSTERNAME", value: "x" }] } },
  {
    at: "spec.env[]",
    message: "value and valueFrom cannot both be set",
    spec: { env: [{ name: "A", value: "x", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }] },
  },
  { at: "spec.env[].valueFrom", message: "exactly one of", spec: { env: [{ name: "A", valueFrom: {} }] } },
  {
    at: "spec.env[].valueFrom",
    message: "exactly one of",
    spec: {
      env: [
        {
          name: "A",
          valueFrom: { fieldRef: { fieldPath: "metadata.name" }, secretKeyRef: { name: "s", key: "k" } },
        },
      ],
    },
  },
  {
    at: "spec.scheduling.tolerations[]",
    message: "a toleration without key needs operator Exists",
    spec: { scheduling: { tolerations: [{ effect: "NoSchedule" }] } },
  },
  ...["labels", "annotations"].flatMap((what) =>
    ["jet-operator.io/cluster", "app.kubernetes.io/managed-by"].map((key) => ({
      at: `spec.podMetadata.${what}`,
      message: `podMetadata.${what}: keys below jet-operator.io/`,
      spec: { podMetadata: { [what]: { [key]: "x" } } },
    })),
  ),
  ...["podSecurityContext", "containerSecurityContext"].flatMap((context) =>
    [{ type: "Localhost" }, { type: "RuntimeDefault", localhostProfile: "a.json" }].map((seccompProfile) => ({
      at: `spec.${context}.seccompProfile`,
      message: "localhostProfile must be given with type Localhost",
      spec: { [context]: { seccompProfile } },
    })),
  ),
  {
    at: "spec.monitoring.engineMetricsPort",
    message: "port 5701 is reserved for members and clients",
    spec: { monitoring: { engineMetricsPort: 5_701 } },
  },
  {
    at: "spec.maintenanceWindows[].schedule",
    message: "must be minute, hour, day of month, month and day of week, such as",
    spec: window({ schedule: "2:00 SAT" }),
  },
  ...["Europe/Berln", "europe/berlin", "Local"].map((timeZone) => ({
    at: "spec.maintenanceWindows[].timeZone",
    message: "must be a name of the IANA time zone database, such as",
    spec: window({ timeZone }),
  })),
];

/** Engine configuration keys that the engine does not know or cannot work with. */
const engineKeyCases: readonly RejectedCase[] = [
  ...["pertition-group", "PartitionGroup", "partition group", "partition.group"].map((key) => ({
    at: "spec",
    message: `config.hazelcast has unknown keys ["${key}"]`,
    spec: { config: { hazelcast: { [key]: {} } } },
  })),
  ...Object.entries({ hazelcast: hazelcastKeys, hazelcastJet: hazelcastJetKeys }).flatMap(([file, keys]) =>
    Object.entries(keys).flatMap(([section, decision]) => {
      if (decision.kind !== "Section" || decision.otherKeys === "Ignored") return [];
      const version = file === "hazelcastJet" ? "4.5.4" : "5.7.0";
      return {
        at: "spec",
        message: `config.${file}.${section} has unknown keys ["enable-compresion"]`,
        spec: { version, config: { [file]: { [section]: { "enable-compresion": true } } } },
      };
    }),
  ),
  ...["enableCompression", "enable_compression"].map((key) => ({
    at: "spec",
    message: `config.hazelcast.serialization has unknown keys ["${key}"]`,
    spec: { version: "4.5.4", config: { hazelcast: { serialization: { [key]: true } } } },
  })),
  ...[
    ["hazelcast.partitionGroup", "write partition-group"],
    ["hazelcast.cluster_name", "use spec.clusterName"],
    ["hazelcast.memberAttributes", "write member-attributes"],
    ["hazelcastJet.edgeDefaults", "write edge-defaults"],
  ].flatMap(([path = "", message]) =>
    (path.startsWith("hazelcastJet") ? ["4.5.4"] : ["4.5.4", "5.7.0"]).map((version) => ({
      at: "spec",
      message: `config.${path.split(".")[0]}: ${message}`,
      spec: { version, ...specWith(`config.${path}`, { a: 1 }) },
    })),
  ),
  ...[true, "true"].map((enabled) => ({
    at: "spec",
    message: "config.hazelcast.partition-group.group-type cannot be ZONE_AWARE",
    spec: { config: { hazelcast: { "partition-group": { enabled, "group-type": "zone_aware" } } } },
  })),
  ...[3, "3"].map((count) => ({
    at: "spec",
    message: "config.hazelcast.cp-subsystem.cp-member-count above 0 needs licenseKeySecretRef",
    spec: { config: { hazelcast: { "cp-subsystem": { "cp-member-count": count } } } },
  })),
];

const tls = { mode: "Required" };
const tlsCases: readonly RejectedCase[] = [
  { at: "spec.tls", message: "secretName needs caBundle", spec: { tls: { ...tls, secretName: "own" } } },
  ...["LS0tLS1CRUdJTiBD", "-----BEGIN CERTIFICATE-----\n-----BEGIN EC PRIVATE KEY-----"].map((caBundle) => ({
    at: "spec.tls.caBundle",
    message: "must be certificates in PEM",
    spec: { tls: { ...tls, caBundle } },
  })),
  { at: "spec", message: "tls works only with the open-source engine", spec: { tls, ...license } },
  {
    at: "spec",
    message: "tls cannot protect the ports",
    spec: { tls, config: { hazelcast: { tpc: { enabled: true } } } },
  },
];

export const rejectedCases: readonly RejectedCase[] = [
  ...tlsCases,
  ...individualRuleCases,
  ...managedKeyCases,
  ...sharedRuleCases,
  ...engineKeyCases,
  ...rejectedPodCases,
  ...rejectedAutoscalingCases,
];

/** Valid specs that are close to the rejected ones. */
export const acceptedSpecs: readonly Json[] = [
  ...acceptedPodSpecs,
  ...acceptedAutoscalingSpecs,
  ...agreeingSpecs.map(({ base, agreeing }) => ({ ...base, ...agreeing })),
  { config: { properties: { "hazelcast.operation.thread.count": 4 } } },
  {},
  { replicas: 0 },
  { replicas: 98, evenReplicas: "RoundUp" },
  hotRestart(),
  hotRestart({ size: 1 }),
  archive({ keep: 3, maps: { exclude: ["cache"] } }),
  { version: "5.7.0", image: { tag: "5.7.0-slim" } },
  { image: { repository: "registry.example.com:5000/team/engine" } },
  { version: "4.5.4", config: { hazelcastJet: { instance: { "flow-control-period": 50 } } } },
  { version: "4.5.4", config: { hazelcast: { network: { "failure-detector": {} } } } },
  { config: { hazelcast: { network: {}, jet: { "flow-control-period": 50 }, map: { "jet-results": {}, _jet: {} } } } },
  {
    version: "4.5.4",
    config: { hazelcast: { "our-own": 1, metrics: { mine: 1 } }, hazelcastJet: { "our-own": { a: 1 } } },
  },
  {
    version: "5.8.0",
    config: { hazelcast: { "a-newer-key": [1, "two", null, { three: 3.5 }], metrics: { newer: 1 } } },
  },
  {
    jvm: { options: ["-Dhazelcast.config.schema.validation.enabled=false"] },
    config: { hazelcast: { "user-defined": true, metrics: { mine: 1 } } },
  },
  { config: { hazelcast: { "native-memory": { "passed-over-by-the-engine": 1 } } } },
  { config: { hazelcast: { "partition-group": { enabled: true, "group-type": "PER_MEMBER" } } } },
  { config: { hazelcast: { "partition-group": { enabled: false, "group-type": "ZONE_AWARE" } } } },
  { config: { hazelcast: { "cp-subsystem": { "cp-member-count": 0, "group-size": 0 } } } },
  { version: "4.5.4", config: { hazelcast: { "cp-subsystem": { "cp-member-count": 3 } } } },
  { ...license, config: { hazelcast: { "cp-subsystem": { "cp-member-count": 3 } } } },
  { config: { properties: { "hazelcast.partition.count": "31", "hazelcast.shutdownhook.policyx": "1" } } },
  {
    jvm: {
      options: ["-XX:+UseZGC", "-Dhazelcast.configx=1", "-Xms64m", "--add-opens=java.base/java.lang=ALL-UNNAMED"],
    },
  },
  {
    env: [
      { name: "TZ", value: "UTC" },
      { name: "EMPTY", value: "" },
      { name: "HZX", value: "x" },
    ],
  },
  { env: [{ name: "A", valueFrom: { resourceFieldRef: { resource: "limits.memory", divisor: "1Mi" } } }] },
  { network: { policy: "None", clients: [{ podSelector: {} }] } },
  { network: { clients: [{ ipBlock: { cidr: "0.0.0.0/0", except: ["0.0.0.0/1", "255.255.255.255/32"] } }] } },
  { network: { clients: [{ ipBlock: { cidr: "10.20.128.0/17", except: ["10.20.255.0/24"] } }, { podSelector: {} }] } },
  window({ schedule: "*/30 22-4 * JAN-MAR FRI-MON", timeZone: "America/New_York" }),
  { backup: {} },
  ...["@daily", "@every 6h", "0 2 ? * mon-fri", "0  2 * * *"].map((schedule) => ({ backup: { schedule } })),
  ...[
    { bucket: "s3://backups" },
    { bucket: "team_backups" },
    { prefix: "team/" },
    { prefix: "/env=prod/it's.(1)/" },
    { region: "RegionOne" },
    { env: [{ name: "HTTPS_PROXY", valueFrom: { secretKeyRef: { name: "proxy", key: "url" } } }] },
  ].map((more) => ({ backup: { to: s3(more) }, restoreFrom: { ...s3(more), ifNoBackup: "StartEmpty" } })),
  { backup: { schedule: "*/30 22-4 * JAN-MAR FRI-MON", timeZone: "Europe/Berlin", keep: 1, bytesPerSecond: 100_000 } },
  ...Object.values(labelMapFields).map((within) => within({ "example.com/my-key_1.x": "Value-1" })),
  ...Object.values(resourceListFields).map((within) => within({ cpu: 0, memory: "1.5Gi", "example.com/gpu": 1 })),
  ...Object.values(selectorFields).flatMap((within) => [
    within({ key: "app", operator: "In", values: ["a", "b"] }),
    within({ key: "example.com/app", operator: "DoesNotExist" }),
  ]),
  {
    scheduling: {
      tolerations: [{ operator: "Exists" }, { key: "spot", value: "yes", effect: "NoExecute", tolerationSeconds: 0 }],
    },
  },
  {
    scheduling: {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "x" }] } },
    },
  },
  {
    podSecurityContext: { runAsUser: 1, fsGroup: 0, seccompProfile: { type: "Localhost", localhostProfile: "a.json" } },
  },
  { monitoring: { engineMetricsPort: 5_702 } },
];
