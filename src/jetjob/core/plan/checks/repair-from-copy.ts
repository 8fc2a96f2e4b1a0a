/** Offers to restore only this job from the cluster's last good copy, which leaves the maps and the other jobs alone. */

import type { Remedy } from "../../../../api/common/obstacle.ts";
import { jobNameOf } from "../../../../api/jetjob/labels-annotations-and-names.ts";
import { namedSnapshot } from "../../../../api/jetjob/snapshot-request.ts";
import { showsLostJobData } from "../../../../hazelcast/job-status.ts";
import { restoreJobCommand } from "../../../../jetcluster/core/messages/kubectl-commands.ts";
import type { JobContext } from "../../model/job-context.ts";
import { requestedRevision } from "../../model/requested-revision.ts";
import { patchSpec } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";

/** Returns the copy that has this job's state, if the cluster has lost nothing but job state. */
export function findRepairSource({ jetJob, ledger, cluster }: JobContext) {
  const name = jobNameOf(jetJob);
  const { repairSource, copyForRepair } = cluster;
  if (ledger.job?.revision.takesSnapshots === false) return undefined;
  if (repairSource?.jetJobs.includes(name)) return repairSource;
  return copyForRepair?.jobs?.includes(name) === false ? undefined : copyForRepair;
}

export function repairFromCopy(context: JobContext): Remedy[] | undefined {
  const { jetJob, ledger, cluster, active } = context;
  const source = findRepairSource(context);
  // A `startFrom` that is pending or was rolled back is the user's own decision, or this repair that has not helped.
  if (!source || requestedRevision(jetJob, ledger).startFrom !== undefined) return undefined;
  const { name, namespace } = jetJob.metadata;
  const startFrom = { snapshot: namedSnapshot(name, source.id), token: `repair-${ledger.lastRevision}` };
  const delay = jetJob.spec.suspend && active ? "; the damaged job is replaced only when spec.suspend is false" : "";
  const action = `restore only this job from ${source.id}, so the maps stay as they are and the job repeats its output since ${source.at}${delay}`;
  const restore = restoreJobCommand({ namespace, name: jetJob.spec.cluster }, source.id, name);
  const nextSteps = [
    ...(cluster.unavailable?.kind === "StateLost" ? ["acknowledge the loss on the JetCluster"] : []),
    ...(jetJob.spec.jar?.upload ? ["if the uploaded JAR is lost too, repeat kubectl jet submit"] : []),
  ];
  return [
    { ...patchSpec(jetJob, action, { startFrom }, [restore]), role: "JobRepair" },
    ...nextSteps.map((next) => ({ action: next, role: "NextStep" }) as const),
    { action: "set spec.startFrom to another snapshot, or to empty" },
  ];
}

/** Reports a job that cannot start from what the cluster's loss has left of it. A newer job has another problem. */
export function failedInLoss(context: JobContext): JobBlocker | undefined {
  const { active, owned, cluster } = context;
  const source = findRepairSource(context);
  const wasInLoss = source && source === cluster.repairSource && active && active.submittedAt < Date.parse(source.at);
  const repair = (cluster.restoreOffer || wasInLoss) && repairFromCopy(context);
  if (!repair || active !== owned || !active?.error || !showsLostJobData(active.error)) return undefined;
  return {
    check: "StateLost",
    observed: `the job cannot start: ${active.error}`,
    needed: "the job's state",
    remedies: repair,
  };
}
