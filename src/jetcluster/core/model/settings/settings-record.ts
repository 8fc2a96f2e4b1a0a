/**
 * The StatefulSet's record of the settings that can change in place. In the template's hash, a short key stands for them.
 * An edit in place keeps the key, so no pod becomes outdated, and an edit that restarts the members gets another one.
 */

import { z } from "zod";

/** The hashes of the settings that a member has refused, and of the spec that had them. */
const settingsRefusal = z.object({ hash: z.string(), specHash: z.string(), reason: z.string() });
export type SettingsRefusal = z.output<typeof settingsRefusal>;

const settingsRecord = z.object({
  /** The key in the hash of the current template. */
  key: z.string(),
  /** The hash of the settings that the members are to have. Absent once a member has failed to apply them. */
  hash: z.string().optional(),
  /** The number of edits in place. Otherwise a revert that needs a restart could get the key that the pods already have. */
  edits: z.int(),
  /** Set while the members may have started with other settings. */
  inPlace: z.literal(true).optional(),
  refused: settingsRefusal.optional(),
});
export type SettingsRecord = z.output<typeof settingsRecord>;

export function readSettingsRecord(text: string | undefined): SettingsRecord | undefined {
  try {
    return text === undefined ? undefined : settingsRecord.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** Returns the record that is written with a template for these settings. */
export function recordForTemplate(current: SettingsRecord | undefined, hash: string): SettingsRecord {
  const edits = current?.edits ?? 0;
  return { key: current?.hash === hash ? current.key : `${hash}-${edits}`, hash, edits };
}

export function recordInPlace({ key, edits }: SettingsRecord, hash: string): SettingsRecord {
  return { key, hash, edits: edits + 1, inPlace: true };
}

/** Returns the record with which any settings need a new template. */
export function recordForRestart({ key, edits }: SettingsRecord): SettingsRecord {
  return { key, edits };
}
