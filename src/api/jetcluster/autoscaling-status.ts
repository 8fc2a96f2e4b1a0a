import * as z from "zod";
import { atomic } from "../common/reusable-field-schemas.ts";
import { amount, longText, name, shortText, time } from "../common/shared-status-schemas.ts";
import { statusLimit } from "../common/validation-limits.ts";

const capacity = z.object({
  id: shortText().describe("ID of the job."),
  itemsPerMinute: amount().describe("Throughput of the job at its limit."),
  members: amount().describe("Size of the cluster at that time."),
  time: time().describe("When it was measured."),
  state: shortText().describe("Measured, LowerBound, BeforeScaleUp or ScaleUpIneffective."),
});

const change = z.object({
  from: amount().describe("Size before the change."),
  to: amount().describe("Size after the change."),
  time: time().describe("When the change began."),
  message: longText().describe("Why the size changed."),
});

export const autoscalingStatus = z
  .object({
    members: amount().describe("Size that the cluster has or is changing to."),
    recommendedMembers: amount().describe("Size that the cluster should have."),
    reason: shortText().describe("Reason for the recommendation, such as Overloaded or HotKey."),
    message: longText().describe("The numbers behind the recommendation, and any remedy."),
    signal: shortText().describe("What those numbers measure, such as Cpu or Heap.").exactOptional(),
    time: time().describe("When those numbers were measured."),
    job: name().describe("The job that decides the size.").exactOptional(),
    stage: name().describe("The stage that limits that job.").exactOptional(),
    warning: longText().describe("Settings that do not suit autoscaling.").exactOptional(),
    lastChange: change.describe("The last change of size.").exactOptional(),
    underusedSince: time().describe("Since when fewer members would have been enough.").exactOptional(),
    sufficientMembers: amount().describe("Smallest size that has been enough since then.").exactOptional(),
    delayFactor: amount().describe("Multiplies the delay after a scale-down was undone.").exactOptional(),
    capacities: z.array(capacity).max(statusLimit.jobs).meta(atomic).describe("Known limits of jobs.").exactOptional(),
    resourcesHash: shortText().describe("Identifies the resources that the capacities apply to.").exactOptional(),
  })
  .describe("The recommended size. Set only with spec.autoscaling.");

export type AutoscalingStatus = z.output<typeof autoscalingStatus>;
export type JobCapacity = z.output<typeof capacity>;
