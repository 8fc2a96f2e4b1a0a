import * as z from "zod";

const restoreFields = {
  /** The UIDs of its Job, and of the JetCluster that owned the Job. A JetJob's load has `loaderKey` as its job. */
  job: z.string(),
  owner: z.string(),
  target: z.string(),
  /** The ID and the nonce of the copy, and the name of the map in it. */
  source: z.object({ id: z.string(), nonce: z.string().optional(), name: z.string() }),
  since: z.string(),
};

/**
 * The restore of one map, which erases the map first. Times are in ISO 8601.
 * - Created: the plugin may delete the Job although the map is complete.
 * - Writing: the plugin keeps the Job until its outcome is recorded, so a deletion interrupts the restore.
 * - Failed: the map may be incomplete, which the user can accept by deleting the Job.
 * - Interrupted: the map may be incomplete, and the Job is gone or about to be deleted.
 * - Resolved: the map was restored again or accepted at `until`. The copies between `since` and then still lack entries.
 */
export const mapRestoreSchema = z.discriminatedUnion("state", [
  z.object({ ...restoreFields, state: z.enum(["Created", "Writing", "Failed", "Interrupted"]) }),
  z.object({ ...restoreFields, state: z.literal("Resolved"), until: z.string() }),
]);

export type MapRestore = z.output<typeof mapRestoreSchema>;

export const isUnderWay = ({ state }: MapRestore) => state === "Created" || state === "Writing";
export const isMapIncomplete = ({ state }: MapRestore) => state === "Failed" || state === "Interrupted";

export interface Loader {
  readonly name: string;
  readonly uid: string;
}

export const loaderKey = ({ name, uid }: Loader) => `jetjob/${name}/${uid}`;

/** Returns the JetJob that loads the map for `spec.startFrom.copy`, if the record is of such a load and still open. */
export function loaderOf({ job, state }: MapRestore): Loader | undefined {
  const [, name, uid] = /^jetjob\/(.+)\/(.+)$/.exec(job) ?? [];
  return name === undefined || uid === undefined || state === "Resolved" ? undefined : { name, uid };
}

/** Whether a copy with the state of this time may have only a part of the map. */
export function affectsCopy(record: MapRestore, copiedAt: string): boolean {
  const at = Date.parse(copiedAt);
  return Date.parse(record.since) <= at && (record.state !== "Resolved" || at <= Date.parse(record.until));
}
