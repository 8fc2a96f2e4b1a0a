/**
 * The client protocol messages that authenticate, read the cluster's members and metadata, and list and control Jet
 * jobs. A `platform` parameter is true for Hazelcast Platform 5.x and false for standalone Jet 4.x.
 */

import { randomUUID } from "node:crypto";
import { EngineError, MalformedError } from "../errors.ts";
import { offset } from "../frames.ts";
import type { Incoming, Message } from "../message.ts";
import {
  bytesAt,
  type Field,
  intField,
  longField,
  optionalTextAt,
  structListAt,
  textAt,
  uuidAt,
  uuidField,
} from "../message-field-codec.ts";

/** What a member reports about itself when a client authenticates. */
export interface Authenticated {
  readonly memberUuid: string;
  readonly clusterId: string;
  readonly partitionCount: number;
  /** The version of the underlying Hazelcast engine, such as `5.7.0`. Standalone Jet 4.5.4 reports `4.2.6`. */
  readonly serverVersion: string;
}

const authenticationErrors = [
  "",
  "the cluster name is different",
  "the serialization version is different",
  "clients are not allowed",
];

/** The client name that identifies this program's connections to members. */
export const clientName = "jet-operator";

/**
 * Authenticates with the cluster name, which is the only credential that the open-source engine supports.
 * @throws EngineError if the member rejects the client
 */
export function authenticate(clusterName: string, labels: readonly string[] = []): Message<Authenticated> {
  const serializationVersion = Buffer.from([1]);
  return {
    type: 0x000100,
    fixed: [uuidField(randomUUID()), serializationVersion],
    // The fields are: cluster name, user, password, client type, client version, client name and labels. The client
    // type is one that the engine knows.
    fields: [
      text(clusterName),
      null,
      null,
      text("NJS"),
      text("5.7.0"),
      text(clientName),
      labels.map((label) => text(label)),
    ],
    read(fixed, fields) {
      const status = fixed[offset.responseFixed] ?? -1;
      if (status !== 0)
        throw new EngineError("AuthenticationException", authenticationErrors[status] ?? `status ${status}`);
      return {
        memberUuid: required(uuidAt(fixed, 14), "member uuid"),
        partitionCount: checkPartitionCount(intAt(fixed, 32)),
        clusterId: required(uuidAt(fixed, 36), "cluster id"),
        // The preceding field, the address, may be null. 5.7 sends more fields after the version than 4.x does.
        serverVersion: textAt(fields, 1),
      };
    },
  };
}

/** Keeps the member from closing the connection as that of a dead client. */
export const ping: Message<undefined> = { type: 0x000b00, read: () => undefined };

export interface ProtocolMember {
  readonly uuid: string;
  readonly lite: boolean;
  /** The host and port in the same format as the REST API: `[10.244.0.5]:5701`. */
  readonly address: string;
}

/** Subscribes to the cluster's member list. The first event arrives immediately. */
export const membersListener: Message<undefined> = { type: 0x000300, read: () => undefined };
export const membersEvent = 0x000302;

/** Returns the members in join order. The first is the master. */
export function readMembers({ fields }: Incoming): ProtocolMember[] {
  return structListAt(fields, 0).map((member) => {
    const fixed = bytesAt(member, 0, 18);
    const [address = []] = structListAt([member.slice(1, 2)], 0);
    return {
      uuid: required(uuidAt(fixed, 0), "member uuid"),
      lite: fixed[17] !== 0,
      address: `[${textAt(address, 1)}]:${bytesAt(address, 0, 4).readInt32LE(0)}`,
    };
  });
}

export interface JobSummary {
  readonly light: boolean;
  readonly id: bigint;
  readonly status: number;
  /** Milliseconds since the epoch. */
  readonly submittedAt: number;
  /** 0 for a job that has not ended. */
  readonly completedAt: number;
  readonly nameOrId: string;
  readonly failure: string | undefined;
  /** Undefined before 5.3. */
  readonly userCancelled: boolean | undefined;
  readonly suspensionCause: string | undefined;
  /** The statement that created an SQL job. */
  readonly statement: string | undefined;
}

/** Lists jobs of all kinds, including ended jobs that the engine still retains. Available from 5.2. */
export const jobSummaries: Message<JobSummary[]> = {
  type: 0xfe0f00,
  read: (_, fields) =>
    structListAt(fields, 0).map((job) => {
      const fixed = bytesAt(job, 0, 37);
      return {
        light: fixed[0] !== 0,
        id: fixed.readBigInt64LE(1),
        status: fixed.readInt32LE(17),
        submittedAt: Number(fixed.readBigInt64LE(21)),
        completedAt: Number(fixed.readBigInt64LE(29)),
        userCancelled: fixed.length > 37 ? fixed[37] !== 0 : undefined,
        nameOrId: textAt(job, 1),
        failure: optionalTextAt(job, 2),
        statement: Array.isArray(job[3]) ? optionalTextAt(job[3], 1) : undefined,
        suspensionCause: optionalTextAt(job, 4),
      };
    }),
};

/**
 * Lists the IDs of all jobs on standalone Jet 4.x. On 5.x, this message type has different parameters and a different
 * response.
 */
