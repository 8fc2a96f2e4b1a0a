import type { IncompleteMap } from "../../../src/api/jetcluster/incomplete-map-schema.ts";
import type { CatchUpTask, StorageTask } from "../../../src/archive/object-storage/arguments.ts";
import { planCatchUp } from "../../../src/archive/object-storage/latest/plan-catch-up.ts";
import type { Mark } from "../../../src/archive/object-storage/latest/stops-and-marks.ts";
import type { Retention } from "../../../src/archive/object-storage/retention.ts";
import { clusterName } from "../stored-cluster.ts";
import { namespace } from "./api-server.ts";
import { successResult } from "./archive-result.ts";
import { ArchiveVolume, type StoredGeneration } from "./archive-volume.ts";
import { Jobs } from "./jobs.ts";
import { Maps } from "./maps.ts";
import { ProgramAborted } from "./program-aborted.ts";

export type DownloadTask = StorageTask & { readonly kind: "download" | "search" | "search-newer" | "catch-up" };

export const copiedAt = ({ manifest }: StoredGeneration) =>
  Date.parse(manifest?.live?.since ?? manifest?.createdAt ?? "") || 0;

const newestFirst = (a: StoredGeneration, b: StoredGeneration) => copiedAt(b) - copiedAt(a);

/** One prefix in object storage. It outlives the namespace. */
export class Bucket {
  refuses = false;
  /** No pod that uses the bucket can start. */
  lacksSecret = false;
  /** Newest first. */
  backups: StoredGeneration[] = [];
  stops: StoredGeneration[] = [];
  /** By nonce. */
  readonly marks = new Map<string, Mark>();
  readonly incompleteMaps = new Map<string, readonly IncompleteMap[]>();
  /** How long the transfer for a stop or a restore takes. */
  uploadMillis = 4_000;

  get copies(): StoredGeneration[] {
    return [...this.backups, ...this.stops].sort(newestFirst);
  }

  /** The copy that a recovery without a name chooses. */
  get latest(): StoredGeneration | undefined {
    return this.copies.find(({ nonce }) => !this.marks.has(nonce));
  }

  describeLatest() {
    const { latest } = this;
    return latest && { at: new Date(copiedAt(latest)).toISOString(), location: this.locationOf(latest) };
  }

  list(): readonly StoredGeneration[] {
    if (this.refuses) throw new ProgramAborted("Access Denied");
    return this.copies;
  }

  locationOf({ number, nonce, manifest }: StoredGeneration): string | undefined {
    const isStored = this.copies.some((each) => each.nonce === nonce);
    const folder = `s3://backups/${namespace}/${clusterName}${manifest?.live ? "" : "/_stops"}`;
    return isStored ? `${folder}/generation-${number}-${nonce}` : undefined;
  }

  /** An upload takes no time, because it counts only once its manifest has arrived. */
  upload(
    copy: StoredGeneration,
    { keep, noted, pinned = [] }: Retention,
    incomplete: readonly IncompleteMap[] = [],
  ): void {
    const folder = copy.manifest?.live ? "backups" : "stops";
    if (incomplete.length > 0) this.incompleteMaps.set(copy.nonce, incomplete);
    const all = [...(this.locationOf(copy) ? [] : [{ ...copy }]), ...this[folder]].sort(newestFirst);
    const surplus = all.filter(({ manifest }) => manifest?.writer === copy.manifest?.writer).slice(keep ?? Infinity);
    this[folder] = all.filter((each) => !surplus.includes(each) || [copy.nonce, noted, ...pinned].includes(each.nonce));
  }

