import type { V1Job } from "@kubernetes/client-node";
import type { TaskInput } from "../../../api/archive/task.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { helperContainerName, jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { copyAccess } from "../../../jetcluster/core/desired/archive/read-copy-for-jet-job.ts";
import { helperPodSettings } from "../../../jetcluster/core/desired/helper-pod-settings.ts";
import { type HelperContext, type ImportTask, stagingKey } from "./helper-inputs.ts";
import { helperJob } from "./helper-pod.ts";

/** The JetCluster whose volume has the copy. */
interface VolumeOwner extends Pick<TaskInput<"import">, "halfRestored"> {
  readonly cluster: JetCluster;
}

/**
 * Builds the Job that reads the copy of `spec.startFrom.copy`.
 * @param owner undefined if the copy is in a bucket
 */
export function importJob(context: HelperContext, task: ImportTask, owner: VolumeOwner | undefined): V1Job {
  const { job, cluster, clusterName } = context;
  const { source, snapshot, copy } = task.imported;
  const { membersHost, archiveContainer } = helperPodSettings(cluster);
  const { place, encryption, env, volumeMounts, ...pod } = copyAccess(cluster.cluster, source, owner?.cluster);
  const container = archiveContainer(helperContainerName, {
    kind: "import",
    ...{ place, encryption, digest: copy?.digest },
    name: copy?.id ?? (source.name === "latest" ? undefined : source.name),
    ...{ clusterName, clusterId: task.clusterId, membersOf: { name: membersHost, port: port.member } },
    ...{ job: source.job ?? jobNameOf(job), snapshot, maps: source.maps },
    halfRestored: owner?.halfRestored,
    writes: task.task === "import" ? "State" : "Maps",
    reportKey: stagingKey(job, task.attempt),
  });
  const main = { ...container, env: [...(container.env ?? []), ...env], volumeMounts };
  return helperJob(context, task.task, task.attempt, { ...pod, container: main });
}
