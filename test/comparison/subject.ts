/** A running cluster of one variant, with its job, and with a Java and a Node client for each side of a fault. */

import { until } from "../cluster/run.ts";
import { type ClientSides, startClientSides } from "../consistency/client-pod.ts";
import { callAny } from "../consistency/workload.ts";
import { computeJobProgress, type JobProgress } from "../e2e/support/jobs/sample-job.ts";
import { type TestedCluster, testedCluster } from "../e2e/support/members/jet-clusters.ts";
import { signalMembers } from "../e2e/support/members/member-processes.ts";
import type { Finding } from "./results.ts";
import { clientLabels, namespaceOf, sampleJob, type Variant } from "./variant.ts";

export interface Subject extends AsyncDisposable {
  readonly variant: Variant;
  readonly cluster: TestedCluster;
  readonly sides: ClientSides;
  /** Waits until the job has written each key again. The job checks its own counts, and a wrong one stays wrong. */
  checkJob(timeoutMillis: number): Promise<Finding["job"]>;
}

/** @param name must be new, so that the cluster inherits no volume or backup */
export async function startSubject(variant: Variant, name: string): Promise<Subject> {
  await using stack = new AsyncDisposableStack();
  const cluster = testedCluster(namespaceOf(variant.name), name);
  stack.defer(() => remove(variant, cluster));
  await variant.create(cluster);
  const sides = stack.use(await startClientSides(cluster, clientLabels));
  const { origin } = await until("the job's first results", () => readProgress(sides), { timeoutMillis: 180_000 });
  const resources = stack.move();
  return {
    variant,
    cluster,
    sides,
    checkJob: (timeoutMillis) => checkJob(sides, origin, timeoutMillis),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

async function remove(variant: Variant, cluster: TestedCluster): Promise<void> {
  await variant.remove(cluster);
  const killRemaining = async () => {
    const pods = await cluster.pods();
    for (const pod of pods) signalMembers([pod], "SIGKILL");
    return pods.length === 0 || undefined;
  };
  await until(`the end of ${cluster.name}`, killRemaining, { timeoutMillis: 300_000, everyMillis: 3_000 });
}

async function readProgress({ clients }: ClientSides): Promise<JobProgress | undefined> {
  const entries = await callAny(clients, ({ call }) => call("entries", sampleJob.map));
  return computeJobProgress(entries.map((entry) => entry.split("=")[1]));
}

async function checkJob(sides: ClientSides, origin: number, timeoutMillis: number): Promise<Finding["job"]> {
  let lowest = (await readProgress(sides))?.count ?? 0;
  const judge = async () => {
    const now = await readProgress(sides);
    if (!now) return undefined;
    if (now.bad > 0 || now.origin !== origin) return "inexact";
    // The count goes back when the job restarts from a snapshot.
    lowest = Math.min(lowest, now.count);
    return now.keys === sampleJob.keys && now.count >= lowest + 3 * sampleJob.keys ? "exact" : undefined;
  };
  return await until("the job's progress", judge, { timeoutMillis, everyMillis: 2_000 }).catch(
    () => "stopped" as const,
  );
}
