import type { JetCluster } from "../../src/api/jet-cluster.ts";
import { childNames } from "../../src/api/names.ts";
import type { Caches } from "../../src/controller/caches.ts";
import { type Children, nothingJudged, revertManualChanges } from "../../src/controller/children.ts";
import { ensureClaims } from "../../src/controller/claims.ts";
import { createEngineCommands } from "../../src/controller/engine-commands.ts";
import { guardCommands } from "../../src/controller/guard-commands.ts";
import { createJobSource } from "../../src/controller/jobs.ts";
import { createMemberSource } from "../../src/controller/members.ts";
import { createNameConflicts } from "../../src/controller/name-conflicts.ts";
import { queuedAs, type Urgency, urgencyOf } from "../../src/controller/news.ts";
import { createObserver, hashKey } from "../../src/controller/observer.ts";
import { createOwnStatus } from "../../src/controller/own-status.ts";
import { createQuietLooks, type QuietLooks, restMillis } from "../../src/controller/quiet-looks.ts";
import { createReconciler } from "../../src/controller/reconciler.ts";
import { createRefusals } from "../../src/controller/refusals.ts";
import { createSnapshotSource, type SnapshotSource } from "../../src/controller/snapshots.ts";
import { createWarningEventSource } from "../../src/controller/warning-events.ts";
import { backupCronJob } from "../../src/core/desired/backup-cron-job.ts";
import type { OperatorsPart } from "../../src/core/desired/context.ts";
import { type DesiredHashes, desiredHashes } from "../../src/core/desired/desired-hashes.ts";
import { statefulSet } from "../../src/core/desired/stateful-set.ts";
import type { Engine } from "../../src/core/evidence/capabilities.ts";
import type { Observation } from "../../src/core/evidence/observation.ts";
import type { Step } from "../../src/core/plan/step.ts";
import type { EngineJobs, JobsAtRest } from "../../src/engine/jobs.ts";
import type { EngineRest } from "../../src/engine/rest.ts";
import type { KubeClient } from "../../src/kube/client.ts";
import { systemClock } from "../../src/kube/clock.ts";
import { ApiError, NotLeaderError, TransportError } from "../../src/kube/errors.ts";
import type { EventRecord } from "../../src/kube/events.ts";
import { createExpectations } from "../../src/kube/expectations.ts";
import type { Informer } from "../../src/kube/informer.ts";
import { type KubeObject, type Resource, resources } from "../../src/kube/objects.ts";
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
   * False once another leads: the lease is lost, and all calls with it, seconds before anybody else can have it. Writes to the
   * API server go on here all the same: their preconditions must be enough.
   */
  readonly leads: () => boolean;
  readonly onEvent: (event: EventRecord) => void;
  /** The process has ended by itself, at a write that was to end it. */
  readonly onCrash: () => void;
}

/** Real ones wait this long after the n-th failure in a row, in milliseconds. */
const backOffMillis = (failures: number) => Math.min(500 * 2 ** failures, 30_000);

/** One process of the operator: the real reconciler, observer, member source, expectations and driver around the models. */
export class OperatorProcess {
  alive = true;
  /** Passes that have ended. */
  passes = 0;
  readonly #parts: OperatorParts;
  readonly #informers: LaggingInformer<unknown>[] = [];
  readonly #snapshots: SnapshotSource;
  readonly #looks: QuietLooks;
  readonly #ownStatus = createOwnStatus();
  #timer: { at: number; timer: Timer } | undefined;
  #running = false;
  #again = false;
  #failures = 0;

