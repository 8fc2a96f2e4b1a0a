import type { ClusterState } from "../../../src/jetcluster/core/model/membership/member-facts.ts";
import { Jobs } from "./jobs.ts";
import { PartitionTable } from "./partitions.ts";
import type { Subcluster } from "./subcluster.ts";

/** The state that all members of a subcluster persist on their volumes: the membership and all data. */
export interface PersistedState {
  readonly clusterId: string;
  readonly state: ClusterState;
  /** The members' UUIDs. A start waits for all of them (FULL_RECOVERY_ONLY). */
  readonly members: readonly string[];
  readonly table: PartitionTable;
  readonly jobs: Jobs;
}

interface Disk {
  readonly uuid: string;
  saved: PersistedState;
}

/** The members' volumes, by PVC UID. A recreated PVC is a new, empty disk. */
export class Disks {
  readonly #disks = new Map<string, Disk>();

  of(claimUid: string | undefined): Disk | undefined {
    return claimUid === undefined ? undefined : this.#disks.get(claimUid);
  }

  /**
   * Persists the subcluster's state on its members' volumes. A member that leaves an ACTIVE cluster is forgotten by the
   * others. In any other cluster state it is remembered as missing.
   */
  save(subcluster: Subcluster): void {
    const saved: PersistedState = {
      clusterId: subcluster.clusterId,
      state: subcluster.state,
      members: subcluster.members.map((member) => member.uuid),
      table: subcluster.table,
      jobs: subcluster.jobs,
    };
    for (const { claimUid, uuid } of subcluster.members) {
      if (claimUid !== undefined) this.#disks.set(claimUid, { uuid, saved });
    }
  }

  /**
   * Copies the persisted state for a start from volumes. Without the copy, a second start would see the changes of the
   * first.
   */
  static restored(
    { table, jobs }: PersistedState,
    backups: number,
    now: () => number,
  ): { table: PartitionTable; jobs: Jobs } {
    const restored = new Jobs(now, jobs);
    for (const job of restored.all()) if (job.status !== "SUSPENDED") job.status = "NOT_RUNNING";
    restored.masterGone();
    return { table: new PartitionTable(backups, table), jobs: restored };
  }
}
