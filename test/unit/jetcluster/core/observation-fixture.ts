import type { ObjectMeta } from "../../../../src/api/common/object-meta.ts";
import {
  type JetClusterSpecInput,
  type JetClusterStatus,
  jetClusterSpec,
} from "../../../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { type LedgerReading, writeLedger } from "../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import type { ArchiveFacts } from "../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import type {
  BudgetFacts,
  ClaimFacts,
  StatefulSetFacts,
} from "../../../../src/jetcluster/core/model/child-object-facts.ts";
import { clusterContext, hasLedger } from "../../../../src/jetcluster/core/model/cluster-context.ts";
import type { JobFacts, JobsFacts } from "../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { currentSplitRecord } from "../../../../src/jetcluster/core/model/loss/current-split-record.ts";
import type { KnownMember, MemberFacts } from "../../../../src/jetcluster/core/model/membership/member-facts.ts";
import { isSplitNow } from "../../../../src/jetcluster/core/model/membership/splits-and-merges.ts";
import type { Observation } from "../../../../src/jetcluster/core/model/observation.ts";
import type { PodFacts, PreviousPod } from "../../../../src/jetcluster/core/model/pods/pod-facts.ts";
import type { SharedSettingChange } from "../../../../src/jetcluster/core/model/spec/config-facts.ts";
import { engineCapabilities } from "../../../../src/jetcluster/core/model/spec/engine-capabilities.ts";

export const now = Date.parse("2026-01-01T12:00:00.000Z");
export const clusterUid = "cluster-uid";

/** The engine's error for a job that cannot start from its snapshot. */
export const damagedSnapshotError =
  "snapshot with ID 3 in IMap __jet.snapshot.0f3c-1a2b-3c40-0001.0 (12 entries) is damaged.";

/**
 * The overrides of a test case. Everything else defaults to a formed, idle and safe cluster of `size` members in
 * Disabled mode.
 */
export interface Case {
  readonly archive?: ArchiveFacts;
  readonly archiveProgress?: Observation["archiveProgress"];
  readonly stateSize?: Observation["stateSize"];
  /** The replicas of the StatefulSet. If it is omitted, there is no StatefulSet. */
  readonly size?: number;
  readonly spec?: JetClusterSpecInput;
  readonly status?: JetClusterStatus;
  readonly metadata?: Partial<ObjectMeta>;
  readonly version?: string;
  /** Defaults to the ledger of a formed cluster of `size` members. */
  readonly ledger?: Ledger | LedgerReading;
  readonly statefulSet?: Partial<StatefulSetFacts>;
  /** The ordinals that have a pod. Defaults to all ordinals below `size`. */
  readonly pods?: readonly number[];
  readonly pod?: Readonly<Record<number, Partial<PodFacts>>>;
  /** The pods of a previous StatefulSet, by ordinal. They are terminating by default. */
  readonly earlierPods?: Readonly<Record<number, Partial<PreviousPod>>>;
  /**
   * Groups of ordinals whose members see each other. The first ordinal of a group is its master. Defaults to one group
   * of all pods.
   */
  readonly subclusters?: readonly (readonly number[])[];
  /** Overrides by ordinal: fields of the member's response, or the reason why it did not respond. */
  readonly member?: Readonly<Record<number, Partial<KnownMember> | string>>;
  readonly claims?: readonly Partial<ClaimFacts>[];
  readonly nameConflicts?: readonly string[];
  readonly refused?: Observation["rejectedRequests"];
  readonly warningEvents?: Observation["warningEvents"];
  readonly claimsAwaitingPod?: Observation["claimsAwaitingPod"];
  readonly specHash?: string;
  readonly restartHash?: string;
  readonly sharedChanges?: readonly SharedSettingChange[];
  readonly savedWith?: Observation["savedWith"];
  readonly templateHash?: string;
  readonly config?: NonNullable<Observation["config"]>;
  /** The jobs that the engine lists, or the reason why the list is unavailable. Defaults to no jobs. */
  readonly jobs?: readonly Partial<JobFacts>[] | string;
  /** Whether the members are unable to deserialize the job records. */
  readonly otherSerialization?: boolean;
  /** The minority sides of a split that were queried for their jobs, each with its ordinals and its job list. */
  readonly sides?: readonly { readonly of: readonly number[]; readonly jobs: readonly Partial<JobFacts>[] | string }[];
  /** The PodDisruptionBudget. By default it is in force and allows no eviction. */
  readonly budget?: Partial<BudgetFacts>;
  readonly deletionSeenAt?: number;
  /** Sets `spec.deletion.timeoutSeconds`, also if another part of the case replaces `spec`. */
  readonly deletionTimeout?: number;
  readonly namespaceTerminating?: boolean;
  readonly jetJobs?: Observation["jetJobs"];
}

