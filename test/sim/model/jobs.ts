import type { Deployment, JobResult } from "./deployment.ts";
import { partitionCount } from "./partitions.ts";

type JobStatus = "NOT_RUNNING" | "RUNNING" | "SUSPENDED" | "COMPLETING";

/** Who suspended a job: the user, the operator on the user's behalf, or the engine after it lost a member. */
export type Suspender = "person" | "operator" | "engine";

/** A streaming job as one subcluster knows it. Each side of a split has its own copy of the records. */
export interface Job {
  readonly id: string;
  protected: boolean;
  readonly autoScaling: boolean;
  /**
   * False if the job has no processing guarantee, which is the engine's default. Such a job takes no snapshots and
   * starts without state every time.
   */
  readonly guaranteed: boolean;
  /** True if the job has a keyed stage. It matters only without a guarantee. */
  readonly isStateful?: boolean;
  status: JobStatus;
  /** The engine raises the quorum as members join and never lowers it. */
  quorum: number;
  suspendedBy: Suspender | undefined;
  /** When the user last requested a suspension. */
  suspensionAskedAt: number | undefined;
  /** The number of members when the job was last suspended. */
  sizeAtSuspension: number | undefined;
  /**
   * The engine's message if it suspended the job because of a failure. It reports a suspension after a member loss as a
   * user request.
   */
  cause: string | undefined;
  /** True if a partition with part of the job's snapshot is lost, so that the job cannot restart. */
  damaged: boolean;
  /** The number of chunks in a snapshot, which stands for the size of the job's state. */
  readonly chunks: number;
  /** True if the members lack the patch of the snapshot writer. */
  readonly isUnpatched?: boolean;
  /** True if the job's master is gone. The next master suspends the job shortly and does not start it before then. */
  orphaned: boolean;
  /**
   * True if a member requested termination while the job was waiting to start. The job then begins its final snapshot
   * as soon as it runs, and hangs. This is a bug in real engines: `MasterJobContext.resolveDagAndCL` clears the
   * termination request but not the snapshot request.
   */
  endsAtStart: boolean;
  /** The UID of that member's pod. */
  endedBy?: string;
  /**
   * True if a stage of the job blocks on some member. Neither a snapshot nor the execution can finish until a member
   * leaves.
   */
  blocked: boolean;
  /**
   * Set while the job's sink is away. No snapshot completes, even after a restart. A forceful termination ends the
   * execution only if the sink is `Retrying`.
   */
  sinkOutage?: "Retrying" | "Unstoppable" | undefined;
  /** Set by a test in which no periodic snapshot may overtake a forced suspension. */
  isBetweenSnapshots?: true;
  /** True if the job was restored from an archive and has not started yet. Its maps contain what the restore wrote. */
  restored: boolean;
  snapshot: { readonly id: number; readonly startedAt: number; readonly endedAt: number } | undefined;
  /** When the job last started. `recordedAt` is when its record last changed. */
  runsSince: number;
  recordedAt: number;
  /** Without it, the job's name is its ID and its state has no content. */
  deployment?: Deployment;
  /** The ID of the last seek that the agent has applied. */
  lastSeek?: string;
}

/** The settings that the user provides when submitting a job. */
export type Submission = Pick<Job, "id" | "protected" | "autoScaling" | "chunks"> &
  Partial<Pick<Job, "guaranteed" | "isStateful" | "deployment" | "isUnpatched">>;

/** The number of in-flight operations on one member above which the engine silently drops snapshot entries. */
const inFlightLimit = 1_000;

/** True if the job's snapshots lose entries on a cluster with this many members. */
export function losesEntries({ chunks, isUnpatched = false }: Job, members: number): boolean {
  return isUnpatched && chunks > inFlightLimit * members;
}

/**
 * Durations in milliseconds: from the end of one snapshot to the start of the next, of one snapshot, and until a
 * suspension appears in the record.
 */
export const snapshotInterval = 10_000;
const snapshotDurationMillis = 60;
const suspensionDelayMillis = 120;

type Clock = () => number;

export class Jobs {
  readonly #jobs: Map<string, Job>;
  readonly #now: Clock;
  /** Jobs whose record was lost with a partition or removed by the user. */
  readonly vanished: Set<string>;
  readonly results: JobResult[];

  constructor(now: Clock, from?: Jobs) {
    this.#now = now;
    // Neither side finishes a snapshot that was in progress when the cluster split.
    const copy = (job: Job): Job => ({
      ...job,
      status: job.status === "COMPLETING" ? "NOT_RUNNING" : job.status,
      endsAtStart: false,
      blocked: false,
    });
    this.#jobs = new Map(from?.all().map((job) => [job.id, copy(job)]));
    this.vanished = new Set(from?.vanished);
    this.results = [...(from?.results ?? [])];
  }

