import { formatCount } from "../../../../lib/format.ts";
import { groupBy } from "../../../../lib/group-by.ts";
import { setActiveCommand, setActiveExecCommand } from "../../messages/cluster-state-commands.ts";
import { outOfServiceCommand } from "../../messages/kubectl-commands.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { jobsWithUnknownQuorum, nameAndId, startingJobs } from "../../model/jobs/jobs.ts";
import { isStateSetByOperator } from "../../model/membership/cluster-state.ts";
import { memberOfPod } from "../../model/membership/member-of-pod.ts";
import { majorityOf } from "../../model/membership/quorum.ts";
import { formatViews, memberIp, undividedView, type Views } from "../../model/membership/views.ts";
import type { JobFacts, Millis, PodFacts, PreviousPod } from "../../model/observation.ts";
import { expectedPodSlots, nonMembers } from "../../model/pods/slot-queries.ts";
import { type UnreadyPod, unreadyPods } from "../../model/pods/unready-pods.ts";
import { cannotReadJobs } from "../../model/spec/spec-diff.ts";
import type { Blocker } from "../step/step.ts";
import { checkPassiveSide } from "./passive-side.ts";
import { isSidecarExcused } from "./sidecars.ts";

/**
 * A named precondition of a step. It returns undefined if it passes. Otherwise it returns what it observed, what it
 * needs and the remedy.
 */
export type Gate<Context = ClusterContext> = (context: Context) => Blocker | undefined;

/**
 * Returns the blocker of the first gate that fails. The order matters, because the user should see the most basic
 * reason.
 */
export function firstBlocker<Context extends ClusterContext>(
  context: Context,
  gates: readonly Gate<NoInfer<Context>>[],
): Blocker | undefined {
  for (const gate of gates) {
    const blocker = gate(context);
    if (blocker) return blocker;
  }
  return undefined;
}

const noActionNeeded = "no action needed: this resolves on its own";

/** Every expected pod exists, is running and is ready. */
export const podsReady: Gate = (context) => {
  const unreachable = checkExpectedNodesReachable(context);
  if (unreachable) return unreachable;
  const excused = context.pods.filter((pod) => isSidecarExcused(context, pod)).map(({ name }) => name);
  const unready = unreadyPods(context).filter(({ pod }) => !excused.includes(pod));
  if (unready.length === 0) return undefined;
  const remedies = new Set(unready.flatMap(({ remedy }) => remedy ?? []));
  return {
    check: "PodsNotReady",
    observed: describeUnreadyPods(unready),
    needed: `${formatCount(context.replicas, "pod")} ready`,
    remedy: remedies.size > 0 ? [...remedies].join("; ") : noActionNeeded,
    command: unready.find(({ remedy }) => remedy !== undefined)?.command,
  };
};

/** Groups pods by their problem, because pods of one template usually fail for the same reason. */
function describeUnreadyPods(unready: readonly UnreadyPod[]): string {
  const byText = groupBy(unready, ({ observed }) => observed);
  return [...byText].map(([observed, those]) => `${those.map(({ pod }) => pod).join(", ")}: ${observed}`).join("; ");
}

/**
 * Every expected member has responded within the last few seconds. An unresponsive member is not assumed to be down, so
 * the operator waits.
 */
const allMembersRespond: Gate = (context) => allMembersRespondExcept([])(context);

/** @param excused pods that need not respond */
function allMembersRespondExcept(excused: readonly PodFacts[]): Gate {
  return (context) => {
    const unresponsive = expectedPods(context, excused).flatMap((pod) => {
      const member = memberOfPod(context, pod);
      if (member?.known) return [];
      return [`${pod.name}: ${member ? member.reason : "not queried yet"}`];
    });
    if (unresponsive.length === 0) return undefined;
    return {
      check: "MembersUnknown",
      observed: unresponsive.join("; "),
      needed: "a response from every member",
      remedy:
        "wait: the member may just be slow; if this persists, check the pod's log, its CPU usage, and network policies between operator and members",
    };
  };
}

/**
 * The members form one view of exactly the expected pods, with one master. No member is joining, missing or foreign.
 */
const oneCompleteView: Gate = (context) => oneViewExcept([])(context);