/** The planner records a split before it reacts to it, so the ledger of a split cluster already has that record. */
export function observe(scenario: Case = {}): Observation {
  const observation = observeAsGiven(scenario);
  const context = clusterContext({ ...observation });
  if (!hasLedger(context) || !isSplitNow(context)) return observation;
  return observeAsGiven({ ...scenario, ledger: { ...context.ledger, splits: currentSplitRecord(context) } });
}

function observeAsGiven(scenario: Case): Observation {
  const ordinals = scenario.pods ?? Array.from({ length: scenario.size ?? 0 }, (_, ordinal) => ordinal);
  const pods = ordinals.map((ordinal) => buildPod(ordinal, scenario));
  return {
    now,
    cluster: {
      apiVersion: jetClusterKind.apiVersion,
      kind: jetClusterKind.kind,
      metadata: {
        name: "orders",
        namespace: "shop",
        uid: clusterUid,
        resourceVersion: "1",
        generation: 1,
        ...scenario.metadata,
      },
      spec: jetClusterSpec.parse({
        replicas: scenario.size ?? 3,
        losslessRestart: { mode: "Disabled" },
        ...(scenario.deletionTimeout && { deletion: { timeoutSeconds: scenario.deletionTimeout } }),
        ...scenario.spec,
      }),
      ...(scenario.status && { status: scenario.status }),
    },
    engine: engineCapabilities(scenario.version ?? "5.7.0", "OpenSource"),
    statefulSet: scenario.size === undefined ? undefined : buildStatefulSet(scenario.size, scenario),
    pods,
    earlierPods: Object.entries(scenario.earlierPods ?? {}).map(([ordinal, given]) => ({
      uid: "earlier",
      name: `orders-${ordinal}`,
      ordinal: Number(ordinal),
      deletionDeadline: now + 30_000,
      graceMillis: 660_000,
      nodeLost: false,
      ...given,
    })),
    archive: scenario.archive,
    archiveProgress: scenario.archiveProgress,
    stateSize: scenario.stateSize,
    claims: (scenario.claims ?? []).map(buildPvc),
    members: pods.flatMap((pod) => (pod.address === undefined ? [] : [buildMember(pod, ordinals, scenario)])),
    jobs:
      scenario.jobs === undefined
        ? { known: true, clusterId: "cluster-id", jobs: [] }
        : buildJobList(scenario.jobs, scenario.otherSerialization),
    sides: (scenario.sides ?? []).map((side) => ({ members: side.of.map(uuidAt), jobs: buildJobList(side.jobs) })),
    ...(scenario.jetJobs && { jetJobs: scenario.jetJobs }),
    budget: { maxUnavailable: 0, observedByController: true, ...scenario.budget },
    deletionSeenAt: scenario.deletionSeenAt,
    namespaceTerminating: scenario.namespaceTerminating ?? false,
    nameConflicts: scenario.nameConflicts ?? [],
    rejectedRequests: scenario.refused ?? [],
    warningEvents: scenario.warningEvents ?? [],
    claimsAwaitingPod: scenario.claimsAwaitingPod ?? [],
    ...buildDesiredState(scenario),
  };
}

function buildDesiredState(scenario: Case) {
  return {
    restartHash: scenario.restartHash ?? "restart",
    sharedChanges: scenario.sharedChanges ?? [],
    savedWith: scenario.savedWith ?? { running: {}, desired: {} },
    ...(scenario.config && { config: scenario.config }),
    specHash: scenario.specHash ?? "spec",
    // A different spec produces a different template, unless the case sets the template hash.
    templateHash:
      scenario.templateHash ?? (scenario.specHash === undefined ? "template" : `template of ${scenario.specHash}`),
  };
}