  constructor(parts: OperatorParts) {
    this.#parts = parts;
    this.#snapshots = createSnapshotSource(
      parts.jobs,
      () => parts.timeline.now,
      () => this.#wake(),
    );
    this.#looks = this.#compose();
    this.#lookLater();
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
    this.#timer = { at, timer: this.#parts.timeline.after(delay, () => this.#parts.timeline.beside(this.#pass())) };
  }

  /** SIGKILL. A write that is on its way stays on its way. */
  kill(): void {
    this.alive = false;
    this.#timer?.timer.cancel();
    this.#snapshots.stop();
    for (const informer of this.#informers) informer.close();
  }

  /** As `run` does, which would slow down each event of the timeline for as long as it lasts. */
  #lookLater(millis = restMillis): void {
    const { timeline } = this.#parts;
    const look = async () => {
      const next = timeline.now + restMillis;
      await this.#looks.lookAtAll(new AbortController().signal);
      this.#lookLater(Math.max(0, next - timeline.now));
    };
    timeline.after(millis, () => this.alive && timeline.beside(look()));
  }

  async #pass(): Promise<void> {
    this.#timer = undefined;
    if (!this.alive) return;
    this.#running = true;
    this.#again = false;
    let next = 0;
    try {
      const result = await this.#looks.reconcile(this.#key, new AbortController().signal);
      this.#failures = 0;
      next = result.requeueAfterMillis ?? 600_000;
    } catch (error) {
      if (error instanceof OperatorCrash) {
        if (this.alive) this.#parts.onCrash();
        return;
      }
      if (!isTriedAgain(error)) throw error;
      next = backOffMillis(this.#failures++);
    }
    this.passes += 1;
    this.#running = false;
    this.enqueue(this.#again ? Math.min(next, 50) : next);
  }

  get #key(): string {
    return `${namespace}/${this.#parts.cluster}`;
  }

  /** Something has changed. */
  #wake(urgency: Urgency = "Now"): void {
    if (urgency === "Never") return;
    this.enqueue(queuedAs[urgency].afterMillis ?? 20);
  }

  #compose(): QuietLooks {
    const { timeline, client, rest, jobs, plan, leads, onEvent } = this.#parts;
    const caches = this.#caches();
    const now = () => timeline.now;
    const nameConflicts = createNameConflicts();
    const refusals = createRefusals(() => {});
    const members = createMemberSource(rest, now);
    const observer = createObserver({
      ...{ caches, members },
      jobs: createJobSource(jobs, this.#snapshots, now, jobsAtRest(jobs, rest)),
      namespaceTerminating: () => Promise.resolve(false),
      ...{ nameConflicts, refusals },
      troubles: createWarningEventSource(client, now),
      progress: { observe: async () => undefined, forget: () => {} },
      // In this world every entry has as many backups as jobs have.
      stateSize: {
        observe: () => ({ ...{ known: true, bytes: 0, users: false }, lacking: [], notKept: [] }),
        forget: () => {},
        stop: () => {},
      },
      hashes: hashesOf,
      now,
      elapsed: now,
    });
    const cacheOf = (written: KubeObject) =>
      Object.values(caches).find((_, i) => Object.keys(caches)[i] === pluralKey(written)) ?? caches.statefulSets;
    const pass = createReconciler({
      client,
      observer,
      engine: guardCommands(createEngineCommands(rest, jobs), leads),
      children: gateAndBudget(client, caches),
      ...{ nameConflicts, refusals },
      ownStatus: this.#ownStatus,
      expectations: createExpectations(cacheOf),
      events: { record: onEvent, drain: () => Promise.resolve() },
      desired,
      onObserved: () => {},
      plan,
    });
    const clock = { ...systemClock, monotonic: now };
    const onError = (_: string, error: unknown) => {
      throw error;
    };
    return createQuietLooks({ pass, observer, clock, onNews: () => this.#wake(), onError });
  }

  #caches(): Caches {
    const { api, timeline, lag } = this.#parts;
    const informer = <T>(resource: Resource) => {
      const made = createLaggingInformer<T>(api, timeline, resource, {
        lag,
        onChange: (change) => this.#wake(urgencyOf(change, this.#ownStatus)),
      });
      this.#informers.push(made as LaggingInformer<unknown>);
      return made;
    };
    return {
      jetClusters: informer<JetCluster>(resources.jetClusters),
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

/** The models have no connections to keep. */
function jobsAtRest(jobs: EngineJobs, rest: EngineRest): JobsAtRest {
  return {
    async list(asked, signal) {
      const view = await rest.view(asked.address, signal);
      if (!view.known) return view;
      const list = await jobs.list(asked, signal);
      const members = view.value.members.map(({ uuid }) => uuid);
      return list.known ? { ...list, value: { ...list.value, members } } : list;
    },
    details: (...question) => jobs.details(...question),
    hangUp: () => {},
  };
}

/** What the real loop meets with a back-off; anything else is a mistake of the program and ends the run. */
function isTriedAgain(error: unknown): boolean {
  const silent = error instanceof Error && error.name === "EngineSilent";
  return silent || error instanceof NotLeaderError || error instanceof ApiError || error instanceof TransportError;
}

export const desired = {
  operator: { namespace: "jet-operator", podLabels: { app: "jet-operator" } },
  metricsClients: [],
  images: { platform: "platform", platformEnterprise: "platform-ee", jet: "jet", jetEnterprise: "jet-ee" },
  archiveImage: "jet-operator:1",
  archiveImagePullPolicy: "IfNotPresent",
} as const satisfies OperatorsPart;

function pluralKey(written: KubeObject): string {
  return Object.entries(resources).find(([, r]) => r.kind === written.kind)?.[0] ?? "";
}

/** The same for the same spec in every world: rendering takes longer than all the rest of a short story. */
const rendered = new Map<string, DesiredHashes>();
const judged = nothingJudged();

/** As the product computes them. */
function hashesOf(cluster: JetCluster, engine: Engine): DesiredHashes {
  const key = JSON.stringify([hashKey(cluster, engine), cluster.spec]);
  const hashes = rendered.get(key) ?? desiredHashes(desired, cluster, engine, undefined);
  rendered.set(key, hashes);
  return hashes;
}

function cacheOf(caches: Caches, resource: Resource): Informer<unknown> {
  if (resource === resources.services) return caches.services;
  return resource === resources.cronJobs ? caches.cronJobs : caches.podDisruptionBudgets;
}

/** Of the children only those that change with the cluster's life: who may evict, whether clients get in, and who is backed up. */
function gateAndBudget(client: KubeClient, caches: Caches): Children {
  return {
    newStatefulSet: (context, replicas, ledger) => statefulSet(context, { replicas, ledger }),
    writeTemplateChildren: () => Promise.resolve(),
    async ensure(context, observation, writes, signal) {
      const { name: cluster, uid } = observation.cluster.metadata;
      const { backupCronJob: backup } = childNames(cluster);
      const wanted = [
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
      for (const { resource, name, spec } of wanted) {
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
      const claims = await ensureClaims(client, context, observation, writes, signal);
      const reverted = await writes.attempt({ object: `StatefulSet/${cluster}` }, () =>
        revertManualChanges(client, caches, context, judged, signal),
      );
      written.push(...claims, ...(reverted?.written ?? []));
      return { written, deleted: [], taken: [], reverted: reverted?.of ?? [] };
    },
  };
}
