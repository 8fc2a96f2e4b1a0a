/** What the workload records, and all that its checker may use. Times are milliseconds since the epoch. */

export const operationKinds = ["insert", "update", "delete", "offer", "poll"] as const;
export type OperationKind = (typeof operationKinds)[number];

/** A key is inserted once. Only after that was acknowledged may it get one update or one delete. Items are unique. */
export interface Operation {
  readonly client: string;
  readonly kind: OperationKind;
  /** The name of the map or the queue. */
  readonly structure: string;
  /** The entry's key or the queue's item. A poll has one only if it has returned one. */
  readonly key?: string;
  readonly sentAt: number;
  /** Absent while the operation is pending. */
  readonly endedAt?: number;
  /** An operation that is pending or has failed may or may not have been applied. */
  readonly outcome: "Pending" | "Acknowledged" | "Failed";
  readonly error?: string;
}

/** The value that each kind of map operation leaves behind. */
export const valueAfter: Readonly<Partial<Record<OperationKind, string>>> = { insert: "inserted", update: "updated" };

/** The operations so far, and the contents that were read afterwards, while no further operation was sent. */
export interface Audit {
  readonly operations: readonly Operation[];
  readonly maps: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly queues: Readonly<Record<string, readonly string[]>>;
}
