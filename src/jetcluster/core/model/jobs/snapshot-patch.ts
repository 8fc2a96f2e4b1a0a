/** Which members have the agent's patch against lost snapshot entries (docs/decisions/0082-patch-snapshot-writer.md). */

import type { AgentReport } from "../../../../hazelcast/heap-sample.ts";
import type { Observation } from "../observation.ts";
import type { PodFacts } from "../pods/pod-facts.ts";

type Facts = Pick<Observation, "pods" | "memory">;

export function agentOf({ memory }: Facts, pod: PodFacts): AgentReport | undefined {
  return memory?.agents?.find(({ podUid }) => podUid === pod.uid);
}

/** With the patch on every member, snapshots of any size are complete. */
export function areSnapshotsPatched(facts: Facts): boolean {
  return facts.pods.length > 0 && facts.pods.every((pod) => agentOf(facts, pod)?.snapshotsPatched);
}

/** Whether the members may all have the patch, and the next measurements will show it. */
export function isPatchReportPending(facts: Facts): boolean {
  const { memory, pods } = facts;
  const isMeasured = memory?.agents !== undefined || memory?.pending !== undefined;
  return isMeasured && pods.every((pod) => agentOf(facts, pod)?.snapshotsPatched !== false);
}
