/** Builds the JetCluster controller from its parts. */
import type { Config } from "../../config.ts";
import { createEngineJobs, createPooledJobsClient } from "../../engine/jobs/client.ts";
import { createMapStatsSource } from "../../engine/metrics/map-stats.ts";
import { createEngineRest, createPooledRestClient } from "../../engine/rest/client.ts";
import { createExpectations } from "../../kube/cache/expectations.ts";
import type { KubeClient } from "../../kube/client/client.ts";
import { systemClock } from "../../kube/clock.ts";
import { ForbiddenError, NotFoundError } from "../../kube/errors.ts";
import { type KubeObject, resources } from "../../kube/objects.ts";
import type { Controller } from "../../kube/queue/controller.ts";
import { backgroundPriority } from "../../kube/queue/workqueue.ts";
import type { ControllerContext, ControllerDefinition, ManagedController } from "../../runtime/manager.ts";
import type { OperatorSettings } from "../core/desired/context.ts";
import { desiredHashes } from "../core/desired/desired-hashes.ts";
import { clusterFacts } from "../metrics/cluster-facts.ts";
import { createClusterMetrics } from "../metrics/cluster-metrics.ts";
import { createChildren } from "./apply/children.ts";
import { guardCommands } from "./apply/command-guard.ts";
import { createEngineCommands } from "./apply/engine-commands.ts";
import { allCaches, type Caches, cacheForObject, createCaches } from "./caches.ts";
import { createHealthPoller } from "./health-poller.ts";
import { createNameConflicts, type NameConflicts } from "./name-conflicts.ts";
import { createProgressSource } from "./observe/archive-progress.ts";
import { createJobSource } from "./observe/jobs.ts";
import { createMemberSource } from "./observe/members.ts";
import { createObserver } from "./observe/observer.ts";
import { createSnapshotSource } from "./observe/snapshots.ts";
import { createStateSizeSource } from "./observe/state-size.ts";
import { createWarningEventSource } from "./observe/warning-events.ts";
import { createWarningIndex } from "./observe/warning-index.ts";
import { classifyEvent, enqueueOptions } from "./predicates.ts";
import { createReconciler, type ReconcilerDependencies } from "./reconciler.ts";
import { createRejectedWrites, type RejectedWrites } from "./rejected-writes.ts";
import { createStatusCache } from "./status-cache.ts";

export const jetClusterController: ControllerDefinition = {
  name: "jetcluster",
  startup: "Required",
  create: createJetClusterController,
};

const monotonicNow = () => performance.now();

function createJetClusterController(context: ControllerContext): ManagedController {
  const { client, logger } = context;
  const enqueue: Controller["enqueue"] = (key, options) => queue.enqueue(key, options);
  const ownStatus = createStatusCache();
  const caches = createCaches({
    informers: context.informers,
    urgencyOf: (change) => classifyEvent(change, ownStatus),
    onChange(key, { initial, urgency }) {
      if (urgency !== "Never") enqueue(key, initial ? { priority: backgroundPriority } : enqueueOptions[urgency]);
    },
  });
  const nameConflicts = createNameConflicts();
  const refusals = createRejectedWrites(
    (key, refusal) => logger.warn("refused by the API server", { key, ...refusal }),
    monotonicNow,
  );
  const observing = startObserving(context, { caches, nameConflicts, refusals, enqueue });
  const { observer } = observing;
  const pass = createReconciler({
    client,
    observer,
    engine: guardCommands(observing.commands, context.isLeader),
    children: createChildren(client, caches),
    nameConflicts,
    refusals,
    ownStatus,
    expectations: createExpectations((written) => cacheForObject(caches, written)),
    events: context.events,
    desired: settingsFrom(context.config),
    logger,
    onObserved: metricsRecorder(context),
  });
  const poller = createHealthPoller({
    pass,
    observer,
    clock: systemClock,
    onNews: (key) => enqueue(key, enqueueOptions.Next),
    onError: (key, error) => logger.error("health poll failed; reconciling", { key, error }),
  });
  const queue = context.createQueue(poller.reconcile);
  return {
    informers: allCaches(caches),
    async run(signal) {
      await Promise.all([queue.run(signal), poller.run(signal)]);
      observing.stop();
    },
  };
}

interface ObserverInputs {
  readonly caches: Caches;
  readonly nameConflicts: NameConflicts;
  readonly refusals: RejectedWrites;
  readonly enqueue: Controller["enqueue"];
}

/** Creates the observer and the engine commands, which share their engine clients. `stop` aborts background queries. */
function startObserving({ client, config }: ControllerContext, { enqueue, ...inputs }: ObserverInputs) {
  const rest = createEngineRest();
  const jobs = createEngineJobs();
  const settings = settingsFrom(config);
  const snapshots = createSnapshotSource(jobs, Date.now, (key) => enqueue(key));
  // After an operator restart, the reconcile that confirms the job list also picks up the size.
  const stateSize = createStateSizeSource(createMapStatsSource(), monotonicNow, (key) =>
    enqueue(key, enqueueOptions.Soon),
  );
  const observer = createObserver({
    ...inputs,
    members: createMemberSource(rest, monotonicNow, createPooledRestClient()),
    jobs: createJobSource(jobs, snapshots, monotonicNow, createPooledJobsClient()),
    namespaceTerminating: (namespace, signal) => isTerminating(client, namespace, signal),
    troubles: createWarningEventSource(client, monotonicNow, createWarningIndex(client, monotonicNow)),
    progress: createProgressSource({ now: monotonicNow }),
    stateSize,
    withoutArchiveImage: config.archiveImage === undefined,
    hashes: (cluster, engine, files) => desiredHashes(settings, cluster, engine, files),
    now: Date.now,
    elapsed: monotonicNow,
  });
  const stop = () => {
    snapshots.stop();
    stateSize.stop();
  };
  return { observer, commands: createEngineCommands(rest, jobs), stop };
}

function metricsRecorder({ registry }: ControllerContext): ReconcilerDependencies["onObserved"] {
  const metrics = createClusterMetrics(registry, Date.now);
  return (key, seen) => {
    const [namespace = "", name = ""] = key.split("/");
    if (seen) metrics.record(clusterFacts(seen.observation.cluster, seen.status));
    else metrics.forget(namespace, name);
  };
}

/** Also returns false without permission to read the namespace. The deletion's timeout then ends the wait. */
async function isTerminating(client: KubeClient, name: string, signal: AbortSignal): Promise<boolean> {
  try {
    const ref = { resource: resources.namespaces, name };
    return (await client.get<KubeObject>(ref, { signal })).metadata.deletionTimestamp !== undefined;
  } catch (error) {
    if (error instanceof ForbiddenError || error instanceof NotFoundError) return false;
    throw error;
  }
}

function settingsFrom(config: Config): OperatorSettings {
  return {
    operator: { namespace: config.pod.namespace, podLabels: config.pod.labels },
    metricsClients: config.metricsClients,
    images: config.engineImages,
    archiveImage: config.archiveImage,
    archiveImagePullPolicy: config.archiveImagePullPolicy,
  };
}
