import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import type { JobLedger } from "../../jetjob/core/ledger/ledger.ts";
import { patchJobCommand } from "../../jetjob/core/plan/step/kubectl-commands.ts";
import { summarizeJobs } from "../../views/health-and-job-summaries.ts";
import { currentJobError, findJetJobObstacles, summarizeSuspendedLag } from "../../views/jet-job-summaries.ts";
import { findJobLoad } from "../../views/job-load-summaries.ts";
import { createCommandRewriter, withConnectionFlags } from "../../views/suggested-commands.ts";
import type { Blocker, SuggestedCommand } from "../api-types.ts";
import type { JobView } from "../job-api-types.ts";
import { toBacklog } from "./backlog.ts";
import { findOwner, type OwnerFacts } from "./job-owner.ts";
import { rolloutView } from "./operation-steps.ts";
import { type EngineJob, engineJobRow, isStopped, jetJobRow, savedStatus } from "./overview-rows.ts";
import { clusterPath } from "./page-paths.ts";
import { blockerView, conditionView, type Presenter } from "./presenter.ts";

export interface JetJobFacts {
  readonly job: JetJob;
  readonly cluster: JetCluster | undefined;
  readonly ledger: JobLedger | undefined;
}

export function jetJobView({ job, cluster, ledger }: JetJobFacts, presenter: Presenter): JobView {
  const { mask, commands } = presenter;
  const { jobId, rollout, lastSnapshot, lastError, ...status } = job.status ?? {};
  const rewrite = createCommandRewriter(commands, job);
  const revision = ledger?.job?.revision ?? ledger?.rollout?.revision ?? ledger?.stable;
  return {
    row: jetJobRow(cluster, job, presenter),
    clusterPath: clusterPath({ namespace: job.metadata.namespace, name: job.spec.cluster }),
    jobId,
    engineStatus: engineStatusOf(job, cluster),
    backlog: cluster && toBacklog(findJobLoad(cluster, jobId ?? "")?.state),
    protection: cluster && protectionOf(cluster, jobId),
    rollout: rollout && rolloutView(job, rollout, presenter),
    revisions: (status.revisions ?? []).map((each) => ({
      ...each,
      source: each.source && mask(each.source),
      current: each.jobId === jobId,
    })),
    items: status.flow?.items,
    lastSnapshot,
    suspendedLag: summarizeSuspendedLag(job.status),
    takesNoSnapshots: status.inEffect?.processingGuarantee === "None",
    snapshotCopies: status.snapshotCopies ?? [],
    warnings: status.warnings?.map(({ reason, message }) => ({ reason, message: mask(message) })),
    lastError: lastError && { ...lastError, message: mask(lastError.message), current: !!currentJobError(job) },
    blockers: jetJobBlockers(job, presenter),
    conditions: (status.conditions ?? []).map((condition) => conditionView(condition, (text) => rewrite(mask(text)))),
    stages: (revision?.vertices ?? []).map((name) => mask(name)),
    commands: jetJobCommands(job, presenter),
  };
}

/** The status says UNKNOWN whenever no member can be asked, which is no fault if the cluster was stopped. */
function engineStatusOf({ status: { jobId, jobStatus } = {} }: JetJob, cluster: JetCluster | undefined) {
  if (jobStatus !== "UNKNOWN" || !cluster) return jobStatus;
  if (cluster.status?.savedJobs?.some(({ id }) => id === jobId)) return savedStatus;
  return isStopped(cluster) ? undefined : jobStatus;
}

/** A command that would reveal a masked stage name is replaced with the one that prints it in the terminal. */
function jetJobBlockers(job: JetJob, presenter: Presenter): Blocker[] {
  const { mask, commands } = presenter;
  const explain = commands.plugin(`why jetjob/${job.metadata.name} -n ${job.metadata.namespace}`);
  const revealsSecret = (command: string) => {
    // @anyText This is a field of the spec in the command's patch.
    const [stages = ""] = /"dropStateOf".*/s.exec(command) ?? [];
    return mask(stages) !== stages;
  };
  return findJetJobObstacles(job).map((obstacle) => {
    const blocker = blockerView(withConnectionFlags(commands, job, obstacle), presenter);
    const remedies = blocker.remedies.map((remedy) =>
      revealsSecret(remedy.command ?? "") ? { ...remedy, command: explain } : remedy,
    );
    return { ...blocker, remedies };
  });
}

/** Describes a job as the status of its cluster lists it. */
export function engineJobView(job: EngineJob, facts: OwnerFacts, presenter: Presenter): JobView {
  const { cluster } = facts;
  const { namespace, name } = cluster.metadata;
  const owner = findOwner(job, facts);
  const row = engineJobRow(cluster, job, presenter);
  const error = row.severity === "problem" ? job.reason : undefined;
  const suggest = (title: string, command: string) => ({
    title,
    command: presenter.commands.plugin(`${command} -n ${namespace}`),
  });
  return {
    row,
    owner,
    clusterPath: clusterPath(cluster.metadata),
    jobId: job.id,
    engineStatus: job.status,
    backlog: toBacklog(findJobLoad(cluster, job.id)?.state),
    protection: protectionOf(cluster, job.id),
    lastError: error === undefined ? undefined : { message: presenter.mask(error), current: true },
    ...{ revisions: [], snapshotCopies: [], blockers: [], conditions: [], stages: [] },
    commands: [
      suggest("List the cluster's jobs", `jobs ${name}`),
      suggest("Explain the cluster's blockers", `why ${name}`),
      ...(owner.kind === "DeletedJetJob"
        ? [suggest("Discard the job and its state", `retained delete ${owner.name}`)]
        : []),
    ],
  };
}

function protectionOf(cluster: JetCluster, jobId: string | undefined): string | undefined {
  return summarizeJobs(cluster).find(({ id }) => id === jobId)?.protection || undefined;
}

function jetJobCommands(job: JetJob, { commands }: Presenter): SuggestedCommand[] {
  const target = `jetjob/${job.metadata.name} -n ${job.metadata.namespace}`;
  const { suspend } = job.spec;
  return [
    { title: "Explain what blocks the job", command: commands.plugin(`why ${target}`) },
    { title: "Follow the logs", command: commands.plugin(`logs ${target} -f`) },
    {
      title: suspend ? "Resume the job" : "Suspend the job",
      command: commands.kubectl(patchJobCommand(job, { suspend: !suspend })),
    },
    { title: "Collect a support report", command: commands.plugin(`report ${target}`) },
  ];
}
