import { currentOperation } from "../../src/jetcluster/core/ledger/current-operation.ts";
import type { Ledger } from "../../src/jetcluster/core/ledger/ledger.ts";
import { recordMembershipChange } from "../../src/jetcluster/core/ledger/transitions.ts";
import { clusterContext } from "../../src/jetcluster/core/model/cluster-context.ts";
import type { JobFacts } from "../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import type { KnownMember, MemberFacts } from "../../src/jetcluster/core/model/membership/member-facts.ts";
import type { Observation } from "../../src/jetcluster/core/model/observation.ts";
import { capturePreconditions } from "../../src/jetcluster/core/plan/step/build-effect-step.ts";
import type { Effect, Step } from "../../src/jetcluster/core/plan/step/step.ts";
import type { JsonPatchOperation, KubeClient } from "../../src/kube/client/client.ts";
import type { FaultKind } from "./faults.ts";
import type { ProgramMutation } from "./model/program-mutation.ts";
import type { AgentMutation } from "./model/termination.ts";
import type { TlsMutation } from "./model/tls.ts";
import type { Planner } from "./operator.ts";
import { fromView, type LedgerView, toView } from "./stored-cluster.ts";
import type { Workload } from "./workloads.ts";

/**
 * A deliberate bug: the operator with one rule removed or changed. At least one workload must show that an invariant
 * detects it.
 */
export interface Mutant {
  readonly name: string;
  /** The name of the invariant that must detect it, from invariants/ or liveness.ts. */
  readonly caughtBy: string;
  readonly plan?: PlannerMutation;
  readonly client?: (client: KubeClient) => KubeClient;
  readonly program?: ProgramMutation;
  readonly agent?: AgentMutation;
  readonly tls?: TlsMutation;
  /** The workloads that can expose the bug, or substrings of their names. */
  readonly workloads: readonly (string | Workload)[];
  /**
   * The faults needed to expose the bug. If omitted, the first seed has no faults and every other seed has a random
   * half of them.
   */
  readonly faults?: readonly FaultKind[];
}

type PlannerMutation = (plan: Planner) => Planner;

type KnownPart = Partial<Omit<KnownMember, "known" | "pod" | "podUid">>;

/** Creates a mutation that gives the planner a modified observation. */
export function mutateObservation(change: (observation: Observation) => Observation): PlannerMutation {
  return (plan) => (observation) => {
    const step = plan(change(observation));
    // The effect's preconditions must come from the real observation. Otherwise the reconciler would never execute it.
    return step.kind === "effect"
      ? { ...step, preconditions: capturePreconditions(clusterContext(observation)) }
      : step;
  };
}

/** Creates a mutation that modifies the planner's effects before they are executed. */
export function mutateEffect(change: (effect: Effect, observation: Observation) => Effect): PlannerMutation {
  return (plan) => (observation) => {
    const step = plan(observation);
    return step.kind === "effect" ? { ...step, effect: change(step.effect, observation) } : step;
  };
}

export function mutateLedger(change: (ledger: LedgerView, observation: Observation) => LedgerView): PlannerMutation {
  return mutateEffect((effect, observation) =>
    "ledger" in effect ? { ...effect, ledger: fromView(change(toView(effect.ledger), observation)) } : effect,
  );
}

export const withoutLiteFlags = ({ view }: KnownMember) => ({
  view: view.map(({ uuid, address }) => ({ uuid, address })),
});

export const mutateMembers = (change: (member: KnownMember) => KnownPart) =>
  mutateObservation((observation) => ({
    ...observation,
    members: observation.members.map((member) => (member.known ? { ...member, ...change(member) } : member)),
  }));

export const observedLedger = (observation: Observation): LedgerView | undefined => {
  const reading = observation.statefulSet?.ledger;
  return reading?.kind === "ledger" ? toView(reading.ledger) : undefined;
};

