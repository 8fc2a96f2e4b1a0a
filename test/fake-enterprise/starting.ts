import { randomUUID } from "node:crypto";
import { lookup } from "node:dns/promises";
import { assembleJobState, type Shares } from "./disk.ts";
import { type Facts, newFacts } from "./facts.ts";
import type { Member } from "./member.ts";
import { PeerUnreachable, sendToPeer } from "./peers.ts";
import { type Admission, decideStartup, type Hello } from "./recovery.ts";

const pollIntervalMillis = 250;
const responseTimeoutMillis = 2_000;
/**
 * A member that does not respond counts as busy rather than gone for this long after its last response, or after the
 * search began.
 */
const busyMillis = 15_000;

/**
 * Thrown when the members recorded on the volumes are not all present. The process exits, and its supervisor may
 * restart it.
 */
export class ValidationFailed extends Error {
  override readonly name = "ValidationFailed";
}

/**
 * Searches for other members until this member has joined or formed a cluster.
 * @throws ValidationFailed
 */
export async function joinOrFormCluster(member: Member): Promise<void> {
  const began = Date.now();
  const limit = member.configuration.persistence?.validationSeconds;
  const settleMillis = member.configuration.joinSeconds * 1_000;
  const search = { began, known: new Set<string>(), respondedAt: new Map<string, number>(), changedAt: began };
  let lastReason = "";
  while (!member.isJoined) {
    const why = await tryOnce(
      member,
      await discoverMembers(member, search),
      Date.now() - search.changedAt > settleMillis,
    );
    if (why !== undefined && why !== lastReason) member.log(`starting: ${why}`);
    lastReason = why ?? lastReason;
    if (member.phase === "Recovering" && limit !== undefined && Date.now() - began > limit * 1_000) {
      throw new ValidationFailed(
        `Hot Restart procedure failed: not all expected members have joined within ${limit} seconds; ${lastReason}`,
      );
    }
    if (!member.isJoined) await new Promise((resolve) => setTimeout(resolve, pollIntervalMillis));
  }
  member.log(`joined as ${member.uuid}: {${member.view.map(({ address }) => address).join(", ")}}`);
}

/** @returns the reason why the member has not joined yet, or undefined once it has */
async function tryOnce(member: Member, found: readonly Hello[], settled: boolean): Promise<string | undefined> {
  // The master's state update can complete the join at any moment.
  if (member.isJoined) return undefined;
  const decision = decideStartup(member.hello(), found, settled);
  switch (decision.kind) {
    case "wait":
      return decision.why;
    case "form":
      member.take(newFacts(randomUUID(), member.self));
      member.phase = "Joined";
      return undefined;
    case "join":
      return join(member, decision.master);
    case "recover":
      return recover(member, decision.members);
    default:
      return decision satisfies never;
  }
}

async function join(member: Member, master: string): Promise<string | undefined> {
  try {
    const response = (await sendToPeer(
      master,
      { kind: "join", joiner: member.hello() },
      responseTimeoutMillis,
    )) as Admission;
    if (response.kind === "refuse") return response.why;
    if (response.kind === "admit") return undefined;
    if (!member.configuration.persistence?.autoRemoveStaleData) {
      throw new ValidationFailed("the cluster runs without this member, whose data are of the past");
    }
    member.log("the cluster runs without this member: its data are of the past and are removed");
    member.beginAnew();
    return "beginning anew";
  } catch (error) {
    if (error instanceof PeerUnreachable) return error.message;
    throw error;
  }
}

/**
 * Recovers the cluster once all members are back, from the newest cluster state and every member's share of the job
 * state.
 */
async function recover(member: Member, members: readonly Hello[]): Promise<string | undefined> {
  const facts = members.reduce<Facts | undefined>(
    (newest, { facts: each }) => (each && each.version > (newest?.version ?? 0) ? each : newest),
    undefined,
  );
  if (!facts) return "nothing to recover";
  try {
    const rest = members.filter(({ uuid }) => uuid !== member.uuid);
    const parts = await Promise.all(
      rest.map(({ address }) => sendToPeer(address, { kind: "shares" }, responseTimeoutMillis)),
    );
    const jobs = facts.jobs.map((job) => asStopped(assembleJobState(job, [member.shares, ...(parts as Shares[])])));
    const view = members.map(({ uuid, address, boot }) => ({ uuid, address, boot }));
    const whole = { ...facts, version: facts.version + 1, members: view, missing: [], jobs };
    member.take(whole);
    member.phase = "Joined";
    await member.tell(whole);
    member.log(`recovered cluster ${whole.clusterId} of ${members.length} members, ${whole.state}`);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Marks a job that was running when the cluster stopped as NOT_RUNNING. */
function asStopped(job: Facts["jobs"][number]): Facts["jobs"][number] {
  const isInactive = ["SUSPENDED", "FAILED", "COMPLETED"].includes(job.status);
  return isInactive ? job : { ...job, status: "NOT_RUNNING", emitted: 0 };
}

interface Search {
  readonly began: number;
  readonly known: Set<string>;
  /** When each host last responded. */
  readonly respondedAt: Map<string, number>;
  changedAt: number;
}

async function discoverMembers(member: Member, search: Search): Promise<Hello[]> {
  const { host: own, port } = member.configuration;
  const hosts = (await resolveHosts(member)).filter((host) => host !== own);
  const responses = await Promise.all(hosts.map((host) => fetchHello(host, port, search)));
  const found = responses.flatMap((hello) => hello ?? []);
  for (const { uuid } of found) {
    if (!search.known.has(uuid)) search.changedAt = Date.now();
    search.known.add(uuid);
  }
  return found;
}

/**
 * Queries one host. A slow response on a busy machine extends the search, because forming a cluster without that member
 * would result in two clusters.
 */
async function fetchHello(host: string, port: number, search: Search): Promise<Hello | undefined> {
  try {
    const hello = (await sendToPeer(`[${host}]:${port}`, { kind: "hello" }, responseTimeoutMillis)) as Hello;
    search.respondedAt.set(host, Date.now());
    return hello;
  } catch (error) {
    const respondedAt = search.respondedAt.get(host) ?? search.began;
    const isBusy = error instanceof PeerUnreachable && !error.gone && Date.now() - respondedAt < busyMillis;
    if (isBusy) search.changedAt = Date.now();
    return undefined;
  }
}

/** Uses the system resolver, because the name has no cluster domain and relies on the pod's DNS search list. */
async function resolveHosts({ configuration: { discovery } }: Member): Promise<readonly string[]> {
  if (discovery.kind === "list") return discovery.hosts;
  // A name that does not resolve yet means no members. The caller retries.
  const found = await lookup(discovery.name, { all: true, family: 4 }).catch(() => []);
  return found.map(({ address }) => address);
}
