import type { JobFacts, KnownMember, MemberFacts, Observation } from "../../src/core/evidence/observation.ts";
import type { Ledger, WrittenLedger } from "../../src/core/ledger.ts";
import { underWay, withoutRecord, withRecord } from "../../src/core/ledger-record.ts";
import { changeMembers } from "../../src/core/ledger-transitions.ts";
import { evidenceOf } from "../../src/core/plan/evidence.ts";
import type { Effect, Step } from "../../src/core/plan/step.ts";
import type { JsonPatchOperation, KubeClient } from "../../src/kube/client.ts";
import type { FaultKind } from "./faults.ts";
import type { ProgramBend } from "./model/program-bend.ts";
import type { Planner } from "./operator.ts";

/** A seeded mistake: the product with one rule left out or bent. Some workload must show that an invariant sees it. */
export interface Mutant {
  readonly name: string;
  /** The id of the invariant that must detect it: one from invariants/, or L1, L3 or I19 from liveness.ts. */
  readonly caughtBy: string;
  readonly plan?: Bend;
  readonly client?: (client: KubeClient) => KubeClient;
  readonly program?: ProgramBend;
  /** Words of the names of the workloads that give the mistake its chance. */
  readonly workloads: readonly string[];
  /** Without these it makes no difference; else each seed but the first has a random half of all. */
  readonly faults?: readonly FaultKind[];
}

type Bend = (plan: Planner) => Planner;

type KnownPart = Partial<Omit<KnownMember, "known" | "pod" | "podUid">>;

/** The planner is shown something else than what was observed. */
export function seeing(change: (observation: Observation) => Observation): Bend {
  return (plan) => (observation) => {
    const step = plan(change(observation));
    // What justifies the effect is still read from what was really observed, or the driver would never act.
    return step.kind === "effect" ? { ...step, because: evidenceOf(observation) } : step;
  };
}

/** The planner's effects are bent on their way to the driver. */
export function doing(change: (effect: Effect, observation: Observation) => Effect): Bend {
  return (plan) => (observation) => {
    const step = plan(observation);
    return step.kind === "effect" ? { ...step, effect: change(step.effect, observation) } : step;
  };
}

export function ledgerChanged(change: (ledger: WrittenLedger, observation: Observation) => WrittenLedger): Bend {
  return doing((effect, observation) =>
    "ledger" in effect ? { ...effect, ledger: withoutRecord(change(withRecord(effect.ledger), observation)) } : effect,
  );
}

const members = (change: (member: KnownMember) => KnownPart) =>
  seeing((observation) => ({
    ...observation,
    members: observation.members.map((member) => (member.known ? { ...member, ...change(member) } : member)),
  }));

export const before = (observation: Observation): WrittenLedger | undefined => {
  const reading = observation.statefulSet?.ledger;
  return reading?.kind === "ledger" ? withRecord(reading.ledger) : undefined;
};

