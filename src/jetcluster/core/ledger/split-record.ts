import * as z from "zod";

/**
 * What is known about past splits, with times in ISO 8601. Unlike the record of a loss, it holds up nothing, because
 * neither a wait nor a restore can tell which side's writes were right.
 */
export const splitRecordSchema = z.object({
  /** Covers all splits that the user has not acknowledged. `until` is absent while the last one may still last. */
  notice: z.object({ since: z.string(), until: z.string().optional() }).optional(),
  /** The end of the last merge that an agent has reported. Agents repeat that report for as long as they run. */
  lastMerge: z.string().optional(),
});

export type SplitRecord = z.output<typeof splitRecordSchema>;
