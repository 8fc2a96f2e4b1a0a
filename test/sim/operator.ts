import type { V1CronJob } from "@kubernetes/client-node";
import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { childNames, label, managedBy } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { jobLabel } from "../../src/api/jetjob/labels-annotations-and-names.ts";
import type { TerminationClient } from "../../src/engine/instruct-terminating-member.ts";
import type { EngineJobs, PooledJobsClient } from "../../src/engine/jobs/client.ts";
import type { MarkerClient } from "../../src/engine/maps/partition-markers.ts";
import type { SettingsClient } from "../../src/engine/member-settings.ts";
import type { SplitReportReader } from "../../src/engine/read-split-report.ts";
import type { EngineRest } from "../../src/engine/rest/client.ts";
import {
  type Children,
  withResumePrecondition,
  withVersionOf,
} from "../../src/jetcluster/controller/apply/apply-child-objects.ts";
import { ensurePvcs } from "../../src/jetcluster/controller/apply/reconcile-pvcs.ts";
import { newDriftCache, revertManualChanges } from "../../src/jetcluster/controller/apply/revert-stateful-set-drift.ts";
import { createJetClusterController, type JetClusterController } from "../../src/jetcluster/controller/controller.ts";
import type { Caches } from "../../src/jetcluster/controller/informer-caches.ts";
import type { PortProbe } from "../../src/jetcluster/controller/network/probe-port.ts";
import type { ComputeHashes } from "../../src/jetcluster/controller/observe/desired-hashes-cache.ts";
import { hashKey } from "../../src/jetcluster/controller/observe/desired-hashes-cache.ts";
import { createWarningEventSource } from "../../src/jetcluster/controller/observe/read-warning-events.ts";
import { enqueueOptions, type Urgency } from "../../src/jetcluster/controller/predicates.ts";
import { idlePollMillis } from "../../src/jetcluster/controller/timing.ts";
import { clustersAffectedBy, watchJetJobs } from "../../src/jetcluster/controller/watch-jet-jobs.ts";
import { backupCronJob } from "../../src/jetcluster/core/desired/archive/backup-cron-job.ts";
import { configMap } from "../../src/jetcluster/core/desired/config-map.ts";
import type {
  BackupSource,
  DesiredContext,
  OperatorSettings,
} from "../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { type DesiredHashes, desiredHashes } from "../../src/jetcluster/core/desired/hashes-and-config-changes.ts";
import { nonDisruptiveChildren } from "../../src/jetcluster/core/desired/list-child-objects.ts";
import { statefulSet } from "../../src/jetcluster/core/desired/stateful-set.ts";
import { loadSampleIntervalMillis } from "../../src/jetcluster/core/model/load/load-history.ts";
import type { Observation } from "../../src/jetcluster/core/model/observation.ts";
import type { Step } from "../../src/jetcluster/core/plan/step/step.ts";
import type { Informer } from "../../src/kube/cache/informer.ts";
import type { StoreChange } from "../../src/kube/cache/store.ts";
import type { KubeClient } from "../../src/kube/client/client.ts";
import { systemClock } from "../../src/kube/clock.ts";
import { NotLeaderError } from "../../src/kube/errors.ts";
import type { EventRecord } from "../../src/kube/events/deduplicate-and-throttle.ts";
import { type KubeObject, type Resource, resources } from "../../src/kube/resource-types.ts";
import { sameJson } from "../../src/lib/same-json.ts";
import type { SharedInformers } from "../../src/runtime/shared-informers.ts";
import { type ApiServer, namespace } from "./model/api-server.ts";
import { createLaggingInformer, type Lag, type LaggingInformer } from "./model/informer.ts";
import type { Timeline } from "./model/timeline.ts";
import type { TlsModel } from "./model/tls.ts";
import { Usage } from "./model/usage.ts";
import { queueDelayMillis, ReconcileLoop } from "./reconcile-loop.ts";

export type Planner = (observation: Observation) => Step;

