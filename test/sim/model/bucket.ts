import type { StorageTask } from "../../../src/archive/object-storage/arguments.ts";
import { ArchiveVolume, type StoredGeneration } from "./archive-volume.ts";
import { Jobs } from "./jobs.ts";
import { Maps } from "./maps.ts";
import { Refused } from "./refused.ts";

export type DownloadTask = StorageTask & { readonly does: "download" };

/** Object storage with the backup of a cluster that is gone. */
export class Bucket {
  refuses = false;
  #backup: StoredGeneration | undefined;

  /** Of three members with two jobs, and a map that clients wrote to. @param rested jobs that their users had suspended */
  fill(version: string, rested: readonly string[], at: number): StoredGeneration {
    const [jobs, maps, volume] = [new Jobs(() => at), new Maps(), new ArchiveVolume(() => {})];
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

  /** In the order of src/archive/object-storage/download.ts. @param step lets time pass, and may end the program */
  async download({ owner, allowEmpty }: DownloadTask, volume: ArchiveVolume, step: (name: string) => Promise<void>) {
    await step("lists the bucket");
    const stored = this.#backup;
    if (this.refuses) throw new Refused("Access Denied");
    if (!stored && allowEmpty) return undefined;
    if (!stored) throw new Refused("holds no generation");
    volume.claim(`${owner?.namespace}/${owner?.name}`);
    const { backups } = volume;
    const there = backups.generations.find(({ nonce }) => nonce === stored.nonce);
    if (there?.verified) return there;
    if (there) backups.remove(there);
    const brought = backups.create(stored.nonce);
    for (const [map, entries] of stored.files) {
      await step(`brings ${map}`);
      backups.write(brought, map, entries);
    }
    brought.manifest = stored.manifest;
    await step("reads it back");
    if (brought.damaged) throw new Refused("damaged");
    brought.verified = true;
    return brought;
  }
}
