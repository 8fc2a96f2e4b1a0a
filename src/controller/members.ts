import type { MemberFacts, PodFacts } from "../core/evidence/observation.ts";
import { ipOf } from "../core/evidence/views.ts";
import type { KeptRest, MemberAddress, MemberHealth, MemberQuestions, MemberView } from "../engine/rest.ts";

/** How long a response is reused, so that back-to-back reconciles do not query a member twice. */
const freshMillis = 1_000;
/**
 * When a health poll times out, the reconcile it triggers reuses that result for this long instead of timing out again.
 * The reconcile may have to wait in the queue first.
 */
const untoldMillis = 10_000;
/** How often the full membership view is read from a member whose health response does not change. */
const fullLookMillis = 60_000;

/**
 * The connect timeout for a member that did not respond last time. Every reconcile waits for it, and a lost node hosts
 * members of many clusters, so a long timeout would delay the other clusters by minutes. It allows for the kernel's
 * second connection attempt after one second.
 */
const silentConnectMillis = 1_200;

/**
 * The response timeout, equal to that of the Kubernetes readiness probe. Status keeps its previous content until every
 * member has responded or timed out, so a frozen member is reported as present and safe for this long.
 */
const answerMillis = 5_000;
const atRest = { totalMillis: answerMillis };

export interface MemberSource {
  /** Returns the current state of each pod's member. Members are queried in parallel, each with its own deadline. */
  observe(key: string, pods: readonly PodFacts[], asking: Asking, signal: AbortSignal): Promise<MemberFacts[]>;
  /**
   * Polls only the health of the members that were in steady state when last observed.
   * @returns false if anything has changed.
   */
  saySame(key: string, signal: AbortSignal): Promise<boolean>;
  /** Discards all cached responses of a cluster. */
  forget(key: string): void;
}

interface Asking {
  readonly port: number;
  /** Whether the engine has a ready endpoint that reports if a member has joined (5.2 and newer). */
  readonly readyEndpoint: boolean;
  /**
   * Forces a full query of every member. A member that was replaced between two polls reports the same health as its
   * predecessor. When it matters how long a view has been stable, that must not be mistaken for the same view.
   */
  readonly thorough: boolean;
  /** Leaves no connection open, because a save counts connections and would mistake the operator's for a client's. */
  readonly brief?: boolean;
}

interface Look {
  readonly address: MemberAddress;
  readonly at: number;
  /** The time of the last full query. */
  readonly fullAt: number;
  /**
   * The container's start time. A restarted container in the same pod is a new member, but may report the same health.
   */
  readonly startedAt: number | undefined;
  /**
   * Whether the member is in steady state, so that this response can be reused. A member in transition gets a full
   * query every time.
   */
  readonly quiet: boolean;
  readonly health: MemberHealth | undefined;
  readonly facts: MemberFacts;
  /** True if a health poll between reconciles got no response and no reconcile has reported that yet. */
  readonly isUntold?: boolean;
}

/**
 * Queries members over REST and caches their last responses. In steady state, one small health request per member shows
 * that nothing has changed. A full query follows if the health changes or a minute has passed.
 */
export function createMemberSource(brief: MemberQuestions, now: () => number, kept?: KeptRest): MemberSource {
  const looks = new Map<string, Map<string, Look>>();
  return {
    async observe(key, pods, asking, signal) {
      const before = looks.get(key) ?? new Map<string, Look>();
      const reachable = pods.filter((pod) => pod.address !== undefined);
      const rest = asking.brief ? brief : (kept ?? brief);
      if (asking.brief) for (const { address = "" } of reachable) kept?.hangUp({ host: address, port: asking.port });
      const ask = (last: (pod: PodFacts) => Look | undefined) =>
        Promise.all(
          reachable.map(async (pod) => [pod.uid, await look(rest, now, pod, last(pod), asking, signal)] as const),
        );
      const lastOf = (pod: PodFacts) => {
        const last = before.get(pod.uid);
        return last?.startedAt === pod.startedAt ? last : undefined;
      };
      let after = new Map(await ask(lastOf));
      // A cached view may predate a change that other members already report. In that case, run a full query of every
      // member.
      if (!agree(after) && [...after.values()].some((found) => found.fullAt < found.at)) {
        const first = after;
        // Reuse a timeout that has just occurred, so that status does not wait for the same member twice.
        const stillSilent = ({ uid }: PodFacts) => {
          const found = first.get(uid);
          return found?.facts.known === false ? { ...found, at: now() } : undefined;
        };
        after = new Map(await ask(stillSilent));
      }
      looks.set(key, after);
      return [...after.values()].map((found) => found.facts);
    },
    async saySame(key, signal) {
      const before = looks.get(key) ?? new Map<string, Look>();
      const all = Array.from(before.values());
      const said = await Promise.all(
        all.map((last) => (last.quiet ? (kept ?? brief).health(last.address, signal, atRest) : undefined)),
      );
      const same = all.map((last, index) => {
        const health = said[index];
        if (!health) return false;
        if (health.known) return last.health !== undefined && isSameHealth(last.health, health.value);
        before.set(last.facts.podUid, { ...last, ...silent(now(), last.facts, health.reason), isUntold: true });
        return false;
      });
      return !same.includes(false);
    },
    forget: (key) => void looks.delete(key),
  };
}

