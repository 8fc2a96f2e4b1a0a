import * as z from "zod";

/**
 * Set from a stop or a restore until the bucket returns the last good copy, or a later backup. It is recorded at that
 * transition and never derived, so that an operator upgrade uploads nothing. Times are in ISO 8601.
 */
export const uploadDueSchema = z.object({
  since: z.string(),
  /** The period whose state the last restore has discarded. */
  abandoned: z.object({ after: z.string(), until: z.string() }).optional(),
  /**
   * Taken over from an earlier JetCluster's ledger, which may be an old export. That cluster may have discarded the copy
   * since, so the upload is only reported.
   */
  adopted: z.literal(true).optional(),
  /** The last attempt, and the generation of the spec for which it failed. */
  failure: z.object({ at: z.string(), says: z.string(), generation: z.int().optional() }).optional(),
});

export type UploadDue = z.output<typeof uploadDueSchema>;
