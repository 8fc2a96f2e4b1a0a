/** Connects the JetCluster controller to the manager, the real engine clients and the system clock. */

import process from "node:process";
import { tlsConnectionLimit } from "../../engine/connection-pool-sizes.ts";
import { createTerminationClient } from "../../engine/instruct-terminating-member.ts";
import { createEngineJobs, createPooledJobsClient } from "../../engine/jobs/client.ts";
import { limitKeptTlsConnections } from "../../engine/kept-tls-connections.ts";
import { createMarkerClient } from "../../engine/maps/partition-markers.ts";
import { createSettingsClient } from "../../engine/member-settings.ts";
import { createHeapClient } from "../../engine/metrics/heap-client.ts";
import { createJobLoadClient } from "../../engine/metrics/job-load-client.ts";
import { createMapStatsSource } from "../../engine/metrics/read-map-and-object-stats.ts";
import { createTlsReportReader } from "../../engine/metrics/read-tls-report.ts";
import { chooseTlsWith } from "../../engine/open-connection.ts";
import { sessionPool } from "../../engine/protocol/session-pool.ts";
import { createSplitReportReader } from "../../engine/read-split-report.ts";
import { createEngineRest, createPooledRestClient } from "../../engine/rest/client.ts";
import { systemClock } from "../../kube/clock.ts";
import type { Controller } from "../../kube/queue/reconcile-workers.ts";
import { backgroundPriority } from "../../kube/queue/workqueue.ts";
import { keyOf, splitKey } from "../../kube/resource-types.ts";
import type { ControllerContext, ControllerDefinition, ManagedController } from "../../runtime/manager.ts";
import { currentLoad } from "../core/model/load/load-history.ts";
import { createClusterMetrics } from "../metrics/cluster-metrics.ts";
import { clusterFacts } from "../metrics/metric-values-from-status.ts";
import { createJetClusterController, type JetClusterController } from "./controller.ts";
import { allCaches, type Caches, createCaches } from "./informer-caches.ts";
import { createPortProbe, isInPodNetwork } from "./network/probe-port.ts";
import { settingsFrom } from "./operator-settings.ts";
import { enqueueOptions } from "./predicates.ts";
import type { ReconcilerDependencies } from "./reconcile-context.ts";
import { createOperatorCredentials } from "./tls/operator-credentials.ts";
import { createRootKeySource, type RootKeySource } from "./tls/root-key.ts";
import { createTlsSource, type TlsSource } from "./tls/tls-source.ts";
import { createDefaultTlsTrial } from "./tls/try-default-tls.ts";
import { clustersAffectedBy, watchJetJobs } from "./watch-jet-jobs.ts";

export const jetClusterController: ControllerDefinition = { name: "jetcluster", startup: "Required", create };

function create(context: ControllerContext): ManagedController {
  const { client, events, isLeader, logger } = context;
  const enqueue: Controller["enqueue"] = (key, options) => queue.enqueue(key, options);
  const caches = createCaches({
    informers: context.informers,
    classifyEvent: (change) => controller.classifyEvent(change),
    onChange(key, { initial, urgency }) {
      if (urgency !== "Never") enqueue(key, initial ? { priority: backgroundPriority } : enqueueOptions[urgency]);
    },
  });
  const jetJobs = watchJetJobs(context.informers, (change) => {
    for (const key of clustersAffectedBy(change)) enqueue(key, enqueueOptions.Now);
  });
  const rootKey = createRootKeySource(client, context.config.leaderElection);
  const controller: JetClusterController = createJetClusterController({
    client,
    caches,
    jetJobs,
    events,
    isLeader,
    logger,
    enqueue,
    engine: engineClients(),
    probePort: isInPodNetwork(context.config.pod.name) ? createPortProbe() : undefined,
    tls: tlsSource(context, caches, rootKey),
    tryDefaultTls: createDefaultTlsTrial(client, rootKey),
    settings: settingsFrom(context.config),
    now: Date.now,
    clock: systemClock,
    onObserved: metricsRecorder(context),
    onPollError: (key, error) => logger.error("health poll failed; reconciling", { key, error }),
  });
  const queue = context.createQueue(controller.reconcile);
  return {
    informers: allCaches(caches),
    async run(signal) {
      // The wait for the JetJobs fails only when the signal aborts, so its error can be ignored.
      const jetJobsListed = jetJobs.synced(signal).then(
        () => enqueueClustersWithJetJobs(caches, enqueue),
        () => {},
      );
      await Promise.all([queue.run(signal), controller.poller.run(signal), jetJobsListed]);
      controller.stop();
    },
  };
}

/**
 * Queues the clusters that allow JetJobs, after the JetJobs were first listed. An empty list causes no change event,
 * but a cluster may have to release the lock of a JetJob that no longer exists.
 */
function enqueueClustersWithJetJobs({ jetClusters }: Caches, enqueue: Controller["enqueue"]): void {
  for (const cluster of jetClusters.list()) {
    if (cluster.spec.jobs.allowJetJobs) enqueue(keyOf(cluster), enqueueOptions.Now);
  }
}

/** The connections of the JetJob controller get their certificates from here too. */
function tlsSource(
  { client, config, logger }: ControllerContext,
  { pods, configMaps, jetClusters }: Caches,
  rootKey: RootKeySource,
): TlsSource {
  const credentials = createOperatorCredentials(pods);
  chooseTlsWith(credentials.lookUp);
  const memoryBytes = process.constrainedMemory();
  limitKeptTlsConnections(() => tlsConnectionLimit(memoryBytes, jetClusters.size));
  return createTlsSource({
    client,
    log: logger,
    configMaps,
    credentials,
    rootKey,
    testsNetwork: isInPodNetwork(config.pod.name),
    readReport: createTlsReportReader(),
    elapsed: () => systemClock.monotonic(),
  });
}

function engineClients() {
  return {
    rest: createEngineRest(),
    pooledRest: createPooledRestClient(),
    sessionPool,
    jobs: createEngineJobs(),
    pooledJobs: createPooledJobsClient(),
    heaps: createHeapClient(),
    markers: createMarkerClient(),
    termination: createTerminationClient(),
    readSplitReport: createSplitReportReader(),
    settings: createSettingsClient(),
    mapStats: createMapStatsSource(),
    jobLoad: createJobLoadClient(),
  };
}

function metricsRecorder({ registry }: ControllerContext): ReconcilerDependencies["onObserved"] {
  const metrics = createClusterMetrics(registry, Date.now);
  return (key, seen) => {
    const [namespace, name] = splitKey(key);
    if (!seen) return metrics.forget(namespace, name);
    const { cluster, load, now, tls } = seen.observation;
    const facts = clusterFacts(cluster, seen.status, (id) => currentLoad(load?.get(id), now));
    metrics.record({ ...facts, tlsReports: tls?.reports });
  };
}
