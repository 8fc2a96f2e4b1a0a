import type { ArchiveJobFacts } from "./archive-pvc-and-job-types.ts";

/**
 * Parses the reason code and job at the start of the termination message of a failed archive Job.
 * See src/archive/job/termination-message.ts.
 */
export function readRefusal(text = ""): Pick<ArchiveJobFacts, "refusal" | "refusedJob"> {
  const [, refusal, refusedJob] = /^([A-Z][a-z][A-Za-z]*)(?: \(job ([\w-]+)\))?: /.exec(text) ?? [];
  return { ...(refusal && { refusal }), ...(refusedJob && { refusedJob }) };
}
