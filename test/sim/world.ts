import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster, JetClusterSpec, JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterSpec } from "../../src/api/jetcluster/jet-cluster.ts";
import { childNames } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { currentOperation } from "../../src/jetcluster/core/ledger/current-operation.ts";
import { plan as realPlan } from "../../src/jetcluster/core/plan/plan.ts";
import type { Step } from "../../src/jetcluster/core/plan/step/step.ts";
import type { KubeClient } from "../../src/kube/client/client.ts";
import type { EventRecord } from "../../src/kube/events/deduplicate-and-throttle.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { Counters } from "./counters.ts";
import type { Exemption } from "./exemptions.ts";
import { type Faults, randomWriteOutcomes } from "./faults.ts";
import { ArchiveTruth } from "./invariants/archive-ground-truth.ts";
import { BackupTruth } from "./invariants/backup-ground-truth.ts";
import { GroundTruth } from "./invariants/ground-truth.ts";
import { byOperator, type Invariant } from "./invariants/invariant.ts";
import { ApiServer, type Commit, type StoredObject } from "./model/api-server.ts";
import { ArchivePods, isMemberPod } from "./model/archive-pods.ts";
import { ArchiveProgram } from "./model/archive-program.ts";
import { ArchiveVolume } from "./model/archive-volume.ts";
import { Bucket } from "./model/bucket.ts";
import { runDisruptionController } from "./model/budgets.ts";
import { createSimClient, type WriteCall, type WriteOutcome } from "./model/client.ts";
import { CronJobController } from "./model/cron-job-controller.ts";
import { Engine } from "./model/engine.ts";
import { createSimJobs } from "./model/engine-jobs.ts";
import { createSimMarkers } from "./model/engine-markers.ts";
import { createSimRest, type RestFaults } from "./model/engine-rest.ts";
import { podEngineVersion } from "./model/engine-versions.ts";
import { collectGarbage } from "./model/garbage-collector.ts";
import { JobController } from "./model/job-controller.ts";
import type { Job } from "./model/jobs.ts";
import { Kubelet } from "./model/kubelet.ts";
import { Network } from "./model/network.ts";
import { NetworkPlugin, type PluginBehavior } from "./model/network-plugin.ts";
import type { ProgramMutation } from "./model/program-mutation.ts";
import { createRandom, type Random } from "./model/random.ts";
import { SettingsAgents } from "./model/settings-agents.ts";
import { createSimSplitReports } from "./model/split-reports.ts";
import { StatefulSetController } from "./model/stateful-set-controller.ts";
import type { Subcluster } from "./model/subcluster.ts";
import { type AgentMutation, createSimTermination } from "./model/termination.ts";
import { Timeline } from "./model/timeline.ts";
import { TlsModel, type TlsMutation } from "./model/tls.ts";
import type { Usage } from "./model/usage.ts";
import { bindVolumes } from "./model/volumes.ts";
import { type Coverage, checkedInvariants } from "./omissions.ts";
import { type OperatorParts, OperatorProcess, type Planner } from "./operator.ts";
import { RecordedJobFacts } from "./recorded-job-facts.ts";
import { clusterName, type LedgerView, storedLedger } from "./stored-cluster.ts";

export interface WorldOptions extends Coverage {
  readonly seed: number;
  /** The virtual time for which a cluster is watched in steady state. The default is ten minutes. */
  readonly restMillis?: number;
  readonly spec: JetClusterSpecInput;
  /** Returns a member's partition group by address. It must match the groups in the spec. */
  readonly groupOf?: (address: string) => unknown;
  readonly faults: Faults;
  /**
   * Mutations that the invariants must detect. `plan` wraps the planner once for each world, and `client` wraps the API
   * client.
   */
  readonly plan?: (plan: Planner) => Planner;
  readonly client?: (client: KubeClient) => KubeClient;
  readonly program?: ProgramMutation;
  readonly agent?: AgentMutation;
  readonly tls?: TlsMutation;
  /** Called in order at each step of the archive program and after each write of an operator. */
  readonly onMoment?: (world: World, moment: number) => void;
  /**
   * Overrides the outcome of the n-th write, counted from 0 across all operators. If it returns undefined, the faults
   * decide.
   */
  readonly fateOf?: (index: number) => WriteOutcome | undefined;
  /** Without it, the heaps are nearly empty. The load is then not sampled, because only autoscaling acts on it. */
  readonly usage?: Usage;
  /** Without it, the operator does not test the network, as when it runs outside the pod network. */
  readonly plugin?: PluginBehavior | undefined;
  readonly startJobController?: OperatorParts["startJobController"];
}