/** @param excused pods that must not be in the view */
function oneViewExcept(excused: readonly PodFacts[]): Gate {
  return (context) => {
    const { views } = context;
    const expected = expectedPods(context, excused);
    const only = undividedView(views);
    if (views.views.length > 1) return checkPassiveSide(context) ?? viewsDiffer(views);
    const hosts = new Set(only?.members.map((m) => memberIp(m.address)));
    const missing = expected.filter((pod) => !hosts.has(pod.address ?? "")).map((pod) => pod.name);
    if (views.joining.length > 0 || missing.length > 0) {
      return {
        check: "MembersJoining",
        observed: `${[...new Set([...views.joining, ...missing])].sort().join(", ")} not connected to ${only?.heldBy.join(", ") || "other members"} yet`,
        needed: formatCount(expected.length, "connected member"),
        remedy: noActionNeeded,
      };
    }
    if (hosts.size === expected.length && only?.members.length === hosts.size) return undefined;
    const foreign = only?.members.filter((m) => !expected.some((p) => p.address === memberIp(m.address))) ?? [];
    return {
      check: "ForeignMembers",
      observed:
        foreign.length > 0
          ? `listed as members, but not pods of this cluster: ${foreign.map((m) => m.address).join(", ")}`
          : "the member list still contains a member that has left",
      needed: `${formatCount(expected.length, "connected member")}, all of them pods of this cluster`,
      remedy:
        "wait for the engine to drop a member that has left; if this persists, find out what joined from outside the cluster",
    };
  };
}

function viewsDiffer(views: Views): Blocker {
  return {
    check: "ViewsDiffer",
    observed: formatViews(views),
    needed: "all members connected to each other",
    remedy:
      "no action needed at first: the engine reconnects the members within minutes, even if one was too slow to respond to the others; if this persists, check the network between the pods. No pod needs to be deleted",
  };
}

/** All pods respond, except those that are not members. */
export const remainingMembersRespond: Gate = (context) => allMembersRespondExcept(nonMembers(context))(context);

/** All pods except those that are not members respond, form one view and are safe. */
export const remainingMembersSafe: Gate = (context) =>
  firstBlocker(context, [remainingMembersRespond, oneViewExcept(nonMembers(context)), allPartitionsSafe]);

/**
 * The cluster state is ACTIVE. Any other state was set either by the user with the engine's tools or by the operator
 * for a stop.
 */
export const clusterActive: Gate = (context) => {
  const states = new Set(context.members.flatMap((m) => (m.known ? [m.clusterState] : [])));
  if (states.size === 1 && states.has("ACTIVE")) return undefined;
  const observed = `the cluster state is ${[...states].sort().join(" and ") || "unknown"}`;
  if (isStateSetByOperator(context)) return clusterStateChanging(`${observed}, set by the operator`);
  if (states.has("IN_TRANSITION"))
    return clusterStateChanging(`${observed}: jobs may be taking a last snapshot for it`);
  return {
    check: "ForeignClusterState",
    observed,
    needed: "cluster state ACTIVE, in which members accept new data and start jobs",
    remedy: `the operator did not set this state: set it back in one of the pods with ${setActiveCommand(context)}`,
    command: setActiveExecCommand(context),
  };
};

function clusterStateChanging(observed: string): Blocker {
  return { check: "ClusterStateChanging", observed, needed: "cluster state ACTIVE", remedy: noActionNeeded };
}

/**
 * No member is shutting down. A member reports its shutdown before anything else shows it, and the pod cache may lag
 * behind.
 */
export const noMemberLeaving: Gate = (context) => {
  const leaving = context.members.filter((m) => m.known && m.nodeState !== "ACTIVE").map((m) => m.pod);
  if (leaving.length === 0) return undefined;
  return {
    check: "MembersLeaving",
    observed: `${leaving.join(", ")} shutting down or not yet active`,
    needed: "every member active",
    remedy: noActionNeeded,
  };
};

/**
 * All partition backups are in place. Every member must confirm this, because the engine's response covers only the
 * queried member.
 */
export const allPartitionsSafe: Gate = (context) => {
  const unsafe = context.members.filter((m) => m.known && (!m.safe || m.migrations > 0)).map((m) => m.pod);
  if (unsafe.length === 0) return undefined;
  return {
    check: "PartitionsNotSafe",
    observed: `partition backups are missing, or partitions are migrating, on ${unsafe.join(", ")}`,
    needed: "every partition backup in place, and no partition migrating",
    remedy: "wait: the engine restores the partition backups; if this persists, check the members' logs",
  };
};

