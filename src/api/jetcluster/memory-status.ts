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
    possiblyFixedBytes: amount()
      .describe("Further heap of each member that may hold replicated maps, so that more members would not free it.")
      .exactOptional(),
    replicatedMaps: z
      .object({
        name: name().describe("Name of the one with the most entries."),
        bytes: amount().describe("Estimated size of all of them."),
      })
      .describe("The replicated maps, which a joining member requests all at once. Absent if they are small.")
      .exactOptional(),
    largestUnit: z
      .object({
        kind: name().describe("Kind of the data structure, such as queue."),
        name: name().describe("Name of the data structure."),
        bytes: amount().describe("Estimated serialized size of the unit."),
        bufferBytes: amount().describe("Additional heap that a member needs while it sends its units."),
      })
      .describe(
        "The largest data that migrates in one piece, such as a queue or a map's partition. Absent if it is small.",
      )
      .exactOptional(),
    replicaBytes: z
      .array(amount())
      .max(maxReplicas)
      .meta(atomic)
      .describe("Heap that the data takes in the whole cluster: first for the owners, then for each partition backup."),
  })
  .describe("The last measurement of the members' heaps. Small changes do not update it.");

export type MemoryUsage = z.output<typeof memoryStatus>;
