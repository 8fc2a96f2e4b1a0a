/** Which members have the agent's patch against lost snapshot entries (docs/design/results.md#snapshot-patch). */

import type { Observation } from "../observation.ts";
import { agentOf } from "../pods/member-agents.ts";

type Facts = Pick<Observation, "pods" | "memory">;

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
