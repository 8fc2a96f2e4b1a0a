/**
 * Queries each member over REST for its health and its view, which is the list of members that it sees. A full query
 * reads the health, the view and, from version 5.2, the ready endpoint.
 */

import { type Answer, known } from "../../../engine/known-or-unknown.ts";
import type { SessionPool } from "../../../engine/protocol/session-pool.ts";
import type {
  MemberAddress,
  MemberHealth,
  MemberView,
  PooledRestClient,
  ReadOnlyRestClient,
} from "../../../engine/rest/client.ts";
import { memberIp } from "../../core/model/membership/group-members-by-view.ts";
import type { MemberFacts } from "../../core/model/membership/member-facts.ts";
import type { PodFacts } from "../../core/model/pods/pod-facts.ts";
import { memberTiming } from "../timing.ts";

const healthPollTimeouts = { totalMillis: memberTiming.responseTimeoutMillis };

export interface MemberSource {
  /** Returns the current state of each pod's member. Members are queried in parallel, each with its own deadline. */
  observe(
    state: MemberState,
    pods: readonly PodFacts[],
    options: MemberQueryOptions,
    signal: AbortSignal,
  ): Promise<MemberFacts[]>;
  /**
   * Polls only the health of the members that were in steady state when last observed.
   * @returns false if anything has changed.
   */
  isUnchanged(state: MemberState, signal: AbortSignal): Promise<boolean>;
  /** Discards all cached responses of a cluster. */
  invalidate(state: MemberState): void;
}

export interface MemberState {
  /** The last response of each member, by pod UID. */
  memberResponses?: Map<string, CachedResponse> | undefined;
  healthPolls?: number;
}

interface MemberQueryOptions {
  readonly port: number;
  /** Whether the engine has a ready endpoint that reports if a member has joined (5.2 and newer). */
  readonly readyEndpoint: boolean;
  /**
   * Forces a full query of every member. A member that was replaced between two polls reports the same health as its
   * predecessor. When it matters how long a view has been stable, that must not be mistaken for the same view.
   * The health does not show a demotion either, which matters before another member is removed.
   */
  readonly forceFullQuery: boolean;
  /**
   * Leaves no connection open, because the Job that saves the cluster's state counts connections and would mistake the
   * operator's connection for a client's.
   */
  readonly closeConnections?: boolean;
  /** Whether an operation may be waiting for a response to change. */
  readonly isOperationInProgress?: boolean;
  /** The number of members that an operation is waiting for. */
  readonly awaitedSize?: number | undefined;
  /**
   * Whether all members are being stopped. Terminating members are then not queried, because no step depends on them,
   * and a request to a pod that has just lost its address would delay the stop until it times out.
   */
  readonly isHalting?: boolean;
}

interface CachedResponse {
  readonly address: MemberAddress;
  readonly at: number;
  /** The time of the last full query. */
  readonly fullAt: number;
  /** The time of the last health request, if only the view has been read since. */
  readonly healthAt?: number | undefined;
  /**
   * The container's start time. A restarted container in the same pod is a new member, but may report the same health.
   */
  readonly startedAt: number | undefined;
  /**
   * Whether the member is in steady state, so that this response can be reused. A member in transition gets a full
   * query every time.
   */
  readonly isSteady: boolean;
  readonly health: MemberHealth | undefined;
  readonly facts: MemberFacts;
  /** True if a health poll between reconciles got no response and no reconcile has reported that yet. */
  readonly timeoutUnreported?: boolean;
}

/**
 * Queries members over REST and caches their last responses. In steady state, one small health request per member shows
 * that nothing has changed. A full query follows if the health changes or a minute has passed.
 */
