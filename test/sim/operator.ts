import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { childNames } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { EngineJobs, PooledJobsClient } from "../../src/engine/jobs/client.ts";
import type { EngineRest } from "../../src/engine/rest/client.ts";
import type { Children } from "../../src/jetcluster/controller/apply/apply-child-objects.ts";
import { ensurePvcs } from "../../src/jetcluster/controller/apply/reconcile-pvcs.ts";
import { newDriftCache, revertManualChanges } from "../../src/jetcluster/controller/apply/revert-stateful-set-drift.ts";
import { createJetClusterController, type JetClusterController } from "../../src/jetcluster/controller/controller.ts";
import { idlePollMillis } from "../../src/jetcluster/controller/health-poller.ts";
import type { Caches } from "../../src/jetcluster/controller/informer-caches.ts";
import { hashKey } from "../../src/jetcluster/controller/observe/desired-hashes-cache.ts";
import { createWarningEventSource } from "../../src/jetcluster/controller/observe/read-warning-events.ts";
import { enqueueOptions, type Urgency } from "../../src/jetcluster/controller/predicates.ts";
import { backupCronJob } from "../../src/jetcluster/core/desired/archive/backup-cron-job.ts";
import type { OperatorSettings } from "../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { type DesiredHashes, desiredHashes } from "../../src/jetcluster/core/desired/hashes-and-config-changes.ts";
import { statefulSet } from "../../src/jetcluster/core/desired/stateful-set.ts";
import type { Observation } from "../../src/jetcluster/core/model/observation.ts";
import type { Engine } from "../../src/jetcluster/core/model/spec/engine-capabilities.ts";
import type { Step } from "../../src/jetcluster/core/plan/step/step.ts";
import type { Informer } from "../../src/kube/cache/informer.ts";
import type { KubeClient } from "../../src/kube/client/client.ts";
import { systemClock } from "../../src/kube/clock.ts";
import { ApiError, NotLeaderError, TransportError } from "../../src/kube/errors.ts";

import type { EventRecord } from "../../src/kube/events/deduplicate-and-throttle.ts";
import { type KubeObject, type Resource, resources } from "../../src/kube/resource-types.ts";
import { type ApiServer, namespace } from "./model/api-server.ts";
import { OperatorCrash } from "./model/client.ts";
import { createLaggingInformer, type Lag, type LaggingInformer } from "./model/informer.ts";
import type { Timeline, Timer } from "./model/timeline.ts";

export type Planner = (observation: Observation) => Step;

export interface OperatorParts {
  readonly name: string;
  readonly cluster: string;
  readonly api: ApiServer;
  readonly timeline: Timeline;
  readonly client: KubeClient;
  readonly rest: EngineRest;
  readonly jobs: EngineJobs;
  readonly lag: Lag;
  readonly plan: Planner;
  /**
   * Returns false once another process is the leader. A real operator loses its lease, and aborts all calls, seconds
   * before another can acquire it. The simulation lets writes to the API server continue anyway, because their
   * preconditions must be sufficient.
   */
  readonly leads: () => boolean;
  readonly onEvent: (event: EventRecord) => void;
  /** Called when the process crashes at a write with an injected crash. */
  readonly onCrash: () => void;
}

/** The time that a key spends in the work queue. */
const queueDelayMillis = 20;

/** The backoff of the real operator after the n-th consecutive failure, in milliseconds. */
const backOffMillis = (failures: number) => Math.min(500 * 2 ** failures, 30_000);

/**
 * One operator process. It runs the real JetCluster controller against the models.
 */
export class OperatorProcess {
  alive = true;
  /** The number of finished reconciles. */
  passes = 0;
  readonly #parts: OperatorParts;
  readonly #informers: LaggingInformer<unknown>[] = [];
  readonly #controller: JetClusterController;
  #timer: { at: number; timer: Timer } | undefined;
  #running = false;
  #again = false;
  #failures = 0;

  constructor(parts: OperatorParts) {
    this.#parts = parts;
    this.#controller = this.#createController();
    this.#schedulePoll();
    this.enqueue(100);
  }

  enqueue(delay: number): void {
    if (!this.alive) return;
    if (this.#running) {
      this.#again = true;
      return;
    }
    const at = this.#parts.timeline.now + delay;
    if (this.#timer && this.#timer.at <= at) return;
    this.#timer?.timer.cancel();
    this.#timer = {
      at,
      timer: this.#parts.timeline.after(delay, () => this.#parts.timeline.beside(this.#reconcile())),
    };
  }

