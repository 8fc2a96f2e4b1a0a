/** What one collection of a member's metrics says about its heap. */
export interface HeapSample {
  readonly maxBytes: number;
  /** It includes garbage that has not been collected yet. */
  readonly usedBytes: number;
  /** The memory of the entries that the member owns or holds as partition backups. A map can occur several times. */
  readonly maps: readonly { readonly name: string; readonly role: "Owner" | "Backup"; readonly bytes: number }[];
  /** The number of these entries. */
  readonly entries: number;
  /** The engine's estimate for the indexes of the entries that the member owns. */
  readonly indexBytes: number;
  /** The memory of replicated maps, of which every member has a full copy. */
  readonly replicatedBytes: number;
  /** The number of full garbage collections since the member started. */
  readonly fullCollections: number;
}
