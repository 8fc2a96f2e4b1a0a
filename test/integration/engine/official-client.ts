import { createRequire } from "node:module";
import { Client } from "hazelcast-client";
import { formatJobId } from "../../../src/engine/jobs/job-id.ts";
import type { TestMember } from "./members.ts";
import { clusterName } from "./members.ts";

// The client's codecs and invocation service are internal APIs. The tests pin its version and use it as an independent
// decoder of the same messages.
const require = createRequire(import.meta.url);
const { ClientMessage, Frame } = require("hazelcast-client/lib/protocol/ClientMessage.js");
const { FixSizedTypesCodec } = require("hazelcast-client/lib/codec/builtin/FixSizedTypesCodec.js");
const { ListMultiFrameCodec } = require("hazelcast-client/lib/codec/builtin/ListMultiFrameCodec.js");
const { ListLongCodec } = require("hazelcast-client/lib/codec/builtin/ListLongCodec.js");
const { StringCodec } = require("hazelcast-client/lib/codec/builtin/StringCodec.js");
const { CodecUtil } = require("hazelcast-client/lib/codec/builtin/CodecUtil.js");

/** A job as the official client decodes it. */
interface OfficialJob {
  readonly id: string;
  readonly status: number;
  /** Undefined on 4.x, where the name is not requested. */
  readonly nameOrId: string | undefined;
}

export interface OfficialClient extends AsyncDisposable {
  jobs(): Promise<OfficialJob[]>;
}

/** Connects the official Hazelcast Node.js client to one member. */
export async function officialClient(member: TestMember, version: string): Promise<OfficialClient> {
  const client = await Client.newHazelcastClient({
    clusterName,
    network: { clusterMembers: [`${member.address.host}:${member.address.port}`], smartRouting: false },
    properties: { "hazelcast.logging.level": "OFF" },
  });
  const invoke = <T>(
    type: number,
    parameters: (content: Buffer) => void,
    size: number,
    read: (response: unknown) => T,
  ) => {
    const message = ClientMessage.createForEncode();
    const frame = Frame.createInitialFrame(16 + size);
    parameters(frame.content);
    message.addFrame(frame);
    message.setMessageType(type);
    message.setPartitionId(-1);
    const internal = client as unknown as {
      getInvocationService(): { invokeOnRandomTarget(m: unknown, h: (a: unknown) => T): Promise<T> };
    };
    return internal.getInvocationService().invokeOnRandomTarget(message, read);
  };
  return {
    jobs: () => (version.startsWith("4.") ? jobsOneByOne(invoke) : invoke(0xfe0f00, () => {}, 0, readSummaries)),
    [Symbol.asyncDispose]: () => client.shutdown(),
  };
}

type Invoke = <T>(
  type: number,
  parameters: (content: Buffer) => void,
  size: number,
  read: (response: unknown) => T,
) => Promise<T>;

interface FrameReader {
  nextFrame(): { content: Buffer };
}

async function jobsOneByOne(invoke: Invoke): Promise<OfficialJob[]> {
  const ids = await invoke(
    0xfe0400,
    () => {},
    0,
    (response) => {
      (response as FrameReader).nextFrame();
      return ListLongCodec.decode(response).map(String) as string[];
    },
  );
  return Promise.all(
    ids.map(async (id) => {
      const write = (content: Buffer) => void content.writeBigInt64LE(BigInt(id), 16);
      const status = await invoke(0xfe0300, write, 8, (response) =>
        (response as FrameReader).nextFrame().content.readInt32LE(13),
      );
      return { id: formatJobId(BigInt(id)), status, nameOrId: undefined };
    }),
  );
}

function readSummaries(response: unknown): OfficialJob[] {
  (response as FrameReader).nextFrame();
  return ListMultiFrameCodec.decode(response, (message: FrameReader) => {
    message.nextFrame();
    const { content } = message.nextFrame();
    const job = {
      id: formatJobId(BigInt(FixSizedTypesCodec.decodeLong(content, 1).toString())),
      status: FixSizedTypesCodec.decodeInt(content, 17) as number,
      nameOrId: StringCodec.decode(message) as string,
    };
    CodecUtil.fastForwardToEndFrame(message);
    return job;
  });
}
