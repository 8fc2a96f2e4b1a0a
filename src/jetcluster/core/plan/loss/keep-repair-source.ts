/**
 * A JetJob starts again only after its loss has been acknowledged, which also lets backups continue. These lack the
 * job, so the last good copy is exempt from retention until the job runs again and a newer copy has it.
 */

import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { knownJobs } from "../../../../hazelcast/job-status.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import { engineNameOf } from "../../model/jobs/jet-job-facts.ts";
import { areJetJobsUnknown, knownJetJobs } from "../../model/jobs/managed-jobs.ts";
import { asRepairSource, copyForJobRepair, mayHaveJob } from "../../model/loss/job-repair-source.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/** Returns the ledger to acknowledge the loss in. An earlier source stays, because no later copy has its jobs. */
export function withRepairSource(context: LedgerContext): Ledger {
  const { ledger } = context;
  const copy = hasLoss(context, "Partial", "VanishedJobs") && copyForJobRepair(ledger, context);
  if (!copy || !ledger.archive || ledger.archive.repairSource || !usesArchive(context)) return ledger;
  const candidates = areJetJobsUnknown(context)
    ? (copy.live?.names ?? copy.jobs.flatMap(({ name }) => name ?? []))
    : jetJobsWithout(context, hasOwnState);
  const jetJobs = candidates.filter((name) => mayHaveJob(copy, name));
  if (jetJobs.length === 0) return ledger;
  return { ...ledger, archive: { ...ledger.archive, repairSource: { ...asRepairSource(copy), jetJobs } } };
}

/** Forgets the JetJobs that were repaired or deleted, and releases the copy with the last of them. */
export function releaseRepairSource(context: LedgerContext): Step | undefined {
  const { ledger } = context;
  if (!ledger.archive || ledger.operation || areJetJobsUnknown(context)) return undefined;
  const { repairSource, ...newest } = ledger.archive;
  if (!repairSource) return undefined;
  const isRepaired = (job: JobFacts) =>
    job.status === "COMPLETED" || (hasOwnState(job) && job.submittedAt < Date.parse(newest.at));
  const jetJobs = jetJobsWithout(context, isRepaired).filter((name) => repairSource.jetJobs.includes(name));
  if (jetJobs.length === repairSource.jetJobs.length) return undefined;
  const archive = { ...newest, ...(jetJobs.length > 0 && { repairSource: { ...repairSource, jetJobs } }) };
  const message = `JetJobs that still need ${repairSource.id}: ${jetJobs.join(", ") || "none"}`;
  return planEffect(context, { kind: "WriteLedger", ledger: { ...withNextEpoch(ledger), archive } }, message);
}

function jetJobsWithout(context: LedgerContext, isIntact: (job: JobFacts) => boolean): string[] {
  const intact = knownJobs(context.jobs).filter(isIntact);
  return knownJetJobs(context)
    .filter(({ jobId }) => !intact.some(({ id }) => id === jobId))
    .map(engineNameOf);
}

/** A suspended job does not count, because the engine checks a snapshot only when it starts the job. */
function hasOwnState({ status, snapshot, keepsState }: JobFacts): boolean {
  return status === "COMPLETED" || (status === "RUNNING" && (snapshot !== undefined || keepsState === false));
}
