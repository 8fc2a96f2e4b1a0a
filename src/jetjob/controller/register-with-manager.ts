/** Connects the JetJob controller to the manager, the real engine clients and the system clock. */

import { createJobDeployer } from "../../engine/deploy/client.ts";
import { createEngineJobs, createPooledJobsClient, defaultLimits } from "../../engine/jobs/client.ts";
import { createJobLoadClient } from "../../engine/metrics/job-load-client.ts";
import { createEngineRest } from "../../engine/rest/client.ts";
import { knownJobs } from "../../hazelcast/job-status.ts";
import { settingsFrom } from "../../jetcluster/controller/operator-settings.ts";
import { hasOperatorCertificate } from "../../jetcluster/controller/tls/operator-credentials.ts";
import { systemClock } from "../../kube/clock.ts";
import { splitKey } from "../../kube/resource-types.ts";
import type { ControllerContext, ControllerDefinition, ManagedController } from "../../runtime/manager.ts";
import { createJobMetrics } from "../metrics/job-metrics.ts";
import type { JobControllerDependencies } from "./dependencies.ts";
import { createJobCaches } from "./informer-caches.ts";
import { createFlowSampler } from "./observe/sample-job-flow.ts";
import { createJobReconciler } from "./reconciler.ts";

export const jetJobController: ControllerDefinition = { name: "jetjob", startup: "Optional", create };

function create(context: ControllerContext): ManagedController {
  const { client, events, isLeader, logger } = context;
  const caches = createJobCaches(context.informers, (key) => queue.enqueue(key));
  // The pooled client is the only one that lists jobs here, so it gets the time and size limits of a full list.
  const limits = { totalMillis: defaultLimits.totalMillis, receivedBytes: 2 * defaultLimits.receivedBytes };
  const engine = {
    rest: createEngineRest(),
    jobs: createEngineJobs(),
    pooledJobs: createPooledJobsClient({ limits }),
    deployer: createJobDeployer(),
  };
  const queue = context.createQueue(
    createJobReconciler({
      client,
      caches,
      engine,
      sampleFlow: createFlowSampler(
        createJobLoadClient(),
        () => systemClock.monotonic(),
        (error) => logger.error("sampling the items of a job failed", { error }),
      ),
      hasCertificate: hasOperatorCertificate,
      events,
      isLeader,
      logger,
      settings: settingsFrom(context.config),
      now: Date.now,
      clock: systemClock,
      onObserved: metricsRecorder(context),
    }),
  );
  return { informers: Object.values(caches), run: (signal) => queue.run(signal) };
}

function metricsRecorder({ registry }: ControllerContext): JobControllerDependencies["onObserved"] {
  const metrics = createJobMetrics(registry);
  return (key, observed) => {
    const [namespace, name] = splitKey(key);
    if (!observed) return metrics.forget(namespace, name);
    const { jetJob, status, observation } = observed;
    const listed = knownJobs(observation.engine);
    const details = listed.find(({ id }) => id === status.jobId)?.details;
    const snapshotIntervalMillis = details?.takesSnapshots ? details.snapshotIntervalMillis : undefined;
    const flow = typeof observation.flow === "object" ? observation.flow : undefined;
    metrics.record(jetJob, status, { lastSnapshotAt: details?.snapshot?.stats?.endedAt, snapshotIntervalMillis, flow });
  };
}
