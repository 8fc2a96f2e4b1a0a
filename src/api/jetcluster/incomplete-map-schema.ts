import * as z from "zod";

/** A map that an interrupted restore has left incomplete. The bucket stores this beside each copy from that time. */
export const incompleteMapSchema = z.object({
  target: z.string(),
  /** The ID and the nonce of the copy that has the entries, and the name of the map in it. */
  source: z.object({ id: z.string(), nonce: z.string().optional(), name: z.string() }),
  /** When the restore began, in ISO 8601. */
  since: z.string(),
});

export type IncompleteMap = z.output<typeof incompleteMapSchema>;
