import type { StorageTask } from "../../../src/archive/object-storage/arguments.ts";
import type { Retention } from "../../../src/archive/object-storage/retention.ts";
import { clusterName } from "../stored-cluster.ts";
import { namespace } from "./api-server.ts";
import { ArchiveVolume, type StoredGeneration } from "./archive-volume.ts";
import { Jobs } from "./jobs.ts";
import { Maps } from "./maps.ts";
import { ProgramAborted } from "./program-aborted.ts";

export type DownloadTask = StorageTask & { readonly kind: "download" | "search" | "search-newer" };

export const copiedAt = ({ manifest }: StoredGeneration) =>
  Date.parse(manifest?.live?.since ?? manifest?.createdAt ?? "") || 0;

/** One prefix in object storage. It outlives the namespace. */
export class Bucket {
  refuses = false;
  /** No pod that uses the bucket can start. */
  lacksSecret = false;
  /** Newest first. */
  backups: StoredGeneration[] = [];

  list(): readonly StoredGeneration[] {
    if (this.refuses) throw new ProgramAborted("Access Denied");
    return this.backups;
  }

  locationOf({ number, nonce }: StoredGeneration): string | undefined {
    const isStored = this.backups.some((each) => each.nonce === nonce);
    return isStored ? `s3://backups/${namespace}/${clusterName}/generation-${number}-${nonce}` : undefined;
  }

  /** An upload takes no time, because it counts only once its manifest has arrived. */
  upload(backup: StoredGeneration, { keep, noted, pinned = [] }: Retention): void {
    const all = [{ ...backup }, ...this.backups].sort((a, b) => copiedAt(b) - copiedAt(a));
    const surplus = all.filter(({ manifest }) => manifest?.writer === backup.manifest?.writer).slice(keep ?? Infinity);
    this.backups = all.filter(
      (each) => !surplus.includes(each) || [backup.nonce, noted, ...pinned].includes(each.nonce),
    );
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
    const stored = this.list().find(({ number, nonce }) => name === undefined || name === `${number}-${nonce}`);
    if (!stored && allowEmpty) return undefined;
    if (!stored) throw new ProgramAborted("holds no generation");
    volume.claim(`${owner?.namespace}/${owner?.name}`);
    return this.copyTo(volume, stored, step);
  }

  async copyTo({ backups }: ArchiveVolume, stored: StoredGeneration, step: (name: string) => Promise<void>) {
    const existing = backups.generations.find(({ nonce }) => nonce === stored.nonce);
    if (existing?.verified && !existing.decayed) return existing;
    if (existing) backups.remove(existing);
    const downloaded = backups.create(stored.nonce, stored.number);
    for (const [map, entries] of stored.files) {
      await step(`brings ${map}`);
      backups.write(downloaded, map, entries);
    }
    downloaded.manifest = stored.manifest;
    await step("reads it back");
    if (downloaded.damaged || stored.decayed) throw new ProgramAborted("damaged");
    downloaded.verified = true;
    return downloaded;
  }
}
