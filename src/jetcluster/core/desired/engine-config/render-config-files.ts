import { port } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import {
  at,
  isAtOrBelow,
  leaves,
  mergeTrees,
  omitPaths,
  type Path,
  type Tree,
} from "../../../../hazelcast/config-tree.ts";
import { canonicalJson, isPlainObject } from "../../../../lib/hash.ts";
import { type DesiredContext, desiredClusterName } from "../desired-state-inputs.ts";
import { gracefulShutdownSeconds, memberTimeouts } from "../member-timeouts.ts";
import { recoveryDirectory } from "../pod/volumes.ts";
import { requiredPlacements } from "../pod/wait-for-zone-and-address.ts";
import { withSecretReplacer } from "./inject-config-secrets.ts";
import { ipFamilyInterfaces, ipFamilyProperties } from "./ip-family-settings.ts";
import { joinConfig } from "./member-discovery-config.ts";
import {
  isEngineMap,
  isOwnedProperty,
  ownedHazelcastJetPaths,
  ownedHazelcastPaths,
} from "./operator-managed-settings.ts";
import { pingDetectorConfig } from "./ping-detector.ts";
import { readYaml, writeYaml } from "./read-write-yaml.ts";

/** Rendered text by file name. */
export type EngineFiles = Readonly<Record<string, string>>;

/**
 * The rendered configuration differs from what the operator intended. This is always a bug in the operator, never a
 * user error.
 */
class EngineConfigError extends Error {
  constructor(file: string, path: Path, found: unknown, needed: string) {
    super(`defect of the operator: ${path.join(".")} in ${file} is ${canonicalJson(found)}, expected ${needed}`);
    this.name = "EngineConfigError";
  }
}

/**
 * Caches the rendered files by spec object, which is never mutated. About a dozen callers need the files of the same
 * spec, and rendering and verifying them takes a millisecond. An idle cluster's files are rarely needed again.
 */
const filesBySpec = new Map<object, { readonly of: string; readonly files: EngineFiles }>();
const maxCachedSpecs = 128;

/**
 * Renders the engine's configuration files: `hazelcast.yaml` and, for standalone Jet 4.x, also `hazelcast-jet.yaml`.
 * The operator's keys override the user's configuration.
 * @throws EngineConfigError if the rendered text, when parsed again, lacks a managed value or contains a forbidden one.
 */
export function engineFiles(context: DesiredContext): EngineFiles {
  const { cluster, engine } = context;
  const of = [cluster.metadata.name, engine.line, engine.version].join(" ");
  const cached = filesBySpec.get(cluster.spec);
  if (cached?.of === of) return cached.files;
  const files = render(context);
  const [oldest] = filesBySpec.set(cluster.spec, { of, files }).keys();
  if (oldest && filesBySpec.size > maxCachedSpecs) filesBySpec.delete(oldest);
  return files;
}

function render(context: DesiredContext): EngineFiles {
  const { hazelcast = {}, hazelcastJet = {}, properties = {} } = context.cluster.spec.config ?? {};
  const userProperties = Object.entries(properties).filter(([name]) => !isOwnedProperty(name));
  const isJetProperty = (name: string) => context.engine.line === "jet" && name.startsWith("jet.");
  const user = withoutEngineMaps(omitPaths(hazelcast, ownedHazelcastPaths));
  const files = {
    "hazelcast.yaml": renderFile("hazelcast", {
      user: withSecretReplacer(withCompleteReplicatedMaps(user), context.cluster.spec),
      properties: [...defaultProperties(context), ...userProperties.filter(([name]) => !isJetProperty(name))],
      ours: operatorHazelcastConfig(context),
      owned: ownedHazelcastPaths,
    }),
  };
  if (context.engine.line === "platform") return files;
  const jet = {
    user: omitPaths(hazelcastJet, ownedHazelcastJetPaths),
    // Version 4.x reads Jet properties from `hazelcast-jet.yaml`.
    properties: userProperties.filter(([name]) => isJetProperty(name)),
    ours: operatorJetConfig(context),
    owned: ownedHazelcastJetPaths,
  };
  return { ...files, "hazelcast-jet.yaml": renderFile("hazelcast-jet", jet) };
}

/** The layers that are merged into one file, in order of increasing precedence. */
interface Layers {
  readonly user: Tree;
  readonly properties: readonly (readonly [string, string | number])[];
  readonly ours: Tree;
  readonly owned: readonly Path[];
}

function renderFile(root: string, layers: Layers): string {
  const properties = layers.properties.length > 0 ? { properties: Object.fromEntries(layers.properties) } : {};
  const tree = mergeTrees(mergeTrees(layers.user, properties), layers.ours);
  const text = writeYaml({ [root]: tree });
  verify(`${root}.yaml`, readYaml(text)?.[root], layers);
  return text;
}

/**
 * Checks the parsed file, as the engine will see it. It must contain all of the operator's values and no other managed
 * key.
 */
function verify(file: string, found: unknown, { ours, owned }: Layers): void {
  for (const { path, value } of leaves(ours)) {
    const actual = at(found, path);
    if (actual !== value && canonicalJson(actual) !== canonicalJson(value)) {
      throw new EngineConfigError(file, path, actual, canonicalJson(value));
    }
  }
  for (const { path, value } of leaves(found)) {
    if (at(ours, path) !== undefined) continue;
    const isOwned = path[0] === "properties" ? isOwnedProperty(path[1] ?? "") : isAtOrBelow(path, owned);
    if (isOwned) throw new EngineConfigError(file, path, value, "only the operator's own keys");
  }
}

