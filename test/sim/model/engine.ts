import { Disks, type PersistedState } from "./disks.ts";
import {
  currentMaster,
  type Island,
  isBecomingPassive,
  isClosedToNewMembers,
  isSafe,
  stayingMemberUuids,
} from "./island.ts";
import { startWaitingJobs } from "./job-coordinator.ts";
import { type Job, Jobs, partitionForJobRecord, type Submission } from "./jobs.ts";
import { Maps } from "./maps.ts";
import { isAlive, isInCluster, type Member, toViewEntry } from "./member.ts";
import type { Network } from "./network.ts";
import { type PartitionGroupLookup, PartitionTable } from "./partitions.ts";
import type { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";

export interface EngineOptions {
  readonly backups: number;
  /**
   * Returns a member's partition group by address, for tests with at least two groups. By default each member is its
   * own group.
   */
  readonly groupOf?: ((address: string) => unknown) | undefined;
  /**
   * The probability that a member that finds no cluster at first forms its own, although other members are starting at
   * the same time.
   */
  startupSplit: number;
}

/** Partitions that lost their last copy, and the cause. */
export interface PartitionLoss {
  readonly at: number;
  /** The number of islands at that time. If there was more than one, another island may still have the data. */
  readonly islands: number;
  /** The size of the island that lacks the partitions. */
  readonly members: number;
  /** True if another side of a split was larger and still has the partitions. */
  readonly smallerSide: boolean;
  readonly partitions: readonly number[];
  readonly cause: "crash" | "leave" | "split";
}

export interface ContainerStart {
  readonly pod: string;
  readonly podUid: string;
  readonly ordinal: number;
  readonly address: string;
  readonly claimUid: string | undefined;
  readonly onExit: Member["onExit"];
}

/**
 * Models the behavior observed on real members. They respond before they join, see other members with a delay, hand
 * over their partitions on a graceful shutdown, and lose them in a crash. Each side of a split forms its own cluster,
 * and the smaller one is discarded when they merge.
 */
export class Engine {
  readonly members: Member[] = [];
  readonly losses: PartitionLoss[] = [];
  islands: Island[] = [];
  readonly disks = new Disks();
  /** True if an empty cluster formed after an earlier one had existed, whose data is therefore lost. */
  startedAnew = false;
  readonly options: EngineOptions;
  readonly timeline: Timeline;
  readonly random: Random;
  readonly network: Network;
  /** Called when a pod's readiness may have changed. */
  onChange: (member: Member) => void = () => {};
  /** Called for each job that starts. The job carries the snapshot that it starts from. */
  onJobStart: (job: Job, island: Island) => void = () => {};
  #counter = 0;
  #mergeCheck = false;
  #founded = false;

  constructor(timeline: Timeline, random: Random, network: Network, options: EngineOptions) {
    this.timeline = timeline;
    this.random = random;
    this.network = network;
    this.options = options;
  }

  get joined(): Member[] {
    return this.members.filter(isInCluster);
  }

  start(container: ContainerStart): Member {
    const member: Member = {
      ...container,
      uuid: `m${++this.#counter}`,
      startedAt: this.timeline.now,
      phase: "booting",
      island: undefined,
      view: [],
      believedSafe: true,
    };
    this.members.push(member);
    this.#look(member, this.random.between(800, 4_000));
    return member;
  }

  /** Simulates SIGTERM with the shutdown policy GRACEFUL. */
  terminate(member: Member): void {
    if (!isAlive(member) || member.phase === "leaving") return;
    const { island } = member;
    if (member.phase !== "joined" || !island) {
      this.#exit(member, "graceful");
      return;
    }
    member.phase = "leaving";
    island.jobs.memberLeaves(island.members.length);
    // If no other member stays, or the cluster state forbids migrations, nothing can be handed over and the member
    // leaves at once. If no member stays, all others that wait to leave go too
    // (MigrationManager.ProcessShutdownRequestsTask).
    const isLast = stayingMemberUuids(island).length === 0;
    const going = isLast ? island.members.filter(({ phase }) => phase === "leaving") : [member];
    if (isLast || island.state !== "ACTIVE") {
      for (const each of going) this.timeline.after(this.random.between(200, 1_500), () => this.#left(each));
    } else this.move(island);
    this.onChange(member);
  }

  /** Kills the process and drops its data. The other members notice a little later. */
  crash(member: Member): void {
    if (!isAlive(member)) return;
    const { island } = member;
    const wasIn = isInCluster(member);
    this.#exit(member, "crashed");
    if (!island || !wasIn) return;
    this.#dropCopies(island, new Set([member.uuid]), "crash");
    this.timeline.after(this.random.between(50, 3_000), () => this.removed(island, member, "lost"));
  }

  /** The island that a client would connect to. */
  get largest(): Island | undefined {
    return [...this.islands].sort((a, b) => b.members.length - a.members.length)[0];
  }

  submit(job: Submission): void {
    const island = this.largest;
    if (island?.state !== "ACTIVE") return;
    island.jobs.submit(job, island.members.length);
    this.startJobs(island);
  }

  /** Removes the member from the island's member list. The other members learn of it after a delay. */
  removed(island: Island, member: Member, why: "left" | "lost"): void {
    if (!island.members.includes(member)) return;
    const wasMaster = island.members[0] === member;
    island.members = island.members.filter((other) => other !== member);
    if (island.members.length === 0) {
      this.islands = this.islands.filter((other) => other !== island);
      return;
    }
    if (wasMaster) this.#newMaster(island, island.members.length + 1);
    island.jobs.interrupted(why, island.members.length + 1);
    if (isClosedToNewMembers(island)) island.missing.add(member.uuid);
    else this.disks.save(island);
    this.publish(island);
    this.move(island);
  }

  /** The new master takes a while to process the jobs (about 6 s was observed on real engines). */
  #newMaster(island: Island, members: number): void {
    island.emptyUntil = this.timeline.now + this.random.between(100, 400);
    if (island.jobs.masterGone().length === 0) return;
    this.timeline.after(this.random.between(500, 6_000), () => island.jobs.suspendOrphans(members));
  }

  /** Migrates partitions one at a time until all are in place. Members that were waiting to leave can then exit. */
  move(island: Island): void {
    if (island.moving) return;
    island.moving = true;
    this.timeline.after(this.random.between(100, 900), () => {
      island.moving = false;
      if (!this.islands.includes(island)) return;
      const staying = stayingMemberUuids(island);
      const next = island.state === "ACTIVE" ? island.table.outOfPlace(staying)[0] : undefined;
      if (next !== undefined && staying.length > 0) island.table.settle(next, staying);
      this.#believe(island);
      if (next !== undefined && island.table.outOfPlace(staying).length > 0) return this.move(island);
      for (const member of island.members.filter((m) => m.phase === "leaving")) {
        if (!island.table.holds(member.uuid))
          this.timeline.after(this.random.between(300, 2_000), () => this.#left(member));
      }
      this.startJobs(island);
    });
  }

  /** Publishes the island's member list. The master adopts it at once, and the other members after a delay. */
  publish(island: Island): void {
    const [master, ...others] = island.members;
    if (master) this.#takeOver(master, island);
    for (const member of others) {
      this.timeline.after(this.random.between(20, 1_800), () => this.#takeOver(member, island));
    }
  }

  makeIsland(
    members: Member[],
    from?: Pick<Island, "clusterId" | "state" | "table" | "jobs"> & { readonly maps?: Maps },
  ): Island {
    const island: Island = {
      id: ++this.#counter,
      clusterId: from?.clusterId ?? `cluster-${this.#counter}`,
      members,
      state: from?.state ?? "ACTIVE",
      table: new PartitionTable(this.options.backups, from?.table, this.#groupOf),
      jobs: new Jobs(() => this.timeline.now, from?.jobs),
      maps: new Maps(from?.maps),
      since: this.timeline.now,
      missing: new Set(),
      becomingPassive: undefined,
      starting: false,
      scanning: false,
      emptyUntil: 0,
      moving: false,
    };
    for (const member of members) member.island = island;
    this.islands.push(island);
    // In a closed cluster state, the persisted membership stays unchanged.
    if (!isClosedToNewMembers(island)) this.disks.save(island);
    return island;
  }

  /** Restores the cluster from its volumes, once all members that they list are present. */
  recover(members: readonly Member[], saved: PersistedState): void {
    const island = this.makeIsland([...members], {
      ...saved,
      ...Disks.restored(saved, this.options.backups, () => this.timeline.now),
    });
    for (const member of members) {
      member.phase = "joined";
      this.onChange(member);
    }
    this.publish(island);
    this.move(island);
    this.timeline.after(this.random.between(500, 6_000), () => island.jobs.suspendOrphans(members.length));
  }

  get #groupOf(): PartitionGroupLookup | undefined {
    const { groupOf } = this.options;
    return groupOf && ((uuid) => groupOf(this.members.find((member) => member.uuid === uuid)?.address ?? uuid));
  }

  /** Splits the island, so that each side continues as a separate cluster. */
  divide(island: Island, sides: readonly (readonly Member[])[]): void {
    this.islands = this.islands.filter((other) => other !== island);
    for (const side of sides) {
      const living = side.filter(isInCluster);
      const rest = new Set(island.members.filter((m) => !living.includes(m)).map((m) => m.uuid));
      if (living.length === 0) continue;
      const part = this.makeIsland(living, island);
      if (isClosedToNewMembers(part)) for (const uuid of [...rest, ...island.missing]) part.missing.add(uuid);
      this.#dropCopies(part, rest, "split");
      part.jobs.interrupted("lost", island.members.length);
      this.publish(part);
      this.move(part);
    }
    this.watchForOthers();
  }

  /** Schedules the next merge check. Only masters search for other clusters, and only periodically. */
  watchForOthers(): void {
    if (this.#mergeCheck || this.islands.length < 2) return;
    this.#mergeCheck = true;
    this.timeline.after(this.random.between(8_000, 20_000), () => {
      this.#mergeCheck = false;
      const [large, small] = [...this.islands].sort((a, b) => b.members.length - a.members.length || a.id - b.id);
      if (large && small && this.#meet(large, small)) this.#merge(small);
      this.watchForOthers();
    });
  }

  #meet(a: Island, b: Island): boolean {
    const [one, other] = [currentMaster(a), currentMaster(b)];
    const able = [a, b].every((island) => island.state === "ACTIVE");
    return able && one !== undefined && other !== undefined && this.network.connected(one.address, other.address);
  }

  /** The smaller side discards its data, and its members join the larger side with new UUIDs. */
  #merge(small: Island): void {
    this.islands = this.islands.filter((other) => other !== small);
    for (const member of small.members) {
      if (!isAlive(member)) continue;
      const leaving = member.phase === "leaving";
      member.phase = "gone";
      if (leaving) member.onExit("graceful");
      else this.onChange(Object.assign(this.start(member), { startedAt: member.startedAt }));
    }
  }

  #look(member: Member, delay: number): void {
    this.timeline.after(delay, () => {
      if (member.phase !== "booting" && member.phase !== "looking") return;
      const first = member.phase === "booting";
      member.phase = "looking";
      member.view = [toViewEntry(member)];
      if (first) this.onChange(member);
      const onDisk = this.disks.of(member.claimUid);
      if (onDisk && this.islands.length === 0) return this.#awaitOthers(member, onDisk);
      const awaiting = this.islands.find(
        (i) => onDisk && i.missing.has(onDisk.uuid) && this.#reaches(member, currentMaster(i)),
      );
      if (onDisk && awaiting) {
        awaiting.missing.delete(onDisk.uuid);
        member.uuid = onDisk.uuid;
        return this.#join(member, awaiting);
      }
      // The real engine also admits a member that has the address of a missing one. The container's command prevents
      // that (docs/decisions/0030-crash-while-passive.md).
      const found = this.islands.filter((i) => !isClosedToNewMembers(i) && this.#reaches(member, currentMaster(i)));
      if (found.length > 0) return this.#join(member, this.random.pick(found));
      if (!first && this.#mayFound(member)) return this.#found(member);
      this.#look(member, this.random.between(500, 2_500));
    });
  }

  /**
   * A member with a volume keeps its UUID and waits for all members that the volume lists. The model has no timeout for
   * this.
   */
  #awaitOthers(member: Member, { uuid, saved }: { readonly uuid: string; readonly saved: PersistedState }): void {
    member.uuid = uuid;
    member.view = [toViewEntry(member)];
    const there = this.members.filter(
      (other) => other.phase === "looking" && this.disks.of(other.claimUid)?.saved === saved,
    );
    const complete = saved.members.every((wanted) => there.some((other) => other.uuid === wanted));
    if (complete) this.recover(there, saved);
    else this.#look(member, this.random.between(500, 2_500));
  }

  /**
   * True if the member may form a new cluster. Normally the lowest ordinal among the searching members does, but some
   * members do not wait to find out.
   */
  #mayFound(member: Member): boolean {
    if (this.members.some((other) => isAlive(other) && this.disks.of(other.claimUid))) return false;
    if (this.random.chance(this.options.startupSplit)) return true;
    const others = this.members.filter((other) => other.phase === "looking" && this.#reaches(member, other));
    return others.every((other) => member.ordinal <= other.ordinal);
  }

  #found(member: Member): void {
    member.phase = "joined";
    this.startedAnew ||= this.#founded;
    this.#founded = true;
    const island = this.makeIsland([member]);
    this.publish(island);
    this.move(island);
    this.watchForOthers();
    this.onChange(member);
  }

  #join(member: Member, island: Island): void {
    member.phase = "joined";
    member.joinedAt = this.timeline.now;
    member.island = island;
    island.members = [...island.members, member];
    if (!isClosedToNewMembers(island)) this.disks.save(island);
    member.view = island.members.map(toViewEntry);
    member.believedSafe = false;
    island.jobs.memberJoined(island.members.length);
    island.jobs.interrupted("joined", island.members.length);
    this.publish(island);
    this.move(island);
    this.onChange(member);
  }

  #left(member: Member): void {
    const { island } = member;
    if (member.phase !== "leaving" || !island) return;
    this.#exit(member, "graceful");
    this.#dropCopies(island, new Set([member.uuid]), "leave");
    this.removed(island, member, "left");
  }

  #exit(member: Member, how: "graceful" | "crashed"): void {
    member.phase = "gone";
    member.onExit(how);
    this.onChange(member);
  }

  #takeOver(member: Member, island: Island): void {
    if (member.island !== island || !isInCluster(member)) return;
    member.view = island.members.map(toViewEntry);
    member.believedSafe = isSafe(island);
    this.onChange(member);
  }

  #believe(island: Island): void {
    const safe = isSafe(island);
    for (const [index, member] of island.members.entries()) {
      if (index === 0) member.believedSafe = safe;
      else this.timeline.after(this.random.between(20, 600), () => this.#takeOver(member, island));
    }
  }

  /**
   * Starts waiting jobs after two seconds, or a few more on a busy machine. If the engine's own preconditions are not
   * met by then, it retries.
   */
  startJobs(island: Island): void {
    if (island.starting) return;
    island.starting = true;
    this.timeline.after(this.random.between(2_000, 6_000), () => {
      island.starting = false;
      if (!this.islands.includes(island) || isClosedToNewMembers(island)) return;
      const barred = isBecomingPassive(island) || currentMaster(island)?.barred !== undefined;
      const closed = barred || island.members.some((m) => m.phase !== "joined") || !isSafe(island);
      if (!closed) startWaitingJobs(this, island);
      else if (island.jobs.all().some((job) => job.status === "NOT_RUNNING")) this.startJobs(island);
    });
  }

  #dropCopies(island: Island, uuids: ReadonlySet<string>, cause: PartitionLoss["cause"]): void {
    // Data on volumes survives the process, and a start from the volumes restores it.
    if (isClosedToNewMembers(island) && island.members.some((member) => member.claimUid !== undefined)) return;
    const partitions = island.table.drop(uuids);
    if (partitions.length === 0) return;
    for (const partition of partitions) {
      island.jobs.partitionLost(partition);
      island.maps.partitionLost(partition, (id) => partitionForJobRecord(id) === partition);
    }
    const members = island.members.filter(isInCluster).length;
    const before = cause === "split" ? members : members + uuids.size;
    const others = this.islands.filter((other) => other !== island);
    const smallerSide = others.some((other) => other.members.filter(isInCluster).length > before);
    this.losses.push({ at: this.timeline.now, islands: this.islands.length, members, smallerSide, partitions, cause });
  }

  #reaches(member: Member, other: Member | undefined): boolean {
    return other !== undefined && isAlive(other) && this.network.connected(member.address, other.address);
  }
}
