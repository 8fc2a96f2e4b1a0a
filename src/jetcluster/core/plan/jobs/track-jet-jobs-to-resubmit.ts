import { sameJson } from "../../../../lib/same-json.ts";
import { recordResubmitted } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { areJetJobsUnknown, isDryRun, knownJetJobs, resubmittingJetJob } from "../../model/jobs/managed-jobs.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/**
 * Records which entries of the ledger's `toSubmit` belong to JetJobs, and removes an entry when its JetJob has been
 * deleted. Without the record, the user would be asked to submit the job of a deleted JetJob. The rule also runs during
 * a start, because a pending deletion completes as soon as the cluster is available.
 */
export function trackJetJobsToResubmit(context: LedgerContext): Step | undefined {
  if (areJetJobsUnknown(context)) return undefined;
  const { toSubmit = [], resubmittedBy: before = [] } = context.ledger;
  const exists = (uid: string) => knownJetJobs(context).some((jetJob) => jetJob.uid === uid);
  // When JetJobs are no longer allowed, their jobs become the user's to submit.
  const deleted = context.cluster.spec.jobs.allowJetJobs ? before.filter(({ uid }) => !exists(uid)) : [];
  const left = toSubmit.filter((name) => !deleted.some((each) => each.name === name) && !isDryRun(context, name));
  const resubmittedBy = left.flatMap((name) => {
    const jetJob = resubmittingJetJob(context, name);
    return jetJob ? [{ name, uid: jetJob.uid }] : [];
  });
  if (left.length === toSubmit.length && sameJson(resubmittedBy, before)) return undefined;
  const { resubmittedBy: _, ...next } = recordResubmitted(context.ledger, left);
  const ledger = { ...next, ...(resubmittedBy.length > 0 && { resubmittedBy }) };
  return planEffect(context, { kind: "WriteLedger", ledger }, "recording which jobs their JetJobs submit again");
}
