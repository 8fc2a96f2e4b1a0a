/** Interprets the status and the error that the engine reports for a job. */

export function hasEnded({ status }: { readonly status: string }): boolean {
  return status === "COMPLETED" || status === "FAILED";
}

/**
 * The messages of the engine's `SnapshotValidator`. The operator keeps only an excerpt of an error, and a long job or
 * snapshot name can push the words "is corrupted" or "is damaged" out of it. The patterns therefore match the
 * beginning of each message.
 */
const damagedSnapshotMessages = [
  // Entries are missing from the snapshot.
  /State for job '/,
  // The snapshot's validation record is missing. Jet 4.5 uses the second wording.
  /snapshot (".*"|with ID -?\d+) (in IMap |doesn't exist or is damaged)/,
];

export function isDamagedSnapshotMessage(message: string): boolean {
  return damagedSnapshotMessages.some((pattern) => pattern.test(message));
}
