import { randomUUID } from "node:crypto";
import type { Configuration } from "./configuration.ts";
import { Disk, type Shares } from "./disk.ts";
import type { Facts, MemberEntry } from "./facts.ts";
import { type Command, Refusal, sendToPeer } from "./peers.ts";
import type { Hello } from "./recovery.ts";

export type Phase = "New" | "Recovering" | "Joined" | "Leaving" | "Ended";

/** Faults that a test can inject, which a real engine shows only by chance. */
export interface Controls {
  /** Makes the member reject a change to PASSIVE. */
  refusePassive: boolean;
  /** Blocks the jobs' snapshots indefinitely. As in the engine, a change to PASSIVE waits for them. */
  holdSnapshots: boolean;
}

const responseTimeoutMillis = 3_000;

/** The state of this member, which all parts of the program share. */
export class Member {
  readonly configuration: Configuration;
  readonly controls: Controls = { refusePassive: false, holdSnapshots: false };
  /** When each other member last responded, by UUID, in milliseconds since the epoch. */
  readonly respondedAt = new Map<string, number>();
  /** The current count of each running job, by job ID. Only the master counts. */
  readonly counts = new Map<string, number>();
  readonly boot: string = randomUUID();
  phase: Phase = "New";
  uuid: string = randomUUID();
  facts: Facts | undefined;
  /** This member's share of the job state, as read from its volume. */
  shares: Shares = {};
  /** Partition backups are being rebuilt until this time. */
  unsafeUntil = 0;
  /** Set on the master while the cluster is changing to PASSIVE. */
  enteringPassive: Promise<void> | undefined;
  readonly #disk: Disk | undefined;
  readonly #log: (line: string) => void;
  #changes: Promise<unknown> = Promise.resolve();

  /** @throws Error if the volume cannot be read */
  constructor(configuration: Configuration, log: (line: string) => void) {
    this.configuration = configuration;
    this.#log = log;
    if (!configuration.persistence) return;
    this.#disk = new Disk(configuration.persistence.baseDir);
    const saved = this.#disk.read();
    if (!saved) return;
    this.phase = "Recovering";
    this.uuid = saved.uuid;
    this.facts = saved.facts;
    this.shares = saved.shares;
  }

  log(line: string): void {
    this.#log(`${this.address} [${this.configuration.clusterName}] ${line}`);
  }

  get address(): string {
    return `[${this.configuration.host}]:${this.configuration.port}`;
  }

  get self(): MemberEntry {
    return { uuid: this.uuid, address: this.address, boot: this.boot };
  }

  hello(): Hello {
    const phase = this.phase === "New" || this.phase === "Recovering" ? this.phase : "Joined";
    return { ...this.self, clusterName: this.configuration.clusterName, phase, facts: this.facts };
  }

  /** The member list as this member sees it. Before joining, it contains only this member. */
  get view(): readonly MemberEntry[] {
    return this.isJoined && this.facts ? this.facts.members : [this.self];
  }

  get isJoined(): boolean {
    return this.phase === "Joined" || this.phase === "Leaving";
  }

  get isMaster(): boolean {
    return this.isJoined && this.facts?.members[0]?.uuid === this.uuid;
  }

  get isSafe(): boolean {
    if (this.phase === "Recovering") return false;
    // Before joining, the engine considers itself a cluster of one and reports that it is safe.
    if (!this.isJoined || !this.facts) return true;
    return this.facts.missing.length === 0 && Date.now() > this.unsafeUntil;
  }

  /** Adopts and persists the shared cluster state. */
  take(facts: Facts): void {
    const before = this.facts;
    this.facts = facts;
    if (before && before.listVersion !== facts.listVersion) this.unsafeUntil = Date.now() + 500;
    if (before?.state !== facts.state) this.log(`cluster state ${facts.state}`);
    if (before?.version === facts.version) return;
    this.#disk?.write(this.uuid, facts);
  }

  /** Wipes the volume and starts over with a new UUID. */
  beginAnew(): void {
    this.#disk?.wipe();
    this.uuid = randomUUID();
    this.facts = undefined;
    this.shares = {};
    this.phase = "New";
  }

  /** Runs `work` exclusively, so that it can make several changes and query other members without interleaving. */
  alone<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#changes.then(work, work);
    this.#changes = next.catch(() => undefined);
    return next;
  }

  /**
   * Changes the shared cluster state. The master updates its own copy and then those of the other members. Members that
   * do not respond are left to the heartbeat.
   * @param first "others" reverses the order, because a snapshot is complete only when every member has stored its
   * share
   */
  async change(next: (facts: Facts) => Facts, first: "own" | "others" = "own"): Promise<void> {
    if (!this.facts) throw new Refusal("com.hazelcast.core.HazelcastInstanceNotActiveException", "not joined");
    const before = this.facts;
    const changed = next(before);
    if (changed === before) return;
    const facts = { ...changed, version: before.version + 1 };
    if (first === "own") this.take(facts);
    await this.tell(facts);
    if (first === "others") this.take(facts);
  }

  async tell(facts: Facts): Promise<void> {
    const others = facts.members.filter(({ uuid }) => uuid !== this.uuid);
    const request = { kind: "facts", from: this.uuid, facts } as const;
    await Promise.allSettled(others.map(({ address }) => sendToPeer(address, request, responseTimeoutMillis)));
  }

  /**
   * Executes a command on the master, forwarding it if necessary. There is no timeout, because a command may wait for
   * snapshots.
   */
  async command<T>(command: Command, executeLocally: (command: Command) => Promise<unknown>): Promise<T> {
    const master = this.view[0];
    if (!this.isJoined || !master) {
      throw new Refusal(
        "com.hazelcast.core.HazelcastInstanceNotActiveException",
        "Hazelcast instance is not ready yet!",
      );
    }
    return (await (this.isMaster
      ? executeLocally(command)
      : sendToPeer(master.address, { kind: "command", command }, undefined))) as T;
  }
}
