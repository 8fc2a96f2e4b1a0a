import type { V1Job } from "@kubernetes/client-node";
import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { helperContainerName } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { helperPodSettings } from "../../../jetcluster/core/desired/helper-pod-settings.ts";
import { type CopyTask, type HelperContext, stagingKey } from "./helper-inputs.ts";
import { helperJob } from "./helper-pod.ts";

/**
 * Builds the Job that copies a job's last snapshot to an exported snapshot. It runs the archive program with the
 * resources of the cluster's archive pods. It has no deadline, because it waits for as long as the suspension takes.
 *
 * A pod that is interrupted while it copies deletes its partial copy. The pod of an earlier attempt must therefore have
 * ended before another attempt copies to the same name.
 */
export function copyJob(context: HelperContext, task: CopyTask): V1Job {
  const { job, cluster, clusterName } = context;
  const { membersHost, archiveContainer } = helperPodSettings(cluster);
  const args = [
    "copy-snapshot",
    `--cluster-name=${clusterName}`,
    `--members-of=${membersHost}:${port.member}`,
    `--backup-count=${cluster.cluster.spec.backupCount}`,
    `--job-id=${task.jobId}`,
    `--snapshot=${task.snapshot}`,
    `--report-key=${stagingKey(job, task.attempt)}`,
    ...(task.from ? [`--from=${task.from}`] : []),
  ];
  const container = archiveContainer(helperContainerName, args);
  return helperJob(context, task.task, task.attempt, { container });
}