export interface OperatorParts {
  readonly name: string;
  readonly cluster: string;
  readonly api: ApiServer;
  readonly timeline: Timeline;
  readonly client: KubeClient;
  readonly rest: EngineRest;
  readonly jobs: EngineJobs;
  readonly markers: MarkerClient;
  readonly termination: TerminationClient;
  readonly readSplitReport: SplitReportReader;
  readonly memberSettings: SettingsClient;
  readonly postToArchivePod: (path: string) => boolean;
  readonly probePort?: PortProbe | undefined;
  readonly tls: TlsModel;
  readonly lag: Lag;
  readonly agentVersion: number;
  readonly usage?: Usage | undefined;
  readonly hasSnapshotPatch: boolean;
  readonly caches: readonly string[];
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
  /** Runs the JetJob controller in the same process. Without it, the process does not watch JetJobs. */
  readonly startJobController?: ((process: SharedProcess) => void) | undefined;
}

/** What the controllers of one process share. */
export interface SharedProcess extends OperatorParts {
  readonly informers: Pick<SharedInformers, "watch">;
  readonly alive: () => boolean;
}

interface WatchedKind {
  readonly informer: LaggingInformer<unknown>;
  readonly handlers: ((change: StoreChange<KubeObject>) => void)[];
}

/**
 * One operator process. It runs the real JetCluster controller against the models.
 */
export class OperatorProcess {
  alive = true;
  readonly #parts: OperatorParts;
  readonly #watched = new Map<Resource, WatchedKind>();
  readonly #informers: SharedProcess["informers"] = { watch: (watch) => this.#watch(watch.resource, watch.onChange) };
  readonly #loop: ReconcileLoop;
  readonly #controller: JetClusterController;

