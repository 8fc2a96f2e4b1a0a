import { writeFile } from "node:fs/promises";
import { printableName } from "../../terminal/escape-control-characters.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import type { Output } from "../command/inspect-volume.ts";
import { ArchiveError } from "../format/errors.ts";

/** The kubelet limits the size of a termination message. */
export const maxTerminationMessageLength = 4_000;

/**
 * Writes the pod's termination message. A failure is only logged, because the operator then has less information but no
 * data is lost.
 * @param file the file that the kubelet copies into the pod's status
 */
export async function writeTerminationMessage(file: string, text: string, { printError }: Output): Promise<void> {
  try {
    await writeFile(file, text.slice(0, maxTerminationMessageLength));
  } catch (error) {
    printError(`${file}: ${error instanceof Error ? error.message : String(error)}\n`);
  }
}

/**
 * Formats an error as a termination message, which ends up in the JetCluster's status. It starts with the error's reason
 * code, which docs/reference/reasons.md explains, and the affected job. The operator reads only these two, with
 * src/jetcluster/core/model/archive/read-refusal.ts, so the remaining text may change.
 * @param fileReason the code of an ArchiveError that has none of its own
 */
export function formatTerminationMessage(error: unknown, fileReason?: ArchiveError["reason"]): string {
  const text = printableName(error instanceof Error ? error.message : String(error));
  if (error instanceof ArchiveRefusedError) {
    const about = error.job === undefined ? "" : ` (job ${error.job})`;
    return `${error.reason}${about}: ${text}`;
  }
  const reason = error instanceof ArchiveError ? (error.reason ?? fileReason) : undefined;
  return reason === undefined ? text : `${reason}: ${text}`;
}
