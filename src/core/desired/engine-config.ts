import { keepsStateOnMemberVolumes } from "../../api/lossless-restart.ts";
import { port } from "../../api/names.ts";
import { withSecretReplacer } from "./config-secrets.ts";
import { clusterNameOf, type DesiredContext } from "./context.ts";
import { canonicalJson, isPlainObject } from "./hash.ts";
import { ipFamilyInterfaces, ipFamilyProperties } from "./ip-family.ts";
import { joinConfig } from "./join.ts";
import { at, isBelow, leaves, merged, type Tree, without } from "./merge.ts";
import { isEngineMap, isOwnedProperty, ownedHazelcast, ownedHazelcastJet, type Path } from "./owned-config.ts";
import { placementWanted } from "./placement.ts";
import { gracefulShutdownOf, seconds } from "./timeouts.ts";
import { recoveryDirectory } from "./volumes.ts";
import { readYaml, writeYaml } from "./yaml.ts";

/** Rendered text by file name. */
export type EngineFiles = Readonly<Record<string, string>>;

/** The rendered configuration does not say what the operator means: a defect of the builder, never the user's fault. */
class EngineConfigError extends Error {
  constructor(file: string, path: Path, found: unknown, needed: string) {
    super(`defect of the operator: ${path.join(".")} in ${file} is ${canonicalJson(found)}, expected ${needed}`);
    this.name = "EngineConfigError";
  }
}

/** By spec, which nobody changes: a dozen places ask for the files of one, and to write and read them takes a millisecond. */
const filesBySpec = new WeakMap<object, { readonly of: string; readonly files: EngineFiles }>();

/**
 * The engine's configuration files: 5.x `hazelcast.yaml`; stand-alone Jet 4.x also `hazelcast-jet.yaml`. What the user
 * configures lies under the operator's keys.
 * @throws EngineConfigError when the text, read again, lacks an owned value or has a forbidden one.
 */
export function engineFiles(context: DesiredContext): EngineFiles {
  const { cluster, engine } = context;
  const of = [cluster.metadata.name, engine.line, engine.version].join(" ");
  const known = filesBySpec.get(cluster.spec);
  if (known?.of === of) return known.files;
  const files = render(context);
  filesBySpec.set(cluster.spec, { of, files });
  return files;
}

function render(context: DesiredContext): EngineFiles {
  const { hazelcast = {}, hazelcastJet = {}, properties = {} } = context.cluster.spec.config ?? {};
  const free = Object.entries(properties).filter(([name]) => !isOwnedProperty(name));
  const ofJet = (name: string) => context.engine.line === "jet" && name.startsWith("jet.");
  const files = {
    "hazelcast.yaml": fileOf("hazelcast", {
      user: withSecretReplacer(withoutEngineMaps(without(hazelcast, ownedHazelcast)), context.cluster.spec),
      properties: [...suggested(context), ...free.filter(([name]) => !ofJet(name))],
      ours: ourHazelcast(context),
      owned: ownedHazelcast,
    }),
  };
  if (context.engine.line === "platform") return files;
  const jet = {
    user: without(hazelcastJet, ownedHazelcastJet),
    // 4.x reads properties of Jet from its own file.
    properties: free.filter(([name]) => ofJet(name)),
    ours: ourJet(context),
    owned: ownedHazelcastJet,
  };
  return { ...files, "hazelcast-jet.yaml": fileOf("hazelcast-jet", jet) };
}

/** What one file is made of, the lowest layer first. */
interface Layers {
  readonly user: Tree;
  readonly properties: readonly (readonly [string, string | number])[];
  readonly ours: Tree;
  readonly owned: readonly Path[];
}

function fileOf(root: string, layers: Layers): string {
  const properties = layers.properties.length > 0 ? { properties: Object.fromEntries(layers.properties) } : {};
  const tree = merged(merged(layers.user, properties), layers.ours);
  const text = writeYaml({ [root]: tree });
  verify(`${root}.yaml`, readYaml(text)?.[root], layers);
  return text;
}

/** Reads the text back as the engine will. */
function verify(file: string, found: unknown, { ours, owned }: Layers): void {
  for (const { path, value } of leaves(ours)) {
    const there = at(found, path);
    if (there !== value && canonicalJson(there) !== canonicalJson(value)) {
      throw new EngineConfigError(file, path, there, canonicalJson(value));
    }
  }
  for (const { path, value } of leaves(found)) {
    if (at(ours, path) !== undefined) continue;
    const isOwned = path[0] === "properties" ? isOwnedProperty(path[1] ?? "") : isBelow(path, owned);
    if (isOwned) throw new EngineConfigError(file, path, value, "only the operator's own keys");
  }
}

