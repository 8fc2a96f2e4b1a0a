import { withMarker } from "../jobs/sql-job-marker.ts";
import type { SqlSubmission } from "./job-deployer.ts";

const guaranteeOption = { NONE: "none", AT_LEAST_ONCE: "atLeastOnce", EXACTLY_ONCE: "exactlyOnce" } as const;

/**
 * Builds the statement that submits an SQL job. The user's statement comes last, because it may end with a comment or a
 * semicolon.
 * @throws RangeError if the marker is invalid
 */
export function createJobStatement(submission: SqlSubmission): string {
  const { name, statement, marker, snapshot } = submission;
  const options = {
    processingGuarantee: guaranteeOption[submission.guarantee],
    snapshotIntervalMillis: submission.snapshotIntervalMillis,
    splitBrainProtectionEnabled: submission.splitBrainProtection,
    suspendOnFailure: true,
    metricsEnabled: true,
    ...(snapshot !== undefined && { initialSnapshotName: snapshot }),
  };
  const list = Object.entries(options).map(([key, value]) => `'${key}'=${quoted("'", String(value))}`);
  return withMarker(`CREATE JOB ${quoted('"', name)} OPTIONS (${list.join(", ")}) AS ${statement}`, marker);
}

function quoted(quote: "'" | '"', text: string): string {
  return `${quote}${text.replaceAll(quote, quote + quote)}${quote}`;
}