  /** Simulates SIGKILL. A write that is already in flight is not canceled. */
  kill(): void {
    this.alive = false;
    this.#timer?.timer.cancel();
    this.#controller.stop();
    for (const informer of this.#informers) informer.close();
  }

  /**
   * Schedules the periodic health poll as the poller's `run` method does. That method is not used, because it would
   * slow down every timeline event for as long as it runs.
   */
  #schedulePoll(millis = idlePollMillis): void {
    const { timeline } = this.#parts;
    const poll = async () => {
      const next = timeline.now + idlePollMillis;
      await this.#controller.poller.pollAll(new AbortController().signal);
      this.#schedulePoll(Math.max(0, next - timeline.now));
    };
    timeline.after(millis, () => this.alive && timeline.beside(poll()));
  }

  async #reconcile(): Promise<void> {
    this.#timer = undefined;
    if (!this.alive) return;
    this.#running = true;
    this.#again = false;
    let next = 0;
    try {
      const result = await this.#controller.reconcile(this.#key, new AbortController().signal);
      this.#failures = 0;
      next = result.requeueAfterMillis ?? 600_000;
    } catch (error) {
      if (error instanceof OperatorCrash) {
        if (this.alive) this.#parts.onCrash();
        return;
      }
      if (!isRetryable(error)) throw error;
      next = backOffMillis(this.#failures++);
    }
    this.passes += 1;
    this.#running = false;
    this.enqueue(this.#again ? Math.min(next, 50) : next);
  }

  get #key(): string {
    return `${namespace}/${this.#parts.cluster}`;
  }

  /** Enqueues a reconcile after a change. */
  #wake(urgency: Urgency): void {
    if (urgency === "Never") return;
    this.enqueue(enqueueOptions[urgency].afterMillis ?? queueDelayMillis);
  }

  #createController(): JetClusterController {
    const { timeline, client, rest, jobs, plan, leads, onEvent } = this.#parts;
    const caches = this.#caches();
    const now = () => timeline.now;
    const mapStats = { read: () => Promise.reject(new Error("map statistics are not simulated")) };
    const withoutLoad = () => Promise.reject(new Error("the load of jobs is not simulated"));
    const jobLoad = { graph: withoutLoad, sample: withoutLoad, closeConnection: () => {} };
    return createJetClusterController({
      client,
      caches,
      engine: { rest, jobs, pooledJobs: createIdleJobPoller(jobs, rest), mapStats, jobLoad },
      events: { record: onEvent, drain: () => Promise.resolve() },
      settings: simulatedOperatorSettings,
      isLeader: leads,
      enqueue: (_, options) => this.enqueue(options?.afterMillis ?? queueDelayMillis),
      now,
      clock: { ...systemClock, monotonic: now },
      onObserved: () => {},
      onPollError(_, error) {
        throw error;
      },
      substitutes: {
        observer: {
          namespaceTerminating: () => Promise.resolve(false),
          warningEvents: createWarningEventSource(client, now),
          progress: { observe: async () => undefined },
          // In the simulation, every map entry has the same backup count as the jobs.
          stateSize: { observe: () => ({ known: true, bytes: 0, users: false, lacking: [], notKept: [] }) },
          hashes: cachedHashes,
        },
        reconciler: { plan, children: createSimChildren(client, caches) },
        rejectionTime: () => 0,
      },
    });
  }

  #caches(): Caches {
    const { api, timeline, lag } = this.#parts;
    const informer = <T>(resource: Resource) => {
      const made = createLaggingInformer<T>(api, timeline, resource, {
        lag,
        onChange: (change) => this.#wake(this.#controller.classifyEvent(change)),
      });
      this.#informers.push(made as LaggingInformer<unknown>);
      return made;
    };
    return {
      jetClusters: informer<JetCluster>(jetClusterResource),
      statefulSets: informer(resources.statefulSets),
      pods: informer(resources.pods),
      services: informer(resources.services),
      configMaps: informer(resources.configMaps),
      serviceAccounts: informer(resources.serviceAccounts),
      podDisruptionBudgets: informer(resources.podDisruptionBudgets),
      networkPolicies: informer(resources.networkPolicies),
      persistentVolumeClaims: informer(resources.persistentVolumeClaims),
      jobs: informer(resources.jobs),
      cronJobs: informer(resources.cronJobs),
    };
  }
}

