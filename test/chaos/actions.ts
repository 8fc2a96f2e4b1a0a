/** The user actions of a chaos run. Most only edit a spec, and the checkpoint waits for the operator to apply it. */

import { childNames, label } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../cluster/cluster.ts";
import { until } from "../cluster/run.ts";
import { deleteMemberPods } from "../e2e/support/members/delete-member-pods.ts";
import { condition, isGone, type TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { clusterSizes, jobSpec } from "./environment.ts";
import type { ActionKind } from "./schedule.ts";
import { clusterReportsLoss } from "./statuses.ts";
import { choose, type StepRunner, withRetries } from "./step-context.ts";

/** A stop or a drain may have to wait for another operation, a fault and the recovery from it. */
const operationMillis = 600_000;
const backupMillis = 120_000;

/** Patches only the given fields, so that concurrent actions do not undo each other. */
export function patchSpec({ api, path }: TestedCluster, spec: object): Promise<void> {
  const patch = () => api.request("PATCH", path, { spec }, "application/merge-patch+json");
  return withRetries(`the patch ${JSON.stringify(spec)}`, patch);
}

const scale: StepRunner = async ({ environment }) => {
  const replicas = environment.replicas === clusterSizes.small ? clusterSizes.large : clusterSizes.small;
  environment.replicas = replicas;
  await patchSpec(environment.cluster, { replicas });
  return { outcome: "Done", detail: `requested ${replicas} members` };
};

/** Unlike the restart annotation, an edit of the spec has a generation, which shows when the operator has seen it. */
const roll: StepRunner = async ({ environment, episode }) => {
  await patchSpec(environment.cluster, { podMetadata: { labels: { episode: String(episode) } } });
  return { outcome: "Done", detail: "changed a label of the pods" };
};

const upgradeJob: StepRunner = async ({ environment, step, episode }) => {
  const job = choose(environment.jobs, step)!;
  await withRetries(`the upgrade of ${job.name}`, () => job.apply(jobSpec(job, `episode-${episode}`)));
  return { outcome: "Done", detail: `requested a new revision of ${job.name}` };
};

interface BatchJob {
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** Faults may make a backup fail or retry for long, and a stop deletes it. That is recorded, but violates no property. */
const backUp: StepRunner = async ({ environment: { cluster }, episode }) => {
  const name = `backup-in-episode-${episode}`;
  const path = `/apis/batch/v1/namespaces/${cluster.namespace}/jobs/${name}`;
  const from = `--from=cronjob/${childNames(cluster.name).backupCronJob}`;
  await withRetries(`the Job ${name}`, async () => {
    if (await isGone(cluster.api, path)) await cluster.kubectl("create", "job", name, from);
  });
  const readEnd = async () => {
    if (await isGone(cluster.api, path)) return "deleted";
    const { status } = (await cluster.api.request("GET", path)) as BatchJob;
    return status?.conditions?.find(({ type, status }) => ["Complete", "Failed"].includes(type) && status === "True")
      ?.type;
  };
  const end = await until(name, readEnd, { timeoutMillis: backupMillis, everyMillis: 1_000 }).catch(() => undefined);
  return { outcome: "Done", detail: `the Job ${name} is ${end ?? "unfinished"}` };
};

const stopAndStart: StepRunner = async ({ environment: { cluster } }) => {
  await patchSpec(cluster, { suspend: true });
  const readOutcome = async () => {
    const now = await cluster.read();
    if (condition(now, "Suspended")?.status === "True") {
      return { outcome: "Done", detail: "the cluster has stopped, and its start is requested" } as const;
    }
    if (!clusterReportsLoss(now)) throw new Error(`Ready says: ${condition(now, "Ready")?.message}`);
    return { outcome: "Skipped", detail: "the status reports a loss, which blocks a stop" } as const;
  };
  try {
    return await until("the stop", readOutcome, { timeoutMillis: operationMillis, everyMillis: 1_000 });
  } finally {
    await patchSpec(cluster, { suspend: false });
  }
};

const deletePods: StepRunner = async ({ environment: { cluster }, step }) => {
  const intervalMillis = choose([0, 2_000], step)!;
  await deleteMemberPods(cluster, { intervalMillis });
  return { outcome: "Done", detail: `deleted all member pods, ${intervalMillis} ms apart` };
};

/** Evicts only members. Kafka, the clients and the operator stay, because they may be on the same node. */
const drain: StepRunner = async ({ environment: { cluster }, observer, step }) => {
  const node = choose(observer.memberPods(), step)?.spec.nodeName;
  if (node === undefined) return { outcome: "Skipped", detail: "no member is running" };
  const members = `--pod-selector=${label.cluster}=${cluster.name}`;
  const evict = () => clusterHost.kubectl(["drain", node, members, "--delete-emptydir-data", "--timeout=100s"]);
  try {
    await until(`the drain of ${node}`, evict, { timeoutMillis: operationMillis, everyMillis: 2_000 });
  } finally {
    await withRetries(`uncordoning ${node}`, () => clusterHost.kubectl(["uncordon", node]));
  }
  return { outcome: "Done", detail: `drained ${node}` };
};

export const actions: Record<ActionKind | "deletePods", StepRunner> = {
  deletePods,
  scale,
  roll,
  upgradeJob,
  backUp,
  stopAndStart,
  drain,
};
