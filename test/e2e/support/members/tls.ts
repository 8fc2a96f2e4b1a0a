import { afterEach, expect } from "vitest";
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { nextReader } from "../archive/archived-clusters.ts";
import type { EngineClient } from "../clients/clients.ts";
import { connectionTarget } from "../jobs/job-cluster.ts";
import { historyAfterProgress } from "../jobs/versioned-job.ts";
import { printState } from "../operator/operator-for.ts";
import type { Release } from "../operator/operator-release.ts";
import { newestEngine as version } from "./engines.ts";
import { condition, type TestedCluster } from "./jet-clusters.ts";

export const stock = { entries: 2_000, length: 1_000 };

/** The kubelet updates a pod's files within 90 seconds, and at once when the pod changes. */
export async function withPromptFiles<T>({ kubectl, name }: TestedCluster, wait: () => Promise<T>): Promise<T> {
  const touch = () =>
    kubectl("annotate", "pods", `-l=jet-operator.io/cluster=${name}`, "--overwrite", `at=${Date.now()}`);
  const timer = setInterval(() => touch().catch(() => {}), 8_000);
  return await wait().finally(() => clearInterval(timer));
}

export function waitForTls(cluster: TestedCluster, reason: string): Promise<JetCluster> {
  const holds = (now: JetCluster) =>
    now.status?.observedGeneration === now.metadata.generation && condition(now, "TlsInEffect")?.reason === reason;
  return cluster.waitFor(reason, holds);
}

export const memberLogs = ({ kubectl, name }: TestedCluster) =>
  kubectl("logs", `-l=jet-operator.io/cluster=${name}`, "--tail=-1");
export const secretsOf = async ({ kubectl, name }: TestedCluster) =>
  (await kubectl("get", "secrets", `-l=jet-operator.io/cluster=${name}`, "-o=name")).split("\n").filter(Boolean);

export function tlsReader(cluster: TestedCluster, last?: EngineClient): Promise<EngineClient> {
  return nextReader(last, { ...connectionTarget(cluster, version), tlsSecret: `${cluster.name}-client-web-tls` });
}

export async function expectExact(reader: EngineClient, job: string, versions: readonly string[]): Promise<void> {
  const history = await historyAfterProgress(reader, job, versions.at(-1) ?? "");
  expect(history).toMatchObject({ versions, emptyStarts: 1, wrong: 0, missing: 0 });
  expect(await reader.differing("stock", stock)).toBe(0);
}

export function printOnFailure(cluster: TestedCluster, operator: () => Release): void {
  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    await printState(cluster, operator());
    const lines = (await memberLogs(cluster).catch(String)).split("\n");
    console.error(lines.filter((line) => /TLS|event=/.test(line)).join("\n"));
  });
}
