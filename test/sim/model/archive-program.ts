import { unchangedExitCode } from "../../../src/api/archive/restored-part.ts";
import { formatResult, type TaskResult } from "../../../src/api/archive/result.ts";
import type { Task } from "../../../src/api/archive/task.ts";
import { beginRequestPath, hurryRequestPath } from "../../../src/api/jetcluster/archive-pod-requests.ts";
import { timeForJournals } from "../../../src/archive/job/journal-limits.ts";
import { marksOf } from "../../../src/archive/job/prune-and-check-free-space.ts";
import {
  displacedAfterFailure,
  type Room,
  reportOccupiedRoom,
  roomAfterBackup,
  roomForCopy,
} from "../../../src/archive/job/room-on-volume.ts";
import { recordWaitMillis } from "../../../src/archive/partial/await-record.ts";
import { chosenMark, lineageOf } from "../../../src/copies/catalog.ts";
import { choose } from "../../../src/copies/choose.ts";
import { type Policy, prune } from "../../../src/copies/prune.ts";
import { quorumAfterRestore } from "../../../src/hazelcast/majority-arithmetic.ts";
import { successResult } from "./archive-result.ts";
import {
  type ArchiveVolume,
  type ModelCopy,
  type StoredGeneration,
  VolumeError,
  VolumeFullError,
} from "./archive-volume.ts";
import type { Bucket } from "./bucket.ts";
import type { Engine } from "./engine.ts";
import { asExportedSnapshots, haveSameMinorVersion } from "./engine-versions.ts";
import { recordsChanged, scanJobRecords } from "./job-coordinator.ts";
import type { Job } from "./jobs.ts";
import { clientsMap, type Entries, executionRecordsMap, recordsMap, snapshotMapName } from "./maps.ts";
import { isInCluster } from "./member.ts";
import { restoreOne, restoreOneJob } from "./partial-restore.ts";
import { ProgramAborted } from "./program-aborted.ts";
import type { ProgramMutation } from "./program-mutation.ts";
import { copyRunning } from "./running-copy.ts";
import { searchCopies } from "./search-copies.ts";
import { currentMaster, type Subcluster } from "./subcluster.ts";
import { copyUnmanagedCluster } from "./unmanaged-cluster.ts";

/** Callbacks that run before each step. Each of them may kill the program. */
interface ProgramWatcher {
  readonly onStep: (program: ArchiveProgram, step: string) => void;
  readonly onWrite: (program: ArchiveProgram, subcluster: Subcluster, map: string) => void;
}

interface ProgramParts extends ProgramWatcher {
  readonly engine: Engine;
  readonly bucket: Bucket;
  /** Returns the engine version of the members. */
  readonly version: () => string;
  /** Returns the duration of one step in milliseconds. */
  readonly stepTime: () => number;
  /** Returns how long the copy of the whole journal takes, in milliseconds. */
  readonly journalTime: () => number;
  /** Returns the size of a copy of the present state, or undefined if it is negligible. */
  readonly copyBytes: () => number | undefined;
  readonly bend: ProgramMutation;
}

type NumberedBackup = Task<"backup"> & { readonly nonce: string };

interface ProgramEnd {
  readonly exitCode: number;
  readonly message: string;
}

/** Thrown after SIGKILL. Nothing else runs, not even cleanup. */
class Killed extends Error {}

export const journalName = `event journal/${clientsMap}`;

const statePollMillis = 1_000;
const takeoverTimeoutMillis = 60_000;

/** The last backup that has taken each volume's lock, which ends with its process. */
const backupLocks = new WeakMap<object, { readonly alive: boolean }>();

/**
 * What the operator's Job runs, in the order of src/archive/job and src/archive: each read and write is a step of its
 * own, before which anything may happen. A `kill` ends it where it is.
 */
export class ArchiveProgram {
  readonly task: Task;
  readonly volume: ArchiveVolume;
  onReady: () => void = () => {};
  /** The generation that is being restored. */
  restoring: StoredGeneration | undefined;
  /** A restore connects only once, so it cannot write to a member that has restarted at the same address. */
  #connectedTo: Subcluster["members"] = [];
  /** False once the program has exited or been killed. */
  alive = true;
  copiesJournalSince: number | undefined;
  readonly #parts: ProgramParts;
  #aborted = false;
  #isHurried = false;
  #listens = false;
  #wasAskedToBegin = false;