export interface Violation {
  readonly invariant: string;
  readonly detail: string;
  readonly at: number;
}

/** The start time, chosen so that time zones and leap seconds do not matter. */
const startTime = Date.parse("2026-01-01T00:00:00Z");
/** How long the operator's poll takes when a member does not respond. */
const slowPollMillis = 15_000;

/** One JetCluster and its environment: models of Kubernetes and of the engine, with the real operator between them. */
export class World {
  readonly timeline = new Timeline(startTime);
  readonly random: Random;
  readonly api: ApiServer;
  readonly network = new Network();
  readonly engine: Engine;
  readonly plugin: NetworkPlugin | undefined;
  readonly tls: TlsModel;
  readonly kubelet: Kubelet;
  readonly settingsAgents: SettingsAgents;
  readonly statefulSetController: StatefulSetController;
  readonly cronJobController: CronJobController;
  readonly truth: GroundTruth;
  readonly archivePods: ArchivePods;
  readonly archiveTruth: ArchiveTruth;
  readonly backupTruth = new BackupTruth(this);
  readonly bucket = new Bucket(() => this.timeline.now);
  readonly counters = new Counters();
  readonly options: WorldOptions;
  readonly operators: OperatorProcess[] = [];
  readonly trace: string[] = [];
  /** The events of all operators, in order. */
  readonly events: EventRecord[] = [];
  violation: Violation | undefined;
  /** Faults are injected into calls and caches only while this is true. */
  stormy = true;
  /** The number of writes by operators so far. */
  writes = 0;
  /** The number of writes before the workload's first action, while the cluster was forming. */
  writesBeforeActs = 0;
  /** The number of writes until the end of the workload. */
  writesBeforeRest = 0;
  /** The number of moments so far; see `onMoment`. */
  moments = 0;
  /** The number of moments until the cluster had converged. A later fault would disturb the check for idle writes. */
  momentsBeforeRest = 0;
  lastStep: Step | undefined;
  /** How long the write that is being committed was delayed, in milliseconds. */
  lateness = 0;
  /** When the user last changed pods or the StatefulSet in a way that may remove members. */
  disturbedAt = Number.NEGATIVE_INFINITY;
  /** The largest replica count that the user set on the StatefulSet and that has not been corrected yet. */
  scaledByHand = 0;
  readonly recordedJobs = new RecordedJobFacts();
  /** When each operator sent its last write to the StatefulSet. */
  readonly sentAt = new Map<string, number>();
  /** When a random fault last removed a member or its node. */
  struckAt = Number.NEGATIVE_INFINITY;
  /** The time of the observation on which each operator based its last decision. */
  readonly #lookedAt = new Map<string, number>();
  /** By operator, the child whose write was last rejected, until the status reports it. */
  readonly refusedOf = new Map<string, string>();
  /** Operators that have observed the rejection in `refusedOf`. */
  readonly #sawRejection = new Set<string>();
  /** Operators whose last status write was rejected. They report nothing until they retry. */
  readonly silenced = new Set<string>();
  /** True if the user has accepted the loss of the jobs' state. */
  lossAccepted = false;
  /** True if the user has changed the cluster state and has not changed it back. */
  stateIsPersons = false;
  /** When a member last failed to answer a request because of a random fault. */
  unansweredAt = Number.NEGATIVE_INFINITY;
  /** When an operator last crashed, had a failed write, or got a watch event seconds late. */
  operatorDisturbedAt = Number.NEGATIVE_INFINITY;
  /** When a storm last injected a recurring fault, or slowed a step down. */
  injectedAt = Number.NEGATIVE_INFINITY;
  /** How long a save needs to copy the event journal. */
  journalMillis = 500;
  /** The size of a copy of the present state. It is negligible unless a workload sets it. */
  copyBytes: number | undefined;
  /** True once the cluster's status was written by a delayed request or by a replaced operator. */
  wasStaleStatusWritten = false;
  readonly engineFaults: RestFaults = {
    latency: () => this.random.between(1, 40),
    unanswered: () => {
      const isUnanswered = this.hasFault("members do not answer") && this.random.chance(0.05);
      if (isUnanswered) this.unansweredAt = this.timeline.now;
      return isUnanswered;
    },
  };
  #names = 0;
  /** Replaced operators, which keep running alongside their successor until they are killed. */
  readonly #replaced = new WeakSet<OperatorProcess>();
  /** Caches the member pods, which are read many times between two writes. */
  #pods: { readonly version: number; readonly all: readonly StoredObject[] } = { version: 0, all: [] };
  readonly #volumes = new Map<string, ArchiveVolume>();
  readonly #fates: () => WriteOutcome;
  readonly #plan: Planner;
  readonly #invariants: readonly Invariant[];

