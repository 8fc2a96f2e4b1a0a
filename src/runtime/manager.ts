/**
 * The manager runs the controllers of one operator process. It owns what they share: the API client, the informers, the
 * event recorder and the leader election.
 */
import type { KubeConfig } from "@kubernetes/client-node";
import type { Registry } from "prom-client";
import { operatorVersion } from "../config/version.ts";
import type { Config } from "../config.ts";
import type { Informer } from "../kube/cache/informer.ts";
import type { ReflectorObserver } from "../kube/cache/reflector.ts";
import { createKubeClient, type KubeClient } from "../kube/client/client.ts";
import { guardWrites } from "../kube/client/leader-only-writes.ts";
import { parseWithoutManagedFields } from "../kube/client/parse-without-managed-fields.ts";
import { createEventRecorder, type EventRecorder } from "../kube/events/recorder.ts";
import { createLeaderElection, type LeaderElection } from "../kube/leader/leader-election.ts";
import { type Controller, createController, type Reconcile } from "../kube/queue/reconcile-workers.ts";
import { resources } from "../kube/resource-types.ts";
import { logReflectors } from "../observability/log-watch-failures.ts";
import type { Logger } from "../observability/logger.ts";
import { createMetrics, type Metrics } from "../observability/register-shared-metrics.ts";
import { type OptionalKind, withOptionalKinds } from "./optional-kinds.ts";
import { createSharedInformers, type SharedInformers } from "./shared-informers.ts";

export interface ManagerOptions {
  readonly config: Config;
  readonly kubeConfig: KubeConfig;
  /** The name of this process in the Lease. It must be unique. */
  readonly identity: string;
  readonly logger: Logger;
  readonly registry: Registry;
  /** The kinds whose missing CRD or permissions are logged with a hint, and are not counted as failures. */
  readonly optionalKinds?: readonly OptionalKind[];
}

/** What the manager provides to a controller. */
export interface ControllerContext extends Pick<ManagerOptions, "config" | "logger" | "registry"> {
  /** Writes through this client fail unless the process is the leader. */
  readonly client: KubeClient;
  readonly isLeader: () => boolean;
  readonly informers: Pick<SharedInformers, "watch">;
  readonly events: EventRecorder;
  /** Creates the controller's work queue, with its workers, metrics and error log. */
  createQueue(reconcile: Reconcile): Controller;
}

export interface ManagedController {
  /** The controller runs only after these have synced. */
  readonly informers: readonly Informer<unknown>[];
  /** Reconciles until the signal aborts. It is called at most once, and only on the leader. */
  run(signal: AbortSignal): Promise<void>;
}

export interface ControllerDefinition {
  /** The value of the `controller` label of metrics and logs. */
  readonly name: string;
  /**
   * The process is not ready and does not lead until the informers of a required controller have synced. An optional
   * controller waits for its own informers without delaying the process, so its missing CRD or permissions do not
   * affect the other controllers. It starts once the CRD and the permissions exist.
   */
  readonly startup: "Required" | "Optional";
  create(context: ControllerContext): ManagedController;
}

export interface Manager {
  /** Runs until the signal aborts. @throws if the Lease is lost. The process must then exit. */
  run(signal: AbortSignal): Promise<void>;
  /** Whether the informers of all required controllers have synced. */
  readonly synced: () => boolean;
}

/** A reconcile queries the members, with a deadline of 10 s for each query, and makes a few writes. */
const reconcileDeadlineMillis = 60_000;
/** The time that pending events get at shutdown. */
const drainMillis = 5_000;

export function createManager(options: ManagerOptions, definitions: readonly ControllerDefinition[]): Manager {
  const { config, logger, registry, identity } = options;
  const { metrics, election, client, informers } = connect(options);
  const events = createEventRecorder({ client, component: "jet-operator", instance: identity });
  const shared = { config, logger, registry, client, informers, events, isLeader: () => election.mayWrite() };
  const controllers = definitions.map(({ name, startup, create }) => {
    const createQueue = (reconcile: Reconcile) => queueFor(name, reconcile, metrics, options);
    return { name, startup, controller: create({ ...shared, createQueue }) };
  });
  const required = controllers.flatMap(({ startup, controller }) =>
    startup === "Required" ? controller.informers : [],
  );
  return {
    synced: () => required.every(({ hasSynced }) => hasSynced),
    async run(signal) {
      const stop = AbortSignal.any([signal, election.lost]);
      const { watching } = await becomeLeader({ election, informers, required }, options, stop);
      metrics.leading(true);
      logger.info("leading", { identity });
      await Promise.all(controllers.map(({ name, controller }) => runWhenSynced(name, controller, logger, stop)));
      metrics.leading(false);
      if (election.lost.aborted) throw election.lost.reason;
      await events.drain(AbortSignal.timeout(drainMillis));
      await election.release();
      await watching;
    },
  };
}