  constructor(task: Task, volume: ArchiveVolume, parts: ProgramParts) {
    this.task = task;
    this.volume = volume;
    this.#parts = parts;
  }

  kill(): void {
    this.alive = false;
  }

  /** Returns whether the program confirms the request. */
  post(path: string): boolean {
    if (this.task.kind === "save" && path === hurryRequestPath(this.task.nonce)) {
      this.#isHurried = !this.#parts.bend.ignoresHurry;
      return true;
    }
    const isAwaited = this.alive && path === this.#beginPath;
    this.#wasAskedToBegin ||= isAwaited;
    return isAwaited;
  }

  get #beginPath(): string | undefined {
    const { task } = this;
    if (task.kind === "restore-one" && this.#listens) return beginRequestPath(task.nonce, []);
    return task.kind === "restore" && this.restoring ? beginRequestPath(task.nonce, this.#hosts) : undefined;
  }

  /** The model's restores of a map always replace it. Like the real pod, it listens only a moment after it is ready. */
  async #awaitRecord(): Promise<void> {
    for (let waited = 0; !this.#wasAskedToBegin; waited += 500) {
      if (waited >= recordWaitMillis) throw new ProgramAborted("the operator has not confirmed its record");
      this.#listens = waited >= 4_000;
      await this.#step("waits for the operator", 500);
    }
  }

  /** Simulates SIGTERM. */
  abort(): void {
    this.#aborted = true;
  }

  /** @returns undefined if the program was killed. */
  async run(): Promise<ProgramEnd | undefined> {
    try {
      const { task } = this;
      const result = await this.#work(task);
      this.alive = false;
      return { exitCode: 0, message: formatResult(result) };
    } catch (error) {
      if (error instanceof Killed || !this.alive) return undefined;
      this.alive = false;
      const isFull = error instanceof VolumeFullError || (this.task.kind === "save" && this.volume.disk.full);
      const refusal = this.task.kind === "check" ? "CopyUnreadable" : isFull ? "VolumeFull" : undefined;
      if (error instanceof VolumeError)
        return {
          exitCode: 1,
          message: formatResult({ outcome: "Failed", refusal, observed: `/archive: ${error.message}` }),
        };
      const isUnchanged = this.task.kind === "restore-one" && this.task.part === "map" && !this.#wasAskedToBegin;
      if (error instanceof ProgramAborted)
        return { exitCode: isUnchanged ? unchangedExitCode : 1, message: formatResult(error.failure) };
      throw error;
    }
  }

