/** Builds the JetCluster controller from its parts. */
import type { Config } from "../config.ts";
import type { OperatorsPart } from "../core/desired/context.ts";
import { desiredHashes } from "../core/desired/desired-hashes.ts";
import { createEngineJobs, createJobsAtRest } from "../engine/jobs.ts";
import { createMapFigures } from "../engine/map-figures.ts";
import { createEngineRest, createKeptRest } from "../engine/rest.ts";
import type { KubeClient } from "../kube/client.ts";
import { systemClock } from "../kube/clock.ts";
import type { Controller } from "../kube/controller.ts";
import { ForbiddenError, NotFoundError } from "../kube/errors.ts";
import { createExpectations } from "../kube/expectations.ts";
import { type KubeObject, resources } from "../kube/objects.ts";
import { backgroundPriority } from "../kube/workqueue.ts";
import { clusterFacts } from "../observability/cluster-facts.ts";
import { createClusterMetrics } from "../observability/cluster-metrics.ts";
import type { ControllerContext, ControllerDefinition, ManagedController } from "../runtime/manager.ts";
import { createProgressSource } from "./archive-progress.ts";
import { allCaches, type Caches, cacheOf, createCaches } from "./caches.ts";
import { createChildren } from "./children.ts";
import { createEngineCommands } from "./engine-commands.ts";
import { guardCommands } from "./guard-commands.ts";
import { createJobSource } from "./jobs.ts";
import { createMemberSource } from "./members.ts";
import { createNameConflicts, type NameConflicts } from "./name-conflicts.ts";
import { queuedAs, urgencyOf } from "./news.ts";
import { createObserver } from "./observer.ts";
import { createOwnStatus } from "./own-status.ts";
import { createQuietLooks } from "./quiet-looks.ts";
import { createReconciler, type ReconcilerParts } from "./reconciler.ts";
import { createRefusals, type Refusals } from "./refusals.ts";
import { createSnapshotSource } from "./snapshots.ts";
import { createStateSizeSource } from "./state-size.ts";
import { createWarnedObjects } from "./warned-objects.ts";
import { createWarningEventSource } from "./warning-events.ts";

export const jetClusterController: ControllerDefinition = {
  name: "jetcluster",
  startup: "Required",
  create: createJetClusterController,
};

const monotonicNow = () => performance.now();

function createJetClusterController(context: ControllerContext): ManagedController {
  const { client, logger } = context;
  const enqueue: Controller["enqueue"] = (key, options) => queue.enqueue(key, options);
  const ownStatus = createOwnStatus();
  const caches = createCaches({
    informers: context.informers,
    urgencyOf: (change) => urgencyOf(change, ownStatus),
    onChange(key, { initial, urgency }) {
      if (urgency !== "Never") enqueue(key, initial ? { priority: backgroundPriority } : queuedAs[urgency]);
    },
  });
  const nameConflicts = createNameConflicts();
  const refusals = createRefusals(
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
    expectations: createExpectations((written) => cacheOf(caches, written)),
    events: context.events,
    desired: settingsFrom(context.config),
    logger,
    onObserved: metricsRecorder(context),
  });
  const poller = createQuietLooks({
    pass,
    observer,
    clock: systemClock,
    onNews: (key) => enqueue(key, queuedAs.Next),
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
  readonly refusals: Refusals;
  readonly enqueue: Controller["enqueue"];
}

/** Creates the observer and the engine commands, which share their engine clients. `stop` aborts background queries. */
function startObserving({ client, config }: ControllerContext, { enqueue, ...inputs }: ObserverInputs) {
  const rest = createEngineRest();
  const jobs = createEngineJobs();
  const settings = settingsFrom(config);
  const snapshots = createSnapshotSource(jobs, Date.now, (key) => enqueue(key));
  // After an operator restart, the reconcile that confirms the job list also picks up the size.
  const stateSize = createStateSizeSource(createMapFigures(), monotonicNow, (key) => enqueue(key, queuedAs.Soon));
  const observer = createObserver({
    ...inputs,
    members: createMemberSource(rest, monotonicNow, createKeptRest()),
    jobs: createJobSource(jobs, snapshots, monotonicNow, createJobsAtRest()),
    namespaceTerminating: (namespace, signal) => isTerminating(client, namespace, signal),
    troubles: createWarningEventSource(client, monotonicNow, createWarnedObjects(client, monotonicNow)),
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

function metricsRecorder({ registry }: ControllerContext): ReconcilerParts["onObserved"] {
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

function settingsFrom(config: Config): OperatorsPart {
  return {
    operator: { namespace: config.pod.namespace, podLabels: config.pod.labels },
    metricsClients: config.metricsClients,
    images: config.engineImages,
    archiveImage: config.archiveImage,
    archiveImagePullPolicy: config.archiveImagePullPolicy,
  };
}