  constructor(options: WorldOptions) {
    this.options = options;
    this.#invariants = checkedInvariants(options);
    this.random = createRandom(options.seed);
    this.#fates = randomWriteOutcomes(options.faults, this.random);
    this.#plan = options.plan?.(realPlan) ?? realPlan;
    this.api = new ApiServer(this.timeline);
    const spec = withSpecDefaults(options.spec);
    const startupSplit = options.faults.has("start-up splits") ? 0.15 : 0;
    const { groupOf } = options;
    this.engine = new Engine(this.timeline, this.random, this.network, {
      backups: spec.backupCount,
      startupSplit,
      groupOf,
      holdsMembers: !options.without?.holdsMembers,
      hasSnapshotPatch: !options.without?.snapshotPatch,
      agent: options.agent,
      usage: options.usage,
    });
    this.statefulSetController = new StatefulSetController(this.api, this.timeline, this.random);
    this.kubelet = new Kubelet(this.api, this.timeline, this.random, this.engine);
    this.settingsAgents = new SettingsAgents(this, clusterName);
    collectGarbage(this.api, this.timeline, this.random);
    runDisruptionController(this.api, this.timeline, this.random);
    bindVolumes(this.api, this.timeline, this.random);
    new JobController(this.api, this.timeline, this.random);
    // Scheduled backups end with the storm, because a cluster is in steady state only between backups.
    this.cronJobController = new CronJobController(this.api, this.timeline, () => this.stormy);
    this.archivePods = new ArchivePods(
      this,
      (task, volume) => new ArchiveProgram(task, volume, this.#programParts()),
      (claimUid) => this.volumeOf(claimUid),
    );
    this.plugin = options.plugin && new NetworkPlugin(this, options.plugin);
    this.tls = new TlsModel(this);
    this.truth = new GroundTruth(this);
    this.archiveTruth = new ArchiveTruth(this);
    this.engine.onJobStart = (job, subcluster) => this.#tell((each) => each.started?.(this, job, subcluster));
    this.api.listen((commit) => this.#committed(commit));
    this.timeline.beforeEach = () => this.truth.lasted();
    this.timeline.afterEach = () => this.#check();
    this.createCluster();
  }

  /** Creates the JetCluster with the workload's initial spec. This also recreates it after a deletion. */
  createCluster(spec = this.options.spec): void {
    if (this.cluster) return;
    // The status of the previous JetCluster is gone, so the operator cannot know which jobs it listed.
    this.recordedJobs.jobs.clear();
    this.api.create("person", jetClusterResource, {
      apiVersion: "jet-operator.io/v1beta1",
      kind: "JetCluster",
      metadata: { name: clusterName },
      spec: withSpecDefaults(spec) as unknown as Record<string, unknown>,
    });
  }

  get cluster(): JetCluster | undefined {
    return this.api.get(jetClusterResource, clusterName) as unknown as JetCluster | undefined;
  }

  get lastFaultAt(): number {
    return Math.max(this.injectedAt, this.unansweredAt, this.operatorDisturbedAt);
  }

  get statefulSet(): StoredObject | undefined {
    return this.api.get(resources.statefulSets, clusterName);
  }

  get ledger(): LedgerView | undefined {
    return storedLedger(this.statefulSet);
  }

  /** The member pods, without those of archive Jobs and JetJob helpers. */
  get pods(): readonly StoredObject[] {
    const { version } = this.api;
    if (this.#pods.version !== version) {
      this.#pods = { version, all: this.api.list(resources.pods).filter(isMemberPod) };
    }
    return this.#pods.all;
  }

  /** Returns the volume behind a PVC. A new PVC with the same name has a different volume. */
  volumeOf(claimUid: string): ArchiveVolume {
    const known = this.#volumes.get(claimUid);
    if (known) return known;
    const made = new ArchiveVolume((generation, from) => this.#tell((each) => each.removed?.(this, generation, from)));
    this.#volumes.set(claimUid, made);
    return made;
  }

  #programParts(): ConstructorParameters<typeof ArchiveProgram>[2] {
    return {
      engine: this.engine,
      bucket: this.bucket,
      version: () => podEngineVersion(this.pods[0]),
      bend: this.options.program ?? {},
      stepTime: () => (this.hasFault("snapshots take long") ? this.#delay(500, 30_000) : this.random.between(20, 900)),
      journalTime: () => (this.hasFault("snapshots take long") ? this.#delay(500, 160_000) : this.journalMillis),
      copyBytes: () => this.copyBytes,
      onStep: (program, step) => {
        this.note(`archive ${program.task.kind}: ${step}`);
        this.#moment();
        this.#tell((each) => each.stepped?.(this, program));
      },
      onWrite: (program, subcluster, map) => this.#tell((each) => each.restored?.(this, program, subcluster, map)),
    };
  }

  #moment(): void {
    const moment = this.moments++;
    this.options.onMoment?.(this, moment);
  }

  #tell(runHook: (invariant: Invariant) => string | undefined): void {
    for (const invariant of this.#invariants) {
      const detail = runHook(invariant);
      if (detail !== undefined) this.violated(invariant.name, detail);
    }
  }

  /** Starts a new operator process, whose caches begin with a list. */
  startOperator(): OperatorProcess {
    const name = `operator-${++this.#names}` as const;
    const lag = () => this.#lag();
    const process: OperatorProcess = new OperatorProcess({
      postToArchivePod: (path) => this.archivePods.programs.some((program) => program.post(path)),
      name,
      cluster: clusterName,
      api: this.api,
      timeline: this.timeline,
      client: this.#client(name, () => process.alive),
      rest: createSimRest(this.engine, this.engineFaults, () => this.snapshotTime()),
      jobs: createSimJobs(
        this.engine,
        this.engineFaults,
        () => this.snapshotTime(),
        (job, subcluster) => this.#resumed(job, subcluster),
      ),
      markers: createSimMarkers(this.engine, this.engineFaults),
      memberSettings: this.settingsAgents.client,
      readSplitReport: createSimSplitReports(this.engine),
      termination: createSimTermination(this.engine, this.engineFaults),
      probePort: this.plugin?.probe,
      tls: this.tls,
      lag,
      usage: this.options.usage,
      agentVersion: this.engine.options.holdsMembers ? 8 : 7,
      hasSnapshotPatch: this.engine.options.hasSnapshotPatch,
      caches: this.engine.caches,
      plan: (observation) => this.#planned(name, observation),
      leads: () => this.operators.at(-1) === process,
      onEvent: (event) => void this.events.push(event),
      onCrash: () => this.crashed(process),
      startJobController: this.options.startJobController,
    });
    this.operators.push(process);
    return process;
  }

  /**
   * Starts a new operator while the previous one keeps running for at most the given time, as happens when its node is
   * unreachable.
   */
  replaceOperator(maxOverlapMillis: number): void {
    const before = this.operators.filter((operator) => operator.alive);
    this.startOperator();
    for (const old of before) {
      this.#replaced.add(old);
      this.timeline.after(this.random.between(5_000, maxOverlapMillis), () => old.kill());
    }
  }

  /**
   * Kills the process. Kubernetes starts a new one unless a replacement is already running, so that the number of
   * processes does not keep growing.
   */
  crashed(process: OperatorProcess): void {
    process.kill();
    this.counters.add("fault: operator ended");
    this.note("operator ended");
    this.operatorDisturbedAt = this.timeline.now;
    this.timeline.after(this.random.between(500, 20_000), () => {
      if (!this.operators.some((other) => other.alive && !this.#replaced.has(other))) this.startOperator();
    });
  }

  snapshotTime(): number {
    const slow = this.hasFault("snapshots take long") && this.random.chance(0.5);
    return slow ? this.#delay(20_000, 150_000) : this.random.between(50, 2_000);
  }

  #delay(least: number, most: number): number {
    const millis = this.random.between(least, most);
    this.injectedAt = Math.max(this.injectedAt, this.timeline.now + millis);
    return millis;
  }

  note(what: string): void {
    this.trace.push(`${((this.timeline.now - startTime) / 1000).toFixed(1)} ${what}`);
    if (this.trace.length > 400) this.trace.shift();
  }

  /** Counts that an invariant would have been violated without the exemption. Its hook returns the result. */
  excuse(exemption: Exemption): undefined {
    this.counters.add(`excused: ${exemption}`);
  }

  violated(invariant: string, detail: string): void {
    if (this.violation) return;
    this.violation = { invariant, detail, at: this.timeline.now - startTime };
    this.note(`VIOLATED ${invariant}: ${detail}`);
    this.timeline.stopped = true;
  }

  #client(name: `operator-${number}`, alive: () => boolean): KubeClient {
    const client = createSimClient(this.api, this.timeline, {
      author: name,
      alive,
      latency: () => this.random.between(1, this.hasFault("caches lag") ? 400 : 60),
      fateOf: (call) => this.#fate(call),
      onWrite: (call, late) => this.#asked(call, late),
    });
    return this.options.client?.(client) ?? client;
  }

  /** Counts a write to the API server or a JetJob's engine command, and decides its outcome. */
  nextWriteOutcome(): WriteOutcome {
    const outcome = this.options.fateOf?.(this.writes) ?? (this.stormy ? this.#fates() : "ok");
    this.writes += 1;
    if (outcome !== "ok") this.operatorDisturbedAt = this.timeline.now;
    return outcome;
  }

  #fate(call: WriteCall): WriteOutcome {
    const outcome = this.nextWriteOutcome();
    if (call.ref.resource === resources.statefulSets) this.sentAt.set(call.author, this.timeline.now);
    if (outcome !== "ok") this.counters.add(`fault: write ${outcome}`);
    if (outcome === "refused" && call.ref.resource === jetClusterResource) this.silenced.add(call.author);
    if (outcome === "refused" && isChildWrite(call)) {
      this.refusedOf.set(call.author, call.ref.name);
      this.#sawRejection.delete(call.author);
    } else if (outcome !== "ok") {
      // A failure that ends the reconcile makes the operator forget the rejection. The next reconcile encounters it
      // again.
      this.refusedOf.delete(call.author);
    }
    return outcome;
  }

  /**
   * Forgets a rejection that the operator observed and that has ended since. A status write can be debounced or can
   * conflict until the retry has succeeded, and the next status must not report the rejection then.
   */
  #trackRejection(operator: string, { rejectedRequests }: Parameters<Planner>[0]): void {
    if (rejectedRequests.some(({ effect }) => effect === undefined)) this.#sawRejection.add(operator);
    else if (this.#sawRejection.delete(operator) && this.refusedOf.delete(operator)) this.excuse("rejectionEnded");
  }

  #planned(operator: string, observation: Parameters<Planner>[0]): Step {
    this.#lookedAt.set(operator, observation.now);
    this.#trackRejection(operator, observation);
    const step = this.#plan(observation);
    this.lastStep = step;
    for (const name of counterNames(step)) this.counters.add(name);
    return step;
  }

  #lag(): number {
    if (!this.hasFault("caches lag")) return this.random.between(1, 60);
    if (!this.random.chance(0.1)) return this.random.between(1, 1_500);
    this.operatorDisturbedAt = this.timeline.now;
    return this.random.between(2_000, 15_000);
  }

