import type { Explanation } from "./reason-types.ts";

/** The values of `status.autoscaling.reason`. Those with advice need the user, and are reported as warnings. */
export const autoscalingReasons = {
  RightSize: { meaning: "No more members are needed, and the message says why there cannot be fewer." },
  Observing: { meaning: "The size is held, because the cluster is changing or samples are missing." },
  Overloaded: { meaning: "A job, the CPU or the data needs more members." },
  Underused: { meaning: "Fewer members would be enough. They are recommended once the delay has passed." },
  AtMaxReplicas: {
    meaning:
      "The load or the data needs more than `maxReplicas` members, more members would hardly free any heap, the data is too large to migrate to them, " +
      "or a job would lose its state.",
    advice: "Give each member more resources, or raise `maxReplicas` if the cluster has reached it.",
  },
  HotKey: {
    meaning: "One processor receives most of the slow stage's items.",
    advice: "Group by a key with more evenly spread values, or aggregate in two steps.",
  },
  SourceLimited: {
    meaning: "New members would get none of the job's input.",
    advice: "Add partitions to the source, or call `rebalance()` before the slow stage.",
  },
  ScaleUpIneffective: {
    meaning:
      "More members gained almost nothing, so the job's demand is ignored for six hours or until it is replaced.",
    advice: "Look for a slow service or a rate limit that all members share.",
  },
  WatermarkStalled: {
    meaning: "A job has full queues and its watermark stands still, so its demand is unknown.",
    advice: "Look for a blocked sink or an idle source partition.",
  },
  GarbageCollection: {
    meaning: "A member spends over 20% of its time in garbage collection pauses, which looks like load.",
    advice: "Raise the memory limit.",
  },
} satisfies Record<string, Explanation>;

export type AutoscalingReason = keyof typeof autoscalingReasons;

/** Returns what the user has to do about a reason, if anything. */
export function autoscalingAdvice(reason: string): string | undefined {
  const explanations: Record<string, Explanation> = autoscalingReasons;
  return explanations[reason]?.advice;
}