export function createMemberSource(
  unpooledRest: ReadOnlyRestClient,
  now: () => number,
  pooledRest?: PooledRestClient,
  sessionPool?: Pick<SessionPool, "drain">,
): MemberSource {
  return {
    async observe(state, pods, options, signal) {
      const before = state.memberResponses ?? new Map<string, CachedResponse>();
      const reachable = pods.filter((pod) => pod.address !== undefined);
      const rest = options.closeConnections ? unpooledRest : (pooledRest ?? unpooledRest);
      for (const { address: host = "" } of options.closeConnections ? reachable : []) {
        pooledRest?.closeConnection({ host, port: options.port });
        sessionPool?.drain({ host, port: options.port });
      }
      const queryAll = (last: (pod: PodFacts) => CachedResponse | undefined) =>
        Promise.all(
          reachable.map(
            async (pod) => [pod.uid, await pollMember(rest, now, pod, last(pod), options, signal)] as const,
          ),
        );
      const cachedResponseFor = (pod: PodFacts) => {
        const last = before.get(pod.uid);
        return last?.startedAt === pod.startedAt ? last : undefined;
      };
      let after = new Map(await queryAll(cachedResponseFor));
      // A cached view may predate a change that other members already report. In that case, run a full query of every
      // member.
      if (!viewsAgree(after) && [...after.values()].some((found) => found.fullAt < found.at)) {
        const first = after;
        // Reuse a timeout that has just occurred, so that status does not wait for the same member twice.
        const reuseTimeout = ({ uid }: PodFacts) => {
          const found = first.get(uid);
          return found?.facts.known === false ? { ...found, at: now() } : undefined;
        };
        after = new Map(await queryAll(reuseTimeout));
      }
      state.memberResponses = after;
      return [...after.values()].map((found) => found.facts);
    },
    async isUnchanged(state, signal) {
      const before = state.memberResponses ?? new Map<string, CachedResponse>();
      const all = takeTurn(state, Array.from(before.values()), pooledRest);
      const responses = await Promise.all(
        all.map((last) =>
          last.isSteady ? (pooledRest ?? unpooledRest).health(last.address, signal, healthPollTimeouts) : undefined,
        ),
      );
      const same = all.map((last, index) => {
        const health = responses[index];
        if (!health) return false;
        if (health.known) return last.health !== undefined && isSameHealth(last.health, health.value);
        before.set(last.facts.podUid, {
          ...last,
          ...unresponsiveEntry(now(), last.facts, health.reason),
          timeoutUnreported: true,
        });
        return false;
      });
      return !same.includes(false);
    },
    invalidate(state) {
      state.memberResponses = undefined;
    },
  };
}

/**
 * Leaves out the members that would need a handshake and whose turn it is not. At least one member remains, and its health
 * shows the size, state and safety of the whole cluster.
 */
function takeTurn(state: MemberState, all: readonly CachedResponse[], pooledRest?: PooledRestClient): CachedResponse[] {
  const polls = state.healthPolls ?? 0;
  state.healthPolls = polls + 1;
  const turns = Math.min(all.length, memberTiming.pollsPerTurn);
  return all.filter(
    ({ isSteady, address }, index) =>
      !isSteady || index % turns === polls % turns || !pooledRest?.isBeyondTlsLimit?.(address),
  );
}

/** Returns whether all members that responded see the same members. */
function viewsAgree(cache: ReadonlyMap<string, CachedResponse>): boolean {
  const views = [...cache.values()].flatMap(({ facts }) =>
    facts.known ? [facts.view.map((member) => member.uuid).join(" ")] : [],
  );
  return new Set(views).size <= 1;
}

/**
 * The health of a safe member costs one operation for each of its partition backups. While another member has yet to
 * join, the fast polls therefore read only the view, and the health is reused for as long as in an idle cluster.
 */
const pollMember: typeof queryMember = async (rest, now, pod, last, options, signal) => {
  const at = now();
  if (last?.isSteady && last.facts.known && last.facts.view.length < (options.awaitedSize ?? 0)) {
    const { healthAt = last.at } = last;
    const isCheap = at - healthAt < memberTiming.responseTtlMillis && !reuseResponse(last, at, options);
    const view = isCheap ? await rest.view(last.address, signal) : undefined;
    if (view?.known && viewKey(view.value.members) === viewKey(last.facts.view)) return { ...last, at, healthAt };
  }
  return queryMember(rest, now, pod, last, options, signal);
};

const viewKey = (members: readonly { readonly uuid: string; readonly lite?: boolean }[]) =>
  members.map(({ uuid, lite }) => (lite ? `${uuid}/lite` : uuid)).join(" ");

