import type { KubeConfig } from "@kubernetes/client-node";
import type { Registry } from "prom-client";
import { operatorVersion } from "./config/version.ts";
import type { Config } from "./config.ts";
import { createProgressSource } from "./controller/archive-progress.ts";
import { allCaches, cacheOf, createCaches } from "./controller/caches.ts";
import { createChildren } from "./controller/children.ts";
import { createEngineCommands } from "./controller/engine-commands.ts";
import { guardCommands } from "./controller/guard-commands.ts";
import { createJobSource } from "./controller/jobs.ts";
import { createMemberSource } from "./controller/members.ts";
import { createNameConflicts } from "./controller/name-conflicts.ts";
import { queuedAs, urgencyOf } from "./controller/news.ts";
import { createObserver } from "./controller/observer.ts";
import { createOwnStatus } from "./controller/own-status.ts";
import { createQuietLooks } from "./controller/quiet-looks.ts";
import { createReconciler } from "./controller/reconciler.ts";
import { createRefusals } from "./controller/refusals.ts";
import { createSnapshotSource } from "./controller/snapshots.ts";
import { createStateSizeSource } from "./controller/state-size.ts";
import { createWarnedObjects } from "./controller/warned-objects.ts";
import { createWarningEventSource } from "./controller/warning-events.ts";
import type { OperatorsPart } from "./core/desired/context.ts";
import { desiredHashes } from "./core/desired/desired-hashes.ts";
import { createEngineJobs, createJobsAtRest } from "./engine/jobs.ts";
import { createMapFigures } from "./engine/map-figures.ts";
import { createEngineRest, createKeptRest } from "./engine/rest.ts";
import { createKubeClient, type KubeClient } from "./kube/client.ts";
import { systemClock } from "./kube/clock.ts";
import { type Controller, createController } from "./kube/controller.ts";
import { ForbiddenError, NotFoundError } from "./kube/errors.ts";
import { createEventRecorder } from "./kube/events.ts";
import { createExpectations } from "./kube/expectations.ts";
import { guardWrites } from "./kube/guard.ts";
import { createLeaderElection } from "./kube/leader-election.ts";
import { parseWithoutManagedFields } from "./kube/managed-fields.ts";
import { type KubeObject, resources } from "./kube/objects.ts";
import type { ReflectorObserver } from "./kube/reflector.ts";
import { backgroundPriority } from "./kube/workqueue.ts";
import { clusterFacts } from "./observability/cluster-facts.ts";
import type { Logger } from "./observability/logger.ts";
import { createMetrics } from "./observability/metrics.ts";
import { logReflectors } from "./observability/reflector-log.ts";

export interface OperatorOptions {
  readonly config: Config;
  readonly kubeConfig: KubeConfig;
  /** Unique for this process. */
  readonly identity: string;
  readonly logger: Logger;
  readonly registry: Registry;
}

export interface Operator {
  /** Works until the signal aborts. @throws when the lease is lost: the process must end then. */
  run(signal: AbortSignal): Promise<void>;
  /** Every cache has been filled once. */
  readonly synced: () => boolean;
}

/** A pass asks members, each with a deadline of 10 s, and makes a few writes. */
const passDeadlineMillis = 60_000;
/** What the last writes may still take after the signal. */
const drainMillis = 5_000;