  constructor(parts: OperatorParts) {
    this.#parts = parts;
    const shared = { ...parts, informers: this.#informers, alive: () => this.alive };
    this.#loop = new ReconcileLoop(shared, () => this.#controller.reconcile(this.#key, new AbortController().signal));
    this.#controller = this.#createController();
    this.#schedulePoll();
    if (parts.usage) this.#reconcileAfterSamples();
    this.enqueue(100);
    parts.startJobController?.(shared);
  }

  enqueue(delay: number): void {
    this.#loop.enqueue(delay);
  }

  /** Simulates SIGKILL. A write that is already in flight is not canceled. */
  kill(): void {
    this.alive = false;
    this.#loop.stop();
    this.#controller.stop();
    for (const { informer } of this.#watched.values()) informer.close();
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

  #reconcileAfterSamples(): void {
    this.#parts.timeline.after(loadSampleIntervalMillis, () => {
      if (!this.alive) return;
      this.enqueue(queueDelayMillis);
      this.#reconcileAfterSamples();
    });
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
    const { timeline, client, rest, jobs, markers, termination, plan, leads, onEvent } = this.#parts;
    const caches = this.#caches();
    const now = () => timeline.now;
    const mapStats = { read: () => Promise.reject(new Error("map statistics are not simulated")) };
    const withoutLoad = () => Promise.reject(new Error("the load of jobs is not simulated"));
    const jobLoad = { graph: withoutLoad, cpu: withoutLoad, sample: withoutLoad, closeConnection: () => {} };
    const withoutHeaps = () => Promise.reject(new Error("heaps are not simulated"));
    const heaps = { sample: withoutHeaps, sampleWithoutGarbage: withoutHeaps, collectionSizes: withoutHeaps };
    return createJetClusterController({
      client,
      caches,
      ...(this.#parts.startJobController && { jetJobs: this.#watchJetJobs() }),
      engine: {
        rest,
        jobs,
        pooledJobs: createIdleJobPoller(jobs, rest),
        markers,
        termination,
        readSplitReport: this.#parts.readSplitReport,
        settings: this.#parts.memberSettings,
        mapStats,
        heaps,
        jobLoad,
      },
      events: { record: onEvent, drain: () => Promise.resolve() },
      settings: simulatedOperatorSettings,
      probePort: this.#parts.probePort,
      ...this.#parts.tls.connect(client, caches.configMaps, () => this.alive && this.#parts.onCrash()),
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
          limitedResources: () => Promise.resolve([]),
          namespaceLimits: undefined,
          warningEvents: createWarningEventSource(client, now),
          progress: { observe: async () => undefined },
          // In the simulation, every map entry has the same backup count as the jobs.
          stateSize: {
            observe: () => ({
              known: true,
              bytes: 0,
              users: false,
              lacking: [],
              notKept: this.#parts.caches.map((name) => ({ kind: "cache", name })),
            }),
          },
          memory: (this.#parts.usage ?? new Usage()).memorySource({
            version: this.#parts.agentVersion,
            jobClassesPatched: true,
            resultsPatched: true,
            snapshotsPatched: this.#parts.hasSnapshotPatch,
          }),
          ...(this.#parts.usage && { load: this.#parts.usage.loadSource(now) }),
          hashes: cachedHashes,
        },
        reconciler: {
          plan,
          postToArchivePod: async (_, path) => {
            if (!leads()) throw new NotLeaderError("a restore");
            return this.alive && this.#parts.postToArchivePod(path);
          },
          children: createSimChildren(client, caches),
        },
        rejectionTime: () => 0,
      },
    });
  }

  #watch<T>(resource: Resource, onChange: ((change: StoreChange<T>) => void) | undefined): Informer<T> {
    const { api, timeline, lag } = this.#parts;
    const handlers = this.#watched.get(resource)?.handlers ?? [];
    const notify = (change: StoreChange<KubeObject>) => {
      for (const handler of handlers) handler(change);
    };
    const informer =
      this.#watched.get(resource)?.informer ??
      createLaggingInformer(api, timeline, resource, { lag, onChange: notify });
    this.#watched.set(resource, { informer, handlers });
    handlers.push((change) => onChange?.(change as StoreChange<T>));
    return informer as unknown as Informer<T>;
  }

  #watchJetJobs() {
    return watchJetJobs(this.#informers, (change) =>
      this.#wake(clustersAffectedBy(change).length > 0 ? "Now" : "Never"),
    );
  }

  #caches(): Caches {
    const informer = <T>(resource: Resource) =>
      this.#watch<T>(resource, (typed) => {
        const change = typed as StoreChange<KubeObject>;
        const isOfJetJob = (change.object ?? change.previous)?.metadata.labels?.[jobLabel.job] !== undefined;
        if (!isOfJetJob) this.#wake(this.#controller.classifyEvent(change));
      });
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
export function createIdleJobPoller(jobs: EngineJobs, rest: EngineRest): PooledJobsClient {
  return {
    async list(request, signal) {
      const view = await rest.view(request.address, signal);
      if (!view.known) return view;
      const list = await jobs.list(request, signal);
      const members = view.value.members.filter(({ lite }) => !lite).map(({ uuid }) => uuid);
      return list.known ? { ...list, value: { ...list.value, members } } : list;
    },
    details: (...args) => jobs.details(...args),
    closeConnection: () => {},
  };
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
const cachedHashes: ComputeHashes = (cluster, engine, files, record) => {
  const key = JSON.stringify([hashKey(cluster, engine), cluster.spec, files, record]);
  const hashes = hashCache.get(key) ?? desiredHashes(simulatedOperatorSettings, cluster, engine, files, record);
  hashCache.set(key, hashes);
  return hashes;
};

function cacheOf(caches: Caches, resource: Resource): Informer<unknown> {
  if (resource === resources.services) return caches.services;
  return resource === resources.cronJobs ? caches.cronJobs : caches.podDisruptionBudgets;
}

/**
 * Manages only the children that change during the cluster's life: the PodDisruptionBudget, the client Service and the
 * backup CronJob. The ConfigMap exists only if the spec configures maps.
 */
function createSimChildren(client: KubeClient, caches: Caches): Children {
  let rendered: { readonly inputs: unknown; readonly spec: unknown } | undefined;
  const backupSpec = (context: DesiredContext, backups: BackupSource) => {
    const { metadata, spec } = context.cluster;
    const inputs = { ...context, cluster: [metadata.uid, metadata.labels, metadata.annotations, spec] };
    if (!rendered || !sameJson(rendered.inputs, inputs))
      rendered = { inputs, spec: backupCronJob(context, backups).spec };
    return rendered.spec;
  };
  return {
    newStatefulSet: (context, replicas, ledger) => statefulSet(context, { replicas, ledger }),
    writeTemplateChildren: async (context) => void (hasMaps(context) && (await writeFiles(client, context))),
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
          ? [{ resource: resources.cronJobs, name: backup, spec: backupSpec(context, context.backups) }]
          : []),
      ];
      const written: KubeObject[] = [];
      for (const { resource, name, spec } of desiredChildren) {
        const cached = cacheOf(caches, resource).get(namespace, name) as (KubeObject & { spec?: unknown }) | undefined;
        if (sameJson(cached?.spec, spec)) continue;
        const owner = {
          apiVersion: "",
          kind: "JetCluster",
          name: cluster,
          uid,
          controller: true,
        };
        // An imported child has no owner, and is recognized by these labels.
        const labels = { [label.managedBy]: managedBy, [label.cluster]: cluster };
        const desired = { metadata: { name, labels, ownerReferences: [owner] }, spec } as V1CronJob;
        const body = cached ? withPrecondition(resource, desired, cached) : desired;
        const ref = { resource, namespace, name };
        const done = await writes.attempt({ object: `${resource.kind}/${name}` }, () =>
          client.apply<KubeObject>(ref, body, { fieldManager: "jet-operator", force: true }),
        );
        if (done) written.push(done);
      }
      written.push(...(await ensureFiles(client, caches, { context, observation, writes })));
      const claims = await ensurePvcs(client, context, observation, writes, signal);
      const reverted = await writes.attempt({ object: `StatefulSet/${cluster}` }, () =>
        revertManualChanges(client, caches, context, driftCache, signal),
      );
      written.push(...claims, ...(reverted?.written ?? []));
      return { written, deleted: [], taken: [], reverted: reverted?.fields ?? [] };
    },
  };
}