export const mutants: readonly Mutant[] = [
  {
    name: "does not ask whether the members have applied the settings",
    caughtBy: "settingsMatchSpec",
    plan: mutateObservation((seen) => ({ ...seen, memberSettings: { ...seen.memberSettings, behind: [] } })),
    workloads: ["settings fail on the members"],
  },
  {
    name: "forgets that the members have refused the settings",
    caughtBy: "refusedSettingsAreNotWritten",
    plan: mutateObservation((seen) => {
      const { statefulSet } = seen;
      if (!statefulSet?.settings || !observedLedger(seen)?.stopped) return seen;
      const { refused: _, ...settings } = statefulSet.settings;
      return { ...seen, statefulSet: { ...statefulSet, settings } };
    }),
    workloads: ["settings stay refused"],
  },
  {
    name: "does not count the edits of settings in place",
    caughtBy: "settingsMatchSpec",
    plan: mutateEffect((effect) =>
      effect.kind === "WriteLedger" && effect.settings
        ? { ...effect, settings: { ...effect.settings, record: { ...effect.settings.record, edits: 0 } } }
        : effect,
    ),
    workloads: ["settings are reverted"],
  },
  {
    name: "the safe gate is dropped",
    caughtBy: "disruptOnlyWhenSafe",
    plan: mutateMembers(() => ({ safe: true, migrations: 0 })),
    workloads: ["shrink by", "roll"],
  },
  {
    name: "a split is treated as a single view",
    caughtBy: "finishOnlyWhenComplete",
    plan: mutateObservation(asOneView),
    workloads: ["grow under", "sizes", "grow twice"],
  },
  {
    name: "an unresponsive member is treated as healthy",
    caughtBy: "disruptOnlyWhenSafe",
    plan: mutateObservation(unknownAsGood),
    workloads: ["ledger removed while shrinking"],
  },
  {
    name: "leaving members count as staying",
    caughtBy: "oneGroupAtATime",
    plan: mutateObservation(hideLeavingMembers),
    workloads: ["shrink by", "roll"],
  },
  {
    name: "Q is not raised by a growth",
    caughtBy: "quorumBaseCoversMembers",
    plan: mutateLedger(keepQuorum),
    workloads: ["grow"],
  },
  {
    name: "Q is raised only after a growth",
    caughtBy: "quorumBaseCoversMembers",
    plan: mutateLedger(raiseLate),
    workloads: ["grow"],
  },
  {
    name: "the quorum base is lowered as soon as a scale-down begins",
    caughtBy: "quorumBaseCoversMembers",
    plan: mutateLedger(lowerEarly),
    workloads: ["shrink"],
  },
  {
    name: "the quorum base is never lowered",
    caughtBy: "endStateIsCorrect",
    plan: mutateLedger(neverLower),
    workloads: ["shrink", "undo it"],
  },
  {
    name: "the quorum base is too small by one",
    caughtBy: "quorumBaseCoversMembers",
    plan: mutateLedger((ledger) => ({ ...ledger, quorumBase: Math.max(1, ledger.quorumBase - 1) })),
    workloads: ["form three", "grow"],
  },
  {
    name: "a growth is finished without its view",
    caughtBy: "finishOnlyWhenComplete",
    plan: finishEarly,
    workloads: ["grow"],
  },
  {
    name: "reverting a scale-up removes pods that have joined",
    caughtBy: "endStateIsCorrect",
    plan: revertScaleUpAtOnce,
    workloads: ["for a pod in the middle and undo it"],
  },
  {
    name: "a scale-down removes all surplus members at once",
    caughtBy: "stayersAreQuorum",
    plan: mutateEffect(allAtOnce),
    workloads: ["shrink by", "shrink, and"],
  },
  {
    name: "a group is larger than the backup count",
    caughtBy: "backupsCoverGroup",
    plan: mutateEffect(allAtOnce),
    workloads: ["shrink under jobs"],
  },
  {
    name: "quorums are lowered before the group has left",
    caughtBy: "jobQuorumIsMajority",
    agent: { lowersQuorumsEarly: true },
    workloads: ["shrink with two backups"],
  },
  {
    name: "a scale-down does not wait between members",
    caughtBy: "oneGroupAtATime",
    plan: mutateObservation(surplusIgnored),
    workloads: ["shrink by", "shrink, and"],
  },
  {
    name: "a recreated StatefulSet ignores the earlier members",
    caughtBy: "quorumNotForgotten",
    plan: forgetPreviousCluster,
    workloads: ["StatefulSet orphaned"],
  },
  {
    name: "a recovered ledger counts only the desired replicas",
    caughtBy: "quorumNotForgotten",
    plan: mutateLedger(resetQuorumInRebuiltLedger),
    workloads: ["ledger removed, another"],
  },
  {
    name: "the epoch is not incremented",
    caughtBy: "epochGrowsByOne",
    plan: mutateLedger((ledger, seen) => ({ ...ledger, epoch: observedLedger(seen)?.epoch ?? ledger.epoch })),
    workloads: ["form three", "grow"],
  },
  {
    name: "patches have no preconditions",
    caughtBy: "writesHavePreconditions",
    client: withoutPatchTests,
    workloads: ["grow", "shrink by"],
  },
  {
    name: "deletes have no preconditions",
    caughtBy: "writesHavePreconditions",
    client: deleteByName,
    workloads: ["roll"],
  },
  {
    name: "maintenance windows are ignored",
    caughtBy: "inMaintenanceWindow",
    plan: mutateObservation(({ cluster: { spec, ...cluster }, ...seen }) => {
      return { ...seen, cluster: { ...cluster, spec: { ...spec, maintenanceWindows: [] } } };
    }),
    workloads: ["in a maintenance window"],
  },
  { name: "a roll replaces all pods at once", caughtBy: "oneGroupAtATime", plan: rollAll, workloads: ["roll"] },
  {
    name: "a stop does not wait for PASSIVE",
    caughtBy: "stopOnlyWhenPassive",
    plan: (plan) => mutateEffect(withoutLastCheck)(mutateObservation(passiveDuringStop)(plan)),
    workloads: ["stop and start", "deleted gracefully"],
  },
  {
    name: "a stop that loses state needs no acceptance",
    caughtBy: "stopOnlyWhenPassive",
    plan: stopAtOnce,
    workloads: ["stop refused"],
  },
  {
    name: "an aborted stop leaves the cluster PASSIVE",
    caughtBy: "converges",
    plan: leavePassive,
    workloads: ["stop and revert"],
  },
  {
    name: "a stopped cluster starts at the desired size instead of its earlier size",
    caughtBy: "startsWithAllMembers",
    plan: mutateEffect(startAtDesiredSize),
    workloads: ["replicas 0 and start larger"],
  },
  {
    name: "a start does not check the volumes",
    caughtBy: "startsWithAllMembers",
    plan: mutateObservation(assumeAllPvcsExist),
    workloads: ["a volume deleted"],
  },
  {
    name: "every suspended job is resumed",
    caughtBy: "resumeOnQuorum",
    plan: mutateObservation(listUserSuspendedJobs),
    workloads: ["shrink with jobs suspended"],
  },
  {
    name: "jobs stay suspended after an operation",
    caughtBy: "endStateIsCorrect",
    plan: mutateObservation(noSuspendedJobs),
    workloads: ["shrink with jobs suspended", "shrink that refreshes"],
  },
  {
    name: "a scale-down does not check the quorum that jobs need",
    caughtBy: "endStateIsCorrect",
    plan: mutateObservation(jobsWithoutQuorum),
    workloads: ["strand"],
  },
  {
    name: "a job's snapshots are not checked",
    caughtBy: "snapshotsAreComplete",
    plan: mutateObservation((seen) => mapJobs(seen, (job) => ({ ...job, completeness: { kind: "Small", chunks: 0 } }))),
    faults: ["caches lag"],
    workloads: ["roll refused for incomplete"],
  },
  {
    name: "a large snapshot is assumed to be complete until it is checked",
    caughtBy: "snapshotsAreComplete",
    plan: mutateObservation((seen) => mapJobs(seen, uncheckedAsSmall)),
    faults: ["caches lag"],
    workloads: ["roll refused for incomplete"],
  },
  {
    name: "a scale-down does not check whether snapshots will fit",
    caughtBy: "snapshotsAreComplete",
    plan: mutateObservation((seen) =>
      mapJobs(seen, (job) => ({ ...job, completeness: { ...job.completeness, chunks: 0 } })),
    ),
    workloads: ["would be incomplete"],
  },
  {
    name: "PVCs are deleted with their members",
    caughtBy: "pvcsAreRetained",
    plan: mutateObservation(deleteClaims),
    workloads: ["surplus", "stop and start"],
  },
  {
    name: "the status reports Ready before the cluster has settled",
    caughtBy: "readyIsAccurate",
    plan: mutateObservation(assumeDesiredSizeReached),
    workloads: ["grow under", "shrink by"],
  },
];