export const mutants: readonly Mutant[] = [
  {
    name: "the safe gate is dropped",
    caughtBy: "I2",
    plan: members(() => ({ safe: true, migrations: 0 })),
    workloads: ["shrink by", "roll"],
  },
  {
    name: "a split is taken for one view",
    caughtBy: "I6c",
    plan: seeing(asOneView),
    workloads: ["grow under", "sizes", "grow twice"],
  },
  {
    name: "a member that does not answer is taken for a good one",
    caughtBy: "I2",
    plan: seeing(unknownAsGood),
    workloads: ["ledger taken away while shrinking"],
  },
  {
    name: "leaving members count as staying",
    caughtBy: "I1",
    plan: seeing(nobodyLeaves),
    workloads: ["shrink by", "roll"],
  },
  { name: "Q is not raised by a growth", caughtBy: "I6", plan: ledgerChanged(keepQuorum), workloads: ["grow"] },
  { name: "Q is raised only after a growth", caughtBy: "I6", plan: ledgerChanged(raiseLate), workloads: ["grow"] },
  {
    name: "Q falls as soon as a shrink begins",
    caughtBy: "I6",
    plan: ledgerChanged(lowerEarly),
    workloads: ["shrink"],
  },
  {
    name: "Q never falls again",
    caughtBy: "L3",
    plan: ledgerChanged(neverLower),
    workloads: ["shrink", "take it back"],
  },
  {
    name: "Q is one too small",
    caughtBy: "I6",
    plan: ledgerChanged((ledger) => ({ ...ledger, quorumBase: Math.max(1, ledger.quorumBase - 1) })),
    workloads: ["form three", "grow"],
  },
  { name: "a growth is finished without its view", caughtBy: "I6c", plan: finishEarly, workloads: ["grow"] },
  { name: "pods that joined are taken back", caughtBy: "L1", plan: takeBackAll, workloads: ["take it back", "sizes"] },
  {
    name: "a shrink takes two at once",
    caughtBy: "I1",
    plan: doing(twoAtOnce),
    workloads: ["shrink by", "shrink, and"],
  },
  {
    name: "a shrink does not wait between members",
    caughtBy: "I1",
    plan: seeing(surplusIgnored),
    workloads: ["shrink by", "shrink, and"],
  },
  {
    name: "a new StatefulSet forgets what there was",
    caughtBy: "I6b",
    plan: forgetful,
    workloads: ["StatefulSet orphaned"],
  },
  {
    name: "a ledger written again counts only what is asked for",
    caughtBy: "I6b",
    plan: ledgerChanged(countAsked),
    workloads: ["ledger taken away, other"],
  },
  {
    name: "the epoch stands still",
    caughtBy: "I14",
    plan: ledgerChanged((ledger, seen) => ({ ...ledger, epoch: before(seen)?.epoch ?? ledger.epoch })),
    workloads: ["form three", "grow"],
  },
  { name: "patches have no preconditions", caughtBy: "I12", client: untested, workloads: ["grow", "shrink by"] },
  { name: "deletes have no preconditions", caughtBy: "I12", client: deleteByName, workloads: ["roll"] },
  {
    name: "maintenance windows are not looked at",
    caughtBy: "windows",
    plan: seeing(({ cluster: { spec, ...cluster }, ...seen }) => {
      return { ...seen, cluster: { ...cluster, spec: { ...spec, maintenanceWindows: [] } } };
    }),
    workloads: ["in a maintenance window"],
  },
  { name: "a roll replaces all pods at once", caughtBy: "I1", plan: rollAll, workloads: ["roll"] },
  {
    name: "a stop does not wait for PASSIVE",
    caughtBy: "I8",
    plan: (plan) => doing(withoutLastCheck)(seeing(passiveDuringStop)(plan)),
    workloads: ["stop and start", "deleted gracefully"],
  },
  { name: "a stop needs nobody's word", caughtBy: "I8", plan: stopAtOnce, workloads: ["stop refused"] },
  {
    name: "PASSIVE is left behind when a stop is given up",
    caughtBy: "L1",
    plan: leavePassive,
    workloads: ["stop and think"],
  },
  {
    name: "a stopped cluster starts at the size asked for",
    caughtBy: "I9",
    plan: doing(startAsAsked),
    workloads: ["replicas 0 and start larger"],
  },
  {
    name: "a start does not look at the volumes",
    caughtBy: "I9",
    plan: seeing(claimsThere),
    workloads: ["a volume deleted"],
  },
  {
    name: "every suspended job is resumed",
    caughtBy: "I5",
    plan: seeing(jobsOfAnybody),
    workloads: ["shrink with jobs suspended"],
  },
  {
    name: "jobs stay suspended after an operation",
    caughtBy: "L3",
    plan: seeing(noSuspendedJobs),
    workloads: ["shrink with jobs suspended", "shrink that refreshes"],
  },
  {
    name: "a shrink does not ask what jobs need",
    caughtBy: "L3",
    plan: seeing(jobsWithoutQuorum),
    workloads: ["strand"],
  },
  {
    name: "a job's snapshots are not asked for",
    caughtBy: "I21",
    plan: seeing((seen) => jobs(seen, (job) => ({ ...job, completeness: { kind: "Small", chunks: 0 } }))),
    faults: ["caches lag"],
    workloads: ["roll refused for snapshots"],
  },
  {
    name: "a large snapshot is taken for whole as long as it was not compared",
    caughtBy: "I21",
    plan: seeing((seen) => jobs(seen, uncheckedAsSmall)),
    faults: ["caches lag"],
    workloads: ["roll refused for snapshots"],
  },
  {
    name: "a shrink does not ask whether snapshots will fit",
    caughtBy: "I21",
    plan: seeing((seen) => jobs(seen, (job) => ({ ...job, completeness: { ...job.completeness, chunks: 0 } }))),
    workloads: ["would lack entries"],
  },
  {
    name: "claims are deleted with their members",
    caughtBy: "I10",
    plan: seeing(deleteClaims),
    workloads: ["surplus", "stop and start"],
  },
  {
    name: "status is believed although it is not settled",
    caughtBy: "I17",
    plan: seeing(nothingToDo),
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
    members: observation.members.map((m) => (m.known ? { ...m, view, joinedByOwnWord: true } : m)),
  };
}