const hasMaps = ({ cluster }: DesiredContext) => cluster.spec.config?.hazelcast?.["map"] !== undefined;

function areFilesOutdated(
  caches: Caches,
  context: DesiredContext,
  { statefulSet, templateHash, settings }: Observation,
): boolean {
  const cached = caches.configMaps.get(namespace, childNames(context.cluster.metadata.name).config);
  if (settings?.isInConfigMap) return false;
  return nonDisruptiveChildren(context, cached && statefulSet, templateHash).some(
    ({ resource }) => resource === "configMaps",
  );
}

type EnsureInputs = Parameters<Children["ensure"]>;

async function ensureFiles(
  client: KubeClient,
  caches: Caches,
  { context, observation, writes }: { context: EnsureInputs[0]; observation: Observation; writes: EnsureInputs[2] },
): Promise<KubeObject[]> {
  if (!hasMaps(context) || !areFilesOutdated(caches, context, observation)) return [];
  const object = `ConfigMap/${childNames(context.cluster.metadata.name).config}`;
  const done = await writes.attempt({ object }, () => writeFiles(client, context));
  return done ? [done] : [];
}

function writeFiles(client: KubeClient, context: DesiredContext): Promise<KubeObject> {
  const { binaryData: _, ...body } = configMap(context);
  const ref = { resource: resources.configMaps, namespace, name: body.metadata?.name ?? "" };
  return client.apply<KubeObject>(ref, body, { fieldManager: "jet-operator", force: true });
}

function withPrecondition(resource: Resource, desired: V1CronJob, cached: KubeObject): V1CronJob | KubeObject {
  if (resource === resources.cronJobs) return withResumePrecondition(desired, cached);
  return sameJson(desired.spec, { selector: "open" }) ? withVersionOf(cached, desired) : desired;
}
