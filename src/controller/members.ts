import type { MemberFacts, PodFacts } from "../core/evidence/observation.ts";
import { ipOf } from "../core/evidence/views.ts";
import type { KeptRest, MemberAddress, MemberHealth, MemberQuestions, MemberView } from "../engine/rest.ts";

/** How old an answer may be and still count. Below it a second pass in a row asks no member again. */
const freshMillis = 1_000;
/** The pass that tells of a silence may have to wait for its turn, and need not wait for the same silence then. */
const untoldMillis = 10_000;
/** A member that keeps answering the same health is asked for its whole view only this often. */
const fullLookMillis = 60_000;

/**
 * For a member that did not answer the last time. Each pass waits for it, and a lost node has members of many clusters: the others
 * would be looked at once in minutes. Long enough for a second try of the kernel's, after one second.
 */
const silentConnectMillis = 1_200;

/**
 * As long as Kubernetes' readiness probe waits. Until the answer of one member is there, or its time over, status says of all what they
 * said before: of one that is frozen that it is there and safe.
 */
const answerMillis = 5_000;
const atRest = { totalMillis: answerMillis };

export interface MemberSource {
  /** What each of these pods' members says now. Members are asked in parallel; each has its own deadline. */
  observe(key: string, pods: readonly PodFacts[], asking: Asking, signal: AbortSignal): Promise<MemberFacts[]>;
  /** Asks those that were at rest when they were observed for their health alone. @returns false where anything is not as it was */
  saySame(key: string, signal: AbortSignal): Promise<boolean>;
  /** A cluster is gone: nothing of it is kept. */
  forget(key: string): void;
}

interface Asking {
  readonly port: number;
  /** The engine has a ready endpoint that tells whether a member has joined (5.2 and newer). */
  readonly readyEndpoint: boolean;
  /**
   * Ask everybody everything. A member that was replaced between two looks answers the same health as the one before it:
   * where it counts how long a view has stood, that must not pass for the same view.
   */
  readonly thorough: boolean;
  /** No connection stays open: a save counts them, and would take ours for a client's. */
  readonly brief?: boolean;
}

interface Look {
  readonly address: MemberAddress;
  readonly at: number;
  /** When the member was last asked everything. */
  readonly fullAt: number;
  /** Of the container: one that restarts in its pod is another member, and may answer the same health. */
  readonly startedAt: number | undefined;
  /** A settled answer may stand in for a later one; a member on its way is asked everything each time. */
  readonly quiet: boolean;
  readonly health: MemberHealth | undefined;
  readonly facts: MemberFacts;
  /** A silence that was met between passes. */
  readonly isUntold?: boolean;
}

/**
 * Asks members over REST and remembers their last answers. At rest one small question a member (its health) tells that
 * nothing has changed; anything else, or a minute gone by, and it is asked everything again.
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
      // A remembered view may be older than a change that others tell of already: then everybody is asked everything.
      if (!agree(after) && [...after.values()].some((found) => found.fullAt < found.at)) {
        const first = after;
        // Status would wait twice for one that was silent a moment ago.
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

/** Do all members that answered see the same members? */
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
  // Before it joins a member calls itself safe: what it said of that may be older than its join.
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
  // What it is asked and told later goes there, and must not reach another cluster's members.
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