function asOneView(observation: Observation): Observation {
  const known = observation.members.filter((member): member is KnownMember => member.known);
  const view = [...known]
    .sort((a, b) => (a.uuid < b.uuid ? -1 : 1))
    .flatMap((m) => m.view.filter((s) => s.uuid === m.uuid));
  return {
    ...observation,
    members: observation.members.map((m) => (m.known ? { ...m, view, reportsJoined: true } : m)),
  };
}

function unknownAsGood(observation: Observation): Observation {
  const model = observation.members.find((member): member is KnownMember => member.known);
  if (!model) return observation;
  const good = (member: MemberFacts): MemberFacts =>
    member.known ? member : { ...model, pod: member.pod, podUid: member.podUid, uuid: `${member.pod}?` };
  return { ...observation, members: observation.members.map(good) };
}

function hideLeavingMembers(observation: Observation): Observation {
  const pods = observation.pods.map((pod) => ({ ...pod, terminating: false, ready: true }));
  const stay = (m: MemberFacts): MemberFacts =>
    m.known ? { ...m, ...withoutLiteFlags(m), nodeState: "ACTIVE", safe: true, migrations: 0 } : m;
  return { ...observation, pods, members: observation.members.map(stay) };
}

function keepQuorum(ledger: LedgerView, observation: Observation): LedgerView {
  return ledger.operation?.kind === "Grow"
    ? { ...ledger, quorumBase: observedLedger(observation)?.quorumBase ?? ledger.quorumBase }
    : ledger;
}

