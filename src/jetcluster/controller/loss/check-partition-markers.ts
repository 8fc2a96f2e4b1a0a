/**
 * Writes the partition markers if the ledger records none, and otherwise counts them once for each set of members. A
 * partition is lost only together with a member, so an idle cluster gets no requests. The reconcile waits for the
 * result, so that the planner never sees a healthy cluster without knowing what the last change has lost.
 */

import { matchesAnyPattern } from "../../../api/jetcluster/maps/match-name-patterns.ts";
import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { type MarkerClient, type MarkerTarget, markersName } from "../../../engine/maps/partition-markers.ts";
import { areMarkersMissing, type MarkerFacts } from "../../core/model/loss/partition-marker-facts.ts";
import { memberIp, membershipViews, undividedView } from "../../core/model/membership/group-members-by-view.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";
import { mergingPods } from "../../core/model/membership/splits-and-merges.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import { runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";
import { notPaused } from "../../core/plan/checks/preconditions.ts";
import { selectMemberTarget } from "../observe/select-member-to-query.ts";
import { markerTiming } from "../timing.ts";

export interface MarkerSource {
  observe(state: MarkerState, observation: Observation, signal: AbortSignal): Promise<MarkerFacts | undefined>;
  /** Whether an idle cluster needs a reconcile to repeat a request. */
  isRetryDue(state: MarkerState): boolean;
}

export interface MarkerState {
  readonly key: string;
  markerCheck?: (Result & { readonly key: string }) | undefined;
}

interface Result {
  readonly facts: MarkerFacts | undefined;
  /** Undefined if the result is final. */
  readonly retryAt?: number;
  /** A count with missing markers, which the next count must equal. */
  readonly unconfirmed?: string;
}

/** @param now returns monotonic time in milliseconds. */
export function createMarkerSource(
  client: MarkerClient,
  now: () => number,
  onWriteFailed: (key: string, reason: string) => void,
): MarkerSource {
  const isRetryDue = ({ markerCheck }: MarkerState) => now() >= (markerCheck?.retryAt ?? Number.POSITIVE_INFINITY);
  const write = async (target: MarkerTarget, key: string, signal: AbortSignal): Promise<Result> => {
    const { clusterId, withMultiMap } = target;
    const answer = await client.write(target, signal);
    if (answer.known) return { facts: { kind: "Written", markers: { clusterId, withMultiMap } } };
    onWriteFailed(key, answer.reason);
    return { facts: undefined, retryAt: now() + markerTiming.rewriteMillis };
  };
  const count = async (target: MarkerTarget, before: Result | undefined, signal: AbortSignal): Promise<Result> => {
    const answer = await client.count(target, signal);
    const retryAt = now() + markerTiming.recountMillis;
    if (!answer.known) return { facts: { kind: "Failed", reason: answer.reason }, retryAt };
    const unconfirmed = JSON.stringify(answer.value);
    if (areMarkersMissing(answer.value) && unconfirmed !== before?.unconfirmed) {
      return { facts: { kind: "Unconfirmed" }, retryAt, unconfirmed };
    }
    return { facts: { kind: "Counted", ...answer.value } };
  };
  return {
    isRetryDue,
    async observe(state, observation, signal) {
      const request = markerRequest(observation);
      if (state.markerCheck?.key !== request?.key) state.markerCheck = undefined;
      if (!request) return undefined;
      const { key, target, areWritten, isSettled } = request;
      if (state.markerCheck && !isRetryDue(state)) return state.markerCheck.facts;
      if (!isSettled) return undefined;
      const result = await (areWritten ? count(target, state.markerCheck, signal) : write(target, state.key, signal));
      state.markerCheck = { key, ...result };
      return result.facts;
    },
  };
}

function markerRequest(observation: Observation) {
  const { clusterId, markers, operation, stopped, loss } = observedLedger(observation) ?? {};
  if (clusterId === undefined || operation || stopped || loss?.kind === "Total") return undefined;
  if (keepsStateOnMemberVolumes(observation) || notPaused(observation)) return undefined;
  // Another cluster ID means a total loss, which has its own rule.
  if (observation.jobs?.known && observation.jobs.clusterId !== clusterId) return undefined;
  const members = connectedMembers(observation);
  const member = selectMemberTarget(members, runningClusterName(observation));
  if (!member) return undefined;
  const areWritten = markers?.clusterId === clusterId;
  const withMultiMap = hasDefaultMultiMap(observation) && (!areWritten || markers.withMultiMap);
  return {
    key: [clusterId, areWritten, ...members.map(({ uuid }) => uuid).sort()].join(" "),
    target: { ...member, clusterId, withMultiMap },
    areWritten,
    isSettled:
      members.every(({ safe, clusterState }) => safe && clusterState === "ACTIVE") && !awaitsMerge(observation),
  };
}

/** A merge brings markers back. A save with a deadline does not wait for that, so what is missing by then counts as lost. */
function awaitsMerge(observation: Observation): boolean {
  const { cluster, pods } = observation;
  const hasDeadline = cluster.metadata.deletionTimestamp !== undefined || pods.some(({ terminating }) => terminating);
  return !hasDeadline && mergingPods(observation).length > 0;
}

/** Returns no members if one does not respond, or if a ready pod may be on another side of a split. */
function connectedMembers(observation: Observation): readonly KnownMember[] {
  const view = undividedView(membershipViews(observation))?.members ?? [];
  const hosts = view.map(({ address }) => memberIp(address));
  if (observation.pods.some(({ ready, address }) => ready && !hosts.includes(address ?? ""))) return [];
  const members = observation.members.filter(
    (member): member is KnownMember => member.known && view.some(({ uuid }) => uuid === member.uuid),
  );
  return members.length === view.length ? members : [];
}

/** A user's configuration could give the multimap no backups, duplicate values or split-brain protection. */
function hasDefaultMultiMap({ config }: Observation): boolean {
  const names = config?.running?.declared["multimap"] ?? [];
  return !names.includes("default") && !matchesAnyPattern(names, markersName);
}