/** Returns whether all members that responded see the same members. */
function agree(looks: ReadonlyMap<string, Look>): boolean {
  const views = [...looks.values()].flatMap(({ facts }) =>
    facts.known ? [facts.view.map((member) => member.uuid).join(" ")] : [],
  );
  return new Set(views).size <= 1;
}

async function look(
  rest: MemberQuestions,
  now: () => number,
  pod: PodFacts,
  last: Look | undefined,
  asking: Asking,
  signal: AbortSignal,
): Promise<Look> {
  const at = now();
  if (last?.isUntold && at - last.at < untoldMillis) return { ...last, at, fullAt: at, isUntold: false };
  if (last && at - last.at < freshMillis) return last;
  const address: MemberAddress = { host: pod.address ?? "", port: asking.port };
  const wasSilent = last?.facts.known === false;
  const patience = { totalMillis: answerMillis, ...(wasSilent && { connectMillis: silentConnectMillis }) };
  const health = await rest.health(address, signal, patience);
  const asked = { pod: pod.name, podUid: pod.uid };
  const silence = (reason: string): Look => ({ address, startedAt: pod.startedAt, ...silent(at, asked, reason) });
  if (!health.known) return silence(health.reason);
  if (
    !asking.thorough &&
    last?.quiet &&
    last.health &&
    isSameHealth(last.health, health.value) &&
    at - last.fullAt < fullLookMillis
  ) {
    return { ...last, at };
  }
  const [view, ready] = await Promise.all([
    rest.view(address, signal),
    asking.readyEndpoint ? rest.ready(address, signal) : undefined,
  ]);
  if (!view.known) return silence(view.reason);
  if (ready && !ready.known) return silence(ready.reason);
  // A member reports itself as safe before it joins. The first health response may predate the join, so read it again.
  const joins = ready?.value === true && !(last?.facts.known && last.facts.joinedByOwnWord);
  const newest = joins ? await rest.health(address, signal) : health;
  if (!newest.known) return silence(newest.reason);
  const facts = factsOf(pod, newest.value, view.value, ready?.value);
  const quiet = facts.known && facts.safe && facts.migrations === 0 && facts.joinedByOwnWord !== false;
  return { address, at, fullAt: at, startedAt: pod.startedAt, quiet, health: newest.value, facts };
}

type Asked = Pick<MemberFacts, "pod" | "podUid">;

function silent(at: number, { pod, podUid }: Asked, reason: string): Omit<Look, "address" | "startedAt"> {
  return { at, fullAt: at, quiet: false, health: undefined, facts: { pod, podUid, known: false, reason } };
}

function factsOf(pod: PodFacts, health: MemberHealth, view: MemberView, ready: boolean | undefined): MemberFacts {
  const self = view.members.find((member) => member.local);
  if (!self) return unknown(pod, "Malformed: no local member in its own view");
  // Later requests and commands go to this address, and they must not reach another cluster's members.
  if (ipOf(self.address) !== pod.address) {
    return unknown(pod, `Refused: it says that it is at ${ipOf(self.address)}, and its pod is at ${pod.address}`);
  }
  return {
    pod: pod.name,
    podUid: pod.uid,
    known: true,
    uuid: self.uuid,
    view: view.members.map(({ uuid, address }) => ({ uuid, address })),
    joinedByOwnWord: ready,
    nodeState: health.nodeState,
    clusterState: health.clusterState,
    safe: health.clusterSafe,
    migrations: health.migrationQueueSize,
  };
}

function unknown(pod: PodFacts, reason: string): MemberFacts {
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
