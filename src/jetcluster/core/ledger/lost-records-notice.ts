import * as z from "zod";
import { recordLossReasons } from "../../../api/common/lost-records.ts";

/**
 * The records that jobs have lost. The members' own reports end with a stop or an upgrade of the job. Like the notice of a
 * split, this holds up nothing, because no restore brings the records back.
 */
export const lostRecordsNoticeSchema = z.object({
  /** `at` is when the entry was written, in ISO 8601. */
  open: z.array(
    z.object({
      jobId: z.string(),
      name: z.string().optional(),
      reason: z.enum(recordLossReasons),
      extent: z.string(),
      at: z.string(),
    }),
  ),
  /** The hashes of the acknowledged reports, which the members repeat for as long as the job exists. */
  acknowledged: z.array(z.object({ jobId: z.string(), reason: z.enum(recordLossReasons), hash: z.string() })),
});

export type LostRecordsNotice = z.output<typeof lostRecordsNoticeSchema>;
export type OpenLoss = LostRecordsNotice["open"][number];
