import type { Facts, MemberEntry } from "./facts.ts";
import { quorumSizeFor, withExecutionAborted, withExecutionEnded } from "./jobs.ts";
import type { Member } from "./member.ts";
import { PeerUnreachable, Refusal, sendToPeer } from "./peers.ts";
import { type Admission, decideAdmission, type Hello } from "./recovery.ts";

const pingMillis = 1_000;
const responseTimeoutMillis = 3_000;
/**
 * Like the engine's `hazelcast.connection.monitor.max.faults`: a member is considered gone after this many consecutive
 * failed connections.
 */
const maxConnectionFaults = 3;

/** Adds a member. The quorum of jobs with split-brain protection rises to a majority of the larger cluster. */
function withMember(facts: Facts, joiner: MemberEntry): Facts {
  const returning = facts.missing.includes(joiner.uuid);
  const members = [...facts.members, joiner];
  return {
    ...facts,
    members,
    missing: facts.missing.filter((uuid) => uuid !== joiner.uuid),
    listVersion: facts.listVersion + (returning ? 0 : 1),
    jobs: facts.jobs.map((job) =>
      job.protection ? { ...job, quorum: Math.max(job.quorum, quorumSizeFor(members.length)) } : job,
    ),
  };
}

/** Removes members. In FROZEN and PASSIVE they are recorded as missing, and in other states they are forgotten. */
function withoutMembers(facts: Facts, gone: readonly string[]): Facts {
  const tracksMissing = facts.state === "FROZEN" || facts.state === "PASSIVE";
  return {
    ...facts,
    members: facts.members.filter(({ uuid }) => !gone.includes(uuid)),
    missing: tracksMissing ? [...facts.missing, ...gone] : facts.missing,
    listVersion: facts.listVersion + (tracksMissing ? 0 : 1),
  };
}

/** Handles a join request on the master. */
export function admit(member: Member, joiner: Hello): Promise<Admission> {
  return member.alone(async () => {
    const { facts } = member;
    if (!facts || !member.isMaster) return { kind: "refuse", why: "not the master" };
    if (member.phase === "Leaving" || member.enteringPassive !== undefined)
      return { kind: "refuse", why: "busy: ask again" };
    const decision = decideAdmission(facts, joiner);
    if (decision.kind !== "admit") return decision;
    const { uuid, address, boot } = joiner;
    member.log(`${address} joins as ${uuid}`);
    await member.change((now) => withMember(now, { uuid, address, boot }));
    return decision;
  });
}

/**
 * Adopts the cluster state that the master sent.
 * @throws Refusal if it is older than this member's state or belongs to another cluster
 */
export function acceptFacts(member: Member, facts: Facts): void {
  const self = facts.members.find(({ uuid, boot }) => uuid === member.uuid && boot === member.boot);
  const refuse = (why: string) => new Refusal("java.lang.IllegalStateException", why);
  if (!member.isJoined) {
    if (!self) throw refuse("this process is none of the members");
    member.take(facts);
    member.phase = "Joined";
    return;
  }
  const { facts: known } = member;
  if (!known || known.clusterId !== facts.clusterId) throw refuse("a member of another cluster");
  if (facts.version < known.version) throw refuse(`version ${facts.version} is older than ${known.version}`);
  // The other members have removed this one, which is expected while it is leaving.
  if (!self) member.phase = "Ended";
  else member.take(facts);
}

/** The response to `ping`. */
export interface Pong {
  readonly boot: string;
  readonly joined: boolean;
}

/** Pings all other members until `stopped` returns true. The oldest remaining member removes those that are gone. */
export async function monitorPeers(member: Member, stopped: () => boolean): Promise<void> {
  const misses = new Map<string, number>();
  while (!stopped()) {
    await new Promise((resolve) => setTimeout(resolve, pingMillis));
    const { facts } = member;
    if (!member.isJoined || !facts) continue;
    const others = facts.members.filter(({ uuid }) => uuid !== member.uuid);
    const found = await Promise.all(
      others.map(async (other) => [other.uuid, await isGone(member, other, misses)] as const),
    );
    const gone = found.filter(([, isOut]) => isOut).map(([uuid]) => uuid);
    const oldest = facts.members.find(({ uuid }) => !gone.includes(uuid));
    if (gone.length > 0 && oldest?.uuid === member.uuid) await member.alone(() => removeDeadMembers(member, gone));
  }
}

