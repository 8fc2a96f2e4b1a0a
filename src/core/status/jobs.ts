import type { JetClusterStatus } from "../../api/jet-cluster.ts";
import { statusLimit } from "../../api/limits.ts";
import { withoutSecrets } from "../../text/secrets.ts";
import { jobById, unfinishedJobs } from "../evidence/jobs.ts";
import type { JobFacts, Millis } from "../evidence/observation.ts";
import { isStopRequested } from "../evidence/wishes.ts";
import { type MissingJob, missingJobs, vanished } from "../plan/vanished.ts";
import type { Assessment } from "./assessment.ts";
import { cut, secondsOf } from "./text.ts";

/**
 * Returns the status fields for the active jobs that the engine lists. While the engine cannot be queried, or a
 * different cluster of the same name responds, the previously reported jobs stay listed. After a total loss, that list
 * is the only record of them.
 */
export function jobsOf(a: Assessment): Pick<JetClusterStatus, "jobs" | "jobsListedAt" | "jobsSummary"> {
  const { observation } = a;
  if (a.jobsAsBefore) return asBefore(a.cluster.status);
  if (!isOfThisCluster(a)) return lastToldOf(a);
  const jobsListedAt = renewed(a.cluster.status?.jobsListedAt, observation.now);
  const active = unfinishedJobs(observation);
  const running = active.filter((job) => job.status === "RUNNING").length;
  // Sort the jobs, so that two reconciles with the same jobs produce the same status.
  const shown = [...active.map(jobStatus), ...goneOf(a)].sort((x, y) => (x.id < y.id ? -1 : 1));
  return { jobs: shown.slice(0, statusLimit.jobs), jobsListedAt, jobsSummary: `${running}/${active.length}` };
}

function asBefore({ jobs, jobsListedAt, jobsSummary }: JetClusterStatus = {}) {
  return {
    ...(jobs && { jobs }),
    ...(jobsListedAt !== undefined && { jobsListedAt }),
    ...(jobsSummary !== undefined && { jobsSummary }),
  };
}

/** The reason shown for a job that the engine did not suspend by itself. */
export const onRequest = "suspended on request";

const dayMillis: Millis = 86_400_000;

/** Refreshes the timestamp only once a day, to avoid status writes in steady state. */
function renewed(before: string | undefined, now: Millis): string {
  const since = before === undefined ? Number.NaN : now - Date.parse(before);
  return before !== undefined && since >= 0 && since < dayMillis ? before : secondsOf(now);
}

type ShownJob = NonNullable<JetClusterStatus["jobs"]>[number];

/**
 * Returns the reported jobs that the engine no longer lists although they had not ended. Each stays in the status until
 * the ledger records it, and for as long as that record exists.
 */
function goneOf({ observation, ledger, cluster }: Assessment): ShownJob[] {
  // Without a ledger, the status is the only record of these jobs. Keep them, so that the rebuilt ledger can record
  // them.
  if (!ledger) return (cluster.status?.jobs ?? []).filter(({ id }) => !jobById(observation, id)).map(unheard);
  const unlisted = "the engine no longer lists it, although it had not ended";
  const shown =
    (status: string) =>
    ({ id, name, cause = unlisted }: MissingJob) => ({
      id,
      ...(name !== undefined && { name: cut(name, statusLimit.name) }),
      status,
      reason: cut(cause, statusLimit.text),
    });
  const noted = ledger.jobs?.vanished ?? [];
  return [...noted.map(shown(vanished)), ...missingJobs(observation, ledger).map(shown("UNKNOWN"))];
}

/**
 * Returns the jobs that the status last reported as active and that the engine does not list. This also applies on the
 * side of a split that has lost them.
 */
export function unlistedJobs(a: Assessment): readonly Pick<MissingJob, "id" | "name">[] {
  const { observation, ledger, cluster } = a;
  if (isOfThisCluster(a)) return ledger ? missingJobs(observation, ledger) : [];
  return (cluster.status?.jobs ?? []).filter(({ id, status }) => status !== vanished && !jobById(observation, id));
}

/** A different cluster ID means a loss that is about to be either recorded or ruled out. */
function isOfThisCluster({ observation: { jobs }, ledger }: Assessment): boolean {
  if (!jobs?.known) return false;
  return jobs.clusterId === undefined || ledger?.clusterId === undefined || jobs.clusterId === ledger.clusterId;
}

function lastToldOf({ cluster, observation, ledger }: Assessment): Pick<JetClusterStatus, "jobs" | "jobsListedAt"> {
  const { jobs, jobsListedAt } = cluster.status ?? {};
  // A stopped cluster has no jobs to report. A cluster that only lost its StatefulSet will come back, and needs the
  // list to detect missing jobs.
  const stopped = observation.statefulSet ? observation.statefulSet.replicas === 0 : isStopRequested(observation);
  if (!jobs || stopped) return {};
  const told = jobs.map((job) => (ledger && job.status === vanished ? job : unheard(job)));
  return { jobs: told, ...(jobsListedAt !== undefined && { jobsListedAt }) };
}

function unheard({ reason: _, suspendedBy: __, snapshot: ___, ...job }: ShownJob): ShownJob {
  return { ...job, status: "UNKNOWN" };
}

function jobStatus(job: JobFacts): ShownJob {
  return {
    id: job.id,
    ...(job.name !== undefined && { name: cut(job.name, statusLimit.name) }),
    status: job.status,
    ...(job.protected !== undefined && { protected: job.protected }),
    ...(job.quorum !== undefined && { quorum: job.quorum }),
    ...suspensionOf(job),
    ...snapshotOf(job),
  };
}

/**
 * Omits the entry counts unless entries were lost, because they change with each comparison. For a job that is not
 * running, only a loss is reported.
 */
function snapshotOf({ completeness, status }: JobFacts): Pick<ShownJob, "snapshot"> {
  if (completeness.kind === "Small" || (status !== "RUNNING" && completeness.kind !== "Incomplete")) return {};
  const { kind: state } = completeness;
  if (completeness.kind !== "Incomplete") return { snapshot: { state } };
  return { snapshot: { state, emitted: completeness.emitted, stored: completeness.stored } };
}

function suspensionOf({ status, suspension }: JobFacts): Pick<ShownJob, "reason" | "suspendedBy"> {
  if (status !== "SUSPENDED" || suspension === undefined) return {};
  if (suspension === "") return { reason: onRequest, suspendedBy: "Request" };
  return { reason: cut(withoutSecrets(suspension), statusLimit.text), suspendedBy: "Engine" };
}