  /** Has the steps of src/archive/object-storage/latest/catch-up.ts, and takes its decisions from the real code. */
  async catchUp(task: CatchUpTask, volume: ArchiveVolume, step: (name: string, millis?: number) => Promise<void>) {
    await step("lists the bucket");
    const local = [...volume.good, ...volume.backups.good];
    const copy = local.find(({ nonce }) => nonce === task.nonce);
    if (!copy) throw new ProgramAborted("has no complete copy");
    const facts = this.list().map((each) => ({
      ...{ nonce: each.nonce, writer: each.manifest?.writer, at: copiedAt(each), isStop: !each.manifest?.live },
      marks: [this.marks.get(each.nonce) ?? []].flat(),
    }));
    const { rival, abandoned, clearsMarks } = planCatchUp(
      task,
      { writer: copy.manifest?.writer, at: copiedAt(copy) },
      facts,
      local.map(({ nonce }) => nonce),
    );
    for (let left = this.uploadMillis; left > 0; left -= 1_000) await step("uploads", 1_000);
    if (rival && (!copy.manifest?.live || copy.manifest.interim) && !this.locationOf(copy))
      this.marks.set(copy.nonce, "foreign");
    this.upload(copy, copy.manifest?.live ? {} : task.retention, task.incompleteMaps);
    if (clearsMarks) this.marks.delete(copy.nonce);
    for (const { nonce } of abandoned.toReversed()) {
      await step("marks a discarded copy");
      this.marks.set(nonce, "abandoned");
    }
    const { latest } = this;
    return {
      ...successResult(copy),
      location: this.locationOf(copy),
      latest: this.describeLatest(),
      ...(rival && latest?.nonce !== copy.nonce && { otherWriter: rival.writer }),
    };
  }

  /**
   * Stores a backup of another three-member cluster with two jobs and a map that clients wrote to.
   * @param rested The jobs that their users had suspended.
   */
  fill(version: string, rested: readonly string[], at: number): StoredGeneration {
    const jobs = new Jobs(() => at);
    const maps = new Maps();
    const volume = new ArchiveVolume(() => {});
    for (const id of ["protected", "mine"])
      jobs.submit({ id, protected: id === "protected", autoScaling: true, chunks: 2 }, 3);
    for (const job of jobs.all()) {
      job.status = "SUSPENDED";
      job.snapshot = { id: 41, startedAt: at, endedAt: at };
      if (rested.includes(job.id)) job.suspendedBy = "person";
    }
    maps.clients.fill(7);
    const backup = volume.create("b0c4e7b0c4e7b0c4");
    for (const map of maps.namesFor(jobs.all())) volume.write(backup, map, maps.read(map, jobs));
    const since = new Date(at).toISOString();
    volume.complete(backup, {
      writer: "another",
      clusterId: "gone",
      version,
      jobs: 2,
      live: { since, savedAt: since, quorum: 2, rested },
    });
    this.backups.unshift(backup);
    return backup;
  }

  /**
   * Downloads the backup with the same order of steps as src/archive/object-storage/download.ts.
   * @param step Advances time and may end the program.
   */
  async download(
    { owner, allowEmpty, name }: DownloadTask & { kind: "download" },
    volume: ArchiveVolume,
    step: (name: string) => Promise<void>,
  ) {
    await step("lists the bucket");
    const stored = this.list().find(({ number, nonce }) =>
      name === undefined ? nonce === this.latest?.nonce : name === `${number}-${nonce}`,
    );
    if (!stored && allowEmpty) return undefined;
    if (!stored) throw new ProgramAborted("holds no generation");
    volume.claim(`${owner?.namespace}/${owner?.name}`);
    return this.copyTo(volume, stored, step);
  }

  async copyTo(volume: ArchiveVolume, stored: StoredGeneration, step: (name: string) => Promise<void>) {
    const directory = stored.manifest?.live ? volume.backups : volume;
    const existing = directory.generations.find(({ nonce }) => nonce === stored.nonce);
    if (existing?.verified && !existing.decayed) return existing;
    if (existing) directory.remove(existing);
    const downloaded = directory.create(stored.nonce, stored.number);
    for (const [map, entries] of stored.files) {
      await step(`brings ${map}`);
      directory.write(downloaded, map, entries);
    }
    downloaded.manifest = stored.manifest;
    await step("reads it back");
    if (downloaded.damaged || stored.decayed) throw new ProgramAborted("damaged");
    downloaded.verified = true;
    return downloaded;
  }
}