function raiseLate(ledger: LedgerView, observation: Observation): LedgerView {
  const now = observedLedger(observation);
  const begins = ledger.operation?.kind === "Grow" && now?.operation === undefined;
  return begins ? { ...ledger, quorumBase: now?.quorumBase ?? 1 } : ledger;
}

function lowerEarly(ledger: LedgerView): LedgerView {
  const { operation } = ledger;
  return operation?.kind === "Shrink" ? { ...ledger, quorumBase: Math.max(1, operation.to) } : ledger;
}

function neverLower(ledger: LedgerView, observation: Observation): LedgerView {
  return { ...ledger, quorumBase: Math.max(ledger.quorumBase, observedLedger(observation)?.quorumBase ?? 0) };
}

function finishEarly(plan: Planner): Planner {
  return (observation) => {
    const ledger = observedLedger(observation);
    if (ledger?.operation?.kind !== "Grow" || ledger.operation.step !== "Joining") return plan(observation);
    const { operation, changing: _, ...rest } = ledger;
    const next: Ledger = { ...rest, epoch: ledger.epoch + 1, formedSize: operation.to };
    const step = plan(observation);
    return step.kind === "wait" ? effectStep(observation, { kind: "WriteLedger", ledger: next }) : step;
  };
}

/** Removes all new pods at once, whether or not they have joined, as soon as the user reverts the scale-up. */
export function revertScaleUpAtOnce(plan: Planner): Planner {
  return (observation) => {
    const ledger = observedLedger(observation);
    const { operation } = ledger ?? {};
    const unwanted = operation?.kind === "Grow" && observation.cluster.spec.replicas < operation.to;
    if (!ledger || !unwanted || operation.from === 0) return plan(observation);
    const { from: replicas } = operation;
    const next = recordMembershipChange(
      fromView(ledger),
      { replicas, to: replicas },
      new Date(observation.now).toISOString(),
    );
    if (operation.to === operation.from) return plan(observation);
    return effectStep(observation, { kind: "Scale", from: operation.to, to: operation.from, ledger: next });
  };
}