async function isGone(member: Member, other: MemberEntry, misses: Map<string, number>): Promise<boolean> {
  try {
    const pong = (await sendToPeer(other.address, { kind: "ping", from: member.uuid }, responseTimeoutMillis)) as Pong;
    if (pong.boot !== other.boot) return true;
    if (!pong.joined && member.isMaster && member.facts) await member.tell(member.facts);
    misses.delete(other.uuid);
    member.respondedAt.set(other.uuid, Date.now());
    return false;
  } catch (error) {
    const count = error instanceof PeerUnreachable && error.gone ? (misses.get(other.uuid) ?? 0) + 1 : 0;
    misses.set(other.uuid, count);
    const since = member.respondedAt.get(other.uuid) ?? Date.now();
    member.respondedAt.set(other.uuid, since);
    return count >= maxConnectionFaults || Date.now() - since > member.configuration.heartbeatSeconds * 1_000;
  }
}

/** Removes members that died without a graceful shutdown. Jobs restart from their last periodic snapshot. */
async function removeDeadMembers(member: Member, gone: readonly string[]): Promise<void> {
  const there = member.facts?.members.filter(({ uuid }) => gone.includes(uuid)) ?? [];
  if (there.length === 0) return;
  member.log(`${there.map(({ address }) => address).join(", ")} left without a word`);
  await member.change((facts) => {
    const jobs = facts.jobs.map((job) => (isExecuting(job.status) ? withExecutionAborted(job, "NOT_RUNNING") : job));
    return withoutMembers({ ...facts, jobs }, gone);
  });
}

function isExecuting(status: string): boolean {
  return status === "RUNNING" || status === "COMPLETING";
}

/** Handles a leave request on the master. Jobs take a terminal snapshot first. */
export function handleLeaveRequest(member: Member, uuid: string): Promise<void> {
  return member.alone(async () => {
    if (!member.isMaster) throw new Refusal("java.lang.IllegalStateException", "not the master");
    if (!member.facts?.members.some((each) => each.uuid === uuid)) return;
    member.log(`${uuid} leaves`);
    await member.change((facts) => withoutMembers(quiesced(member, facts), [uuid]));
  });
}

function quiesced(member: Member, facts: Facts): Facts {
  const jobs = facts.jobs.map((job) =>
    job.status === "RUNNING" ? withExecutionEnded(job, member.counts.get(job.id), "NOT_RUNNING") : job,
  );
  return { ...facts, jobs };
}

/**
 * Leaves the cluster gracefully, as on SIGTERM. The master hands over to the next member, and any other member sends a
 * leave request.
 */
export async function leave(member: Member): Promise<void> {
  if (!member.isJoined) return;
  member.phase = "Leaving";
  const limit = Date.now() + member.configuration.gracefulSeconds * 1_000;
  while (member.phase === "Leaving" && Date.now() < limit) {
    if (member.isMaster) return member.alone(() => handOver(member));
    const master = member.view[0];
    if (!master || !member.facts?.members.some(({ uuid }) => uuid === member.uuid)) return;
    try {
      await sendToPeer(master.address, { kind: "leave", uuid: member.uuid }, responseTimeoutMillis);
      return;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 300));
    }
  }
}

/**
 * Sends the new member list to the others without storing it, so this member's volume keeps the last state of the full
 * cluster. In PASSIVE, the list version of the others stays the same.
 */
async function handOver(member: Member): Promise<void> {
  const { facts } = member;
  if (!facts) return;
  if (facts.members.length === 1) return member.change((now) => quiesced(member, now));
  const rest = withoutMembers(quiesced(member, facts), [member.uuid]);
  await member.tell({ ...rest, version: facts.version + 1 });
}
