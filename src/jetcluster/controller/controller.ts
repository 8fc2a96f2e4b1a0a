/** Builds the JetCluster controller from its parts. The operator and the simulation both use this wiring. */

import type { TerminationClient } from "../../engine/instruct-terminating-member.ts";
import type { EngineJobs, PooledJobsClient } from "../../engine/jobs/client.ts";
import type { MarkerClient } from "../../engine/maps/partition-markers.ts";
import type { SettingsClient } from "../../engine/member-settings.ts";
import type { HeapClient } from "../../engine/metrics/heap-client.ts";
import type { JobLoadClient } from "../../engine/metrics/job-load-client.ts";
import type { MapStatsSource } from "../../engine/metrics/read-map-and-object-stats.ts";
import type { SessionPool } from "../../engine/protocol/session-pool.ts";
import type { SplitReportReader } from "../../engine/read-split-report.ts";
import type { EngineRest, PooledRestClient } from "../../engine/rest/client.ts";
import type { StoreChange } from "../../kube/cache/store.ts";
import type { KubeClient } from "../../kube/client/client.ts";
import type { Clock } from "../../kube/clock.ts";
import { ForbiddenError, NotFoundError, NotLeaderError } from "../../kube/errors.ts";
import type { Controller, Reconcile } from "../../kube/queue/reconcile-workers.ts";
import { type KubeObject, resources } from "../../kube/resource-types.ts";
import { createWarningIndex } from "../../runtime/objects-with-warnings-cache.ts";
import { desiredHashes } from "../core/desired/hashes-and-config-changes.ts";
import { createChildren } from "./apply/apply-child-objects.ts";
import { guardCommands } from "./apply/leader-only-engine-commands.ts";
import { createEngineCommands } from "./apply/send-engine-commands.ts";
import { createHealthPoller, type HealthPoller } from "./health-poller.ts";
import { type Caches, cacheForObject } from "./informer-caches.ts";
import { readLimitedResources } from "./limits/read-limit-ranges.ts";
import { createNamespaceLimitsSource } from "./limits/read-namespace-limits.ts";
import { createLoadSource } from "./load/sample-job-load.ts";
import { createSplitReportSource } from "./loss/add-split-reports.ts";
import { createMarkerSource } from "./loss/check-partition-markers.ts";
import { createTerminationSource } from "./loss/instruct-deleted-members.ts";
import { createMemorySource } from "./memory/memory-source.ts";
import { createNetworkSource, type NetworkSource } from "./network/network-source.ts";
import type { PortProbe } from "./network/probe-port.ts";
import { createMemberSettingsSource } from "./observe/ask-members-about-settings.ts";
import { createSnapshotSource } from "./observe/check-snapshot-completeness.ts";
import { createJobSource } from "./observe/list-and-cache-jet-jobs.ts";
import { createStateSizeSource } from "./observe/measure-state-size.ts";
import { createObserver, type Observer, type ObserverDependencies } from "./observe/observer.ts";
import { createProgressSource } from "./observe/poll-archive-job-progress.ts";
import { createMemberSource } from "./observe/query-member-health-and-views.ts";
import { createWarningEventSource } from "./observe/read-warning-events.ts";
import { createClusterStates } from "./per-cluster-state.ts";
import { classifyEvent, enqueueOptions, type Urgency } from "./predicates.ts";
import type { ReconcilerDependencies } from "./reconcile-context.ts";
import { createReconciler } from "./reconciler.ts";
import { postToArchivePod } from "./restore/begin-standby-restore.ts";

export interface JetClusterControllerDependencies
  extends Pick<ReconcilerDependencies, "client" | "events" | "settings" | "logger" | "onObserved"> {
  readonly caches: Caches;
  readonly jetJobs?: ObserverDependencies["jetJobs"];
  readonly engine: EngineClients;
  /** Undefined if connections from this process say nothing about NetworkPolicies. */
  readonly probePort?: PortProbe | undefined;
  readonly tls?: ObserverDependencies["tls"];
  readonly tryDefaultTls?: ObserverDependencies["tryDefaultTls"];
  readonly isLeader: () => boolean;
  readonly enqueue: Controller["enqueue"];
  /** Returns milliseconds since the epoch. */
  readonly now: () => number;
  readonly clock: Clock;
  readonly onPollError: (key: string, error: unknown) => void;
  readonly substitutes?: Substitutes;
}

interface EngineClients {
  readonly rest: EngineRest;
  readonly pooledRest?: PooledRestClient;
  readonly sessionPool?: SessionPool;
  readonly jobs: EngineJobs;
  readonly pooledJobs: PooledJobsClient;
  readonly markers: MarkerClient;
  readonly termination: TerminationClient;
  readonly readSplitReport: SplitReportReader;
  readonly settings: SettingsClient;
  readonly mapStats: MapStatsSource;
  readonly heaps: HeapClient;
  readonly jobLoad: JobLoadClient;
}

/** The parts that the simulation replaces, because it does not model what they depend on or injects faults there. */
interface Substitutes {
  readonly observer?: Partial<ObserverDependencies>;
  readonly reconciler?: Partial<Pick<ReconcilerDependencies, "children" | "plan" | "postToArchivePod">>;
  /** Returns the monotonic time that is used to measure how long a write took to be rejected. */
  readonly rejectionTime?: () => number;
}

export interface JetClusterController {
  readonly reconcile: Reconcile;
  readonly poller: Pick<HealthPoller, "run" | "pollAll">;
  /** Decides whether and when a change in the caches triggers a reconcile. Call it exactly once for each change. */
  classifyEvent(change: StoreChange<KubeObject>): Urgency;
  /** Aborts all background queries. */
  stop(): void;
}