async function queryMember(
  rest: ReadOnlyRestClient,
  now: () => number,
  pod: PodFacts,
  last: CachedResponse | undefined,
  options: MemberQueryOptions,
  signal: AbortSignal,
): Promise<CachedResponse> {
  const at = now();
  const reused = last && reuseResponse(last, at, options);
  if (reused) return reused;
  const address: MemberAddress = { host: pod.address ?? "", port: options.port };
  const wasUnresponsive = last?.facts.known === false;
  const timeouts = {
    totalMillis: memberTiming.responseTimeoutMillis,
    ...(wasUnresponsive && { connectMillis: memberTiming.unresponsiveConnectMillis }),
  };
  const podIdentity = { pod: pod.name, podUid: pod.uid };
  const noResponse = (reason: string): CachedResponse => ({
    address,
    startedAt: pod.startedAt,
    ...unresponsiveEntry(at, podIdentity, reason),
  });
  if (options.isHalting && pod.terminating) return noResponse("the member is shutting down");
  const health = await rest.health(address, signal, timeouts);
  if (!health.known) return noResponse(health.reason);
  if (
    !options.forceFullQuery &&
    last?.isSteady &&
    last.health &&
    isSameHealth(last.health, health.value) &&
    at - last.fullAt < memberTiming.fullQueryIntervalMillis
  ) {
    return { ...last, at, healthAt: undefined };
  }
  const hadJoined = last?.facts.known === true && last.facts.reportsJoined === true;
  const answer = await queryView(rest, { address, health: health.value, hadJoined }, options, signal);
  if (!answer.known) return noResponse(answer.reason);
  const { view, ready, health: newest } = answer.value;
  const facts = buildMemberFacts(pod, newest, view, ready);
  const hasLiteMember = view.members.some(({ lite }) => lite);
  const isSteady =
    !hasLiteMember && facts.known && facts.safe && facts.migrations === 0 && facts.reportsJoined !== false;
  return { address, at, fullAt: at, startedAt: pod.startedAt, isSteady, health: newest, facts };
}

/** Before it joins, a member reports that it is safe and alone. Responses that may predate the join are therefore read again. */
async function queryView(
  rest: ReadOnlyRestClient,
  {
    address,
    health,
    hadJoined,
  }: { readonly address: MemberAddress; readonly health: MemberHealth; readonly hadJoined: boolean },
  { readyEndpoint }: MemberQueryOptions,
  signal: AbortSignal,
): Promise<Answer<{ health: MemberHealth; view: MemberView; ready: boolean | undefined }>> {
  const [view, ready] = await Promise.all([
    rest.view(address, signal),
    readyEndpoint ? rest.ready(address, signal) : undefined,
  ]);
  if (!view.known) return view;
  if (ready && !ready.known) return ready;
  if (hadJoined || !ready?.value) return known({ health, view: view.value, ready: ready?.value });
  const newest = await rest.health(address, signal);
  if (!newest.known) return newest;
  const predatesJoin = view.value.members.length === 1 && newest.value.clusterSize > 1;
  const current = predatesJoin ? await rest.view(address, signal) : view;
  return current.known ? known({ health: newest.value, view: current.value, ready: true }) : current;
}

/** Returns undefined if the response is too old to stand for a new one. */
function reuseResponse(last: CachedResponse, at: number, options: MemberQueryOptions): CachedResponse | undefined {
  if (last.timeoutUnreported && at - last.at < memberTiming.timeoutReuseMillis)
    return { ...last, at, fullAt: at, timeoutUnreported: false };
  const ttlMillis = options.isOperationInProgress
    ? memberTiming.responseTtlDuringOperationMillis
    : memberTiming.responseTtlMillis;
  return at - last.at < ttlMillis ? last : undefined;
}

type PodIdentity = Pick<MemberFacts, "pod" | "podUid">;

function unresponsiveEntry(
  at: number,
  { pod, podUid }: PodIdentity,
  reason: string,
): Omit<CachedResponse, "address" | "startedAt"> {
  return { at, fullAt: at, isSteady: false, health: undefined, facts: { pod, podUid, known: false, reason } };
}

function buildMemberFacts(
  pod: PodFacts,
  health: MemberHealth,
  view: MemberView,
  ready: boolean | undefined,
): MemberFacts {
  const self = view.members.find((member) => member.local);
  if (!self) return unknownMemberFacts(pod, "Malformed: no local member in its own view");
  // Later requests and commands go to this address, and they must not reach another cluster's members.
  if (memberIp(self.address) !== pod.address) {
    return unknownMemberFacts(
      pod,
      `Refused: the member reports the address ${memberIp(self.address)}, but its pod has ${pod.address}`,
    );
  }
  return {
    pod: pod.name,
    podUid: pod.uid,
    known: true,
    uuid: self.uuid,
    view: view.members.map(({ uuid, address, lite }) => ({ uuid, address, ...(lite && { lite }) })),
    reportsJoined: ready,
    nodeState: health.nodeState,
    clusterState: health.clusterState,
    safe: health.clusterSafe,
    migrations: health.migrationQueueSize,
  };
}

function unknownMemberFacts(pod: PodFacts, reason: string): MemberFacts {
  return { pod: pod.name, podUid: pod.uid, known: false, reason };
}

function isSameHealth(a: MemberHealth, b: MemberHealth): boolean {
  return (
    a.nodeState === b.nodeState &&
    a.clusterState === b.clusterState &&
    a.clusterSafe === b.clusterSafe &&
    a.clusterSize === b.clusterSize &&
    a.migrationQueueSize === b.migrationQueueSize
  );
}
