import { demoteAndShutDown } from "./demotion.ts";
import { Disks, type PersistedState } from "./disks.ts";
import { startWaitingJobs } from "./job-coordinator.ts";
import { type Job, Jobs, partitionForJobRecord, type Submission } from "./jobs.ts";
import { Maps } from "./maps.ts";
import { isAlive, isInCluster, type Member, toViewEntry, withoutJobsSince } from "./member.ts";
import type { Network } from "./network.ts";
import { type PartitionGroupLookup, PartitionTable } from "./partitions.ts";
import type { Random } from "./random.ts";
import {
  countDataMembers,
  currentMaster,
  isBecomingPassive,
  isClosedToNewMembers,
  isSafe,
  type Subcluster,
  stayingMemberUuids,
} from "./subcluster.ts";
import { type AgentMutation, awaitRelease } from "./termination.ts";
import type { Timeline } from "./timeline.ts";
import type { Usage } from "./usage.ts";

export interface EngineOptions {
  /** Without it, members leave as soon as they get SIGTERM, like those that an earlier operator has started. */
  readonly holdsMembers: boolean;
  readonly hasSnapshotPatch: boolean;
  readonly agent?: AgentMutation | undefined;
  readonly usage?: Usage | undefined;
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
  /** The number of subclusters at that time. If there was more than one, another subcluster may still have the data. */
  readonly subclusters: number;
  /** The size of the subcluster that lacks the partitions. */
  readonly members: number;
  /** True if another side of a split was larger and still has the partitions. */
  readonly smallerSide: boolean;
  /** If the last member of a subcluster has ended, the cluster IDs of the others that still have all their partitions. */
  readonly intactSurvivors: readonly string[];
  /** The cluster that has lost the partitions. Members that restart behind a split form another one, which holds nothing. */
  readonly clusterId: string;
  readonly partitions: readonly number[];
  readonly cause: "crash" | "leave" | "split";
}

