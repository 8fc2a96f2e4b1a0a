/** Waits for the operator as a user would, by watching the status of the JetCluster and its JetJobs. */

import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { jetJobKind } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import type { JobId } from "../../../src/engine/jobs/job-id.ts";
import { type KubeObject, watch } from "../../../test/cluster/kube-watch.ts";
import { condition } from "../../../test/e2e/support/members/jet-clusters.ts";
import type { Release } from "../../../test/e2e/support/operator/operator-release.ts";
import { poll } from "../job-upgrade/engine-control.ts";
import { pollMillis } from "./engine-watcher.ts";
import type { Side, SideContext } from "./side.ts";
import { parseOperatorEvents } from "./steps.ts";

export function createOperatorSide(context: SideContext, operator: Release): Side & Disposable {
  const { cluster } = context;
  const status = watchStatus(context);
  const waitUntilSettled = () => status.waitForCluster("the cluster to match its spec", isSettled);
  const waitForNewJob = ({ metadata }: JetJob, oldJobId: JobId) =>
    status.waitForJob(metadata.name, "a new, stable job", (job) => isStable(job) && job.status?.jobId !== oldJobId);
  return {
    scale: waitUntilSettled,
    rollOutTemplate: waitUntilSettled,
    recover: (killed) =>
      status.waitForCluster("the killed member to be replaced", (now) => {
        const uuid = now.status?.members?.find(({ pod }) => pod === killed.pod.metadata.name)?.uuid;
        return uuid !== undefined && uuid !== killed.uuid && isSettled(now);
      }),
    async stopAndStart() {
      await cluster.edit({ suspend: true });
      await status.waitForCluster("the stop", (now) => condition(now, "Suspended")?.status === "True");
      await cluster.edit({ suspend: false });
      await waitUntilSettled();
    },
    upgradeEngine: (_, job, oldJobId) => waitForNewJob(job, oldJobId),
    upgradeJob: waitForNewJob,
    deploy: ({ metadata }) => status.waitForJob(metadata.name, "its job", (job) => job.status?.jobId !== undefined),
    async waitUntilIdle() {
      for (const name of cluster.jobVersions.keys()) await status.waitForJob(name, "a stable job", isStable);
      await waitUntilSettled();
    },
    async readTimeline(since) {
      const pod = `/api/v1/namespaces/${operator.namespace}/pods/${await operator.pod()}`;
      const sinceTime = new Date(since).toISOString().replace(/\.\d+Z$/, "Z");
      const log = String(await cluster.handle.api.request("GET", `${pod}/log?sinceTime=${sinceTime}`));
      return parseOperatorEvents(log).filter(({ at }) => at >= since);
    },
    [Symbol.dispose]: status.stop,
  };
}

/** The waits read from watches, so they can be frequent without loading the API server. */
function watchStatus({ cluster, signal }: SideContext) {
  const { api, namespace, name } = cluster.handle;
  const watchAll = <T extends KubeObject>(plural: string) =>
    watch<T>(api, `/apis/${jetJobKind.apiVersion}/namespaces/${namespace}/${plural}`, () => undefined);
  const clusters = watchAll<JetCluster>("jetclusters");
  const jobs = watchAll<JetJob>(jetJobKind.plural);
  const waitUntil = async (what: string, holds: () => boolean) => {
    await poll(what, { everyMillis: pollMillis.short, signal }, async () => holds() || undefined);
  };
  const isCurrent = ({ metadata, status }: JetCluster) =>
    metadata.name === name && status?.observedGeneration === cluster.requested().metadata.generation;
  return {
    waitForCluster: (what: string, holds: (now: JetCluster) => boolean) =>
      waitUntil(what, () => clusters.items().some((now) => isCurrent(now) && holds(now))),
    waitForJob: (jobName: string, what: string, holds: (now: JetJob) => boolean) =>
      waitUntil(`JetJob ${jobName}: ${what}`, () =>
        jobs.items().some((now) => now.metadata.name === jobName && holds(now)),
      ),
    stop() {
      clusters.stop();
      jobs.stop();
    },
  };
}

function isSettled(cluster: JetCluster): boolean {
  return condition(cluster, "Ready")?.status === "True" && condition(cluster, "Reconciling")?.reason === "Settled";
}

function isStable({ status }: JetJob): boolean {
  return status?.phase === "Stable" && !status.rollout && status.jobId !== undefined;
}
