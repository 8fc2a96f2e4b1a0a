/** The steps that the tests of automatic restores share. */
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { label } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";

/** Makes a backup, and returns the status that records it. */
export async function backUp(cluster: TestedCluster): Promise<JetCluster["status"]> {
  const began = Date.now();
  await cluster.kubectl("create", "job", `backup-${began}`, `--from=cronjob/${cluster.name}-backup`);
  const isRecorded = ({ status }: JetCluster) => Date.parse(status?.archive?.copiedSince ?? "") > began;
  return (await cluster.waitFor("the backup", isRecorded)).status;
}

export async function forceDeleteMembers({ kubectl, name }: TestedCluster): Promise<void> {
  await kubectl("delete", "pods", "-l", `${label.cluster}=${name}`, "--grace-period=0", "--force", "--wait=false");
}

/** Waits until the cluster has gone back to this time and is ready. */
export async function restoredTo(cluster: TestedCluster, stateAt: string | undefined): Promise<JetCluster["status"]> {
  const { spec } = await cluster.waitFor("the restore", ({ status }) => status?.lastRestore?.stateAt === stateAt);
  return (await cluster.ready(spec.replicas)).status;
}
