/** Small enough that a loss is likely to be noticed, and large enough that every member holds some partitions. */
export const partitionCount = 7;

interface Partition {
  /** UUIDs; the first is the owner. */
  replicas: readonly string[];
}

/**
 * Returns a member's partition group by UUID. Two members of the same group never hold copies of the same partition.
 */
export type PartitionGroupLookup = (uuid: string) => unknown;

/**
 * The placement of partition replicas on one side of the network. The engine migrates one partition at a time. A
 * partition that loses its last replica loses its data and starts again empty.
 */
export class PartitionTable {
  readonly #partitions: Partition[];
  readonly #backups: number;
  readonly #groupOf: PartitionGroupLookup;
  /** The numbers of the partitions whose data is permanently lost. */
  readonly lost = new Set<number>();
  /** The numbers of the partitions that hold the operator's marker. */
  readonly marked: Set<number>;

  constructor(
    backups: number,
    from?: PartitionTable,
    groupOf: PartitionGroupLookup = from ? from.#groupOf : (uuid) => uuid,
  ) {
    this.marked = new Set(from?.marked);
    this.#backups = backups;
    this.#groupOf = groupOf;
    this.#partitions = Array.from({ length: partitionCount }, (_, n) => ({ replicas: from?.replicasOf(n) ?? [] }));
    for (const n of from?.lost ?? []) this.lost.add(n);
  }

  replicasOf(partition: number): readonly string[] {
    return this.#partitions[partition]?.replicas ?? [];
  }

  /**
   * Immediately drops the replicas that these members hold.
   * @returns the partitions that lost their last replica.
   */
  drop(uuids: ReadonlySet<string>): number[] {
    const gone: number[] = [];
    for (const [n, partition] of this.#partitions.entries()) {
      if (partition.replicas.length === 0) continue;
      partition.replicas = partition.replicas.filter((uuid) => !uuids.has(uuid));
      if (partition.replicas.length === 0) {
        this.lost.add(n);
        this.marked.delete(n);
        gone.push(n);
      }
    }
    return gone;
  }

  /** Returns the partitions whose replicas are not at their target placement among `members`. */
  outOfPlace(members: readonly string[]): number[] {
    return this.#partitions.flatMap((partition, n) =>
      samePlaces(partition.replicas, this.#places(n, members)) ? [] : [n],
    );
  }

  /** Migrates one partition to its target placement, after which its replicas are complete. */
  settle(partition: number, members: readonly string[]): void {
    const found = this.#partitions[partition];
    if (found) found.replicas = this.#places(partition, members);
  }

  holds(uuid: string): boolean {
    return this.#partitions.some((partition) => partition.replicas.includes(uuid));
  }

  /** Uses rendezvous hashing, so that few replicas move when a member joins or leaves. */
  #places(partition: number, members: readonly string[]): string[] {
    const ranked = [...members].sort((a, b) => rank(b, partition) - rank(a, partition) || (a < b ? -1 : 1));
    const groups = ranked.map(this.#groupOf);
    return ranked.filter((_, index) => groups.indexOf(groups[index]) === index).slice(0, this.#backups + 1);
  }
}

function samePlaces(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && b.every((uuid) => a.includes(uuid));
}

function rank(uuid: string, partition: number): number {
  let hash = 2_166_136_261 ^ partition;
  for (let i = 0; i < uuid.length; i += 1) hash = Math.imul(hash ^ uuid.charCodeAt(i), 16_777_619);
  return (hash ^ (hash >>> 13)) >>> 0;
}
