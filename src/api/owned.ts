import type { Keys, Owned } from "./engine-keys/decision.ts";
import { hazelcastKeys } from "./engine-keys/hazelcast.ts";
import { hazelcastJetKeys } from "./engine-keys/hazelcast-jet.ts";
import { ownedKeysOf } from "./engine-keys/look-up.ts";

/**
 * Settings that the operator manages within otherwise open fields: Hazelcast configuration keys and properties,
 * environment variables and JVM options. The schema rejects them with a message that names the alternative. Only the
 * operator's builders set them, because a second source could conflict over ports, discovery, safety or data paths.
 */

export interface OwnedKey {
  readonly path: readonly string[];
  readonly type: Owned["type"];
  readonly instead: string;
}

const ownedOf = (keys: Keys): readonly OwnedKey[] =>
  ownedKeysOf(keys).map(({ path, decision: { type, instead } }) => ({ path, type, instead }));

/** Keys of `hazelcast.yaml`, below the root key `hazelcast`. */
export const ownedHazelcastKeys = ownedOf(hazelcastKeys);

/** Keys of `hazelcast-jet.yaml` (standalone Jet 4.x), below the root key `hazelcast-jet`. */
export const ownedHazelcastJetKeys = ownedOf(hazelcastJetKeys);

/** Name prefixes of Hazelcast's internal maps. A more specific user pattern would override `spec.backupCount`. */
export const engineMapPrefixes = ["__jet", "__sql"] as const;

/**
 * Internal maps with fixed names. A pattern such as `*.records` would match one more closely than Hazelcast's
 * `__jet.*`.
 */
export const engineMapNames = [
  "__jet.records",
  "__jet.executionRecords",
  "__jet.results",
  "__jet.results.metrics",
  "__jet.exportedSnapshotsCache",
] as const;
/** The pattern length, including the `*`, from which Hazelcast's own `__jet.*` no longer takes precedence. */
export const closerPattern = "__jet.*".length;

const reachable = "the operator, the probes and the other members must find it where they expect it";
const graceful = "a member must leave gracefully when its pod is told to stop";

/** Hazelcast properties, whether set in `config.properties` or with a `-D` JVM option. */
export const ownedProperties: Readonly<Record<string, string>> = {
  "hazelcast.shutdownhook.policy": graceful,
  "hazelcast.shutdownhook.enabled": graceful,
  "jet.shutdownhook.enabled": graceful,
  "hazelcast.graceful.shutdown.max.wait": "use spec.podTemplate.spec.terminationGracePeriodSeconds",
  "hazelcast.enterprise.license.key": "use spec.licenseKeySecretRef",
  "hazelcast.persistence.auto.cluster.state": "the operator moves the cluster's state",
  "hazelcast.persistence.auto.cluster.state.strategy": "the operator moves the cluster's state",
  "hazelcast.stale.join.prevention.duration.seconds": "a member that comes back must be let in",
  "hazelcast.phone.home.enabled": "members never call home",
  "hazelcast.initial.min.cluster.size":
    "it blocks a cluster that is smaller; the operator waits for the full view itself",
  "hazelcast.discovery.enabled": "members find each other through the headless Service",
  "hazelcast.rest.enabled": "the operator decides which endpoint groups are open",
  "hazelcast.http.healthcheck.enabled": "the probes need it",
  "hazelcast.socket.bind.any": reachable,
  "hazelcast.socket.server.bind.any": reachable,
  "hazelcast.local.localAddress": "a member's address is that of its pod",
  "hazelcast.local.publicAddress": "a member's address is that of its pod",
};

/** Environment variables of the `engine` container. */
export const ownedEnvironment: Readonly<Record<string, string>> = {
  JAVA_OPTS: "use spec.jvm.options",
  JAVA_OPTS_DEFAULT: "use spec.jvm.options",
  JAVA_TOOL_OPTIONS: "use spec.jvm.options",
  JDK_JAVA_OPTIONS: "use spec.jvm.options",
  _JAVA_OPTIONS: "use spec.jvm.options",
  HAZELCAST_CONFIG: "use spec.config.hazelcast",
  MIN_HEAP_SIZE: "use spec.jvm.heapPercent and spec.resources.limits.memory",
  MAX_HEAP_SIZE: "use spec.jvm.heapPercent and spec.resources.limits.memory",
  PROMETHEUS_PORT: "use spec.monitoring.engineMetricsPort",
  JET_LICENSE_KEY: "use spec.licenseKeySecretRef",
  HAZELCAST_LICENSE_KEY: "use spec.licenseKeySecretRef",
};

/** Hazelcast reads any `HZ_A_B` variable as the configuration key a.b, which would bypass the validation of keys. */
export const ownedEnvironmentPrefix = "HZ_";

/** Prefixes of managed JVM options, in addition to `-D<owned property>=`. */
export const ownedJvmOptions: Readonly<Record<string, string>> = {
  "-Dhazelcast.config=": "use spec.config.hazelcast",
  "-Dhazelcast.jet.config=": "use spec.config.hazelcastJet",
  "-Dhz.": "use spec.config.hazelcast",
  "-Xmx": "use spec.jvm.heapPercent and spec.resources.limits.memory",
  "-XX:MaxHeapSize=": "use spec.jvm.heapPercent and spec.resources.limits.memory",
  "-XX:MaxRAM": "use spec.jvm.heapPercent and spec.resources.limits.memory",
  "-XX:Flags=": "list the options themselves",
  "-XX:VMOptionsFile=": "list the options themselves",
};
