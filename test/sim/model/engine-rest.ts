import { notConnected, unknown } from "../../../src/engine/known-or-unknown.ts";
import type { Answer, EngineRest, MemberAddress } from "../../../src/engine/rest/client.ts";
import type { ClusterState } from "../../../src/jetcluster/core/model/membership/member-facts.ts";
import { changeState, type SnapshotTime } from "./change-state.ts";
import type { Engine } from "./engine.ts";
import { isAlive, type Member } from "./member.ts";
import { currentMaster, pendingMigrations } from "./subcluster.ts";

export interface RestFaults {
  /** Returns the response time in milliseconds. */
  readonly latency: () => number;
  /** Returns whether this request randomly gets no response. */
  readonly unanswered: () => boolean;
}

/**
 * Models the members' REST API for one operator process. Responses reflect each member's own view, which may differ
 * from the actual state.
 */
export function createSimRest(engine: Engine, faults: RestFaults, snapshotTime: SnapshotTime): EngineRest {
  const request = async <T>(address: MemberAddress, answer: (member: Member) => Answer<T>): Promise<Answer<T>> => {
    await engine.timeline.sleep(faults.latency());
    if (faults.unanswered() || !engine.network.reachedByOperator(address.host))
      return noResponse("no answer within 10 s");
    const member = engine.members.find((m) => m.address === address.host && isAlive(m) && m.phase !== "booting");
    return member ? answer(member) : notConnected("connection refused");
  };
  return {
    health: (address) =>
      request(address, (member) => ({
        known: true,
        value: {
          nodeState: reportedNodeState(member),
          clusterState: reportedClusterState(member),
          clusterSafe: reportsSafe(member),
          migrationQueueSize:
            member.subcluster && currentMaster(member.subcluster) === member ? pendingMigrations(member.subcluster) : 0,
          clusterSize: member.view.length,
        },
      })),
    view: (address) =>
      request(address, (member) => ({
        known: true,
        value: { members: member.view.map((seen) => ({ ...seen, local: seen.uuid === member.uuid })) },
      })),
    ready: (address) => request(address, (member) => ({ known: true, value: member.phase === "joined" })),
    clusterState: (address) => request(address, (member) => ({ known: true, value: reportedClusterState(member) })),
    async changeState(address, { to, deadlineMillis }) {
      const answer = await request<ReturnType<typeof changeState>>(address, (member) => {
        const outcome = member.subcluster && changeState(engine, member.subcluster, to, snapshotTime);
        return outcome ? { known: true, value: outcome } : noResponse("not joined");
      });
      if (!answer.known) return answer;
      const { changed, after } = answer.value;
      await engine.timeline.sleep(Math.min(after, deadlineMillis));
      return after > deadlineMillis ? noResponse("no answer in time") : { known: true, value: { changed, state: to } };
    },
  };
}

function noResponse<T = never>(detail: string): Answer<T> {
  return unknown("NoAnswer", detail);
}

/** Before it joins, a member reports itself as ACTIVE, alone and safe (observed on real engines). */
function reportsSafe(member: Member): boolean {
  return member.phase === "looking" || member.believedSafe;
}

/** A leaving member reports its node state as PASSIVE while the cluster stays ACTIVE. */
function reportedNodeState(member: Member): "ACTIVE" | "PASSIVE" {
  return member.phase === "leaving" || reportedClusterState(member) === "PASSIVE" ? "PASSIVE" : "ACTIVE";
}

function reportedClusterState(member: Member): ClusterState {
  return member.subcluster?.state ?? "ACTIVE";
}
