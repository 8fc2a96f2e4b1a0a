/** A catalog lists the backups and the archives of stops on a volume and in a bucket. A copy that is in both places appears twice. */

/**
 * - `abandoned`: a restore has gone back to an earlier copy.
 * - `chosen-by-UID-at-TIME`: that JetCluster went back to it then, which an older export of its ledger does not know.
 * - `default`: a backup of the default schedule, which displaces only others of its kind.
 * - `disputed-by-NONCE`: the copy with that nonce may be the wanted one instead.
 * - `doubtful`: it was made during an unresolved loss.
 * - `extra`: a backup that was only on the volume until a stop or a restore uploaded it. It does not count toward `keep`.
 * - `foreign`: a JetCluster saved it while the prefix had the newest state of another one.
 * - `incomplete`: it has half-restored maps.
 * - `interim`: one of the series of backups that the operator makes of deleted members. It does not count toward `keep`.
 */
export type Mark =
  | "abandoned"
  | `chosen-by-${string}-at-${number}`
  | "default"
  | `disputed-by-${string}`
  | "doubtful"
  | "extra"
  | "foreign"
  | "incomplete"
  | "interim";

/** Times are in milliseconds since the epoch. */
export interface Copy {
  readonly place: "volume" | "bucket";
  /** Each kind has its own folder, and is numbered and retained separately. */
  readonly kind: "archive" | "backup";
  readonly number: number;
  readonly nonce: string;
  /** An `unreadable` copy may be intact, as in cold storage or in a newer format. */
  readonly state: "complete" | "unverified" | "interrupted" | "damaged" | "unreadable";
  /** The UID of the JetCluster that made it, and the engine's ID of its members. */
  readonly writer: string | undefined;
  readonly clusterId: string | undefined;
  readonly beganAt: number;
  /** This orders the copies. It is infinite if the place does not tell, because the copy may then be the newest. */
  readonly savedAt: number;
  readonly bytes: number;
  readonly marks: readonly Mark[];
}

export const isComplete = ({ state }: Copy): boolean => state === "complete";

export function newestFirst<C extends Copy>(copies: readonly C[]): C[] {
  return copies.toSorted((a, b) => b.savedAt - a.savedAt || (a.kind === b.kind ? b.number - a.number : 0));
}

export const chosenMark = (uid: string, at: number): Mark => `chosen-by-${uid}-at-${at}`;

/**
 * Dates a new copy after all others on its volume, so that a node with a wrong clock cannot change their order.
 * @param notedAt when the copy that the ledger names was saved or last chosen, because a new volume has no copies
 */
export function dateOfNewCopy(volume: readonly Copy[], now: number, notedAt = 0): number {
  return Math.max(now, notedAt + 1, ...volume.filter(isComplete).map(({ savedAt }) => savedAt + 1));
}

/**
 * Returns the JetCluster's UID and those of the JetClusters whose copies it has inherited. One that starts empty on a used
 * volume must not displace the copies there. One that continues from them must, or nightly recreations would fill the volume.
 * @param noted the nonce of the copy that its ledger names
 * @param recorded the last result for this volume
 */
export function lineageOf(
  volume: readonly Copy[],
  { uid, noted }: { readonly uid: string; readonly noted?: string | undefined },
  recorded: readonly string[],
): string[] {
  const own = [uid, ...volume.flatMap(({ nonce, writer }) => (nonce === noted && writer ? [writer] : []))];
  const lineage = own.some((each) => recorded.includes(each)) ? [...own, ...recorded] : own;
  return [...new Set([uid, ...lineage.filter((each) => volume.some(({ writer }) => writer === each))])];
}

/** A copy without a manifest belongs to anyone. */
export function belongsTo(writers: readonly string[], { state, writer }: Copy): boolean {
  return writer === undefined ? state !== "unreadable" : writers.includes(writer);
}
