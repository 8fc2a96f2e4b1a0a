/** The member settings that implement `spec.network.failureDetection` (docs/design/failures.md#pings). */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { at, type Tree } from "../../../../hazelcast/config-tree.ts";

export const hasOwnDetector = ({ config }: JetClusterSpec) =>
  at(config?.hazelcast, ["network", "failure-detector"]) !== undefined;

/** A user's own detector replaces all of these settings, because a mixture would behave like neither. */
export const usesPings = (spec: JetClusterSpec) => spec.network.failureDetection === "Ping" && !hasOwnDetector(spec);

/** The parallel mode pings all the time, so a blocked port would remove healthy members. */
export function pingDetectorConfig(spec: JetClusterSpec): Tree {
  const icmp = { enabled: true, "parallel-mode": false, "fail-fast-on-startup": false };
  return usesPings(spec) ? { "failure-detector": { icmp } } : {};
}

/** These are system properties, so that both `config.properties` and a later option in `jvm.options` override them. */
export function pingDetectorOptions(spec: JetClusterSpec): string[] {
  if (!usesPings(spec)) return [];
  return [
    // The engine pings a member after ten missed heartbeats, which are 5 s apart by default.
    "-Dhazelcast.heartbeat.interval.seconds=1",
    // A short outage can split the cluster, and by default the sides look for each other only every 120 s.
    "-Dhazelcast.merge.next.run.delay.seconds=30",
  ];
}