export interface ContainerStart {
  readonly pod: string;
  readonly podUid: string;
  readonly ordinal: number;
  readonly address: string;
  readonly claimUid: string | undefined;
  readonly demotes: boolean;
  readonly restartsJobsEarly: boolean;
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
  /** The names of the caches with entries. Their clients fill them again at once after a start. */
  readonly caches: string[] = [];
  subclusters: Subcluster[] = [];
  readonly disks = new Disks();
  /** True if an empty cluster formed after an earlier one had existed, whose data is therefore lost. */
  startedAnew = false;
  /** The range of the time between two attempts to start jobs. The agent brings some attempts forward. */
  restartMillis: readonly [number, number] = [50, 6_000];
  /** False if the duty `splits` of the agents is turned off. */
  reportsSplits = true;
  readonly options: EngineOptions;
  readonly timeline: Timeline;
  readonly random: Random;
  readonly network: Network;
  /** Called when a pod's readiness may have changed. */
  onChange: (member: Member) => void = () => {};
  /** Called for each job that starts. The job carries the snapshot that it starts from. */
  onJobStart: (job: Job, subcluster: Subcluster) => void = () => {};
  #counter = 0;
  #mergeCheck = false;
  /** When a member last formed a new, empty cluster. */
  foundedAt = 0;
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
      subcluster: undefined,
      view: [],
      believedSafe: true,
      givesUpData: false,
      liteSince: undefined,
    };
    this.members.push(member);
    this.#look(member, this.random.between(800, 4_000));
    return member;
  }

  /** Simulates SIGTERM. */
  terminate(member: Member): void {
    if (this.options.holdsMembers) awaitRelease(this, member);
    else demoteAndShutDown(this, member);
  }

  /** Simulates the engine's shutdown hook with the policy GRACEFUL. */
  shutDown(member: Member): void {
    if (!isAlive(member) || member.phase === "leaving") return;
    const { subcluster } = member;
    if (member.phase !== "joined" || !subcluster) {
      this.#exit(member, "graceful");
      return;
    }
    member.phase = "leaving";
    const { jobs, members } = subcluster;
    const since = currentMaster(subcluster) === member ? undefined : withoutJobsSince(member);
    // An engine that restarts jobs early has no hanging jobs. The model keeps them in all other leaves, as the worse case.
    const isInGroup =
      member.restartsJobsEarly && (member.isInGroup || members.some((each) => each !== member && each.hasSigterm));
    if (isInGroup || members.some(({ jobsMovedAt }) => jobsMovedAt !== undefined))
      jobs.interrupted("left", members.length, since);
    else jobs.memberLeaves(member.podUid, members.length, since);
    // If no other member stays, or the cluster state forbids migrations, nothing can be handed over and the member
    // leaves at once. If no member stays, all others that wait to leave go too
    // (MigrationManager.ProcessShutdownRequestsTask).
    const isLast = stayingMemberUuids(subcluster).length === 0;
    const going = isLast ? subcluster.members.filter(({ phase }) => phase === "leaving") : [member];
    if (isLast || subcluster.state !== "ACTIVE") {
      for (const each of going) this.timeline.after(this.random.between(200, 1_500), () => this.#left(each));
    } else this.move(subcluster);
    this.onChange(member);
  }

  /** Kills the process and drops its data. The other members notice a little later. */
  crash(member: Member): void {
    if (!isAlive(member)) return;
    const { subcluster } = member;
    const wasIn = isInCluster(member);
    this.#exit(member, "crashed");
    if (!subcluster || !wasIn) return;
    this.#dropCopies(subcluster, new Set([member.uuid]), "crash");
    this.timeline.after(this.random.between(50, 3_000), () => this.removed(subcluster, member, "lost"));
  }

  /** The subcluster that a client would connect to. */
  get largest(): Subcluster | undefined {
    return [...this.subclusters].sort((a, b) => b.members.length - a.members.length)[0];
  }

  submit(job: Submission): void {
    const subcluster = this.largest;
    if (subcluster?.state !== "ACTIVE") return;
    subcluster.jobs.submit({ ...job, isUnpatched: !this.options.hasSnapshotPatch }, countDataMembers(subcluster));
    this.startJobs(subcluster);
  }

  /** Removes the member from the subcluster's member list. The other members learn of it after a delay. */
  removed(subcluster: Subcluster, member: Member, why: "left" | "lost"): void {
    if (!subcluster.members.includes(member)) return;
    const wasMaster = subcluster.members[0] === member;
    subcluster.members = subcluster.members.filter((other) => other !== member);
    if (subcluster.members.length === 0) {
      this.subclusters = this.subclusters.filter((other) => other !== subcluster);
      return;
    }
    // The successor of a crashed member can join before the old entry is removed.
    const sizeBefore = new Set([member, ...subcluster.members].map(({ ordinal }) => ordinal)).size;
    if (wasMaster) this.#newMaster(subcluster, subcluster.members.length + 1);
    subcluster.jobs.interrupted(why, sizeBefore, wasMaster ? undefined : withoutJobsSince(member));
    if (isClosedToNewMembers(subcluster)) subcluster.missing.add(member.uuid);
    else this.disks.save(subcluster);
    this.publish(subcluster);
    this.move(subcluster);
    const suspect = wasMaster && subcluster.state === "ACTIVE" ? subcluster.members[0]?.suspect : undefined;
    if (suspect && isInCluster(suspect))
      this.divide(subcluster, [subcluster.members.filter((m) => m !== suspect), [suspect]]);
  }

  /** The new master takes a while to process the jobs (about 6 s was observed on real engines). */
  #newMaster(subcluster: Subcluster, members: number): void {
    subcluster.emptyUntil = this.timeline.now + this.random.between(100, 400);
    if (subcluster.jobs.masterGone().length > 0) this.#suspendOrphansSoon(subcluster, members);
  }

  #suspendOrphansSoon(subcluster: Subcluster, members: number): void {
    this.timeline.after(this.random.between(500, 6_000), () => subcluster.jobs.suspendOrphans(members));
  }

  /** Migrates partitions one at a time until all are in place. Members that were waiting to leave can then exit. */
  move(subcluster: Subcluster): void {
    if (subcluster.moving) return;
    subcluster.moving = true;
    this.timeline.after(this.random.between(100, 900), () => {
      subcluster.moving = false;
      if (!this.subclusters.includes(subcluster)) return;
      const staying = stayingMemberUuids(subcluster);
      const next = subcluster.state === "ACTIVE" ? subcluster.table.outOfPlace(staying)[0] : undefined;
      if (next !== undefined && staying.length > 0) subcluster.table.settle(next, staying);
      this.#believe(subcluster);
      if (next !== undefined && subcluster.table.outOfPlace(staying).length > 0) return this.move(subcluster);
      for (const member of subcluster.members.filter((m) => m.phase === "leaving")) {
        if (!subcluster.table.holds(member.uuid))
          this.timeline.after(this.random.between(300, 2_000), () => this.#left(member));
      }
      this.startJobs(subcluster);
    });
  }

  /** Publishes the subcluster's member list. The master adopts it at once, and the other members after a delay. */
  publish(subcluster: Subcluster): void {
    const [master, ...others] = subcluster.members;
    if (master) this.#takeOver(master, subcluster);
    for (const member of others) {
      this.timeline.after(this.random.between(20, 1_800), () => this.#takeOver(member, subcluster));
    }
  }

  makeSubcluster(
    members: Member[],
    from?: Pick<Subcluster, "clusterId" | "state" | "table" | "jobs"> & { readonly maps?: Maps },
  ): Subcluster {
    const subcluster: Subcluster = {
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
    for (const member of members) member.subcluster = subcluster;
    this.subclusters.push(subcluster);
    // In a closed cluster state, the persisted membership stays unchanged.
    if (!isClosedToNewMembers(subcluster)) this.disks.save(subcluster);
    return subcluster;
  }

  /** Restores the cluster from its volumes, once all members that they list are present. */
  recover(members: readonly Member[], saved: PersistedState): void {
    const subcluster = this.makeSubcluster([...members], {
      ...saved,
      ...Disks.restored(saved, this.options.backups, () => this.timeline.now),
    });
    for (const member of members) {
      member.phase = "joined";
      this.onChange(member);
    }
    this.publish(subcluster);
    this.move(subcluster);
    this.timeline.after(this.random.between(500, 6_000), () => subcluster.jobs.suspendOrphans(members.length));
  }

  get #groupOf(): PartitionGroupLookup | undefined {
    const { groupOf } = this.options;
    return groupOf && ((uuid) => groupOf(this.members.find((member) => member.uuid === uuid)?.address ?? uuid));
  }

  /** Splits the subcluster, so that each side continues as a separate cluster. */
  divide(subcluster: Subcluster, sides: readonly (readonly Member[])[]): void {
    this.subclusters = this.subclusters.filter((other) => other !== subcluster);
    // The largest side comes first, so that the others can tell that it still has their partitions.
    for (const side of sides.toSorted((a, b) => b.length - a.length)) {
      const living = side.filter(isInCluster);
      const rest = new Set(subcluster.members.filter((m) => !living.includes(m)).map((m) => m.uuid));
      if (living.length === 0) continue;
      const part = this.makeSubcluster(living, subcluster);
      if (isClosedToNewMembers(part)) for (const uuid of [...rest, ...subcluster.missing]) part.missing.add(uuid);
      this.#dropCopies(part, rest, "split");
      part.jobs.interrupted("lost", subcluster.members.length);
      if (part.jobs.all().some(({ orphaned }) => orphaned)) this.#suspendOrphansSoon(part, subcluster.members.length);
      this.publish(part);
      this.move(part);
    }
    this.watchForOthers();
  }

  /** Schedules the next merge check. Only masters search for other clusters, and only periodically. */
  watchForOthers(): void {
    if (this.#mergeCheck || this.subclusters.length < 2) return;
    this.#mergeCheck = true;
    this.timeline.after(this.random.between(8_000, 20_000), () => {
      this.#mergeCheck = false;
      const [large, small] = [...this.subclusters].sort((a, b) => b.members.length - a.members.length || a.id - b.id);
      if (large && small && this.#meet(large, small)) this.#merge(small);
      this.watchForOthers();
    });
  }

  #meet(a: Subcluster, b: Subcluster): boolean {
    const one = currentMaster(a);
    const other = currentMaster(b);
    const able = [a, b].every((subcluster) => subcluster.state === "ACTIVE");
    return able && one !== undefined && other !== undefined && this.network.connected(one.address, other.address);
  }

  /** The smaller side discards its data, and its members join the larger side with new UUIDs. */
  #merge(small: Subcluster): void {
    this.subclusters = this.subclusters.filter((other) => other !== small);
    for (const member of small.members) {
      if (!isAlive(member)) continue;
      const leaving = member.hasSigterm;
      member.phase = "gone";
      if (leaving) member.onExit("graceful");
      else this.#rejoin(member, small.since);
    }
  }

  #rejoin(member: Member, splitSince: number): void {
    const next = Object.assign(this.start(member), {
      startedAt: member.startedAt,
      isRejoining: true,
      splitSince,
      suspect: undefined,
    });
    this.onChange(next);
    if (next.signaledAt !== undefined) awaitRelease(this, next);
  }

  #look(member: Member, delay: number): void {
    this.timeline.after(delay, () => {
      if (member.phase !== "booting" && member.phase !== "looking") return;
      const first = member.phase === "booting";
      member.phase = "looking";
      member.view = [toViewEntry(member)];
      if (first) this.onChange(member);
      const onDisk = this.disks.of(member.claimUid);
      if (onDisk && this.subclusters.length === 0) return this.#awaitOthers(member, onDisk);
      const awaiting = this.subclusters.find(
        (i) => onDisk && i.missing.has(onDisk.uuid) && this.#reaches(member, currentMaster(i)),
      );
      if (onDisk && awaiting) {
        awaiting.missing.delete(onDisk.uuid);
        member.uuid = onDisk.uuid;
        return this.#join(member, awaiting);
      }
      // The real engine also admits a member that has the address of a missing one. The container's command prevents
      // that (docs/design/stop-and-start.md#crash-while-passive).
      const found = this.subclusters.filter((i) => !isClosedToNewMembers(i) && this.#reaches(member, currentMaster(i)));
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
    this.foundedAt = this.timeline.now;
    const subcluster = this.makeSubcluster([member]);
    this.publish(subcluster);
    this.move(subcluster);
    this.watchForOthers();
    this.onChange(member);
  }

  #join(member: Member, subcluster: Subcluster): void {
    member.phase = "joined";
    member.joinedAt = this.timeline.now;
    member.subcluster = subcluster;
    subcluster.members = [...subcluster.members, member];
    if (!isClosedToNewMembers(subcluster)) this.disks.save(subcluster);
    member.view = subcluster.members.map(toViewEntry);
    member.believedSafe = false;
    subcluster.jobs.memberJoined(countDataMembers(subcluster));
    subcluster.jobs.interrupted("joined", subcluster.members.length);
    this.publish(subcluster);
    this.move(subcluster);
    this.onChange(member);
  }

  #left(member: Member): void {
    const { subcluster } = member;
    if (member.phase !== "leaving" || !subcluster) return;
    this.#exit(member, "graceful");
    this.#dropCopies(subcluster, new Set([member.uuid]), "leave");
    this.removed(subcluster, member, "left");
  }

  #exit(member: Member, how: "graceful" | "crashed"): void {
    member.phase = "gone";
    member.onExit(how);
    this.onChange(member);
  }

  #takeOver(member: Member, subcluster: Subcluster): void {
    if (member.subcluster !== subcluster || !isInCluster(member)) return;
    member.view = subcluster.members.map(toViewEntry);
    member.believedSafe = isSafe(subcluster);
    this.onChange(member);
  }

  #believe(subcluster: Subcluster): void {
    const safe = isSafe(subcluster);
    for (const [index, member] of subcluster.members.entries()) {
      if (index === 0) member.believedSafe = safe;
      else this.timeline.after(this.random.between(20, 600), () => this.#takeOver(member, subcluster));
    }
  }

  /**
   * Starts waiting jobs after two seconds, or a few more on a busy machine. If the engine's own preconditions are not
   * met by then, it retries.
   */
  startJobs(subcluster: Subcluster): void {
    if (subcluster.starting) return;
    subcluster.starting = true;
    this.timeline.after(this.random.between(...this.restartMillis), () => {
      subcluster.starting = false;
      if (!this.subclusters.includes(subcluster) || isClosedToNewMembers(subcluster)) return;
      const barred = isBecomingPassive(subcluster) || currentMaster(subcluster)?.barred !== undefined;
      const closed = barred || subcluster.members.some((m) => m.phase !== "joined") || !isSafe(subcluster);
      if (!closed) startWaitingJobs(this, subcluster);
      else if (subcluster.jobs.all().some((job) => job.status === "NOT_RUNNING")) this.startJobs(subcluster);
    });
  }

  #dropCopies(subcluster: Subcluster, uuids: ReadonlySet<string>, cause: PartitionLoss["cause"]): void {
    // Data on volumes survives the process, and a start from the volumes restores it.
    if (isClosedToNewMembers(subcluster) && subcluster.members.some((member) => member.claimUid !== undefined)) return;
    const partitions = subcluster.table.drop(uuids);
    if (partitions.length === 0) return;
    for (const partition of partitions) {
      subcluster.jobs.partitionLost(partition);
      subcluster.maps.partitionLost(partition, (id) => partitionForJobRecord(id) === partition);
    }
    const members = subcluster.members.filter(isInCluster).length;
    const before = cause === "split" ? members : members + uuids.size;
    const others = this.subclusters.filter((other) => other !== subcluster);
    const smallerSide = others.some((other) => other.members.filter(isInCluster).length > before);
    const intact = others.filter((other) => other.members.some(isInCluster) && other.table.lost.size === 0);
    this.losses.push({
      at: this.timeline.now,
      clusterId: subcluster.clusterId,
      subclusters: this.subclusters.length,
      members,
      smallerSide,
      intactSurvivors: members === 0 ? intact.map(({ clusterId }) => clusterId) : [],
      partitions,
      cause,
    });
  }

  #reaches(member: Member, other: Member | undefined): boolean {
    return other !== undefined && isAlive(other) && this.network.connected(member.address, other.address);
  }
}
