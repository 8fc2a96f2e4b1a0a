import type { StorageTask } from "../../../src/archive/object-storage/arguments.ts";
import { ArchiveVolume, type StoredGeneration } from "./archive-volume.ts";
import { Jobs } from "./jobs.ts";
import { Maps } from "./maps.ts";
import { ProgramAborted } from "./program-aborted.ts";

export type DownloadTask = StorageTask & { readonly kind: "download" | "search" };

/** Object storage that holds the backup of a cluster that no longer exists. */
export class Bucket {
  refuses = false;
  #backup: StoredGeneration | undefined;

  /**
   * Stores a backup of a three-member cluster with two jobs and a map that clients wrote to.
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
      clusterId: "gone",
      version,
      jobs: 2,
      live: { since, savedAt: since, quorum: 2, rested },
    });
    this.#backup = backup;
    return backup;
  }

  /**
   * Downloads the backup with the same order of steps as src/archive/object-storage/download.ts.
   * @param step Advances time and may end the program.
   */
  async download(
    { owner, allowEmpty }: DownloadTask & { kind: "download" },
    volume: ArchiveVolume,
    step: (name: string) => Promise<void>,
  ) {
    await step("lists the bucket");
    const stored = this.#backup;
    if (this.refuses) throw new ProgramAborted("Access Denied");
    if (!stored && allowEmpty) return undefined;
    if (!stored) throw new ProgramAborted("holds no generation");
    volume.claim(`${owner?.namespace}/${owner?.name}`);
    const { backups } = volume;
    const existing = backups.generations.find(({ nonce }) => nonce === stored.nonce);
    if (existing?.verified) return existing;
    if (existing) backups.remove(existing);
    const downloaded = backups.create(stored.nonce);
    for (const [map, entries] of stored.files) {
      await step(`brings ${map}`);
      backups.write(downloaded, map, entries);
    }
    downloaded.manifest = stored.manifest;
    await step("reads it back");
    if (downloaded.damaged) throw new ProgramAborted("damaged");
    downloaded.verified = true;
    return downloaded;
  }
}
