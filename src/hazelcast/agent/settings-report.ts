/** What the agent says about settings that change in place. The other side is src/agent/jetagent/settings. */

import { z } from "zod";

const reason = z.string().transform((encoded) => Buffer.from(encoded, "base64").toString());
const refusal = z.object({
  kind: z.enum(["NeedsRestart", "Invalid"]),
  reason,
  /** Set if the agent has failed unexpectedly, which says nothing about the settings. */
  isFailure: z.literal(true).optional(),
});

/** A member's answer to edited settings. `Invalid` ones would also do harm after a restart. */
export const settingsVerdictSchema = z.union([z.object({ kind: z.enum(["Accepted", "Checking"]) }), refusal]);
export type SettingsVerdict = z.output<typeof settingsVerdictSchema>;

/** The newest settings in a member's mounted file, and what has become of them. */
export const settingsReportSchema = z.object({
  hash: z.string(),
  outcome: z.union([z.object({ kind: z.enum(["Applied", "Applying"]) }), refusal]),
});
export type SettingsReport = z.output<typeof settingsReportSchema>;