export const jobIds: Message<bigint[]> = {
  type: 0xfe0400,
  read(_, fields) {
    const bytes = bytesAt(fields, 0);
    if (bytes.length % 8 !== 0) throw new MalformedError("truncated list of ids");
    return Array.from({ length: bytes.length / 8 }, (_, index) => bytes.readBigInt64LE(8 * index));
  },
};

/** Returns the serialized summaries of all jobs on standalone Jet 4.x. */
export const serializedJobSummaries: Message<Buffer> = { type: 0xfe0b00, read: (_, fields) => bytesAt(fields, 0) };

export function jobStatus(id: bigint): Message<number> {
  return { type: 0xfe0300, fixed: [longField(id)], read: (fixed) => intAt(fixed, offset.responseFixed) };
}

export function jobSubmissionTime(id: bigint, platform: boolean): Message<number> {
  const read = (fixed: Buffer) => Number(longAt(fixed, offset.responseFixed));
  return { type: 0xfe0700, fixed: jobAndCoordinator(id, platform), read };
}

/** Returns the job's serialized configuration. */
export function jobConfig(id: bigint, platform: boolean): Message<Buffer> {
  return { type: 0xfe0800, fixed: jobAndCoordinator(id, platform), read: (_, fields) => bytesAt(fields, 0) };
}

/** Returns the serialized cause of a job's suspension, or undefined if the job is not suspended. */
export function jobSuspensionCause(id: bigint): Message<Buffer | undefined> {
  return { type: 0xfe0e00, fixed: [longField(id)], read: (_, fields) => optionalBytesAt(fields, 0) };
}

/** The engine's ordinals. Only `Suspend` takes a terminal snapshot. */
const terminationModes = { Suspend: 2, SuspendForcefully: 3, Cancel: 5 } as const;

export type Termination = keyof typeof terminationModes;

/** Requests that the job stop. The response does not indicate whether it does. */
export function terminateJob(id: bigint, mode: Termination, platform: boolean): Message<undefined> {
  const fixed = [longField(id), intField(terminationModes[mode]), ...(platform ? [uuidField(undefined)] : [])];
  return { type: 0xfe0200, fixed, read: () => undefined };
}

export function resumeJob(id: bigint): Message<undefined> {
  return { type: 0xfe0900, fixed: [longField(id)], read: () => undefined };
}

/** Changes a suspended job's configuration and returns the new one. Available from 5.3. */
export function updateJobConfig(id: bigint, delta: Buffer): Message<Buffer> {
  return { type: 0xfe1500, fixed: [longField(id)], fields: [delta], read: (_, fields) => bytesAt(fields, 0) };
}

/** Makes the master process the job immediately. The response arrives only when the job has ended. */
export function joinJob(id: bigint, platform: boolean): Message<undefined> {
  return { type: 0xfe0500, fixed: jobAndCoordinator(id, platform), read: () => undefined };
}

/** Returns the serialized metrics of the job's current execution, with one compressed blob per member. */
export function jobMetrics(id: bigint): Message<Buffer> {
  return { type: 0xfe0d00, fixed: [longField(id)], read: (_, fields) => bytesAt(fields, 0) };
}

export interface Metadata {
  /** The ordinal of the cluster state. */
  readonly state: number;
  /** Milliseconds since the epoch, on the cluster's clock. */
  readonly time: number;
  readonly memberVersion: string;
  /** Only set on standalone Jet. */
  readonly jetVersion: string | undefined;
}

export const clusterMetadata: Message<Metadata> = {
  type: 0x200e00,
  read: (fixed, fields) => ({
    state: fixed[offset.responseFixed] ?? -1,
    time: Number(longAt(fixed, offset.responseFixed + 1)),
    memberVersion: textAt(fields, 0),
    jetVersion: optionalTextAt(fields, 1),
  }),
};

/** Returns the serialized value of one map entry, or undefined if there is none. */
export function mapGet(name: string, key: Buffer, partition: number): Message<Buffer | undefined> {
  const threadId = longField(1n);
  const read = (_: Buffer, fields: readonly Field[]) => optionalBytesAt(fields, 0);
  return { type: 0x010200, partition, fixed: [threadId], fields: [text(name), key], read };
}

/**
 * Encodes a job ID. Version 5.x also expects the UUID of the member that coordinates a light job. That UUID is always
 * null, because these requests never concern light jobs.
 */
function jobAndCoordinator(id: bigint, platform: boolean): Buffer[] {
  return platform ? [longField(id), uuidField(undefined)] : [longField(id)];
}

function text(value: string): Buffer {
  return Buffer.from(value, "utf8");
}

function optionalBytesAt(fields: readonly Field[], index: number): Buffer | undefined {
  return fields[index] === null ? undefined : bytesAt(fields, index);
}

function intAt(fixed: Buffer, at: number): number {
  return bytesAt([fixed], 0, at + 4).readInt32LE(at);
}

function longAt(fixed: Buffer, at: number): bigint {
  return bytesAt([fixed], 0, at + 8).readBigInt64LE(at);
}

function checkPartitionCount(count: number): number {
  if (count < 1) throw new MalformedError(`invalid partition count ${count}`);
  return count;
}

function required(value: string | undefined, what: string): string {
  if (value === undefined) throw new MalformedError(`no ${what}`);
  return value;
}
