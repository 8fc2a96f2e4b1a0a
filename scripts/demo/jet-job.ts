import { readFileSync } from "node:fs";
import type { JetJob } from "../../src/api/jetjob/jet-job.ts";
import { jetJobKind } from "../../src/api/jetjob/labels-annotations-and-names.ts";
import { clusterHost } from "../../test/cluster/cluster.ts";
import { connect } from "../../test/cluster/kube-watch.ts";
import { until } from "../../test/cluster/run.ts";
import { jobCondition } from "../../test/e2e/support/jobs/jet-jobs.ts";
import { type SampleJob, sampleJobArguments } from "../../test/e2e/support/jobs/sample-job.ts";
import { sampleJobJar } from "../../test/images/sample-job.ts";

interface ClusterName {
  readonly namespace: string;
  readonly name: string;
}

const configMap = { name: "sample-job", key: "sample-job.jar" };
const waitOptions = { timeoutMillis: 900_000, everyMillis: 500 };

/** Stores the sample job's jar in the ConfigMap that `rollOut` refers to. */
export async function uploadJar(namespace: string, print: (line: string) => void): Promise<void> {
  const jar = readFileSync(await sampleJobJar("platform", print)).toString("base64");
  await connect(clusterHost.kubeconfigPath).request("POST", `/api/v1/namespaces/${namespace}/configmaps`, {
    metadata: { name: configMap.name },
    binaryData: { [configMap.key]: jar },
  });
}

/**
 * Applies the sample job as a JetJob, and prints a row whenever its status changes, until it is Ready.
 * @throws Error if the revision is rolled back or fails, or after 15 minutes
 */
export async function rollOut(cluster: ClusterName, job: SampleJob, print: (row: string) => void): Promise<void> {
  const { apiVersion, kind, plural } = jetJobKind;
  const metadata = { name: job.name, namespace: cluster.namespace };
  const spec = { cluster: cluster.name, jar: { configMap, arguments: sampleJobArguments(job) } };
  await clusterHost.kubectl(["apply", "-f", "-"], { input: JSON.stringify({ apiVersion, kind, metadata, spec }) });

  const api = connect(clusterHost.kubeconfigPath);
  const path = `/apis/${apiVersion}/namespaces/${cluster.namespace}/${plural}/${job.name}`;
  print(row("PHASE", "STEP", "REVISION", "WAITING FOR"));
  let shown = "";
  const hasSettled = async () => {
    const seen = (await api.request("GET", path)) as JetJob;
    if (seen.status?.observedGeneration !== seen.metadata.generation) return undefined;
    const line = statusRow(seen);
    if (line !== shown) print(line);
    shown = line;
    return isReady(seen) || ["RolledBack", "Failed"].includes(seen.status?.phase ?? "") ? seen : undefined;
  };
  const settled = await until(`the JetJob ${job.name}`, hasSettled, waitOptions);
  if (isReady(settled)) return;
  throw new Error(`the JetJob ${job.name} is ${settled.status?.phase}: ${jobCondition(settled, "Ready")?.message}`);
}

const isReady = (job: JetJob) => jobCondition(job, "Ready")?.status === "True";

function statusRow({ status }: JetJob): string {
  const revision = status?.rollout?.revision ?? status?.revision ?? "";
  const waitingFor = (status?.blockedBy?.[0]?.observed ?? "").slice(0, 100);
  return row(status?.phase ?? "", status?.rollout?.step ?? "", String(revision), waitingFor);
}

function row(phase: string, step: string, revision: string, waitingFor: string): string {
  return `${phase.padEnd(11)} ${step.padEnd(11)} ${revision.padEnd(9)} ${waitingFor}`.trimEnd();
}