function connect({ config, kubeConfig, identity, logger, registry, optionalKinds = [] }: ManagerOptions) {
  const { leaderElection: lease, watchNamespaces } = config;
  const metrics = createMetrics(registry, {
    leaseName: lease.name,
    apiServer: new URL(kubeConfig.getCurrentCluster()?.server ?? "https://unknown").host,
    version: operatorVersion,
  });
  const unguarded = createKubeClient({
    config: kubeConfig,
    userAgent: `jet-operator/${operatorVersion}`,
    observer: metrics.requests,
    parse: parseWithoutManagedFields,
  });
  const log = logReflectors(logger);
  const election = createLeaderElection(unguarded, {
    ...lease,
    identity,
    leaseMillis: lease.leaseDurationMillis,
    retryMillis: lease.retryPeriodMillis,
    onFailed: (error) => log.failed(resources.leases.plural, error, 0, lease.namespace),
  });
  const client = guardWrites(unguarded, () => election.mayWrite());
  const informers = createSharedInformers({
    client,
    namespaces: watchNamespaces.length > 0 ? watchNamespaces : undefined,
    observer: withOptionalKinds(withLog(metrics.reflectors, log), optionalKinds, {
      logger,
      now: () => performance.now(),
    }),
  });
  return { metrics, election, client, informers };
}

function withLog(counted: ReflectorObserver, logged: ReflectorObserver): ReflectorObserver {
  return {
    ...counted,
    watchIdle: (...event) => logged.watchIdle?.(...event),
    watchStarted(...event) {
      counted.watchStarted?.(...event);
      logged.watchStarted?.(...event);
    },
    failed(...event) {
      counted.failed?.(...event);
      logged.failed?.(...event);
    },
  };
}

function queueFor(
  name: string,
  reconcile: Reconcile,
  metrics: Metrics,
  { config, logger }: ManagerOptions,
): Controller {
  const { workers } = config;
  const queue: Controller = createController({
    reconcile,
    workers,
    deadlineMillis: reconcileDeadlineMillis,
    onError: (key, error) => logger.error("reconcile failed; retrying", { controller: name, key, error }),
    observer: metrics.forController({ controller: name, workers, unfinished: () => queue.unfinished() }),
  });
  return queue;
}

interface Candidate {
  readonly election: LeaderElection;
  readonly informers: SharedInformers;
  readonly required: readonly Informer<unknown>[];
}

/** Starts the informers and waits for the Lease. `watching` resolves when the informers have stopped. */
async function becomeLeader(
  { election, informers, required }: Candidate,
  { config, logger }: ManagerOptions,
  stop: AbortSignal,
): Promise<{ readonly watching: Promise<void> }> {
  const standby = new AbortController();
  await election.readBaseline(stop);
  const watching = informers.run(AbortSignal.any([stop, standby.signal]));
  await Promise.all(required.map((informer) => informer.synced(stop)));
  logger.info("caches synced; waiting to lead", { lease: config.leaderElection.name });
  await election.lead(stop);
  if (!election.followsAnother) return { watching };
  // The previous leader wrote until a moment ago, and a dead watch is detected late, so everything is listed again.
  standby.abort();
  await watching;
  return { watching: informers.run(stop) };
}

async function runWhenSynced(name: string, controller: ManagedController, logger: Logger, stop: AbortSignal) {
  const { informers } = controller;
  if (!informers.every(({ hasSynced }) => hasSynced)) {
    logger.info("waiting for the controller's caches to sync", { controller: name });
    // Only the signal rejects this wait. The Lease must still be released then.
    await Promise.allSettled(informers.map((informer) => informer.synced(stop)));
  }
  if (!stop.aborted) await controller.run(stop);
}
