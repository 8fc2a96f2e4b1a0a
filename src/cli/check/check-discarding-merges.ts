/**
 * Finds what a data structure with `DiscardMergePolicy` lacks of the settings in docs/reference/consistency.md. A merge keeps
 * only one side's copy of it, and that side can be a single member.
 */

import { maxBackupCount } from "../../api/common/validation-limits.ts";
import type { JetCluster, JetClusterSpec } from "../../api/jetcluster/jet-cluster.ts";
import {
  backupCountPath,
  discardingStructures,
  isPartitioned,
} from "../../api/jetcluster/maps/discarding-structures.ts";
import { at, type Path } from "../../hazelcast/config-tree.ts";
import { majorityOf } from "../../hazelcast/majority-arithmetic.ts";
import { formatCount } from "../../lib/format-numbers.ts";

const failingWritesProperty = "hazelcast.operation.fail.on.indeterminate.state";

type Cluster = Pick<JetCluster, "spec" | "status">;

/** The largest size that the cluster can have without an edit, and the field that determines it. */
interface Size {
  readonly field: string;
  readonly members: number;
}

export function discardingMergeProblems(cluster: Cluster): string[] {
  const { spec } = cluster;
  const structures = discardingStructures(spec.config?.hazelcast);
  if (structures.length === 0) return [];
  const size = largestSize(cluster);
  const partitioned = structures.filter(isPartitioned);
  const problems = [
    ...partitioned.flatMap((path) => [tooFewBackups(spec, path, size), tooFewZones(cluster, size)]),
    ...structures.flatMap((path) => protectionProblems(spec, path, size)),
    partitioned.length > 0 && acknowledgesWithoutBackups(spec),
  ].filter((problem) => problem !== false);
  if (problems.length === 0) return [];
  return [
    "DiscardMergePolicy can lose acknowledged writes in a network split, unless you remove it or correct the following.",
    ...new Set(problems),
  ];
}

function largestSize({ spec: { replicas, autoscaling }, status }: Cluster): Size {
  return [
    { field: "spec.replicas", members: replicas },
    { field: "spec.autoscaling.maxReplicas", members: autoscaling?.mode === "Automatic" ? autoscaling.maxReplicas : 0 },
    { field: "status.replicas", members: status?.replicas ?? 0 },
  ].reduce((largest, each) => (each.members > largest.members ? each : largest));
}

function tooFewBackups(spec: JetClusterSpec, path: Path, { field, members }: Size): string | false {
  if (members > maxBackupCount + 1)
    return `${field} is ${members}. Use at most ${maxBackupCount + 1} members, because each needs a copy.`;
  const backups = setting(spec, backupCountPath(path), 1);
  if (Number(backups.value) >= members - 1) return false;
  const async = setting(spec, [...path, "async-backup-count"], 0);
  const note = Number(async.value) > 0 ? " Asynchronous backups do not count." : "";
  return `${backups.text}. Set it to at least ${members - 1}, because ${field} is ${members} and each member needs a copy.${note}`;
}

function tooFewZones({ spec, status }: Cluster, { field, members }: Size): string | false {
  const zones = new Set(status?.members?.flatMap(({ zone }) => zone ?? [])).size;
  if (!spec.zoneAware || zones === 0 || zones >= members) return false;
  return (
    `spec.zoneAware is true, which allows one copy in each zone, but ${field} is ${members} and the members are in ` +
    `${formatCount(zones, "zone")}. Give each member its own zone, or set spec.zoneAware to false.`
  );
}

function protectionProblems(spec: JetClusterSpec, path: Path, { field, members }: Size): (string | false)[] {
  const reference = setting(spec, [...path, "split-brain-protection-ref"]);
  const protection = ["split-brain-protection", String(reference.value)];
  if (setting(spec, protection).value === undefined)
    return [`${reference.text}. Set it to a name in spec.config.hazelcast.split-brain-protection.`];
  const enabled = setting(spec, [...protection, "enabled"], "false");
  const operations = setting(spec, [...protection, "protect-on"], "READ_WRITE");
  const minimum = setting(spec, [...protection, "minimum-cluster-size"], 2);
  // The user's own function replaces the minimum and the tolerance.
  const hasFunction = setting(spec, [...protection, "function-class-name"]).value !== undefined;
  return [
    String(enabled.value) !== "true" && `${enabled.text}. Set it to true.`,
    !/WRITE$/i.test(String(operations.value)) && `${operations.text}. Set it to READ_WRITE or WRITE.`,
    !(hasFunction || Number(minimum.value) >= majorityOf(members)) &&
      `${minimum.text}. Set it to at least ${majorityOf(members)}, because ${field} is ${members} and only a majority may write.`,
    !hasFunction && reactsTooLate(spec, protection),
  ];
}

/**
 * The engine updates a protection only after it has removed a member, and acknowledges writes without backups in between.
 * The protection must therefore react first, and it is evaluated once in each heartbeat interval.
 */
function reactsTooLate(spec: JetClusterSpec, protection: Path): string | false {
  const probabilistic = [...protection, "probabilistic-split-brain-protection"];
  const path =
    setting(spec, probabilistic).value === undefined
      ? [...protection, "recently-active-split-brain-protection", "heartbeat-tolerance-millis"]
      : [...probabilistic, "acceptable-heartbeat-pause-millis"];
  const tolerance = setting(spec, path);
  const timeout = Number(property(spec, "hazelcast.max.no.heartbeat.seconds")) || 60;
  const interval = Number(property(spec, "hazelcast.heartbeat.interval.seconds")) || 5;
  const most = 1_000 * Math.max(interval, timeout - 2 * interval);
  if (Number(tolerance.value) <= most) return false;
  return `${tolerance.text}. Set it to at most ${most}, so that a minority stops writing before the heartbeat timeout.`;
}

/** The engine prefers its configuration to a system property. */
function property({ config, jvm }: JetClusterSpec, name: string): string | number | undefined {
  return config?.properties?.[name] ?? jvm.options.findLast((each) => each.startsWith(`-D${name}=`))?.split("=")[1];
}

function acknowledgesWithoutBackups(spec: JetClusterSpec): string | false {
  const configured = property(spec, failingWritesProperty);
  return (
    String(configured).toLowerCase() !== "true" &&
    `spec.config.properties["${failingWritesProperty}"] is ${configured ?? "not set"}. Set it to "true", ` +
      "and set hazelcast.client.operation.fail.on.indeterminate.state in every client."
  );
}

/** Returns the value that the engine uses, and a clause that states it. */
function setting({ config }: JetClusterSpec, path: Path, standard?: string | number): { value: unknown; text: string } {
  const given = at(config?.hazelcast, path);
  const shown = given ?? (standard === undefined ? "not set" : `${standard} by default`);
  return { value: given ?? standard, text: `spec.config.hazelcast.${path.join(".")} is ${shown}` };
}