/** Returns the ledger of a formed cluster with no operation in progress. */
export function formedLedger(size: number, more: Partial<Ledger> = {}): Ledger {
  return {
    epoch: 4,
    uid: clusterUid,
    version: "5.7.0",
    quorumBase: Math.max(1, size),
    formedSize: Math.max(1, size),
    members: Array.from({ length: size }, (_, ordinal) => uuidAt(ordinal)),
    clusterId: "cluster-id",
    ...more,
  };
}

export function uuidAt(ordinal: number): string {
  return `uuid-${ordinal}`;
}

export function addressAt(ordinal: number): string {
  return `10.0.0.${ordinal + 1}`;
}

export function viewWith(...ordinals: readonly number[]): { uuid: string; address: string }[] {
  return ordinals.map((ordinal) => ({ uuid: uuidAt(ordinal), address: `[${addressAt(ordinal)}]:5701` }));
}

function buildStatefulSet(size: number, scenario: Case): StatefulSetFacts {
  const given = scenario.ledger ?? formedLedger(size);
  const ledger: LedgerReading = "kind" in given ? given : { kind: "ledger", ledger: given };
  return {
    uid: "statefulset-uid",
    replicas: size,
    deleting: false,
    ledger,
    ledgerText: ledger.kind === "ledger" ? writeLedger(ledger.ledger) : undefined,
    specHash: "spec",
    restartHash: "restart",
    clusterName: "orders",
    mapStores: {},
    templateHash: "template",
    ...scenario.statefulSet,
  };
}

function buildPod(ordinal: number, scenario: Case): PodFacts {
  return {
    name: `orders-${ordinal}`,
    ordinal,
    uid: `pod-${ordinal}`,
    address: addressAt(ordinal),
    ready: true,
    terminating: false,
    deletionDeadline: undefined,
    node: `10.0.0.${ordinal}`,
    nodeLost: false,
    down: false,
    createdAt: now - 3_600_000,
    startedAt: now - 3_600_000,
    templateHash: "template",
    waitingReason: undefined,
    limitedElsewhere: false,
    ended: undefined,
    ...scenario.pod?.[ordinal],
  };
}

function buildMember(pod: PodFacts, all: readonly number[], scenario: Case): MemberFacts {
  const given = scenario.member?.[pod.ordinal];
  if (typeof given === "string") return { pod: pod.name, podUid: pod.uid, known: false, reason: given };
  const subcluster = (scenario.subclusters ?? [all]).find((members) => members.includes(pod.ordinal)) ?? [pod.ordinal];
  return {
    pod: pod.name,
    podUid: pod.uid,
    known: true,
    uuid: uuidAt(pod.ordinal),
    view: viewWith(...subcluster),
    reportsJoined: true,
    nodeState: "ACTIVE",
    clusterState: "ACTIVE",
    safe: true,
    migrations: 0,
    ...given,
  };
}

function buildJobList(given: readonly Partial<JobFacts>[] | string, otherSerialization = false): JobsFacts {
  if (typeof given === "string") return { known: false, reason: given, otherSerialization };
  return { known: true, clusterId: "cluster-id", jobs: given.map(buildJob) };
}

function buildJob(job: Partial<JobFacts>, index: number): JobFacts {
  return {
    id: `job-${index}`,
    name: undefined,
    status: "RUNNING",
    protected: false,
    quorum: 0,
    keepsState: true,
    suspension: undefined,
    failure: undefined,
    autoScaling: true,
    snapshotInterval: 10_000,
    snapshot: undefined,
    submittedAt: now,
    recordedAt: undefined,
    lastActive: undefined,
    completeness: { kind: "Small", chunks: 1 },
    ...job,
  };
}

function buildPvc(claim: Partial<ClaimFacts>, ordinal: number): ClaimFacts {
  return {
    name: `data-orders-${ordinal}`,
    uid: `claim-${ordinal}`,
    ordinal,
    bound: true,
    restored: false,
    deleting: false,
    requested: "10Gi",
    stamp: undefined,
    deletedWithCluster: false,
    ...claim,
  };
}