function withoutEngineMaps(tree: Tree): Tree {
  const { map, ...rest } = tree;
  if (!isPlainObject(map)) return tree;
  return { ...rest, map: Object.fromEntries(Object.entries(map).filter(([name]) => !isEngineMap(name))) };
}

/**
 * Makes a new member wait for the entries of a ReplicatedMap before its jobs can read it, unless the user has chosen
 * otherwise. A named configuration inherits nothing from `default`, so each one needs the key.
 */
function withCompleteReplicatedMaps(tree: Tree): Tree {
  const names = ["default", ...Object.keys(at(tree, ["replicatedmap"]) ?? {})];
  const replicatedmap = Object.fromEntries(names.map((name) => [name, { "async-fillup": false }]));
  return mergeTrees({ replicatedmap }, tree);
}

function operatorHazelcastConfig(context: DesiredContext): Tree {
  const { spec } = context.cluster;
  const platform = context.engine.line === "platform";
  return {
    "cluster-name": desiredClusterName(context),
    network: {
      port: { port: port.member, "auto-increment": false },
      "rest-api": { enabled: true, "endpoint-groups": endpointGroups(context) },
      join: joinConfig(context),
      ...ipFamilyInterfaces(context),
      ...pingDetectorConfig(spec),
    },
    ...(platform && {
      jet: {
        enabled: true,
        "backup-count": spec.backupCount,
        "resource-upload-enabled": spec.resourceUpload,
        "lossless-restart-enabled": keepsStateOnMemberVolumes(context),
      },
    }),
    ...(spec.zoneAware && { "partition-group": { enabled: true, "group-type": "ZONE_AWARE" } }),
    // Version 5.x renamed this section, and 4.x knows only the old name. If both were present, the new name would take
    // precedence.
    [platform ? "persistence" : "hot-restart-persistence"]: persistence(context),
    properties: properties(context),
  };
}

function operatorJetConfig(context: DesiredContext): Tree {
  return {
    instance: {
      "backup-count": context.cluster.spec.backupCount,
      "lossless-restart-enabled": keepsStateOnMemberVolumes(context),
    },
    properties: { "jet.shutdownhook.enabled": "true" },
  };
}

/**
 * Enables only the REST endpoint groups that the operator uses. The groups that read data, force a start with data loss
 * (HOT_RESTART), or change WAN and CP settings are disabled.
 */
function endpointGroups({ engine }: DesiredContext) {
  const on = ["HEALTH_CHECK", "CLUSTER_READ", "CLUSTER_WRITE"];
  const off = [engine.line === "platform" ? "PERSISTENCE" : "HOT_RESTART", "WAN", "DATA", "CP"];
  return Object.fromEntries([...on, ...off].map((name) => [name, { enabled: on.includes(name) }]));
}

/**
 * Returns properties that improve on the engine's defaults. The user can override them.
 * - Merge delay: a member that has formed its own cluster (observed on a busy node, docs/design/members.md#discovery)
 * searches for the others only after this delay, which counts from its start and defaults to 300 s. It is not shortened
 * in HotRestart mode, where a merge also wipes the persisted data of the smaller side.
 * - Operation thread count (HotRestart): a member cannot start from data that was written with a different count. The
 * default is the number of processors, so a different CPU limit or node would prevent a restart (see "Moving/Copying
 * Hot Restart Data" in the engine's manual). The schema makes the property immutable.
 */
function defaultProperties(context: DesiredContext): (readonly [string, string])[] {
  if (keepsStateOnMemberVolumes(context)) return [["hazelcast.operation.thread.count", "8"]];
  return [["hazelcast.merge.first.run.delay.seconds", "30"]];
}

function persistence(context: DesiredContext): Tree {
  if (!keepsStateOnMemberVolumes(context)) return { enabled: false };
  return {
    enabled: true,
    "base-dir": recoveryDirectory,
    "validation-timeout-seconds": memberTimeouts.validation,
    "data-load-timeout-seconds": memberTimeouts.dataLoad,
    // A job's snapshot needs every partition, so a start without one member's data would silently lose it.
    "cluster-data-recovery-policy": "FULL_RECOVERY_ONLY",
    // A member that rejoins a running cluster has stale data. If it refused to start, the user would have to intervene
    // each time. When the whole cluster starts, the recovery policy above applies and nothing is removed.
    "auto-remove-stale-data": true,
  };
}

function properties(context: DesiredContext): Tree {
  const platform = context.engine.line === "platform";
  return {
    ...(requiredPlacements(context.cluster.spec).length > 0 && { "hazelcast.discovery.enabled": "true" }),
    "hazelcast.shutdownhook.enabled": "true",
    // The default, TERMINATE, exits without migrating partitions, so every SIGTERM would lose a partition replica.
    "hazelcast.shutdownhook.policy": "GRACEFUL",
    "hazelcast.graceful.shutdown.max.wait": String(gracefulShutdownSeconds(context.cluster.spec)),
    "hazelcast.phone.home.enabled": "false",
    ...ipFamilyProperties(context),
    // The operator manages the cluster state. If the engine did so too, they would undo each other's changes.
    ...(platform && { "hazelcast.persistence.auto.cluster.state": "false" }),
    // A restarted member has the same identity. By default its join is rejected for 30 s, which is too long for a pod.
    ...(keepsStateOnMemberVolumes(context) && { "hazelcast.stale.join.prevention.duration.seconds": "5" }),
  };
}
