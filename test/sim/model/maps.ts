import { jobStampsMap } from "../../../src/engine/deploy/job-stamps.ts";
import { type JobState, type StagedEntry, stateInSnapshot } from "./deployment.ts";
import type { Job, Jobs } from "./jobs.ts";
import { partitionCount } from "./partitions.ts";
import { stockMap } from "./stock.ts";

export const executionRecordsMap = "__jet.executionRecords";
export const recordsMap = "__jet.records";
/** The map that clients update all the time. It holds one counter for each partition. */
export const clientsMap = "clients";
/** The map that belongs to a promoted job. */
export const lookupMap = "lookup";
const snapshotPrefix = "__jet.snapshot.";
const exportedPrefix = "__jet.exportedSnapshot.";

export const exportedSnapshotMapName = (snapshot: string) => `${exportedPrefix}${snapshot}`;

/** A map's entries as stored in an archive: their number and their content. */
export interface Entries {
  readonly size: number;
  readonly value: unknown;
}

type ExecutionRecords = Readonly<Record<string, Job>>;

export function snapshotMapName({ id, snapshot }: Pick<Job, "id" | "snapshot">): string {
  return `${snapshotPrefix}${id}.${(snapshot?.id ?? 0) % 2}`;
}

interface StoredSnapshot extends Entries {
  /** True if the map was created through a proxy, which makes it visible to the master's cleanup. */
  readonly known: boolean;
}

/**
 * The maps of one subcluster, as the archive program reads and writes them. The entries of a running job are derived from
 * the job. This class stores only what clients wrote and what was written directly to Jet's internal maps: records that
 * the master has not scanned, and snapshots of jobs that have not run yet.
 */
export class Maps {
  /** The number of confirmed client updates by partition, or undefined for a lost partition. */
  readonly clients: (number | undefined)[];
  /** The reports of JetJob helpers by key. No archive contains them. */
  readonly staging: Map<string, StagedEntry>;
  #executionRecords: ExecutionRecords;
  #records: readonly string[];
  #recordsKnown: boolean;
  readonly #snapshots: Map<string, StoredSnapshot>;

  constructor(from?: Maps) {
    this.clients = from ? [...from.clients] : Array.from({ length: partitionCount }, () => 0);
    this.staging = new Map(from?.staging);
    this.#executionRecords = from ? from.#executionRecords : {};
    this.#records = from ? from.#records : [];
    this.#recordsKnown = from ? from.#recordsKnown : false;
    this.#snapshots = new Map(from ? from.#snapshots : []);
  }

  get executionRecords(): ExecutionRecords {
    return this.#executionRecords;
  }

  /** Records that are visible to the master but have no job yet. */
  get untaken(): readonly string[] {
    return this.#recordsKnown ? this.#records : [];
  }

  /** Returns the names of all maps that an archive of these jobs needs. */
  namesFor(jobs: readonly Job[]): string[] {
    return [executionRecordsMap, recordsMap, ...jobs.map(snapshotMapName), ...this.optionalNames, clientsMap];
  }

