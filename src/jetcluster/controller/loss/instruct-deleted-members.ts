/**
 * Gives the members of terminating pods their instruction. This is part of each observation and not an effect, because
 * members wait only briefly for it, and the planner must know which of them have obeyed.
 */

import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { TerminationClient } from "../../../engine/instruct-terminating-member.ts";
import type { MemberTarget } from "../../../engine/jobs/client.ts";
import { type ClusterContext, clusterContext } from "../../core/model/cluster-context.ts";
import type { Observation } from "../../core/model/observation.ts";
import type { PodFacts } from "../../core/model/pods/pod-facts.ts";
import { runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";
import { outdatedPods } from "../../core/plan/checks/choose-next-outdated-pod.ts";
import { notPaused } from "../../core/plan/checks/preconditions.ts";
import { millisUntilLastHandover, terminationInstruction } from "../../core/plan/lifecycle/decide-on-deleted-pods.ts";

export interface TerminationSource {
  /** Resolves to the UIDs of the held pods. */
  observe(state: TerminationState, observation: Observation, signal: AbortSignal): Promise<string[] | undefined>;
  /** Releases the members of a JetCluster that is gone. */
  releaseAll(state: TerminationState): void;
}

export interface TerminationState {
  lastPods?: { readonly clusterName: string; readonly pods: readonly PodFacts[] };
  heldPods?: string[] | undefined;
  /** When each pod was last released, by UID. */
  releasedAt?: Map<string, number> | undefined;
}

interface Dependencies {
  readonly client: Pick<TerminationClient, "instruct" | "postponeRescale">;
  readonly isLeader: () => boolean;
  readonly namespaceTerminating: (namespace: string, signal: AbortSignal) => Promise<boolean>;
}

/** A release is repeated, because it may be lost, and because it expires if a preStop hook delays the signal. */
const repeatMillis = 2_000;

export function createTerminationSource(deps: Dependencies): TerminationSource {
  return {
    async observe(state, observation, signal) {
      // The member of a pod that was deleted with force may still run.
      const isGone = ({ uid }: PodFacts) =>
        !observation.pods.some((pod) => pod.uid === uid) && !state.releasedAt?.has(uid);
      for (const pod of state.lastPods?.pods.filter(isGone) ?? []) release(deps, state, pod, "leave");
      state.lastPods = { clusterName: runningClusterName(observation), pods: observation.pods };
      const deleted = observation.pods.filter(({ terminating, address }) => terminating && address !== undefined);
      if (deleted.length === 0) state.releasedAt = undefined;
      const isNeeded = deleted.length > 0 && !keepsStateOnMemberVolumes(observation) && !notPaused(observation);
      state.heldPods = isNeeded ? await instruct(deps, state, { observation, deleted }, signal) : undefined;
      return state.heldPods;
    },
    releaseAll(state) {
      for (const pod of state.lastPods?.pods ?? []) release(deps, state, pod, "leave");
    },
  };
}

async function instruct(
  deps: Dependencies,
  state: TerminationState,
  { observation, deleted }: { readonly observation: Observation; readonly deleted: readonly PodFacts[] },
  signal: AbortSignal,
): Promise<string[]> {
  const context = clusterContext(observation);
  // After a restart, only the ledger shows that pods may be held.
  const heldBefore =
    state.heldPods ?? (context.ledger?.operation?.step === "Saving" ? deleted.map(({ uid }) => uid) : []);
  const decided = deleted.map((pod) => ({ pod, instruction: terminationInstruction(context, pod, heldBefore) }));
  // Kubernetes may delete the pods of a namespace before its JetClusters, and admits no save Job in it.
  const isHopeless =
    decided.some(({ instruction }) => instruction === "hold") &&
    (await deps.namespaceTerminating(context.cluster.metadata.namespace, signal).catch(() => false));
  const releasedAt = state.releasedAt ?? new Map<string, number>();
  state.releasedAt = releasedAt;
  const held = decided.map(async ({ pod, instruction }) => {
    if (instruction === "hold" && !isHopeless) {
      releasedAt.delete(pod.uid);
      const target = { ...targetOf(state, pod), handoverInMillis: millisUntilLastHandover(context, pod) };
      const answer = deps.isLeader() ? await deps.client.instruct(target, "hold", signal) : undefined;
      // One missing answer must not abort a save.
      return (answer?.known ? answer.value : heldBefore.includes(pod.uid)) ? [pod.uid] : [];
    }
    if (context.now - (releasedAt.get(pod.uid) ?? 0) < repeatMillis) return [];
    if (!releasedAt.has(pod.uid)) announceNextLeave(deps, state, context);
    releasedAt.set(pod.uid, context.now);
    release(deps, state, pod, instruction === "allow" ? "allow" : "leave");
    return [];
  });
  return (await Promise.all(held)).flat();
}

/** Saves the jobs a restart for the replacement. Any member may be the master by then, so all are notified. */
function announceNextLeave(deps: Dependencies, state: TerminationState, context: ClusterContext): void {
  const stays = ({ terminating, address }: PodFacts) => !terminating && address !== undefined;
  if (!context.ledger?.changing?.rollout || !outdatedPods(context).some(stays) || !deps.isLeader()) return;
  for (const pod of context.pods.filter(stays))
    void deps.client.postponeRescale(targetOf(state, pod), new AbortController().signal);
}

/** Nothing waits for the answer, because a request to a pod that has just lost its address ends only with its timeout. */
function release(deps: Dependencies, state: TerminationState, pod: PodFacts, instruction: "allow" | "leave"): void {
  if (pod.address === undefined || !deps.isLeader()) return;
  void deps.client.instruct(targetOf(state, pod), instruction, new AbortController().signal);
}

function targetOf({ lastPods }: TerminationState, { address: host = "" }: PodFacts): MemberTarget {
  return { address: { host, port: port.member }, clusterName: lastPods?.clusterName ?? "" };
}