function unknownAsGood(observation: Observation): Observation {
  const model = observation.members.find((member): member is KnownMember => member.known);
  if (!model) return observation;
  const good = (member: MemberFacts): MemberFacts =>
    member.known ? member : { ...model, pod: member.pod, podUid: member.podUid, uuid: `${member.pod}?` };
  return { ...observation, members: observation.members.map(good) };
}

function nobodyLeaves(observation: Observation): Observation {
  const pods = observation.pods.map((pod) => ({ ...pod, terminating: false, ready: true }));
  const stay = (m: MemberFacts): MemberFacts =>
    m.known ? { ...m, nodeState: "ACTIVE", safe: true, migrations: 0 } : m;
  return { ...observation, pods, members: observation.members.map(stay) };
}

function keepQuorum(ledger: WrittenLedger, observation: Observation): WrittenLedger {
  return ledger.operation?.kind === "Grow"
    ? { ...ledger, quorumBase: before(observation)?.quorumBase ?? ledger.quorumBase }
    : ledger;
}

function raiseLate(ledger: WrittenLedger, observation: Observation): WrittenLedger {
  const now = before(observation);
  const begins = ledger.operation?.kind === "Grow" && now?.operation === undefined;
  return begins ? { ...ledger, quorumBase: now?.quorumBase ?? 1 } : ledger;
}

function lowerEarly(ledger: WrittenLedger): WrittenLedger {
  const { operation } = ledger;
  return operation?.kind === "Shrink" ? { ...ledger, quorumBase: Math.max(1, operation.to) } : ledger;
}

function neverLower(ledger: WrittenLedger, observation: Observation): WrittenLedger {
  return { ...ledger, quorumBase: Math.max(ledger.quorumBase, before(observation)?.quorumBase ?? 0) };
}

function finishEarly(plan: Planner): Planner {
  return (observation) => {
    const ledger = before(observation);
    if (ledger?.operation?.kind !== "Grow" || ledger.operation.step !== "Joining") return plan(observation);
    const { operation, changing: _, ...rest } = ledger;
    const next: Ledger = { ...rest, epoch: ledger.epoch + 1, formedSize: operation.to };
    const step = plan(observation);
    return step.kind === "wait" ? effectOf(observation, { kind: "WriteLedger", ledger: next }) : step;
  };
}

/** All new pods at once, joined or not, as soon as the user no longer wants them. */
function takeBackAll(plan: Planner): Planner {
  return (observation) => {
    const ledger = before(observation);
    const { operation } = ledger ?? {};
    const unwanted = operation?.kind === "Grow" && observation.cluster.spec.replicas < operation.to;
    if (!ledger || !unwanted || operation.from === 0) return plan(observation);
    const { from: replicas } = operation;
    const next = changeMembers(
      withoutRecord(ledger),
      { replicas, to: replicas },
      new Date(observation.now).toISOString(),
    );
    if (operation.to === operation.from) return plan(observation);
    return effectOf(observation, { kind: "Scale", from: operation.to, to: operation.from, ledger: next });
  };
}

function twoAtOnce(effect: Effect): Effect {
  if (effect.kind !== "Scale" || effect.to !== effect.from - 1 || underWay(effect.ledger)?.kind !== "Shrink")
    return effect;
  const { changing } = effect.ledger;
  const to = Math.max(changing?.to ?? 0, effect.to - 1);
  return { ...effect, to, ledger: { ...effect.ledger, ...(changing && { changing: { ...changing, replicas: to } }) } };
}

/** Pods above the size and what the members say of them are not looked at. */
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

function forgetful(plan: Planner): Planner {
  return (observation) => {
    const { status: _, ...cluster } = observation.cluster;
    const blank = {
      ...observation,
      cluster: { ...cluster, spec: { ...cluster.spec, replicas: 1 } },
      pods: [],
      claims: [],
    };
    const step = observation.statefulSet ? plan(observation) : plan(blank);
    return step.kind === "effect" ? { ...step, because: evidenceOf(observation) } : step;
  };
}

function countAsked(ledger: WrittenLedger, observation: Observation): WrittenLedger {
  const anew = before(observation) === undefined && observation.statefulSet !== undefined;
  return anew ? { ...ledger, quorumBase: 1, formedSize: 1 } : ledger;
}

function rollAll(plan: Planner): Planner {
  return (observation) => {
    const step = plan(observation);
    const old = observation.pods.find(
      (pod) => pod.templateHash !== observation.statefulSet?.templateHash && !pod.terminating,
    );
    if (before(observation)?.operation?.kind !== "Roll" || step.kind !== "wait" || !old) return step;
    return effectOf(observation, { kind: "DeletePod", name: old.name, uid: old.uid });
  };
}