/** Everything the controller is made of, put together. */
export function createOperator(options: OperatorOptions): Operator {
  const { config, logger, identity } = options;
  const metrics = createMetrics(options.registry, {
    controller: "jetcluster",
    workers: config.workers,
    unfinished: () => controller.unfinished(),
    leaseName: config.leaderElection.name,
    apiServer: new URL(options.kubeConfig.getCurrentCluster()?.server ?? "https://unknown").host,
    version: operatorVersion,
    now: Date.now,
  });
  const unguarded = createKubeClient({
    config: options.kubeConfig,
    userAgent: `jet-operator/${operatorVersion}`,
    observer: metrics.requests,
    parse: parseWithoutManagedFields,
  });
  const reading = logReflectors(logger);
  const election = createLeaderElection(unguarded, {
    ...config.leaderElection,
    identity,
    leaseMillis: config.leaderElection.leaseDurationMillis,
    renewDeadlineMillis: config.leaderElection.renewDeadlineMillis,
    retryMillis: config.leaderElection.retryPeriodMillis,
    onFailed: (error) => reading.failed(resources.leases.plural, error, 0, config.leaderElection.namespace),
  });
  const client = guardWrites(unguarded, () => election.mayWrite());
  const ownStatus = createOwnStatus();
  const caches = createCaches({
    client,
    namespaces: config.watchNamespaces,
    urgencyOf: (change) => urgencyOf(change, ownStatus),
    onChange(key, { initial, urgency }) {
      if (urgency === "Never") return;
      controller.enqueue(key, initial ? { priority: backgroundPriority } : queuedAs[urgency]);
    },
    observer: bothOf(metrics.reflectors, reading),
  });
  const events = createEventRecorder({ client, component: "jet-operator", instance: identity });
  const desired = desiredOf(config);
  const nameConflicts = createNameConflicts();
  const refusals = createRefusals(
    (key, refusal) => logger.warn("refused by the API server", { key, ...refusal }),
    () => performance.now(),
  );
  const rest = createEngineRest();
  const jobs = createEngineJobs();
  const snapshots = createSnapshotSource(jobs, Date.now, (key) => controller.enqueue(key));
  // After a start the pass that reads the second list of jobs takes the size along.
  const stateSize = createStateSizeSource(
    createMapFigures(),
    () => performance.now(),
    (key) => controller.enqueue(key, queuedAs.Soon),
  );
  const members = createMemberSource(rest, () => performance.now(), createKeptRest());
  const observer = createObserver({
    caches,
    members,
    jobs: createJobSource(jobs, snapshots, () => performance.now(), createJobsAtRest()),
    namespaceTerminating: (namespace, signal) => isTerminating(client, namespace, signal),
    ...{ nameConflicts, refusals },
    troubles: createWarningEventSource(
      client,
      () => performance.now(),
      createWarnedObjects(client, () => performance.now()),
    ),
    progress: createProgressSource({ now: () => performance.now() }),
    stateSize,
    withoutArchiveImage: config.archiveImage === undefined,
    hashes: (cluster, engine, files) => desiredHashes(desired, cluster, engine, files),
    now: Date.now,
    elapsed: () => performance.now(),
  });
  const pass = createReconciler({
    client,
    observer,
    engine: guardCommands(createEngineCommands(rest, jobs), () => election.mayWrite()),
    children: createChildren(client, caches),
    ...{ nameConflicts, refusals, ownStatus },
    expectations: createExpectations((written) => cacheOf(caches, written)),
    events,
    desired,
    logger,
    onObserved(key, seen) {
      const [namespace = "", name = ""] = key.split("/");
      if (seen) metrics.clusters.record(clusterFacts(seen.observation.cluster, seen.status));
      else metrics.clusters.forget(namespace, name);
    },
  });
  const onError = (key: string, error: unknown) =>
    logger.error("a pass failed and will be tried again", { key, error });
  const onNews = (key: string) => controller.enqueue(key, queuedAs.Next);
  const quiet = createQuietLooks({ pass, observer, clock: systemClock, onNews, onError });
  const controller: Controller = createController({
    reconcile: quiet.reconcile,
    workers: config.workers,
    deadlineMillis: passDeadlineMillis,
    onError,
    observer: metrics.controller,
  });

  const follow = (until: AbortSignal) => Promise.all(allCaches(caches).map((cache) => cache.run(until)));
  const filled = (until: AbortSignal) => Promise.all(allCaches(caches).map((cache) => cache.synced(until)));

  return {
    synced: () => allCaches(caches).every((cache) => cache.hasSynced),
    async run(signal) {
      const stop = AbortSignal.any([signal, election.lost]);
      const standby = new AbortController();
      await election.look(stop);
      let following = follow(AbortSignal.any([stop, standby.signal]));
      await filled(stop);
      logger.info("caches filled; waiting to lead", { lease: config.leaderElection.name });
      await election.lead(stop);
      if (election.followsAnother) {
        // It wrote until a moment ago, and a watch that has died is noticed late: all is listed again.
        standby.abort();
        await following;
        following = follow(stop);
        // Told to end meanwhile: the controller ends at once, and the lease is given back as always.
        await filled(stop).catch(() => undefined);
      }
      metrics.leading(true);
      logger.info("leading", { identity });
      await Promise.all([controller.run(stop), quiet.run(stop)]);
      snapshots.stop();
      stateSize.stop();
      metrics.leading(false);
      if (election.lost.aborted) throw election.lost.reason;
      await events.drain(AbortSignal.timeout(drainMillis));
      await election.release();
      await following;
    },
  };
}

function bothOf(counted: ReflectorObserver, logged: ReflectorObserver): ReflectorObserver {
  return {
    ...counted,
    watchStarted(...said) {
      counted.watchStarted?.(...said);
      logged.watchStarted?.(...said);
    },
    failed(...said) {
      counted.failed?.(...said);
      logged.failed?.(...said);
    },
  };
}

/** @returns false also where it may not be asked: then the deletion's own deadline ends the wait. */
async function isTerminating(client: KubeClient, name: string, signal: AbortSignal): Promise<boolean> {
  try {
    const ref = { resource: resources.namespaces, name };
    return (await client.get<KubeObject>(ref, { signal })).metadata.deletionTimestamp !== undefined;
  } catch (error) {
    if (error instanceof ForbiddenError || error instanceof NotFoundError) return false;
    throw error;
  }
}

function desiredOf(config: Config): OperatorsPart {
  return {
    operator: { namespace: config.pod.namespace, podLabels: config.pod.labels },
    metricsClients: config.metricsClients,
    images: config.engineImages,
    archiveImage: config.archiveImage,
    archiveImagePullPolicy: config.archiveImagePullPolicy,
  };
}
