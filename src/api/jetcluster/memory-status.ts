import * as z from "zod";
import { atomic } from "../common/reusable-field-schemas.ts";
import { amount, name } from "../common/shared-status-schemas.ts";
import { statusLimit } from "../common/validation-limits.ts";

/** A partition has an owner and at most six backups. */
export const maxReplicas = 7;

const memberMemory = z.object({
  name: name().describe("Name of the pod."),
  heapBytes: amount().describe("Maximum size of the heap."),
  usedBytes: amount().describe("Estimated heap use without garbage, at the moment when jobs take snapshots."),
});

export const memoryStatus = z
  .object({
    members: z.array(memberMemory).max(statusLimit.members).meta(atomic).describe("The members that were measured."),
    sizedBy: z
      .object({
        limitBytes: amount().describe("The memory limit in the spec, or 0 if there is none."),
        heapPercent: amount().describe("The value of spec.jvm.heapPercent."),
      })
      .describe("The settings that resulted in these heaps.")
      .exactOptional(),
    fixedBytes: amount().describe("Heap that each member needs at any cluster size."),
    replicaBytes: z
      .array(amount())
      .max(maxReplicas)
      .meta(atomic)
      .describe("Heap that the data takes in the whole cluster: first for the owners, then for each partition backup."),
  })
  .describe("The last measurement of the members' heaps. Small changes do not update it.");

export type MemoryUsage = z.output<typeof memoryStatus>;