  async #work(task: Task): Promise<TaskResult> {
    if (task.kind === "download") {
      const downloaded = await this.#parts.bucket.download(task, this.volume, (name) => this.#step(name));
      if (!downloaded) return { outcome: "NoCopy" };
      return {
        ...successResult(downloaded),
        location: this.#parts.bucket.locationOf(downloaded),
        ...(this.#parts.bucket.latest?.nonce !== downloaded.nonce && { latest: this.#parts.bucket.describeLatest() }),
        incompleteMaps: this.#parts.bucket.incompleteMaps.get(downloaded.nonce)?.slice(),
      };
    }
    if (task.kind === "catch-up") {
      this.onReady();
      return this.#parts.bucket.catchUp(task, this.volume, (name, millis) => this.#step(name, millis));
    }
    if (task.kind === "search-newer" && this.#parts.bend.trustsLedger) return { outcome: "NoCopy" };
    if (task.kind === "search" || task.kind === "search-newer") {
      this.onReady();
      return searchCopies(task, this.volume, this.#parts.bucket, (name) => this.#step(name));
    }
    if (task.kind === "restore-one") {
      this.onReady();
      if (task.part === "job")
        return restoreOneJob(
          task,
          this.volume,
          () => this.#requireSingleView().subcluster,
          (name) => this.#step(name),
        );
      await this.#awaitRecord();
      return restoreOne(
        task,
        typeof task.place === "string"
          ? [...this.volume.good, ...this.volume.backups.good]
          : this.#parts.bucket.list().map(({ stored }) => stored),
        () => this.#requireSingleView().subcluster,
        (name, millis) => this.#step(name, millis),
      );
    }
    if (task.kind === "migrate") {
      this.onReady();
      return copyUnmanagedCluster(task, this.volume, this.#parts.bucket, (name) => this.#step(name));
    }
    return this.#workOnVolume(task);
  }

  #workOnVolume(task: Task): Promise<TaskResult> {
    if (task.kind === "backup" && task.nonce) return this.#backUp({ ...task, nonce: task.nonce });
    if (task.kind === "save") return this.#save(task);
    if (task.kind === "check" || task.kind === "restore") return this.#restore(task);
    throw new Error(`the model has no task ${task.kind}`);
  }

  #origin(task: Task<"save"> | NumberedBackup) {
    const { interim, default: isDefault } = task.kind === "backup" ? task : {};
    const createdAt = new Date(this.#parts.engine.timeline.now).toISOString();
    return { writer: task.uid, doubtful: task.doubtful, interim, default: isDefault, createdAt };
  }

  async #step(name: string, millis = this.#parts.stepTime()): Promise<void> {
    this.#parts.onStep(this, name);
    do await this.#parts.engine.timeline.sleep(millis);
    while (this.volume.disk.stalled);
    if (!this.alive) throw new Killed();
    if (this.#aborted) throw new ProgramAborted("terminated");
  }

  async #save(task: Task<"save">) {
    const { volume } = this;
    const owner = `${task.owner.namespace}/${task.owner.name}`;
    await this.#step("claims the volume");
    volume.claim(owner);
    const policy = this.#policy(task);
    await this.#prepareVolume(policy);
    const noted = new Set(this.#jobIds());
    const rested = this.#requireSingleView()
      .subcluster.jobs.all()
      .filter(({ id, status }) => status === "SUSPENDED" && !task.held?.includes(id))
      .map(({ id }) => id);
    await this.#step("has noted the jobs");
    this.onReady();
    while (this.#requireSingleView().subcluster.state !== requiredClusterState(task)) {
      await this.#step(`waits for ${requiredClusterState(task)}`, statePollMillis);
      for (const id of this.#jobIds()) noted.add(id);
    }
    if (this.#parts.bend.pruneFirst) for (const each of volume.marked.slice(task.keep - 1)) volume.remove(each);
    const generation = volume.create(task.nonce);
    try {
      const manifest = await this.#copy(generation, noted, task);
      this.#occupyRoom(generation, policy);
      await this.#step("writes the manifest");
      volume.complete(generation, { ...manifest, rested, ...this.#origin(task) });
      if (this.#parts.bend.markFirst) await this.#mark(generation, policy);
      await this.#readBack(generation);
      await this.#step("marks it");
      generation.verified = true;
      await this.#prune({ ...policy, added: task.nonce });
      const namesJournal = generation.lacksJournal && !this.#parts.bend.hidesDroppedJournal;
      return { ...this.#savedResult(generation, policy), ...(namesJournal && { dropped: [journalName] }) };
    } catch (error) {
      // A killed program does not clean up.
      if (this.alive && !generation.verified) volume.remove(generation);
      throw error;
    }
  }

  /** Writes a backup to the backup directory, which has the same layout as the volume. */
  async #backUp(task: NumberedBackup) {
    const { backups } = this.volume;
    await this.#step("claims the volume");
    this.volume.claim(`${task.owner.namespace}/${task.owner.name}`);
    while (backupLocks.get(this.volume)?.alive) await this.#step("waits for the lock");
    backupLocks.set(this.volume, this);
    const policy = this.#policy(task);
    await this.#prepareVolume(policy);
    await this.#step("has room");
    this.onReady();
    const generation = backups.create(task.nonce);
    try {
      const manifest = await copyRunning(task, {
        engine: this.#parts.engine,
        version: this.#parts.version(),
        currentSubcluster: () => this.#requireSingleView().subcluster,
        step: (name) => this.#step(name),
        write: (map, entries) => backups.write(generation, map, entries),
      });
      this.#occupyRoom(generation, policy);
      if (!this.#makeRoom(roomAfterBackup(this.volume.state, policy, generation.bytes ?? 0)))
        throw new VolumeError("no room for the archive of the next stop, in addition to this backup");
      await this.#step("writes the manifest");
      backups.complete(generation, { ...manifest, ...this.#origin(task) });
      await this.#readBack(generation);
      await this.#step("marks it");
      if (!backups.generations.includes(generation)) throw new VolumeError("the backup has been removed");
      generation.verified = true;
      await this.#prune({ ...policy, added: task.nonce });
      return this.#savedResult(generation, policy);
    } catch (error) {
      if (this.alive && !generation.verified) backups.remove(generation);
      throw error;
    }
  }

  /** Corresponds to `prepareVolume` in src/archive/job. */
  async #prepareVolume(policy: Policy): Promise<void> {
    await this.#prune(policy);
    this.volume.requireRoom();
    if (!this.#makeRoom(roomForCopy(this.volume.state, policy))) this.#failOnFullVolume(policy);
  }

  #occupyRoom(generation: StoredGeneration, policy: Policy): void {
    generation.bytes = this.#parts.copyBytes();
    if (this.volume.state.freeBytes < 0) this.#failOnFullVolume(policy);
  }

  #failOnFullVolume(policy: Policy): never {
    this.#makeRoom({ displaced: displacedAfterFailure(this.volume.state.copies, policy), neededBytes: 0 });
    throw new VolumeFullError("no space left on device");
  }

  /** Returns whether there is enough room afterwards. */
  #makeRoom({ displaced, neededBytes }: Room<ModelCopy>): boolean {
    const { volume } = this;
    const spared = this.#parts.bend.sparesNewestBackup && volume.backups.marked[0];
    for (const { kind, stored } of displaced)
      if (stored !== spared) (kind === "backup" ? volume.backups : volume).remove(stored);
    return volume.state.freeBytes >= neededBytes;
  }

  #savedResult(generation: StoredGeneration, policy: Policy) {
    if (generation.bytes === undefined) return successResult(generation);
    const room = reportOccupiedRoom(this.volume.state.copies, { ...policy, added: generation.nonce });
    return { ...successResult(generation), ...room, ...(this.#parts.bend.hidesOtherCopies && { otherStoredBytes: 0 }) };
  }

  async #mark(generation: StoredGeneration, policy: Policy): Promise<void> {
    generation.verified = true;
    await this.#prune({ ...policy, added: generation.nonce });
  }

  async #copy(generation: StoredGeneration, noted: ReadonlySet<string>, task: Task<"save">) {
    const before = this.#standingStill(task);
    const jobs = before.jobs.all();
    for (const { id, status } of jobs) {
      if (status !== "SUSPENDED" && !task.busy.includes(id) && !this.#parts.bend.takesAnyJob)
        throw new ProgramAborted(`job ${id} is ${status}, not SUSPENDED`);
      if (!noted.has(id)) throw new ProgramAborted(`job ${id} came after the jobs were noted`);
    }
    const members = memberUuidList(before);
    const snapshots = new Map(jobs.map(({ id, snapshot }) => [id, snapshot?.id]));
    for (const map of before.maps.namesFor(jobs)) {
      await this.#step(`copies ${map}`);
      const entries = this.#requireSingleView().subcluster.maps.read(map, this.#requireSingleView().subcluster.jobs);
      const copyUnchanged = map !== executionRecordsMap || task.busy.length === 0 || this.#parts.bend.leavesBusy;
      this.volume.write(generation, map, copyUnchanged ? entries : asSuspendedRecords(entries));
    }
    await this.#copyJournal(generation, task);
    this.#abortIfJobResumed(before, snapshots);
    if (!this.#parts.bend.looksOnce) {
      const after = this.#standingStill(task);
      if (after.clusterId !== before.clusterId || memberUuidList(after) !== members)
        throw new ProgramAborted("members came or went while they were copied");
    }
    for (const job of jobs) {
      const copied = generation.files.get(snapshotMapName(job))?.size;
      if (task.snapshots === "Whole" && job.snapshot && copied !== job.chunks + 1)
        throw new ProgramAborted(`a snapshot of job ${job.id} is not whole`, "SnapshotIncomplete", job.id);
    }
    return { clusterId: before.clusterId, version: this.#parts.version(), jobs: jobs.length };
  }

  async #copyJournal(generation: StoredGeneration, task: Task<"save">): Promise<void> {
    const {
      engine: { timeline },
      journalTime,
      bend,
    } = this.#parts;
    const since = timeline.now;
    const completeAt = since + journalTime();
    const deadline = () =>
      since + timeForJournals(bend.ignoresDeadline ? {} : { ...task, isHurried: this.#isHurried }, since);
    this.copiesJournalSince = since;
    while (timeline.now < Math.min(completeAt, deadline()))
      await this.#step("copies the journal", Math.min(3_000, completeAt - timeline.now));
    this.copiesJournalSince = undefined;
    generation.lacksJournal = timeline.now < completeAt;
  }

  #abortIfJobResumed({ jobs }: Subcluster, before: ReadonlyMap<string, number | undefined>): void {
    const on = jobs.all().find(({ id, snapshot }) => before.has(id) && before.get(id) !== snapshot?.id);
    if (on) throw new ProgramAborted(`job ${on.id} made progress during the copy`);
  }

  async #readBack(generation: StoredGeneration): Promise<void> {
    for (const map of generation.files.keys()) {
      await this.#step(`reads ${map} back`);
      if (generation.damaged || generation.decayed) throw new VolumeError(`${map}: damaged`);
    }
  }

  /** Corresponds to `openVolume` in src/archive/job. */
  #policy(task: Task<"save"> | NumberedBackup): Policy {
    const { volume } = this;
    const { keep, noted, pinned } = task;
    volume.lineage = lineageOf(volume.catalog, task, volume.lineage);
    const kind = task.kind === "save" ? "archive" : "backup";
    const common = {
      place: "volume",
      kind,
      keep,
      writers: volume.lineage,
      now: this.#parts.engine.timeline.now,
    } as const;
    if (this.#parts.bend.ignoresNoted) return { ...common, marks: [] };
    const marks = this.#parts.bend.ignoresDoubt ? [] : marksOf(task);
    if (task.kind === "backup") return { ...common, noted, pinned, marks, keepDays: task.keepDays };
    return { ...common, noted, pinned, marks: volume.disk.full ? [] : marks, lastGood: task.lastGood };
  }

  async #prune(policy: Policy): Promise<void> {
    for (const { kind, stored } of prune(this.volume.catalog, policy)) {
      await this.#step(stored.manifest ? "removes an older one" : "removes what is no archive");
      (kind === "backup" ? this.volume.backups : this.volume).remove(stored);
    }
  }

  async #restore(task: Task<"check" | "restore">) {
    const owner = `${task.owner.namespace}/${task.owner.name}`;
    await this.#step("opens the volume");
    this.volume.check(owner);
    if (task.kind === "restore" && task.isLastStop) this.#requireNewestCopy(task);
    const generation = this.#named(task);
    if (task.kind === "check") {
      await this.#readBack(generation);
      return successResult(generation);
    }
    this.restoring = generation;
    this.onReady();
    while (task.isStandby && !this.#wasAskedToBegin) await this.#step("waits for the operator", statePollMillis);
    const { subcluster } = this.#requireSingleView();
    this.#connectedTo = [...subcluster.members];
    if (subcluster.state !== "ACTIVE") throw new ProgramAborted(`the cluster is ${subcluster.state}, not ACTIVE`);
    if (subcluster.clusterId === generation.manifest?.clusterId)
      throw new ProgramAborted("the cluster that was archived");
    if (!task.asSnapshots && !haveSameMinorVersion(generation.manifest?.version, this.#parts.version()))
      throw new ProgramAborted("another line", "EngineVersion");
    const result = await (task.asSnapshots
      ? this.#loadAsSnapshots(generation)
      : this.#loadWithJobs(task, generation, subcluster));
    if (task.chosenAt !== undefined)
      generation.restoreMarks = [...(generation.restoreMarks ?? []), chosenMark(task.uid, task.chosenAt)];
    return result;
  }

  #requireNewestCopy({ uid, nonce }: Task<"restore">): void {
    const newer = choose(this.volume.catalog, { kind: "start", uid, noted: nonce }).rival;
    if (newer) throw new ProgramAborted(`the volume has ${newer.nonce}`, "NewerCopyExists");
  }

  async #loadAsSnapshots(generation: StoredGeneration) {
    const { files, withoutState } = asExportedSnapshots(generation.files);
    for (const map of files.keys()) {
      await this.#load({ ...generation, files }, map, false);
      if (this.#jobIds().length > 0) throw new ProgramAborted("there are jobs");
    }
    return { ...successResult(generation), withoutState };
  }

  async #loadWithJobs(task: Task<"restore">, generation: StoredGeneration, subcluster: Subcluster) {
    const { bend } = this.#parts;
    if (!bend.intoAnyCluster) this.#refuseOtherJobs(generation, subcluster);
    const records = [executionRecordsMap, recordsMap];
    const snapshots = [...generation.files.keys()].filter((map) => map !== clientsMap && !records.includes(map));
    if (bend.snapshotsFirst) for (const map of snapshots) await this.#load(generation, map, true);
    if (bend.recordsFirst) {
      await this.#load(generation, recordsMap, true);
      scanJobRecords(this.#parts.engine, this.#requireSingleView().subcluster);
    }
    const adapted = bend.keepsQuorum ? generation : withAdaptedQuorums(generation, task);
    for (const map of records) await this.#load(adapted, map, !bend.recordsUnseen);
    await this.#takenOver(generation);
    await this.#load(generation, clientsMap, true);
    if (!bend.snapshotsFirst) for (const map of snapshots) await this.#load(generation, map, false);
    const { manifest } = generation;
    const { rested } = manifest?.live ?? manifest ?? {};
    return { ...successResult(generation), ...(rested && { rested: [...rested] }) };
  }

  #named({ generation: number, nonce, digest }: Task<"check" | "restore">): StoredGeneration {
    const [newest] = this.volume.good;
    if (this.#parts.bend.takesNewest && newest) return newest;
    const there = [...this.volume.backups.generations, ...this.volume.generations];
    const named = there.find((each) => each.number === number && each.nonce === nonce);
    if (!named?.manifest) throw new VolumeError(`generation-${number}-${nonce} is not there`);
    if (named.manifest.digest !== digest) throw new VolumeError(`generation-${number}-${nonce} has another digest`);
    return named;
  }

  #refuseOtherJobs(generation: StoredGeneration, { jobs, maps }: Subcluster): void {
    const archived = executionRecordsIn(generation);
    for (const job of jobs.all()) {
      const before = archived[job.id];
      if (!before) throw new ProgramAborted(`there is job ${job.id}, ${job.status}`);
      if (job.status !== "SUSPENDED") throw new ProgramAborted(`job ${job.id} is ${job.status}, not SUSPENDED`);
      if (job.snapshot?.id !== before.snapshot?.id) throw new ProgramAborted(`job ${job.id} has gone on`);
    }
    const others = Object.keys(maps.executionRecords).filter((id) => !archived[id]);
    if (others.length > 0) throw new ProgramAborted(`there is an execution record of job ${others[0]}`);
  }

  async #load(generation: StoredGeneration, map: string, known: boolean): Promise<void> {
    await this.#step(`writes ${map}`);
    const entries = generation.files.get(map);
    const { subcluster } = this.#requireSingleView();
    if (!entries) return;
    // A restore verifies what it writes as it goes, so the jobs' records are in the cluster by now.
    if (map === clientsMap && (generation.damaged || generation.decayed)) throw new VolumeError(`${map}: damaged`);
    this.#parts.onWrite(this, subcluster, map);
    // Records of jobs that the master has already taken over are left unchanged.
    subcluster.maps.write(map, structuredClone(withoutExistingJobs(map, entries, subcluster)), known);
    recordsChanged(this.#parts.engine, subcluster);
    await this.#step(`compares ${map}`);
    if (this.#parts.bend.trustsWrites) return;
    const found = this.#requireSingleView().subcluster.maps.read(map, this.#requireSingleView().subcluster.jobs);
    if (found.size !== entries.size)
      throw new ProgramAborted(`map ${map} has ${found.size} entries after it was written`);
  }

  async #takenOver(generation: StoredGeneration): Promise<void> {
    const ids = Object.keys(executionRecordsIn(generation));
    const { timeline } = this.#parts.engine;
    scanJobRecords(this.#parts.engine, this.#requireSingleView().subcluster);
    for (const until = timeline.now + takeoverTimeoutMillis; ;) {
      const listed = this.#requireSingleView().subcluster.jobs.all();
      const other = listed.find((job) => !ids.includes(job.id));
      if (other && !this.#parts.bend.intoAnyCluster) throw new ProgramAborted(`there is job ${other.id}`);
      const suspended = listed.filter((job) => job.status === "SUSPENDED").map((job) => job.id);
      if (ids.every((id) => suspended.includes(id)) || this.#parts.bend.trustsWrites) return;
      if (timeline.now > until) throw new ProgramAborted("not taken over");
      await this.#step("waits for the master", 250);
    }
  }

  #jobIds(): readonly string[] {
    return this.#requireSingleView()
      .subcluster.jobs.all()
      .map((job) => job.id);
  }

  #standingStill(task: Task<"save">): Subcluster {
    const { subcluster } = this.#requireSingleView();
    const needed = requiredClusterState(task);
    if (subcluster.state !== needed) throw new ProgramAborted(`the cluster is ${subcluster.state}, not ${needed}`);
    return subcluster;
  }

  /**
   * The members' addresses. A task without addresses finds the members by name, and so reaches whichever exist at that
   * time.
   */
  get #hosts(): readonly string[] {
    const { task } = this;
    if ((task.kind !== "backup" || task.interim) && task.kind !== "restore-one" && "members" in task)
      return task.members.map(({ host }) => host);
    return this.#parts.engine.joined.map(({ address }) => address);
  }

  /** Queries every member in `#hosts` and requires that all share one view of exactly these members. */
  #requireSingleView(): { readonly subcluster: Subcluster } {
    const members = this.#hosts.map((host) =>
      this.#parts.engine.members.find((member) => member.address === host && isInCluster(member)),
    );
    if (this.#connectedTo.some((member) => !members.includes(member)))
      throw new ProgramAborted("the connection was closed");
    const subcluster = members[0]?.subcluster;
    const same = members.every((member) => member?.subcluster === subcluster && member?.view.length === members.length);
    if (!subcluster || !same || subcluster.members.length !== members.length || !currentMaster(subcluster))
      throw new ProgramAborted("the members see different members");
    return { subcluster };
  }
}

type Records = Readonly<Record<string, { readonly snapshot: { readonly id: number } | undefined }>>;

export function executionRecordsIn({ files }: StoredGeneration): Records {
  return (files.get(executionRecordsMap)?.value ?? {}) as Records;
}

function withAdaptedQuorums(
  generation: StoredGeneration,
  { size, members, mostQuorum }: Task<"restore">,
): StoredGeneration {
  const archived = generation.files.get(executionRecordsMap);
  if (!archived) return generation;
  const target = { members: size ?? members.length, mostQuorum };
  const records = Object.entries(archived.value as Readonly<Record<string, Job>>);
  const value = Object.fromEntries(
    records.map(([id, job]) => [id, { ...job, quorum: quorumAfterRestore(job.quorum, target) }]),
  );
  return { ...generation, files: new Map(generation.files).set(executionRecordsMap, { ...archived, value }) };
}

function withoutExistingJobs(map: string, entries: Entries, { jobs }: Subcluster): Entries {
  if (map === recordsMap)
    return { ...entries, value: (entries.value as string[]).filter((id) => jobs.get(id) === undefined) };
  if (map !== executionRecordsMap) return entries;
  const all = Object.entries(entries.value as Records);
  return { ...entries, value: Object.fromEntries(all.filter(([id]) => jobs.get(id) === undefined)) };
}

function requiredClusterState({ busy }: Task<"save">): "PASSIVE" | "NO_MIGRATION" {
  return busy.length > 0 ? "NO_MIGRATION" : "PASSIVE";
}

/** Marks every job's record as suspended, whatever its status was. */
export function asSuspendedRecords({ size, value }: Entries): Entries {
  const records = Object.entries(value as Readonly<Record<string, object>>);
  return { size, value: Object.fromEntries(records.map(([id, record]) => [id, { ...record, status: "SUSPENDED" }])) };
}

function memberUuidList({ members }: Subcluster): string {
  return members.map((member) => member.uuid).join(" ");
}