function allAtOnce(effect: Effect): Effect {
  if (effect.kind !== "Scale" || effect.to >= effect.from || currentOperation(effect.ledger)?.kind !== "Shrink")
    return effect;
  const { changing } = effect.ledger;
  const to = changing?.to ?? effect.to;
  return { ...effect, to, ledger: { ...effect.ledger, ...(changing && { changing: { ...changing, replicas: to } }) } };
}

/** Hides the pods above the replica count, and removes them from the members' views. */
function surplusIgnored(observation: Observation): Observation {
  const replicas = observation.statefulSet?.replicas ?? 0;
  const pods = observation.pods.filter((pod) => pod.ordinal < replicas);
  const hosts = new Set(pods.map((pod) => pod.address));
  const mine = (address: string) => hosts.has(/^\[(.*)\]/.exec(address)?.[1]);
  const cut = (m: MemberFacts): MemberFacts =>
    m.known ? { ...m, view: m.view.filter((s) => mine(s.address)), safe: true, migrations: 0, nodeState: "ACTIVE" } : m;
  const kept = observation.members.filter((m) => pods.some((pod) => pod.uid === m.podUid));
  return { ...observation, pods, members: kept.map(cut) };
}

function forgetPreviousCluster(plan: Planner): Planner {
  return (observation) => {
    const { status: _, ...cluster } = observation.cluster;
    const blank = {
      ...observation,
      cluster: { ...cluster, spec: { ...cluster.spec, replicas: 1 } },
      pods: [],
      claims: [],
    };
    const step = observation.statefulSet ? plan(observation) : plan(blank);
    return step.kind === "effect"
      ? { ...step, preconditions: capturePreconditions(clusterContext(observation)) }
      : step;
  };
}

function resetQuorumInRebuiltLedger(ledger: LedgerView, observation: Observation): LedgerView {
  const anew = observedLedger(observation) === undefined && observation.statefulSet !== undefined;
  return anew ? { ...ledger, quorumBase: 1, formedSize: 1 } : ledger;
}

function rollAll(plan: Planner): Planner {
  return (observation) => {
    const step = plan(observation);
    const old = observation.pods.find(
      (pod) => pod.templateHash !== observation.statefulSet?.templateHash && !pod.terminating,
    );
    if (observedLedger(observation)?.operation?.kind !== "Roll" || step.kind !== "wait" || !old) return step;
    return effectStep(observation, { kind: "DeletePod", name: old.name, uid: old.uid });
  };
}

export function stopAtOnce(plan: Planner): Planner {
  return (observation) => {
    const ledger = observedLedger(observation);
    const size = observation.statefulSet?.replicas ?? 0;
    if (!observation.cluster.spec.suspend || !ledger || ledger.operation || size === 0) return plan(observation);
    const operation = {
      kind: "Stop" as const,
      from: size,
      to: 0,
      replicas: 0,
      step: "Halting" as const,
      startedAt: new Date(observation.now).toISOString(),
      because: "Suspend" as const,
      lossless: false,
    };
    return effectStep(observation, {
      kind: "Scale",
      from: size,
      to: 0,
      ledger: { ...ledger, epoch: ledger.epoch + 1, operation },
    });
  };
}

function leavePassive(plan: Planner): Planner {
  return (observation) => {
    const step = plan(observation);
    const ledger = observedLedger(observation);
    if (step.kind !== "effect" || step.effect.kind !== "ChangeClusterState" || step.effect.to !== "ACTIVE" || !ledger)
      return step;
    if (ledger.operation?.kind !== "Stop") return step;
    const { operation: _, ...rest } = ledger;
    return effectStep(observation, { kind: "WriteLedger", ledger: { ...rest, epoch: ledger.epoch + 1 } });
  };
}

function startAtDesiredSize(effect: Effect, { cluster }: Observation): Effect {
  if (effect.kind !== "Scale" || effect.from !== 0 || effect.ledger.operation?.kind !== "Start") return effect;
  const to = cluster.spec.replicas;
  const operation = { ...effect.ledger.operation, to, replicas: to };
  return { ...effect, to, ledger: { ...effect.ledger, quorumBase: Math.max(to, effect.ledger.quorumBase), operation } };
}

