import { clusterHost } from "../../../cluster/cluster.ts";
import { type ClientPod, type EngineClient, startClient } from "../clients/clients.ts";
import { type TestedCluster, testedCluster } from "../members/jet-clusters.ts";

/** Returns the spec fields for small members in Archive mode that admit client pods with these labels. */
export const archiveModeSpec = (
  labels: Readonly<Record<string, string>>,
  archive: { jobTimeoutSeconds?: number } = {},
) => ({
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "450Mi" } },
  network: { clients: [{ podSelector: { matchLabels: labels } }] },
  losslessRestart: { mode: "Archive" as const, archive: { storage: { size: "1Gi" }, ...archive } },
});

/**
 * Removes the cluster of an earlier run. It also removes the volumes, because a new cluster would restore the archive
 * on them.
 */
export async function cleanCluster(namespace: string, name: string): Promise<TestedCluster> {
  const cluster = testedCluster(namespace, name);
  await removeWithVolumes(cluster);
  return cluster;
}

export async function removeWithVolumes(cluster: TestedCluster): Promise<void> {
  await cluster.remove();
  await cluster.kubectl("delete", "persistentvolumeclaims", "--all", "--wait=true");
}

/**
 * Replaces the previous client with a new, connected one. These tests do not cover a client that outlives the cluster.
 */
export async function nextReader(last: EngineClient | undefined, pod: Omit<ClientPod, "name">): Promise<EngineClient> {
  await last?.stop();
  const reader = await startClient(clusterHost, { ...pod, name: "reader" });
  await reader.waitConnected(180_000);
  return reader;
}