  all(): Job[] {
    return [...this.#jobs.values()];
  }

  get(id: string): Job | undefined {
    return this.#jobs.get(id);
  }

  submit(job: Submission, members: number): void {
    this.#jobs.set(job.id, {
      guaranteed: true,
      ...job,
      status: "NOT_RUNNING",
      quorum: job.protected ? quorumForMembers(members) : 0,
      suspendedBy: undefined,
      suspensionAskedAt: undefined,
      sizeAtSuspension: undefined,
      cause: undefined,
      damaged: false,
      orphaned: false,
      endsAtStart: false,
      blocked: false,
      restored: false,
      // A job with large state starts with a snapshot, because the operator cannot know the size of the state before
      // the first one.
      snapshot: job.chunks > 1 ? { id: 0, startedAt: this.#now(), endedAt: this.#now() } : undefined,
      runsSince: this.#now(),
      recordedAt: this.#now(),
    });
  }

  /** Creates a job from records that were written directly to the maps. */
  takeOver(record: Job): void {
    const status = record.status === "SUSPENDED" ? "SUSPENDED" : "NOT_RUNNING";
    const fresh = { sizeAtSuspension: undefined, orphaned: false, blocked: false, restored: true };
    this.#jobs.set(record.id, { ...record, status, ...fresh, endsAtStart: false, sinkOutage: undefined });
    this.vanished.delete(record.id);
  }

  /** Quorums are raised only when the master sees a data member join. */
  memberJoined(members: number): void {
    for (const job of this.#jobs.values()) {
      if (job.protected) job.quorum = Math.max(job.quorum, quorumForMembers(members));
    }
  }

  lowerQuorums(members: number): void {
    for (const job of this.#jobs.values()) job.quorum = Math.min(job.quorum, quorumForMembers(members));
  }

  /**
   * Handles a member's announcement that it is leaving. A job that has never run has no member that could request its
   * termination.
   */
  memberLeaves(podUid: string, members: number, unusedSince?: number): void {
    for (const job of this.#jobs.values()) {
      if (job.status === "NOT_RUNNING" && job.snapshot) Object.assign(job, { endsAtStart: true, endedBy: podUid });
    }
    this.interrupted("left", members, unusedSince);
  }

  /**
   * Stops the running jobs after a membership change, with a final snapshot unless a member was lost. A job without
   * auto-scaling is suspended when a member is lost, but not when one leaves gracefully.
   * @param unusedSince Jobs that have started since then do not run on the departing member.
   */
  interrupted(why: "joined" | "left" | "lost", members: number, unusedSince = Number.POSITIVE_INFINITY): void {
    for (const job of this.all().filter(({ runsSince }) => runsSince <= unusedSince)) {
      if (job.sinkOutage) interruptDuringOutage(job, why);
      if (why !== "joined") this.#unblocked(job, members);
      if (job.status !== "RUNNING") continue;
      if (why === "joined" && !job.autoScaling) continue;
      if (why === "lost") this.takeDueSnapshots(job);
      else this.takeLastSnapshot(job);
      job.status = "NOT_RUNNING";
      if (why === "lost" && !job.autoScaling) this.suspend(job, "engine", members);
    }
  }

  /** Restarts the jobs before a member leaves. One that cannot take its final snapshot still ends with that leave. */
  restartUnblocked(): void {
    for (const job of this.all()) {
      if (job.status !== "RUNNING" || job.blocked || job.sinkOutage) continue;
      this.takeLastSnapshot(job);
      job.status = "NOT_RUNNING";
    }
  }

  /** Unblocks the job. A pending suspension then completes, based on the last complete snapshot. */
  #unblocked(job: Job, members: number): void {
    if (!job.blocked) return;
    job.blocked = false;
    if (job.status === "COMPLETING")
      this.suspend(job, job.suspensionAskedAt === undefined ? "operator" : "person", members);
  }

  /**
   * Handles the departure of the master, whatever the cause. Jobs without auto-scaling wait for the next master to
   * suspend them.
   */
  masterGone(): string[] {
    const orphans = this.all().filter((job) => !job.autoScaling && ["RUNNING", "NOT_RUNNING"].includes(job.status));
    for (const job of orphans) {
      if (job.status === "RUNNING") this.takeDueSnapshots(job);
      Object.assign(job, { status: "NOT_RUNNING", orphaned: true });
    }
    // Only the old master knew of pending termination requests.
    for (const job of this.all()) this.#freed(job);
    return orphans.map((job) => job.id);
  }

