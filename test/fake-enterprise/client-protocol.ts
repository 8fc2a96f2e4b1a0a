/** The subset of the Hazelcast client protocol that the fake member implements. */

import type { Socket } from "node:net";
import { partitionForKey } from "../../src/engine/protocol/hazelcast-serialization.ts";
import type { Incoming } from "../../src/engine/protocol/message.ts";
import { type Field, intField, longField, uuidField } from "../../src/engine/protocol/message-field-codec.ts";
import {
  membersReplyWithAddresses,
  type Reply,
  sendReply,
  serveProtocol,
  summary,
} from "../unit/engine/fake-member.ts";
import { executeCommand } from "./commands.ts";
import { clusterStates, type Job, jobStatuses } from "./facts.ts";
import { configData, metricsData, recordData, suspensionData } from "./job-bytes.ts";
import type { Member } from "./member.ts";
import { type Command, parseMemberAddress, Refusal } from "./peers.ts";

const partitions = 271;
const serverVersion = "5.7.0";

/**
 * Serves a client connection whose protocol header has not been read yet.
 * @param more canned replies by message type, which take precedence over the member's handlers
 */
export function serveClient(member: Member, socket: Socket, more?: ReadonlyMap<number, Reply>): void {
  serveProtocol(socket, (request) => {
    const given = more?.get(request.type);
    if (given) sendReply(socket, request, given);
    else void replyTo(member, request).then((reply) => sendReply(socket, request, reply));
  });
}

async function replyTo(member: Member, request: Incoming): Promise<Reply> {
  try {
    const handler = handlers.get(request.type);
    if (!handler) throw new Refusal("java.lang.UnsupportedOperationException", unrecognized(request.type));
    if (!member.isJoined || !member.facts) {
      throw new Refusal(
        "com.hazelcast.core.HazelcastInstanceNotActiveException",
        "Hazelcast instance is not ready yet!",
      );
    }
    return await handler(member, request);
  } catch (error) {
    const className = error instanceof Refusal ? error.className : "java.lang.IllegalArgumentException";
    return { error: { className, message: error instanceof Error ? error.message : String(error) } };
  }
}

function unrecognized(type: number): string {
  return `Unrecognized client message received with type: 0x${type.toString(16)}`;
}

type Handler = (member: Member, request: Incoming) => Reply | Promise<Reply>;

const jobHandler =
  (reply: (job: Job, member: Member) => Reply): Handler =>
  (member, request) =>
    reply(requireJob(member, request), member);

/**
 * Handlers by message type. See docs/design/connections.md#engine-protocol and src/engine/protocol/messages/cluster-and-jobs.ts for the
 * message layouts.
 */
const handlers: ReadonlyMap<number, Handler> = new Map<number, Handler>([
  [0x000100, authenticate],
  // Ping.
  [0x000b00, () => ({})],
  [0x000300, members],
  [0x200e00, metadata],
  [0xfe0f00, (member) => ({ fields: [requireFacts(member).jobs.map(jobSummary)] })],
  [0xfe0300, jobHandler((job) => ({ fixed: [intField(jobStatuses.indexOf(job.status))] }))],
  [0xfe0700, jobHandler((job) => ({ fixed: [longField(BigInt(job.submittedAt))] }))],
  [0xfe0800, jobHandler((job) => ({ fields: [configData(job)] }))],
  [0xfe0d00, jobHandler((job, member) => ({ fields: [metricsData(job, member.view)] }))],
  [0xfe0e00, jobHandler(suspensionCause)],
  [0xfe0200, (member, request) => executeAndAcknowledge(member, parseTermination(request))],
  [0xfe0900, (member, request) => executeAndAcknowledge(member, { kind: "resume", id: readJobId(request) })],
  [0xfe1500, updateConfig],
  [0x010200, mapGet],
]);

function members(member: Member, request: Incoming): Reply {
  return membersReplyWithAddresses(member.view.map(({ uuid, address }) => ({ uuid, ...parseMemberAddress(address) })))(
    request,
  );
}

function metadata(member: Member): Reply {
  const { state, clusterId } = requireFacts(member);
  const ordinal = Buffer.from([clusterStates.indexOf(state)]);
  return {
    fixed: [ordinal, longField(BigInt(Date.now())), uuidField(clusterId)],
    fields: [Buffer.from(serverVersion), null],
  };
}