  /** The maps that only some workloads have. */
  get optionalNames(): string[] {
    const written = [jobStampsMap, stockMap, lookupMap].filter((name) => this.#snapshots.has(name));
    return [...this.exportedSnapshots.map(exportedSnapshotMapName), ...written];
  }

  /** The stamps of JetJobs by name. */
  get stamps(): Readonly<Record<string, string | undefined>> {
    return (this.#snapshots.get(jobStampsMap)?.value ?? {}) as Record<string, string>;
  }

  writeStamp(name: string, stamp: string | undefined): void {
    this.write(jobStampsMap, { size: 1, value: { ...this.stamps, [name]: stamp } }, false);
  }

  /** The names of the exported snapshots whose state has content. */
  get exportedSnapshots(): string[] {
    const exported = [...this.#snapshots].filter(([map, entries]) => isExportedState(map, entries));
    return exported.map(([map]) => map.slice(exportedPrefix.length));
  }

  deleteExportedSnapshot(name: string): void {
    this.#snapshots.delete(exportedSnapshotMapName(name));
  }

  read(name: string, jobs: Jobs): Entries {
    if (name === clientsMap) return { size: partitionCount, value: [...this.clients] };
    const all = jobs.all();
    if (name === recordsMap) {
      const ids = [...new Set([...this.#records, ...all.map((job) => job.id)])].sort();
      return { size: ids.length, value: ids };
    }
    if (name === executionRecordsMap) {
      const listed = Object.fromEntries(all.map((job) => [job.id, { ...job }]));
      const records = { ...this.#executionRecords, ...listed };
      return { size: Object.keys(records).length, value: records };
    }
    const stored = this.#snapshots.get(name);
    if (stored) return { size: stored.size, value: stored.value };
    const job = all.find((each) => snapshotMapName(each) === name && !each.restored);
    if (!job?.snapshot) return noEntries;
    const whole = completeSnapshotEntries(job, job.snapshot);
    // An entry was lost with a partition, and the job has not tried to start from this snapshot yet.
    return job.damaged ? { ...whole, size: whole.size - 1 } : whole;
  }

  /** @param known True if the write goes through a proxy, which makes the map visible to the engine. */
  write(name: string, { size, value }: Entries, known: boolean): void {
    if (name === clientsMap) {
      for (const [n, count] of (value as (number | undefined)[]).entries()) this.clients[n] = count;
    } else if (name === executionRecordsMap) {
      this.#executionRecords = { ...this.#executionRecords, ...(value as ExecutionRecords) };
    } else if (name === recordsMap) {
      this.#recordsKnown ||= known;
      this.#records = [...new Set([...this.#records, ...(value as string[])])];
    } else this.#snapshots.set(name, { size, value, known });
  }

  /** Called when the master has created a job from its records. */
  taken(id: string): void {
    this.#records = this.#records.filter((other) => other !== id);
    const { [id]: _, ...others } = this.#executionRecords;
    this.#executionRecords = others;
  }

  /** True if the job's last snapshot is complete, so that the job can start from it. */
  hasSnapshotOf(job: Job): boolean {
    if (!job.snapshot) return true;
    const wanted = completeSnapshotEntries(job, job.snapshot);
    return JSON.stringify(this.read(snapshotMapName(job), noJobs)) === JSON.stringify(wanted);
  }

  /**
   * Drops the stored snapshots of a job that has started, because its entries are now derived from the job. This also
   * applies to a job that started without state.
   */
  started({ id }: Job): void {
    for (const name of this.#snapshots.keys()) {
      if (name.startsWith(`${snapshotPrefix}${id}.`)) this.#snapshots.delete(name);
    }
  }

  /**
   * Models the master's cleanup, which deletes the visible snapshot maps that belong to no known job.
   * @returns the names of the deleted maps
   */
  cleanUp(jobs: Jobs): string[] {
    const orphaned = [...this.#snapshots].filter(([name, { known }]) => known && !this.#isOfSomeJob(name, jobs));
    for (const [name] of orphaned) this.#snapshots.delete(name);
    return orphaned.map(([name]) => name);
  }

  #isOfSomeJob(name: string, jobs: Jobs): boolean {
    return [...this.#records, ...jobs.all().map((job) => job.id)].some((id) =>
      name.startsWith(`${snapshotPrefix}${id}.`),
    );
  }

  /** Drops one partition's entries: the client updates and part of every stored snapshot. */
  partitionLost(partition: number, isRecordInPartition: (id: string) => boolean): void {
    this.clients[partition] = undefined;
    this.staging.clear();
    this.#snapshots.delete(jobStampsMap);
    for (const [name, stored] of this.#snapshots) this.#snapshots.set(name, { ...stored, size: stored.size - 1 });
    for (const id of [...this.#records, ...Object.keys(this.#executionRecords)]) {
      if (isRecordInPartition(id)) this.taken(id);
    }
  }
}

const noEntries: Entries = { size: 0, value: null };

const noJobs = { all: () => [] } as unknown as Jobs;

/** A snapshot consists of its chunks and one entry that marks it as complete. */
function completeSnapshotEntries({ id, chunks, deployment }: Job, { id: snapshot }: { readonly id: number }): Entries {
  const content = deployment && { state: stateInSnapshot(deployment, snapshot), size: chunks + 1 };
  return { size: chunks + 1, value: { of: id, snapshot, ...content } };
}

type SnapshotContent = { readonly state?: JobState; readonly size?: number } | null;

/** Returns the state in a snapshot map, or undefined if the snapshot is missing or incomplete. */
export function completeState({ size, value }: Entries): JobState | undefined {
  const content = value as SnapshotContent;
  return content?.size === size ? content.state : undefined;
}

export function isExportedState(map: string, { value }: Entries): boolean {
  return map.startsWith(exportedPrefix) && (value as SnapshotContent)?.state !== undefined;
}