  #freed(job: Job): void {
    if (job.endsAtStart && job.status === "COMPLETING") job.status = "NOT_RUNNING";
    job.endsAtStart = false;
  }

  /** Suspends the orphaned jobs, as the next master does. */
  suspendOrphans(members: number): void {
    for (const job of this.#jobs.values()) {
      if (job.orphaned && job.status === "NOT_RUNNING") this.suspend(job, "engine", members);
      job.orphaned = false;
    }
  }

  suspend(job: Job, by: Suspender, members: number): void {
    // The end of an execution empties the queue of snapshots (`MasterSnapshotContext.onExecutionTerminated`).
    if (job.status === "COMPLETING") job.endsAtStart = false;
    job.status = "SUSPENDED";
    job.suspendedBy = by;
    job.sizeAtSuspension = members;
    job.cause = by === "engine" && job.damaged ? `State for job '${job.id}' is corrupted` : undefined;
    job.recordedAt = Math.max(this.#now(), (job.snapshot?.endedAt ?? 0) + suspensionDelayMillis);
  }

  /** Brings all sinks back, which lets pending terminations finish. */
  endSinkOutages(members: number): void {
    for (const job of this.all().filter(({ sinkOutage }) => sinkOutage)) {
      Object.assign(job, { sinkOutage: undefined, runsSince: this.#now() });
      if (job.status === "COMPLETING") this.suspend(job, "operator", members);
    }
  }

  /** Takes the periodic snapshots that have become due since the job started. */
  takeDueSnapshots(job: Job): void {
    if (job.status !== "RUNNING" || job.blocked || job.sinkOutage || !job.guaranteed) return;
    for (;;) {
      const begins = Math.max(job.snapshot?.endedAt ?? 0, job.runsSince) + snapshotInterval;
      if (begins + snapshotDurationMillis > this.#now()) return;
      this.#take(job, begins, snapshotDurationMillis);
    }
  }

  /**
   * Takes a final snapshot outside the regular interval.
   * @param takes The duration of the snapshot in milliseconds. The snapshot ends now.
   */
  takeLastSnapshot(job: Job, takes = snapshotDurationMillis): void {
    this.takeDueSnapshots(job);
    this.#take(job, this.#now() - takes, takes);
  }

  #take(job: Job, startedAt: number, takes: number): void {
    if (!job.guaranteed || job.sinkOutage) return;
    job.snapshot = { id: (job.snapshot?.id ?? -1) + 1, startedAt, endedAt: startedAt + takes };
    job.recordedAt = startedAt + takes;
  }

  /** Ends a job, which frees its name and deletes its snapshots. Without a failure, the job was canceled. */
  end({ id, deployment }: Job, failure?: string): void {
    if (this.#jobs.delete(id) && deployment) this.results.push({ id, deployment, endedAt: this.#now(), failure });
  }

  /** Returns the job that has this name and has not ended. */
  named(name: string): Job | undefined {
    return this.all().find(({ deployment }) => deployment?.name === name);
  }

  /** Drops the job's record, whatever the cause. The engine does not report this. */
  forget(id: string): void {
    if (this.#jobs.delete(id)) this.vanished.add(id);
  }

  /**
   * Tries to start all waiting jobs.
   * @returns the jobs that started
   */
  start(members: number, isComplete: (job: Job) => boolean): Job[] {
    const started: Job[] = [];
    for (const job of this.#jobs.values()) {
      if (job.status !== "NOT_RUNNING" || job.orphaned || members < job.quorum) continue;
      job.damaged ||= !isComplete(job);
      if (job.damaged) this.suspend(job, "engine", members);
      else if (job.endsAtStart) job.status = "COMPLETING";
      else started.push(Object.assign(job, { status: "RUNNING", runsSince: this.#now(), recordedAt: this.#now() }));
    }
    return started;
  }

  partitionLost(partition: number): void {
    for (const job of this.#jobs.values()) {
      if (partitionForJobRecord(job.id) === partition) this.forget(job.id);
      else if (!job.restored && job.guaranteed) job.damaged = true;
    }
  }
}

/** The graceful restart for a new member hangs. A departure ends the execution, and drops any pending request. */
function interruptDuringOutage(job: Job, why: "joined" | "left" | "lost"): void {
  if (job.status === "RUNNING" || job.status === "COMPLETING")
    job.status = why === "joined" ? "COMPLETING" : "NOT_RUNNING";
}

export function quorumForMembers(members: number): number {
  return Math.floor(members / 2) + 1;
}

export function partitionForJobRecord(id: string): number {
  return [...id].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % partitionCount;
}