  /** True while faults of this kind are being injected. */
  hasFault(fault: Parameters<Faults["has"]>[0]): boolean {
    return this.stormy && this.options.faults.has(fault);
  }

  #asked(call: WriteCall, late: number): void {
    this.lateness = late;
    this.#tell((each) => each.asked?.(this, call));
  }

  #resumed(job: Job, subcluster: Subcluster): void {
    this.#tell((each) => each.resumed?.(this, job, subcluster));
    this.archiveTruth.resumed();
  }

  #committed(commit: Commit): void {
    this.truth.committed(commit);
    if (this.#endsUnforeseen(commit) || this.#crossed(commit)) this.recordedJobs.membersEnded = true;
    this.recordedJobs.committed(commit, this.cluster?.spec.suspend ?? false);
    if (commit.resource === jetClusterResource) {
      const { status } = commit.object as unknown as JetCluster;
      const isStale = this.lateness > 0 || commit.author !== `operator-${this.#names}`;
      this.wasStaleStatusWritten ||= byOperator(commit) && isStale;
      const healthy = status?.conditions?.find((condition) => condition.type === "JobsHealthy");
      if (healthy) this.counters.add(`JobsHealthy ${healthy.reason}`);
    }
    this.note(describeCommit(commit));
    this.#tell((each) => each.committed?.(this, commit));
    this.archiveTruth.committed(commit);
    this.backupTruth.committed(commit);
    // A fault at this moment must come right after the write, not in the middle of it.
    if (this.options.onMoment && commit.author.startsWith("operator-")) this.timeline.after(0, () => this.#moment());
  }

  /**
   * True if a member is terminated at a time that the operator could not foresee: the pod had no member when the
   * operator polled, or it was evicted before the operator could forbid evictions. Jobs are waiting to start at that
   * moment and may hang.
   */
  #endsUnforeseen(commit: Commit): boolean {
    if (commit.resource !== resources.pods) return false;
    const justNow = (at = Number.NEGATIVE_INFINITY) => this.timeline.now - at < slowPollMillis;
    if (commit.author === "eviction") return justNow(this.truth.membersChangedAt);
    const { uid } = commit.object.metadata;
    return byOperator(commit) && justNow(this.engine.members.findLast(({ podUid }) => podUid === uid)?.joinedAt);
  }

  /** True if this write lets a member leave and was already decided when a random fault removed or cut off another member. */
  #crossed({ author, resource, object }: Commit): boolean {
    if (resource !== resources.statefulSets || !isRemovingMembers(this, storedLedger(object))) return false;
    // A delayed write was decided before its author's latest observation.
    const decidedAt = Math.min(this.#lookedAt.get(author) ?? this.timeline.now, this.timeline.now - this.lateness);
    return (
      decidedAt < this.struckAt ||
      (this.engine.subclusters.length > 1 && this.truth.recently(this.truth.membersChangedAt))
    );
  }

  #check(): void {
    this.truth.look();
    this.archiveTruth.look();
    this.backupTruth.look();
    this.#tell((each) => each.holds?.(this));
  }
}

