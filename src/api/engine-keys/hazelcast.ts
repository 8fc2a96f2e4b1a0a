import { port } from "../names.ts";
import { anyValue, disabled, equal, only, type SpecAgreement, sameAsHotRestartMode, sameAsSpec } from "./agreement.ts";
import { type Keys, losesState, named, oneByOne, openSection, owned, section, together } from "./decision.ts";
import { serialization } from "./serialization.ts";

const address = "remove it, because members use their pod's address; for outside clients use spec.externalAccess";
const unencrypted = "remove it, because encryption is not supported; use a service mesh to encrypt traffic";
const groups = together("the engine rejects a joining member that has a different value");
const consensus = together("all CP members must use the same settings, and a full restart deletes the CP data");
const access = together("a member only admits members that authenticate in the way that it expects");
const sameId = together("members with different ID layouts could generate the same ID twice");
const otherPartition = losesState("it determines an entry's partition, so existing entries would no longer be found");

const ifDisabled = { accepts: disabled };
const enabled = only({ enabled: equal(true) });

const persistence = owned("object", "use spec.losslessRestart", {
  accepts: disabled,
  acceptsIf: { text: "outside HotRestart mode", rule: () => "self.spec.losslessRestart.mode != 'HotRestart'" },
});

const sameAsClusterName: SpecAgreement = {
  text: "if it equals spec.clusterName, which defaults to metadata.name",
  rule: (value) => `${value} == (has(self.spec.clusterName) ? self.spec.clusterName : self.metadata.name)`,
};

const network: Keys = {
  // Port 5701 is always free in a member's pod, so the engine would never increment it.
  port: owned("object", "remove it, because members always listen on port 5701", {
    accepts: only({
      port: equal(port.member),
      "auto-increment": anyValue("boolean"),
      "port-count": anyValue("integer"),
    }),
  }),
  join: owned("object", "remove it, because members discover each other through the headless Service", {
    accepts: only({
      kubernetes: enabled,
      ...Object.fromEntries(
        ["multicast", "tcp-ip", "auto-detection", "aws", "gcp", "azure", "eureka"].map((name) => [name, disabled]),
      ),
    }),
  }),
  "rest-api": owned("object", "remove it, because the operator enables the endpoint groups that it needs", {
    accepts: only({
      enabled: equal(true),
      "endpoint-groups": only({ HEALTH_CHECK: enabled, CLUSTER_READ: enabled, CLUSTER_WRITE: enabled, DATA: disabled }),
    }),
  }),
  "public-address": owned("string", address),
  ssl: owned("object", unencrypted, ifDisabled),
  "symmetric-encryption": owned("object", unencrypted, ifDisabled),
  "socket-interceptor": owned("object", "remove it, because it would lock out the operator and the probes", ifDisabled),
  "member-address-provider": owned("object", address, ifDisabled),
  interfaces: owned("object", address, ifDisabled),
  "reuse-address": oneByOne,
  "outbound-ports": oneByOne,
  "failure-detector": oneByOne,
  "memcache-protocol": oneByOne,
  "tpc-socket": oneByOne,
};

const jet: Keys = {
  enabled: owned("boolean", "remove it, because the Jet engine is always enabled", { accepts: equal(true) }),
  "backup-count": owned("integer", "use spec.backupCount", { acceptsIf: sameAsSpec("backupCount") }),
  "lossless-restart-enabled": owned("boolean", "use spec.losslessRestart", { acceptsIf: sameAsHotRestartMode }),
  "resource-upload-enabled": owned("boolean", "use spec.resourceUpload", { acceptsIf: sameAsSpec("resourceUpload") }),
  instance: owned("object", "move its keys directly below jet, because the engine has deprecated this section"),
  "cooperative-thread-count": oneByOne,
  "flow-control-period": oneByOne,
  "scale-up-delay-millis": oneByOne,
  "max-processor-accumulated-records": oneByOne,
  "edge-defaults": oneByOne,
};

const cpSubsystem: Keys = {
  "cp-member-count": consensus,
  "group-size": consensus,
  "session-time-to-live-seconds": consensus,
  "session-heartbeat-interval-seconds": consensus,
  "missing-cp-member-auto-removal-seconds": consensus,
  "fail-on-indeterminate-operation-state": consensus,
  "persistence-enabled": consensus,
  "base-dir": consensus,
  "data-load-timeout-seconds": consensus,
  "cp-member-priority": oneByOne,
  "auto-step-down-when-leader": oneByOne,
  "map-limit": consensus,
  "raft-algorithm": consensus,
  semaphores: consensus,
  locks: consensus,
  maps: consensus,
};

