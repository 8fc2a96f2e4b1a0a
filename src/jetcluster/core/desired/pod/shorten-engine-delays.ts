import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

/**
 * Returns JVM options that shorten the fixed delays during which jobs stand still. They are system properties, so that
 * both `config.properties` and a later option in `jvm.options` override them.
 */
export function shorterDelayOptions(context: DesiredContext): string[] {
  if (keepsStateOnMemberVolumes(context)) return [];
  return [
    // Each join suspends migrations for this long, and no job starts until they have finished. The default is 5.
    "-Dhazelcast.wait.seconds.before.join=1",
    // A new master restarts the jobs at its next scan, by default after up to 5 s.
    `-D${context.engine.line === "platform" ? "hazelcast." : ""}jet.job.scan.period=1000`,
    // Java caches addresses for 30 s and failed lookups for 10 s, which is longer than the replacement of a pod takes.
    "-Dsun.net.inetaddr.ttl=2",
    "-Dsun.net.inetaddr.negative.ttl=1",
  ];
}