/**
 * Applies defaults as the API server does. Returns one object for each workload, so that values derived from it are
 * computed once.
 */
function withSpecDefaults(spec: JetClusterSpecInput): JetClusterSpec {
  const whole = defaultedSpecs.get(spec) ?? jetClusterSpec.parse(spec);
  defaultedSpecs.set(spec, whole);
  return whole;
}

const defaultedSpecs = new WeakMap<JetClusterSpecInput, JetClusterSpec>();

/**
 * True for the write of a child object. This excludes the status, and the planner's effects, which may no longer be
 * needed at the next reconcile, and the TLS settings, whose rejection has a condition of its own.
 */
function isChildWrite({ verb, subresource, ref }: WriteCall): boolean {
  const isExcluded =
    ref.resource === resources.persistentVolumeClaims || ref.name === childNames(clusterName).tlsConfig;
  return verb === "apply" && subresource === undefined && !isExcluded;
}

const memberRemovalSteps: readonly (string | undefined)[] = ["Withdrawing", "Leaving", "Replacing"];

/** True if the operator has allowed a member to leave and cannot poll again before that member terminates. */
export function isRemovingMembers({ truth }: World, ledger: LedgerView | undefined): boolean {
  const { kind, step, to, replicas, jobs } = ledger?.operation ?? {};
  const onlyResumesJobs = kind === "Shrink" && jobs !== undefined && to === replicas && truth.settled();
  return memberRemovalSteps.includes(step) && !onlyResumesJobs;
}