/** Sections that configure the members themselves. */
const members: Keys = {
  "cluster-name": owned("string", "use spec.clusterName", { acceptsIf: sameAsClusterName }),
  "license-key": owned("string", "put the key in a Secret and use spec.licenseKeySecretRef"),
  "instance-name": oneByOne,
  "lite-member": owned("object", "remove it, because every member holds data", ifDisabled),
  "member-attributes": named(),
  network: section(network),
  "advanced-network": owned("object", "use the network section instead", ifDisabled),
  "partition-group": section({ enabled: groups, "group-type": groups, "member-group": groups }),
  "cp-subsystem": section(cpSubsystem),
  "split-brain-protection": named(),
  persistence,
  "hot-restart-persistence": persistence,
  properties: owned("object", "move its entries to spec.config.properties, and put true and false in quotes"),
  import: owned("object", "copy the content of the imported files here"),
  hazelcast: owned("object", "remove this root key and move its content up one level"),
  "config-replacers": together("a replacer can change the value of any other key"),
  jet: section(jet),
  serialization: section(serialization),
  tpc: openSection({ enabled: oneByOne, "eventloop-count": oneByOne }),
  "native-memory": openSection({
    enabled: oneByOne,
    "allocator-type": oneByOne,
    size: oneByOne,
    capacity: oneByOne,
    "min-block-size": oneByOne,
    "page-size": oneByOne,
    "metadata-space-percentage": oneByOne,
    "persistent-memory": oneByOne,
    "persistent-memory-directory": oneByOne,
  }),
  "local-device": named(),
};

/** Sections for security, management and monitoring. */
const operations: Keys = {
  security: section({
    enabled: access,
    realms: access,
    "member-authentication": access,
    "client-authentication": access,
    "client-permission-policy": oneByOne,
    "client-permissions": oneByOne,
    "client-block-unmapped-actions": oneByOne,
    "security-interceptors": oneByOne,
  }),
  "management-center": section({
    "scripting-enabled": oneByOne,
    "console-enabled": oneByOne,
    "data-access-enabled": oneByOne,
    "trusted-interfaces": oneByOne,
  }),
  rest: section({
    enabled: oneByOne,
    port: oneByOne,
    "security-realm": oneByOne,
    "token-validity-seconds": oneByOne,
    "lockout-duration-seconds": oneByOne,
    "max-login-attempts": oneByOne,
    ssl: oneByOne,
  }),
  metrics: section({
    enabled: oneByOne,
    "management-center": oneByOne,
    jmx: oneByOne,
    "collection-frequency-seconds": oneByOne,
  }),
  auditlog: section({ enabled: oneByOne, "factory-class-name": oneByOne, properties: oneByOne }),
  "instance-tracking": section({ enabled: oneByOne, "file-name": oneByOne, "format-pattern": oneByOne }),
  "integrity-checker": section({ enabled: oneByOne }),
  "dynamic-configuration": section({
    "persistence-enabled": oneByOne,
    "backup-dir": oneByOne,
    "backup-count": oneByOne,
  }),
  "user-code-deployment": section({
    enabled: oneByOne,
    "class-cache-mode": oneByOne,
    "provider-mode": oneByOne,
    "blacklist-prefixes": oneByOne,
    "whitelist-prefixes": oneByOne,
    "provider-filter": oneByOne,
  }),
  "user-code-namespaces": named(),
  listeners: oneByOne,
  "wan-replication": named(),
  "data-connection": named(),
  "external-data-store": named(),
  sql: section({
    "executor-pool-size": oneByOne,
    "statement-timeout-millis": oneByOne,
    "catalog-persistence-enabled": oneByOne,
    "java-reflection-filter": oneByOne,
  }),
};

/** Sections that configure data structures by name. */
const structures: Keys = {
  map: named({ "partition-strategy": otherPartition, "partition-attributes": otherPartition }),
  cache: named(),
  multimap: named(),
  replicatedmap: named(),
  queue: named(),
  list: named(),
  set: named(),
  topic: named(),
  "reliable-topic": named(),
  ringbuffer: named(),
  "vector-collection": named(),
  "executor-service": named(),
  "durable-executor-service": named(),
  "scheduled-executor-service": named(),
  "cardinality-estimator": named(),
  "flake-id-generator": named({
    "epoch-start": sameId,
    "bits-sequence": sameId,
    "bits-node-id": sameId,
    "node-id-offset": sameId,
  }),
  "pn-counter": named(),
  "crdt-replication": section({
    "max-concurrent-replication-targets": oneByOne,
    "replication-period-millis": oneByOne,
  }),
};

/** The keys of `hazelcast.yaml` in versions 4.5 and 5.x, below the root key `hazelcast`. */
export const hazelcastKeys: Keys = { ...members, ...operations, ...structures };
