import * as z from "zod";
import { formatDuration, formatSize } from "../../../../lib/format-numbers.ts";

const amountSchema = z.int().min(0).max(Number.MAX_SAFE_INTEGER);

/** The progress that the archive program reports. Later versions may add fields. */
const progressSchema = z.object({
  /** The current step, such as `copying`, `reading back` or `restoring`. */
  step: z.string().regex(/^[a-z][a-z ]{0,31}$/),
  entries: amountSchema,
  entriesTotal: amountSchema,
  /** The bytes of keys and values processed so far. */
  bytes: amountSchema,
  bytesPerSecond: amountSchema,
  /** Absent until the first entry has been processed. */
  millisLeft: amountSchema.optional(),
});

export type ArchiveProgress = z.output<typeof progressSchema>;

/** The progress of the Job that saves or restores. `progress` is undefined until the Job starts on the first entry. */
export type ProgressFacts =
  | { readonly known: true; readonly progress: ArchiveProgress | undefined }
  | { readonly known: false; readonly reason: string };

/** Parses the archive program's progress report. Any other text yields `known: false`. */
export function readProgress(text: string): ProgressFacts {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return { known: false, reason: "Malformed: not JSON" };
  }
  if (z.strictObject({}).safeParse(json).success) return { known: true, progress: undefined };
  const parsed = progressSchema.safeParse(json);
  if (parsed.success) return { known: true, progress: parsed.data };
  return { known: false, reason: `Malformed: ${parsed.error.issues[0]?.path.join(".") || "answer"}` };
}

/** Returns the estimated seconds until the current step is done, based on its remaining entries. */
export function secondsLeft({ millisLeft }: ArchiveProgress): number | undefined {
  return millisLeft === undefined ? undefined : Math.ceil(millisLeft / 1_000);
}

/** Describes the progress in one sentence. Returns undefined if there is nothing to report. */
export function formatProgress(facts: ProgressFacts | undefined): string | undefined {
  if (!facts) return undefined;
  if (!facts.known) return `progress not known (${facts.reason})`;
  if (!facts.progress) return undefined;
  const { step, entries, entriesTotal, bytes, bytesPerSecond } = facts.progress;
  const left = secondsLeft(facts.progress);
  const rest = left === undefined ? "" : `, about ${formatDuration(left)} left`;
  return `${step}: ${entries} of ${entriesTotal} entries, ${formatSize(bytes)}, ${formatSize(bytesPerSecond)}/s${rest}`;
}