function counterNames(step: Step): string[] {
  if (step.kind === "wait") return [`wait: ${step.for.check}`];
  if (step.kind === "blocked") return step.by.map((blocker) => `blocked: ${blocker.check}`);
  if (step.kind === "done") return ["done"];
  const { effect } = step;
  if (!("ledger" in effect)) return [`effect: ${effect.kind}`];
  const operation = currentOperation(effect.ledger);
  return [`effect: ${effect.kind} ${operation ? `${operation.kind} ${operation.step}` : "at rest"}`];
}

function describeCommit({ author, type, resource, object }: Commit): string {
  const { metadata, spec, status } = object;
  const ledger = storedLedger(object);
  const more = [
    spec?.replicas === undefined ? "" : `replicas ${spec.replicas}`,
    ledger
      ? `Q${ledger.quorumBase} ${ledger.operation?.kind ?? "rest"} ${ledger.operation?.step ?? ""} formed ${ledger.formedSize}`
      : "",
    metadata.deletionTimestamp === undefined ? "" : "deleting",
    resource === resources.pods ? JSON.stringify(status ?? {}) : "",
    resource === jetClusterResource ? describeReady(object) : "",
  ];
  return `${author} ${type} ${resource.plural}/${metadata.name} ${more.filter((m) => m !== "").join(" ")}`;
}

function describeReady(object: StoredObject): string {
  const conditions = object.status?.conditions;
  const ready = conditions?.find((c) => c.type === "Ready");
  return ready ? `Ready=${ready.status} ${ready.reason}` : "";
}