/** The pods that a scale-down removed no longer exist. */
export const surplusPodsGone: Gate = (context) => {
  const { replicas } = context;
  const surplus = context.pods.filter((pod) => pod.ordinal >= replicas).map((pod) => pod.name);
  if (surplus.length === 0) return undefined;
  const lost = context.pods.filter((pod) => pod.ordinal >= replicas && isOnUnreachableNode(pod, context));
  if (lost.length > 0) return nodeUnreachable(lost, context);
  return {
    check: "PodsLeaving",
    observed: `pods that are still terminating: ${surplus.join(", ")}`,
    needed: "these pods fully terminated",
    remedy: noActionNeeded,
  };
};

/**
 * Every expected pod exists and is not terminating. Readiness is not required, because a PASSIVE member may not be
 * ready.
 */
const podsPresent: Gate = (context) => {
  const expected = context.replicas;
  const unreachable = checkExpectedNodesReachable(context);
  if (unreachable) return unreachable;
  const present = expectedPods(context).filter((pod) => !pod.terminating);
  if (present.length === expected) return undefined;
  return {
    check: "PodsNotReady",
    observed: `${present.length} of ${formatCount(expected, "pod")} exist`,
    needed: formatCount(expected, "pod"),
    remedy: noActionNeeded,
  };
};

/** Every expected member is present and sees the same members. */
export const membershipCompleteGates: readonly Gate[] = [
  podsPresent,
  surplusPodsGone,
  allMembersRespond,
  oneCompleteView,
];

/**
 * Fails if the whole cluster is in a state other than ACTIVE. This gate comes first, because starting members wait for
 * ACTIVE before they join, and the state is what the user can change.
 */
const notPassive: Gate = (context) => {
  const states = new Set(context.members.flatMap((m) => (m.known ? [m.clusterState] : [])));
  const changed = states.size === 1 && !states.has("ACTIVE") && !states.has("IN_TRANSITION");
  return changed && context.views.views.length === 1 ? clusterActive(context) : undefined;
};

export const steadyStateGates: readonly Gate[] = [
  notPassive,
  podsReady,
  surplusPodsGone,
  allMembersRespond,
  oneCompleteView,
  clusterActive,
  noMemberLeaving,
];

/**
 * Every member is present, agrees with the others, is active, and can be lost without data loss. Most steps require
 * this, and the Ready condition reports it.
 */
export const healthy: Gate = (context) => firstBlocker(context, [...steadyStateGates, allPartitionsSafe]);

export function isHealthy(context: ClusterContext): boolean {
  return healthy(context) === undefined;
}

/**
 * Passes if the cluster is healthy, or if one undivided view holds more than half of the former members. Lost members
 * may not come back soon, and jobs that the operator suspended need not wait for them.
 */
export function checkMajorityActive(context: LedgerContext): Blocker | undefined {
  const { quorumBase } = context.ledger;
  const blocker = healthy(context);
  if (!blocker || firstBlocker(context, [surplusPodsGone, remainingMembersSafe, clusterActive, noMemberLeaving]))
    return blocker;
  const present = undividedView(context.views)?.members.length ?? 0;
  return present >= majorityOf(quorumBase) ? undefined : blocker;
}

/** No pod is on an unresponsive node. A member on such a node may still be running. */
export const allNodesReachable: Gate = (context) => checkNodesReachable(context.pods, context);

/**
 * Like `allNodesReachable`, but also covers pods of a previous StatefulSet that block the creation of expected pods.
 */
function checkExpectedNodesReachable(context: ClusterContext): Blocker | undefined {
  const { replicas } = context;
  const blockingPods = context.earlierPods.filter((pod) => pod.ordinal < replicas);
  return checkNodesReachable([...context.pods, ...blockingPods], context);
}

export function checkNodesReachable(pods: readonly PreviousPod[], context: ClusterContext): Blocker | undefined {
  const lost = pods.filter((pod) => isOnUnreachableNode(pod, context));
  return lost.length > 0 ? nodeUnreachable(lost, context) : undefined;
}

/** A replacement pod may still join, so wait for it before removing another member. */
export const noMemberJoining: Gate = (context) => {
  const starting = expectedPodSlots(context).filter((seat) => seat.phase === "Starting" && seat.membership === "None");
  if (starting.length === 0) return undefined;
  const { name } = context.cluster.metadata;
  return {
    check: "PodsNotReady",
    observed: starting.map(({ ordinal }) => `${name}-${ordinal}: about to start`).join("; "),
    needed: "every member started, or a reason why it cannot start",
    remedy: noActionNeeded,
  };
};

