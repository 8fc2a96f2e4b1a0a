import { groupBy } from "../../../../lib/group-by.ts";
import type { PodFacts } from "../../model/pods/pod-facts.ts";
import { type Assessment, unknownIfStopped } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

/**
 * False if members have been or are likely to be killed for lack of memory. Without a memory limit, each member's JVM
 * sizes its heap as a percentage of the whole node's memory. The operator may not be allowed to read a node's memory
 * size, and does not need it for this check.
 */
export function memorySafe(assessment: Assessment): ConditionResult {
  const type = "MemorySafe";
  const stopped = unknownIfStopped(assessment, type);
  if (stopped) return stopped;
  const { pods } = assessment.context;
  const { resources, jvm } = assessment.cluster.spec;
  const limit = resources?.limits?.["memory"];
  const share = `${jvm.heapPercent} % of it is the heap, which must hold the member's part of all data`;
  const killed = pods.filter(({ ended, terminating }) => ended?.reason === "OOMKilled" && !terminating);
  if (killed.length > 0) {
    const remedy = limit === undefined ? "Set spec.resources.limits.memory" : `Set more than ${limit} as memory limit`;
    return {
      type,
      status: "False",
      reason: "KilledForMemory",
      message: `Killed for lack of memory (OOMKilled) and restarted: ${podNames(killed)}. ${remedy}: ${share}.`,
    };
  }
  if (limit !== undefined) {
    return {
      type,
      status: "True",
      reason: "EnoughMemory",
      message: "Each member has a memory limit; none was killed.",
    };
  }
  const unlimited = pods.filter(({ limitedElsewhere }) => !limitedElsewhere);
  const crowded = membersByNode(unlimited).find((members) => members.length * jvm.heapPercent > 100);
  if (crowded) {
    return {
      type,
      status: "False",
      reason: "HeapsExceedNode",
      message: `${podNames(crowded)} run on one node without a memory limit: each may take ${jvm.heapPercent} % of the node's memory for its heap, ${crowded.length * jvm.heapPercent} % together, and may then be killed. Add nodes, or set spec.resources.limits.memory to what the node has for each member: ${share}.`,
    };
  }
  return { type, status: "True", reason: "EnoughMemory", message: "The members' heaps fit on their nodes." };
}

function membersByNode(pods: readonly PodFacts[]): PodFacts[][] {
  const placed = pods.filter(({ node, terminating }) => node !== undefined && !terminating);
  return [...groupBy(placed, ({ node }) => node).values()];
}

function podNames(pods: readonly PodFacts[]): string {
  return pods.map(({ name }) => name).join(", ");
}
