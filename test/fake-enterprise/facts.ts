import { z } from "zod";

/**
 * This file defines the state that all members of a fake cluster share. Only the master changes it, and it sends every
 * change to the other members so that the next oldest can take over. With persistence, each member stores the state on
 * its volume.
 */

export const clusterStates = ["ACTIVE", "NO_MIGRATION", "FROZEN", "PASSIVE"] as const;
export type ClusterState = (typeof clusterStates)[number];

export const jobStatuses = [
  "NOT_RUNNING",
  "STARTING",
  "RUNNING",
  "SUSPENDED",
  "SUSPENDED_EXPORTING_SNAPSHOT",
  "COMPLETING",
  "FAILED",
  "COMPLETED",
] as const;

const snapshot = z.object({
  id: z.int(),
  /** The job's count at the time of the snapshot. */
  value: z.int(),
  /** Milliseconds since the epoch. */
  startedAt: z.number(),
  endedAt: z.number(),
  keys: z.int(),
});

/** One execution of a job on a fixed set of members. */
const execution = z.object({
  id: z.int(),
  /** The count at which the execution started, taken from the last snapshot. */
  from: z.int(),
  members: z.int(),
  startedAt: z.number(),
  /** The count of its terminal snapshot. Absent while it runs, and if it ended without one. */
  to: z.int().optional(),
});

const job = z.object({
  /** Sixteen hexadecimal digits. */
  id: z.string(),
  name: z.string().optional(),
  guarantee: z.enum(["NONE", "AT_LEAST_ONCE", "EXACTLY_ONCE"]),
  protection: z.boolean(),
  intervalMillis: z.int(),
  status: z.enum(jobStatuses),
  submittedAt: z.number(),
  quorum: z.int(),
  executed: z.boolean(),
  /** For a suspended job, the engine's cause. Empty if the user requested the suspension. */
  suspension: z.string().optional(),
  snapshot: snapshot.optional(),
  /** The number of entries emitted to snapshots since the last execution started. */
  emitted: z.int(),
  /** All executions, oldest first. Their counts reveal lost or duplicated progress. */
  executions: z.array(execution),
  resumes: z.int(),
});

const member = z.object({
  uuid: z.string(),
  address: z.string(),
  /** Identifies the process. A restarted member has a new value, even if it recovers its UUID from its volume. */
  boot: z.string(),
});

export const factsSchema = z.object({
  /** Incremented on each change. */
  version: z.int(),
  clusterId: z.string(),
  state: z.enum(clusterStates),
  /** In join order. The first member is the master. */
  members: z.array(member),
  /** The UUIDs of members that left in FROZEN or PASSIVE. Only these may join in those states. */
  missing: z.array(z.string()),
  /** Incremented whenever the set of members, including missing ones, changes. */
  listVersion: z.int(),
  jobs: z.array(job),
});

export type Facts = z.output<typeof factsSchema>;
export type Job = z.output<typeof job>;
export type Snapshot = z.output<typeof snapshot>;
export type MemberEntry = z.output<typeof member>;

/**
 * Returns the sorted UUIDs of all members that hold data, including missing ones. All of them must return for a full
 * cluster restart.
 */
export function allMemberUuids({ members, missing }: Facts): string[] {
  return [...members.map(({ uuid }) => uuid), ...missing].sort();
}

export function newFacts(clusterId: string, first: MemberEntry): Facts {
  return { version: 1, clusterId, state: "ACTIVE", members: [first], missing: [], listVersion: 1, jobs: [] };
}