/** Polls jobs without connection reuse, because the models have no connections. */
function createIdleJobPoller(jobs: EngineJobs, rest: EngineRest): PooledJobsClient {
  return {
    async list(request, signal) {
      const view = await rest.view(request.address, signal);
      if (!view.known) return view;
      const list = await jobs.list(request, signal);
      const members = view.value.members.map(({ uuid }) => uuid);
      return list.known ? { ...list, value: { ...list.value, members } } : list;
    },
    details: (...args) => jobs.details(...args),
    closeConnection: () => {},
  };
}

/** True for errors that the real work queue retries with backoff. Any other error is a bug and ends the run. */
function isRetryable(error: unknown): boolean {
  const silent = error instanceof Error && error.name === "EngineUnreachableError";
  return silent || error instanceof NotLeaderError || error instanceof ApiError || error instanceof TransportError;
}

export const simulatedOperatorSettings = {
  operator: { namespace: "jet-operator", podLabels: { app: "jet-operator" } },
  metricsClients: [],
  images: { platform: "platform", platformEnterprise: "platform-ee", jet: "jet", jetEnterprise: "jet-ee" },
  archiveImage: "jet-operator:1",
  archiveImagePullPolicy: "IfNotPresent",
} as const satisfies OperatorSettings;

/** A cache shared by all simulated worlds, because rendering takes longer than the rest of a short workload. */
const hashCache = new Map<string, DesiredHashes>();
const driftCache = newDriftCache();

/** Computes the hashes as the real operator does. */
function cachedHashes(cluster: JetCluster, engine: Engine): DesiredHashes {
  const key = JSON.stringify([hashKey(cluster, engine), cluster.spec]);
  const hashes = hashCache.get(key) ?? desiredHashes(simulatedOperatorSettings, cluster, engine, undefined);
  hashCache.set(key, hashes);
  return hashes;
}

function cacheOf(caches: Caches, resource: Resource): Informer<unknown> {
  if (resource === resources.services) return caches.services;
  return resource === resources.cronJobs ? caches.cronJobs : caches.podDisruptionBudgets;
}

/**
 * Manages only the children that change during the cluster's life: the PodDisruptionBudget, the client Service and the
 * backup CronJob.
 */
function createSimChildren(client: KubeClient, caches: Caches): Children {
  return {
    newStatefulSet: (context, replicas, ledger) => statefulSet(context, { replicas, ledger }),
    writeTemplateChildren: () => Promise.resolve(),
    async ensure(context, observation, writes, signal) {
      const { name: cluster, uid } = observation.cluster.metadata;
      const { backupCronJob: backup } = childNames(cluster);
      const desiredChildren = [
        {
          resource: resources.podDisruptionBudgets,
          name: cluster,
          spec: { maxUnavailable: context.disruptionsAllowed },
        },
        { resource: resources.services, name: cluster, spec: { selector: context.clientAccess } },
        ...(context.backups
          ? [{ resource: resources.cronJobs, name: backup, spec: backupCronJob(context, context.backups).spec }]
          : []),
      ];
      const written: KubeObject[] = [];
      for (const { resource, name, spec } of desiredChildren) {
        const cached = cacheOf(caches, resource).get(namespace, name) as { spec?: unknown } | undefined;
        if (JSON.stringify(cached?.spec) === JSON.stringify(spec)) continue;
        const owner = {
          apiVersion: "",
          kind: "JetCluster",
          name: cluster,
          uid,
          controller: true,
        };
        const body = { metadata: { name, ownerReferences: [owner] }, spec };
        const ref = { resource, namespace, name };
        const done = await writes.attempt({ object: `${resource.kind}/${name}` }, () =>
          client.apply<KubeObject>(ref, body, { fieldManager: "jet-operator", force: true }),
        );
        if (done) written.push(done);
      }
      const claims = await ensurePvcs(client, context, observation, writes, signal);
      const reverted = await writes.attempt({ object: `StatefulSet/${cluster}` }, () =>
        revertManualChanges(client, caches, context, driftCache, signal),
      );
      written.push(...claims, ...(reverted?.written ?? []));
      return { written, deleted: [], taken: [], reverted: reverted?.fields ?? [] };
    },
  };
}