/**
 * All actual members are active, form one view and are safe. Pods that are not members are ignored, because they hold
 * no data.
 */
export const remainingMembersHealthy: Gate = (context) =>
  firstBlocker(context, [allNodesReachable, surplusPodsGone, remainingMembersSafe, clusterActive, noMemberLeaving]);

/** Pods with an ordinal below the StatefulSet's replicas. */
function expectedPods(context: ClusterContext, excused: readonly PodFacts[] = []): PodFacts[] {
  const { replicas } = context;
  return context.pods.filter((pod) => pod.ordinal < replicas && !excused.includes(pod));
}

/**
 * If a pod still exists this long after its grace period, the kubelet that should have terminated it is not responding.
 */
const unreachableAfterMillis: Millis = 60_000;

export function isOnUnreachableNode(pod: PreviousPod, { now }: ClusterContext): boolean {
  return pod.nodeLost || (pod.goneBy !== undefined && now > pod.goneBy + unreachableAfterMillis);
}

function nodeUnreachable(lost: readonly PreviousPod[], { cluster }: ClusterContext): Blocker {
  const first = lost[0];
  return {
    check: "NodeUnreachable",
    observed: `the node of ${lost.map((pod) => pod.name).join(", ")} does not report, so it is not known whether the member still runs`,
    needed: "a response from the node, or confirmation that it is shut down",
    remedy:
      "recover the node; if it is permanently shut down: kubectl taint node NODE node.kubernetes.io/out-of-service=:NoExecute. No pod is ever force-deleted by the operator",
    command: first && outOfServiceCommand({ namespace: cluster.metadata.namespace, name: first.name }),
  };
}

/**
 * The PodDisruptionBudget allows no disruption and the API server enforces it. An eviction then cannot take a second
 * member while the operator removes one.
 */
export const evictionsBlocked: Gate = ({ budget }) => {
  if (budget?.maxUnavailable === 0 && budget.inForce) return undefined;
  return {
    check: "BudgetOpen",
    observed: budget ? "the PodDisruptionBudget may still allow an eviction" : "there is no PodDisruptionBudget yet",
    needed: "a PodDisruptionBudget that allows no eviction while the operator removes a member",
    remedy: noActionNeeded,
  };
};

/**
 * The jobs have restarted after the previous member left. If a second member leaves earlier, the engine requests the
 * termination of a job that is still waiting to start, and later clears that request only in part. The job then takes a
 * terminal snapshot as soon as it runs, and hangs forever (observed on 4.5.4; `MasterJobContext` has the same code in
 * 5.5.0).
 */
export const jobsStarted: Gate = (context) => {
  const starting = startingJobs(context);
  if (starting.length === 0) return undefined;
  return {
    check: "JobsStarting",
    observed: `jobs that have not restarted yet: ${starting.map(nameAndId).join(", ")}`,
    needed: "every job running again before the next member leaves, or the engine may leave one hanging",
    remedy: "wait: a job starts seconds after all backups are in place; the operator waits 15 minutes at most",
  };
};

/** Two reads of the job list from the same cluster agree. */
export const jobsKnown: Gate = (context) => {
  const { jobs } = context;
  if (jobs?.known) return undefined;
  return {
    check: "JobsUnknown",
    observed: jobs ? jobs.reason : "the list of jobs was not read yet",
    needed: "two reads of the job list with the same result",
    remedy: cannotReadJobs(context)
      ? "set config.hazelcast.serialization to what it was when the jobs were submitted: members restart one by one, and jobs resume"
      : "wait; if this persists, check the members' logs",
  };
};

/** The number of members that each job needs to restart is known. */
export const quorumsKnown: Gate = (context) => quorumsKnownExcept([])(context);

/** @param excused IDs of the jobs whose quorum is being refreshed */
export function quorumsKnownExcept(excused: readonly string[]): Gate {
  return (context) => {
    const unread = jobsWithUnknownQuorum(context).filter((job) => !excused.includes(job.id));
    if (unread.length === 0) return undefined;
    return quorumUnknown(unread);
  };
}

export function quorumUnknown(unread: readonly JobFacts[]): Blocker {
  return {
    check: "QuorumUnknown",
    observed: `the record of ${unread.map(nameAndId).join(", ")} cannot be read`,
    needed: "how many members each job needs to start again",
    remedy:
      "wait: the operator retries; if this persists, check the members' logs, cancel the job, or set the spec back to the current size",
  };
}
