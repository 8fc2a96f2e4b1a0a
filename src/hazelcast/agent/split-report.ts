import * as z from "zod";

/** Milliseconds since the epoch on the member's clock, within the range of four-digit years. */
const time = z.int().min(0).max(Date.UTC(9999, 0));

/** What the agent of a member knows about splits. The other side is src/agent/jetagent/splits/SplitHistory.java. */
export const splitReportSchema = z.object({
  /** The member has left its side of a split, and has not yet copied all of that side's data to the other. */
  isMerging: z.boolean(),
  /** The UUIDs of the members that it takes for failed, although the master has not removed them. */
  suspects: z.array(z.string().max(64)).max(200),
  /** The last split that ended with a merge of this member. The members of the winning side notice no merge. */
  lastSplit: z.object({ since: time, until: time }).optional(),
});

export type SplitReport = z.output<typeof splitReportSchema>;
