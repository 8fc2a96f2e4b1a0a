import type { JetClusterStatus } from "../../api/jet-cluster.ts";
import { type AcceptedAction, requiredAcceptValue } from "../evidence/accept.ts";
import { isAtWork, jobById, unfinishedJobs } from "../evidence/jobs.ts";
import { waitsFor } from "../plan/resume-jobs.ts";
import type { Assessment } from "./assessment.ts";
import { reportedLoss } from "./state-lost.ts";

/** Lists what the user can accept now, each with the failed check or the condition that explains it. */
export function acceptancesOf(a: Assessment): Pick<JetClusterStatus, "acceptances"> {
  const offers = [
    ...a.unmet.map(({ check, accepts = [] }) => [check, accepts] as const),
    ["StateLost", reportedLoss(a)?.unmet.accepts ?? []] as const,
    ["JobsHealthy", offeredForJobs(a)] as const,
  ];
  const acceptances = offers.flatMap(([explainedBy, actions]) =>
    [...new Set(actions)].map((action) => ({ action, value: requiredAcceptValue(a.observation, action), explainedBy })),
  );
  return acceptances.length > 0 ? { acceptances } : {};
}

function offeredForJobs({ observation, ledger, cluster, jobsAsBefore }: Assessment): AcceptedAction[] {
  if (!ledger || ledger.stateLost) return [];
  if (jobsAsBefore) {
    const before = (cluster.status?.acceptances ?? []).filter(({ explainedBy }) => explainedBy === "JobsHealthy");
    return (["acknowledge-loss", "lose-data"] as const).filter((action) =>
      before.some((each) => each.action === action),
    );
  }
  const { vanished = [], waiting = [] } = ledger.jobs ?? {};
  const suspended = waiting.filter(({ id }) => jobById(observation, id)?.status === "SUSPENDED");
  const isMissingJobs = vanished.length > 0 || (ledger.toSubmit !== undefined && !ledger.operation && !ledger.stopped);
  const isLosing = unfinishedJobs(observation).some((job) => job.completeness.kind === "Incomplete" && isAtWork(job));
  return [
    ...(isMissingJobs ? (["acknowledge-loss"] as const) : []),
    ...suspended.flatMap((job) => waitsFor(observation, ledger, job)?.accepts ?? []),
    ...(isLosing ? (["lose-data"] as const) : []),
  ];
}
