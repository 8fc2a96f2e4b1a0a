import type { JetClusterSpec } from "../../../api/jetcluster/jet-cluster.ts";

/** Engine and pod timeouts in seconds. They are defined together because they depend on each other. */
export const memberTimeouts = {
  /**
   * `hazelcast.graceful.shutdown.max.wait`: how long a leaving member may take to migrate its partitions. This is the
   * engine's default.
   */
  gracefulShutdown: 600,
  /**
   * `terminationGracePeriodSeconds` of the pod. It must exceed `gracefulShutdown`, or a slow migration ends in SIGKILL
   * and loses a partition replica. Version 5.x first spends up to 10 s on the jobs' final snapshots.
   */
  terminationGrace: 660,
  /**
   * HotRestart: how long members wait for the missing members at a start. Pods may first need new nodes and volumes.
   */
  validation: 1_200,
  /** HotRestart: how long members may take to load their data from disk. This is the engine's default. */
  dataLoad: 900,
  /**
   * How long a member without persistence may take to join. It searches for other members for 300 s
   * (`hazelcast.max.join.seconds`) and then exits. On a node that is short of CPU, the JVM needs several minutes before
   * the search begins.
   */
  startup: 900,
  /**
   * `terminationGracePeriodSeconds` of the probes that kill a member. The cluster has already removed a member that was
   * unresponsive for long enough to fail the probes, so it has no partitions to migrate. Without this setting, the
   * member would get the pod's grace period of eleven minutes.
   */
  killGrace: 60,
} as const;

export function terminationGraceSeconds({ podTemplate }: JetClusterSpec): number {
  return podTemplate?.spec?.terminationGracePeriodSeconds ?? memberTimeouts.terminationGrace;
}

/**
 * Returns the graceful shutdown timeout, which is shorter than the pod's grace period by the same margin as in the
 * defaults.
 */
export function gracefulShutdownSeconds(spec: JetClusterSpec): number {
  return terminationGraceSeconds(spec) - (memberTimeouts.terminationGrace - memberTimeouts.gracefulShutdown);
}
