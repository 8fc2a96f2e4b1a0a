/** The observations that tests start from. The planner itself has produced their ledgers. */

import { type Change, created, edit, failed, jar, ledgerOf } from "./job-fixture.ts";
import { runUntil, settle } from "./run-planner.ts";

/** Revision 1 is stable. */
export const stable = settle(created);
export const firstJobId = ledgerOf(stable).job?.id ?? "";

/** The steps of an upgrade to revision 2. */
export const edited = edit(stable, { spec: { jar: jar(2) } });
export const preparing = runUntil("wait Preparing", edited);
export const prepared = runUntil("wait WaitingForLock", edited);
export const copyStarting = runUntil("wait Copying", edited);
export const copying = runUntil("wait Copying", runUntil("Suspend Suspending", edited));
export const copied = runUntil("WriteLedger SnapshotCopied", edited);
export const canceling = runUntil("Cancel Canceling", edited);
export const submitting = runUntil("Submit Submitting", edited);
export const submitted = runUntil("WriteLedger Submitted", edited);
/** The submission is recorded, but has not reached the engine. */
export const sent = edit(submitted, { observation: { engine: submitting.engine } });
export const verifying = runUntil("wait Verifying", edited);
export const upgraded = settle(edited);

/** Revision 2 has failed before its first snapshot. */
export const failing = edit(verifying, { job: failed("boom") });
export const rollingBack = runUntil("wait Preparing", failing);
export const rolledBack = settle(failing);

/** A restore into another minor version has left the job's state in an exported snapshot. */
export const engineUpgrade: Change = {
  cluster: { version: "5.8.0", awaitingResubmission: [{ name: "fraud", hasState: true }] },
  engine: { clusterId: "c2", jobs: [], snapshots: ["fraud"], preparation: undefined },
};