function stopAtOnce(plan: Planner): Planner {
  return (observation) => {
    const ledger = before(observation);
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
    return effectOf(observation, {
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
    const ledger = before(observation);
    if (step.kind !== "effect" || step.effect.kind !== "ChangeClusterState" || step.effect.to !== "ACTIVE" || !ledger)
      return step;
    if (ledger.operation?.kind !== "Stop") return step;
    const { operation: _, ...rest } = ledger;
    return effectOf(observation, { kind: "WriteLedger", ledger: { ...rest, epoch: ledger.epoch + 1 } });
  };
}

function startAsAsked(effect: Effect, { cluster }: Observation): Effect {
  if (effect.kind !== "Scale" || effect.from !== 0 || effect.ledger.operation?.kind !== "Start") return effect;
  const to = cluster.spec.replicas;
  const operation = { ...effect.ledger.operation, to, replicas: to };
  return { ...effect, to, ledger: { ...effect.ledger, quorumBase: Math.max(to, effect.ledger.quorumBase), operation } };
}

function claimsThere(observation: Observation): Observation {
  const size = before(observation)?.formedSize ?? 0;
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
      tied: false,
    };
  return { ...observation, claims: Array.from({ length: size }, (_, ordinal) => claim(ordinal)) };
}

const jobs = (observation: Observation, change: (job: JobFacts) => JobFacts): Observation =>
  observation.jobs?.known
    ? { ...observation, jobs: { ...observation.jobs, jobs: observation.jobs.jobs.map(change) } }
    : observation;

/** A job that somebody suspended looks as if it ran until the operation has it on its list. */
function jobsOfAnybody(observation: Observation): Observation {
  const listing = before(observation)?.operation === undefined;
  return listing
    ? jobs(observation, (job) => (job.status === "SUSPENDED" ? { ...job, status: "RUNNING" } : job))
    : observation;
}

function noSuspendedJobs(observation: Observation): Observation {
  const { changing } = before(observation) ?? {};
  const ending = changing !== undefined && changing.to === changing.replicas;
  return ending
    ? jobs(observation, (job) => (job.status === "SUSPENDED" ? { ...job, status: "RUNNING" } : job))
    : observation;
}

function uncheckedAsSmall(job: JobFacts): JobFacts {
  return job.completeness.kind === "Unchecked"
    ? { ...job, completeness: { kind: "Small", chunks: job.completeness.chunks } }
    : job;
}

function jobsWithoutQuorum(observation: Observation): Observation {
  return jobs(observation, (job) => ({ ...job, quorum: 0 }));
}

function deleteClaims(observation: Observation): Observation {
  const { cluster } = observation;
  const policy = { ...cluster.spec.persistentVolumeClaimRetentionPolicy, whenScaled: "Delete" as const };
  const size = before(observation)?.stopped ? 0 : (observation.statefulSet?.replicas ?? 0);
  const shifted = observation.claims.map((claim) => ({ ...claim, ordinal: claim.ordinal + (size > 1 ? 1 : 0) }));
  const spec = { ...cluster.spec, persistentVolumeClaimRetentionPolicy: policy };
  const resting = before(observation)?.operation === undefined;
  return { ...observation, cluster: { ...cluster, spec }, claims: resting ? shifted : observation.claims };
}

function nothingToDo(observation: Observation): Observation {
  const replicas = observation.statefulSet?.replicas ?? observation.cluster.spec.replicas;
  return { ...observation, cluster: { ...observation.cluster, spec: { ...observation.cluster.spec, replicas } } };
}

function untested(client: KubeClient): KubeClient {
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

export function effectOf(observation: Observation, effect: Effect): Step {
  return { kind: "effect", effect, because: evidenceOf(observation), says: "a mutant acts" };
}

/** Only during a stop: a planner that always saw PASSIVE members would never get as far as stopping them. */
function passiveDuringStop(observation: Observation): Observation {
  if (before(observation)?.operation?.kind !== "Stop") return observation;
  const passive = (member: MemberFacts): MemberFacts =>
    member.known ? { ...member, clusterState: "PASSIVE" } : member;
  return { ...observation, members: observation.members.map(passive) };
}

/** Removes the controller's last poll of the members before it stops them. */
export function withoutLastCheck(effect: Effect): Effect {
  if (effect.kind !== "Scale") return effect;
  const { provided: _, ...unchecked } = effect;
  return unchecked;
}