function authenticate(member: Member, { fields }: Incoming): Reply {
  const facts = requireFacts(member);
  const name = bytes(fields[0]).toString("utf8");
  const status = name === member.configuration.clusterName ? 0 : 1;
  const failoverSupported = Buffer.from([1]);
  return {
    fixed: [
      ...[Buffer.from([status]), uuidField(member.uuid), Buffer.from([1]), intField(partitions)],
      ...[uuidField(facts.clusterId), failoverSupported],
    ],
    fields: [null, Buffer.from(serverVersion), [], null],
  };
}

function requireFacts(member: Member) {
  const { facts } = member;
  if (!facts) throw new Refusal("com.hazelcast.core.HazelcastInstanceNotActiveException", "not joined");
  return facts;
}

function bytes(field: Field | undefined): Buffer {
  if (!Buffer.isBuffer(field)) throw new Refusal("java.lang.IllegalArgumentException", "a field is missing");
  return field;
}

/** The offset of a request's parameters, counted from the same origin as the offsets in responses. */
const parametersOffset = 16;

function readJobId({ fixed }: Incoming): string {
  return BigInt.asUintN(64, fixed.readBigInt64LE(parametersOffset)).toString(16).padStart(16, "0");
}

function requireJob(member: Member, request: Incoming): Job {
  const id = readJobId(request);
  const job = requireFacts(member).jobs.find((each) => each.id === id);
  const printed = id.replace(/(.{4})(?=.)/g, "$1-");
  if (!job) throw new Refusal("com.hazelcast.jet.core.JobNotFoundException", `Job with id ${printed} not found`);
  return job;
}

function jobSummary(job: Job): Field {
  const cause = job.status === "SUSPENDED" ? job.suspension || "Requested by user" : null;
  return summary({
    id: BigInt.asIntN(64, BigInt(`0x${job.id}`)),
    name: job.name ?? job.id.replace(/(.{4})(?=.)/g, "$1-"),
    status: jobStatuses.indexOf(job.status),
    submittedAt: job.submittedAt,
    cause,
  });
}

async function executeAndAcknowledge(member: Member, command: Command): Promise<Reply> {
  await member.command(command, (each) => executeCommand(member, each));
  return {};
}

const suspendGracefully = 2;

function parseTermination(request: Incoming): Command {
  const mode = request.fixed.readInt32LE(parametersOffset + 8);
  if (mode === suspendGracefully) return { kind: "suspend", id: readJobId(request) };
  throw new Refusal("java.lang.UnsupportedOperationException", `this fake knows no termination of mode ${mode}`);
}

function suspensionCause(job: Job): Reply {
  if (job.status !== "SUSPENDED") throw new Refusal("java.lang.IllegalStateException", "Job not suspended");
  return { fields: [suspensionData(job) ?? null] };
}

/**
 * The offset of the split-brain protection flag in a configuration update, after the header, the interval and two
 * flags. No other field is read.
 */
const protectionFlagOffset = 17 + 4 + 2;

async function updateConfig(member: Member, request: Incoming): Promise<Reply> {
  const delta = bytes(request.fields[0]);
  const command = { kind: "protect", id: readJobId(request), protection: delta[protectionFlagOffset] === 1 } as const;
  return { fields: [configData(await member.command<Job>(command, (each) => executeCommand(member, each)))] };
}

/** Reads a raw entry from one of the engine's internal maps. Only the execution records are implemented. */
function mapGet(member: Member, { fixed, fields }: Incoming): Reply {
  const name = bytes(fields[0]).toString("utf8");
  const key = bytes(fields[1]);
  const partition = fixed.readInt32LE(12);
  if (partition !== partitionForKey(key, partitions)) {
    throw new Refusal("java.lang.IllegalArgumentException", `the key is not of partition ${partition}`);
  }
  if (name !== "__jet.executionRecords" || key.length !== 16) return { fields: [null] };
  const id = BigInt.asUintN(64, key.readBigInt64BE(8)).toString(16).padStart(16, "0");
  const job = requireFacts(member).jobs.find((each) => each.id === id);
  return { fields: [job ? recordData(job) : null] };
}