function withoutEngineMaps(tree: Tree): Tree {
  const { map, ...rest } = tree;
  if (!isPlainObject(map)) return tree;
  return { ...rest, map: Object.fromEntries(Object.entries(map).filter(([name]) => !isEngineMap(name))) };
}

function ourHazelcast(context: DesiredContext): Tree {
  const { spec } = context.cluster;
  const platform = context.engine.line === "platform";
  return {
    "cluster-name": clusterNameOf(context),
    network: {
      port: { port: port.member, "auto-increment": false },
      "rest-api": { enabled: true, "endpoint-groups": endpointGroups(context) },
      join: joinConfig(context),
      ...ipFamilyInterfaces(context),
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
    // The new name of 5.x; 4.x knows only the old one. With both present the new one would win.
    [platform ? "persistence" : "hot-restart-persistence"]: persistence(context),
    properties: properties(context),
  };
}

function ourJet(context: DesiredContext): Tree {
  return {
    instance: {
      "backup-count": context.cluster.spec.backupCount,
      "lossless-restart-enabled": keepsStateOnMemberVolumes(context),
    },
    properties: { "jet.shutdownhook.enabled": "true" },
  };
}

/** What the operator asks and does, and nothing that reads data, starts with loss (HOT_RESTART) or changes WAN and CP. */
function endpointGroups({ engine }: DesiredContext) {
  const on = ["HEALTH_CHECK", "CLUSTER_READ", "CLUSTER_WRITE"];
  const off = [engine.line === "platform" ? "PERSISTENCE" : "HOT_RESTART", "WAN", "DATA", "CP"];
  return Object.fromEntries([...on, ...off].map((name) => [name, { enabled: on.includes(name) }]));
}

/**
 * Better than the engine's defaults, and the user's to change.
 * - A member that started apart from the others (seen on a busy node, docs/decisions/0003-join.md) looks for them only after the
 *   first delay, which counts from its start: 300 s by default. Not with HotRestart, where a merge also wipes what the smaller side
 *   has on disk.
 * - A member does not start from data that were written by another number of these threads, which by default is that of its
 *   processors: another limit, or another node, would keep the cluster from coming back (the engine's manual, "Moving/Copying Hot
 *   Restart Data"). The schema keeps it as it was at the beginning.
 */
function suggested(context: DesiredContext): (readonly [string, string])[] {
  if (keepsStateOnMemberVolumes(context)) return [["hazelcast.operation.thread.count", "8"]];
  return [["hazelcast.merge.first.run.delay.seconds", "30"]];
}

function persistence(context: DesiredContext): Tree {
  if (!keepsStateOnMemberVolumes(context)) return { enabled: false };
  return {
    enabled: true,
    "base-dir": recoveryDirectory,
    "validation-timeout-seconds": seconds.validation,
    "data-load-timeout-seconds": seconds.dataLoad,
    // A job's snapshot needs every partition: starting without a member's data would lose it without a word.
    "cluster-data-recovery-policy": "FULL_RECOVERY_ONLY",
    // A member that comes back into a running cluster has data of the past; refusing to start would need a person each
    // time. At a start of the whole cluster the policy above decides, and removes nothing.
    "auto-remove-stale-data": true,
  };
}

function properties(context: DesiredContext): Tree {
  const platform = context.engine.line === "platform";
  return {
    ...(placementWanted(context.cluster.spec).length > 0 && { "hazelcast.discovery.enabled": "true" }),
    "hazelcast.shutdownhook.enabled": "true",
    // The default, TERMINATE, leaves without handing partitions over: SIGTERM would cost a backup each time.
    "hazelcast.shutdownhook.policy": "GRACEFUL",
    "hazelcast.graceful.shutdown.max.wait": String(gracefulShutdownOf(context.cluster.spec)),
    "hazelcast.phone.home.enabled": "false",
    ...ipFamilyProperties(context),
    // The operator sets cluster states itself; two masters of them would undo each other.
    ...(platform && { "hazelcast.persistence.auto.cluster.state": "false" }),
    // The same member comes back with the same identity: 30 s of refusal, the default, is too long for a pod.
    ...(keepsStateOnMemberVolumes(context) && { "hazelcast.stale.join.prevention.duration.seconds": "5" }),
  };
}