export function createJetClusterController(deps: JetClusterControllerDependencies): JetClusterController {
  const { client, caches, engine, clock, logger, substitutes } = deps;
  const states = createClusterStates({
    cacheFor: (written) => cacheForObject(caches, written),
    onRejected: (key, { message, ...target }) =>
      logger?.warn("write rejected; retrying with backoff", { key, ...target, reason: message }),
    now: deps.now,
    elapsed: substitutes?.rejectionTime ?? (() => clock.monotonic()),
  });
  const observer = buildObserver(deps);
  const reconcile = createReconciler({
    client,
    observer,
    states,
    engine: guardCommands(createEngineCommands(engine.rest, engine.jobs, engine.termination), deps.isLeader),
    postToArchivePod: (...request) =>
      deps.isLeader() ? postToArchivePod(...request) : Promise.reject(new NotLeaderError("a restore")),
    children: createChildren(client, caches),
    events: deps.events,
    settings: deps.settings,
    logger,
    onObserved: deps.onObserved,
    ...substitutes?.reconciler,
  });
  const poller = createHealthPoller({
    reconcile,
    states,
    observer,
    clock,
    onChange: (key) => deps.enqueue(key, enqueueOptions.Next),
    onError: deps.onPollError,
  });
  return {
    reconcile: poller.reconcile,
    poller,
    classifyEvent: (change) => classifyEvent(change, states),
    stop: () => states.clear(),
  };
}

function buildNetworkSource(deps: JetClusterControllerDependencies): NetworkSource | undefined {
  const { client, caches, settings, probePort: probe, clock, logger } = deps;
  const onError = (key: string, error: unknown) => logger?.warn("testing the network failed", { key, error });
  const elapsed = () => clock.monotonic();
  return (
    probe && createNetworkSource({ client, caches, settings, probe, elapsed, onError }, (key) => deps.enqueue(key))
  );
}

function buildObserver(deps: JetClusterControllerDependencies): Observer {
  const { client, caches, engine, settings, enqueue, now } = deps;
  const elapsed = () => deps.clock.monotonic();
  const snapshots = createSnapshotSource(engine.jobs, now, (key) => enqueue(key));
  const { namespaceTerminating = (name: string, signal: AbortSignal) => isTerminating(client, name, signal) } =
    deps.substitutes?.observer ?? {};
  return createObserver({
    caches,
    jetJobs: deps.jetJobs,
    members: createMemberSource(engine.rest, elapsed, engine.pooledRest, engine.sessionPool),
    splitReports: createSplitReportSource(engine.readSplitReport, elapsed),
    jobs: createJobSource(engine.jobs, snapshots, elapsed, engine.pooledJobs, now),
    memberSettings: createMemberSettingsSource({
      engine: engine.settings,
      client,
      log: deps.logger ?? { info: () => {} },
      elapsed,
    }),
    deletedMembers: { client, rest: engine.rest },
    namespaceTerminating,
    limitedResources: (namespace, signal) => readLimitedResources(client, namespace, signal),
    namespaceLimits: createNamespaceLimitsSource(client, elapsed),
    termination: createTerminationSource({ client: engine.termination, isLeader: deps.isLeader, namespaceTerminating }),
    warningEvents: createWarningEventSource(client, elapsed, createWarningIndex(client, elapsed), namespaceTerminating),
    progress: createProgressSource({ now: elapsed }),
    // The reconcile is delayed briefly. After an operator restart, the reconcile that confirms the job list can then
    // also report the measured state size.
    stateSize: createStateSizeSource(engine.mapStats, elapsed, (key) => enqueue(key, enqueueOptions.Soon)),
    markers: createMarkerSource(engine.markers, elapsed, (key, reason) =>
      deps.logger?.warn("writing the partition markers failed; retrying", { key, reason }),
    ),
    load: createLoadSource({
      client: engine.jobLoad,
      clock: deps.clock,
      now,
      // The reconcile updates the metrics. It writes the status only if that has changed.
      onSampled: (key) => enqueue(key, enqueueOptions.Next),
      onError: (key, error) => deps.logger?.error("sampling the load of jobs failed", { key, error }),
    }),
    memory: createMemorySource({
      client: engine.heaps,
      now: elapsed,
      onChange: (key, change) => enqueue(key, change ? enqueueOptions.Next : enqueueOptions.Soon),
      onError: (key, error) => deps.logger?.error("measuring the heaps failed", { key, error }),
    }),
    network: buildNetworkSource(deps),
    tls: deps.tls,
    tryDefaultTls: deps.tryDefaultTls,
    withoutArchiveImage: settings.archiveImage === undefined,
    hashes: (...inputs) => desiredHashes(settings, ...inputs),
    now,
    elapsed,
    ...deps.substitutes?.observer,
  });
}

/**
 * Returns whether the namespace is being deleted. The result is false if the operator is not permitted to read the
 * namespace. The deletion of the JetCluster then waits until its timeout expires.
 */
async function isTerminating(client: KubeClient, name: string, signal: AbortSignal): Promise<boolean> {
  try {
    const ref = { resource: resources.namespaces, name };
    return (await client.get<KubeObject>(ref, { signal })).metadata.deletionTimestamp !== undefined;
  } catch (error) {
    if (error instanceof ForbiddenError || error instanceof NotFoundError) return false;
    throw error;
  }
}