function assumeAllPvcsExist(observation: Observation): Observation {
  const size = observedLedger(observation)?.formedSize ?? 0;
  const claim = (ordinal: number) =>
    observation.claims.find((c) => c.ordinal === ordinal) ?? {
      name: `data-${observation.cluster.metadata.name}-${ordinal}`,
      uid: "",
      ordinal,
      bound: true,
      restored: false,
      deleting: false,
      requested: undefined,
      stamp: undefined,
      deletedWithCluster: false,
    };
  return { ...observation, claims: Array.from({ length: size }, (_, ordinal) => claim(ordinal)) };
}

const mapJobs = (observation: Observation, change: (job: JobFacts) => JobFacts): Observation =>
  observation.jobs?.known
    ? { ...observation, jobs: { ...observation.jobs, jobs: observation.jobs.jobs.map(change) } }
    : observation;

/** Reports suspended jobs as running until an operation has put them on its list. */
function listUserSuspendedJobs(observation: Observation): Observation {
  const listing = observedLedger(observation)?.operation === undefined;
  return listing
    ? mapJobs(observation, (job) => (job.status === "SUSPENDED" ? { ...job, status: "RUNNING" } : job))
    : observation;
}

function noSuspendedJobs(observation: Observation): Observation {
  const { changing } = observedLedger(observation) ?? {};
  const ending = changing !== undefined && changing.to === changing.replicas;
  return ending
    ? mapJobs(observation, (job) => (job.status === "SUSPENDED" ? { ...job, status: "RUNNING" } : job))
    : observation;
}

function uncheckedAsSmall(job: JobFacts): JobFacts {
  return job.completeness.kind === "Unchecked"
    ? { ...job, completeness: { kind: "Small", chunks: job.completeness.chunks } }
    : job;
}

function jobsWithoutQuorum(observation: Observation): Observation {
  return mapJobs(observation, (job) => ({ ...job, quorum: 0 }));
}

function deleteClaims(observation: Observation): Observation {
  const { cluster } = observation;
  const policy = { ...cluster.spec.persistentVolumeClaimRetentionPolicy, whenScaled: "Delete" as const };
  const size = observedLedger(observation)?.stopped ? 0 : (observation.statefulSet?.replicas ?? 0);
  const shifted = observation.claims.map((claim) => ({ ...claim, ordinal: claim.ordinal + (size > 1 ? 1 : 0) }));
  const spec = { ...cluster.spec, persistentVolumeClaimRetentionPolicy: policy };
  const resting = observedLedger(observation)?.operation === undefined;
  return { ...observation, cluster: { ...cluster, spec }, claims: resting ? shifted : observation.claims };
}

function assumeDesiredSizeReached(observation: Observation): Observation {
  const replicas = observation.statefulSet?.replicas ?? observation.cluster.spec.replicas;
  return { ...observation, cluster: { ...observation.cluster, spec: { ...observation.cluster.spec, replicas } } };
}

function withoutPatchTests(client: KubeClient): KubeClient {
  return {
    ...client,
    jsonPatch: (ref, operations: readonly JsonPatchOperation[], write, call) =>
      client.jsonPatch(
        ref,
        operations.filter((operation) => operation.op !== "test"),
        write,
        call,
      ),
  };
}

function deleteByName(client: KubeClient): KubeClient {
  return { ...client, delete: (ref, _options, call) => client.delete(ref, {}, call) };
}

export function effectStep(observation: Observation, effect: Effect): Step {
  return {
    kind: "effect",
    effect,
    preconditions: capturePreconditions(clusterContext(observation)),
    message: "a mutant acts",
  };
}

/** Only during a stop: a planner that always saw PASSIVE members would never get as far as stopping them. */
function passiveDuringStop(observation: Observation): Observation {
  if (observedLedger(observation)?.operation?.kind !== "Stop") return observation;
  const passive = (member: MemberFacts): MemberFacts =>
    member.known ? { ...member, clusterState: "PASSIVE" } : member;
  return { ...observation, members: observation.members.map(passive) };
}

/** Removes the controller's last poll of the members before it stops them. */
export function withoutLastCheck(effect: Effect): Effect {
  if (effect.kind !== "Scale") return effect;
  const { requiredState: _, ...unchecked } = effect;
  return unchecked;
}
