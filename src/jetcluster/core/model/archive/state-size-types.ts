/** An estimate of what a stop would have to save. */
export interface StateSize {
  /**
   * The approximate bytes of keys and values in job state and user maps, without partition backups. Rounded to two
   * significant digits.
   */
  readonly bytes: number;
  /** The non-empty maps that an archive omits although the spec does not exclude them. */
  readonly lacking: readonly OmittedMap[];
  /** True if the state includes entries of user maps, which have their own backup counts. */
  readonly users: boolean;
  /** What a stop would lose, apart from jobs and event journals. Absent if the members did not report it. */
  readonly notKept?: readonly UnsavedItem[];
  /** The maps whose class is known to be a MapStore, and not only a MapLoader. */
  readonly writtenToStore?: readonly string[];
  /** The event journals, each with the estimated bytes of its copy when it is full. */
  readonly fullJournals?: readonly Required<UnsavedItem>[];
  readonly fewBackups?: readonly UnderReplicatedStructure[];
  /** The number of mappings, views and other objects in the SQL catalog. */
  readonly sqlObjects?: number;
  /** True if users have data structures other than maps, which `bytes` does not count. */
  readonly hasStructures?: true;
}

interface OmittedMap {
  readonly name: string;
  readonly reason: string;
}

export type StateSizeFacts = (
  | ({ readonly known: true } & StateSize)
  | { readonly known: false; readonly reason: string }
) & {
  /** True if the spec or the members have changed since this was read, and a new reading is in progress. */
  readonly outdated?: true;
  /** True if the last reading has failed, so that these are earlier findings. */
  readonly carriedOver?: true;
};

/** An item in the members' memory that does not survive a stop of all members. */
export interface UnsavedItem {
  /** One of the kinds in `src/api/jetcluster/may-lose-kinds.ts`, such as `job` or `queue`. */
  readonly kind: string;
  readonly name: string;
  /**
   * The number of entries, items or tasks, or the value of a counter, rounded to two significant digits. Absent if
   * unknown.
   */
  readonly amount?: number;
}

/** A data structure that has fewer partition backups than job state has, or no synchronous one. */
export interface UnderReplicatedStructure {
  readonly kind: string;
  readonly name: string;
  readonly backups: number;
  /** All its backups are asynchronous. The failure of one member can undo the last writes, but loses no partition. */
  readonly isAsynchronous?: boolean;
  /** The configuration that applies to it, such as `map.default`. */
  readonly configuredBy: string;
}
