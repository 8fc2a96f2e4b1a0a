/** Encodes the requests and decodes the responses and events of Hazelcast's binary client protocol. */

import { EngineError, MalformedError } from "./errors.ts";
import { flag, headerBytes, offset, splitFrames } from "./frames.ts";
import { type Field, optionalTextAt, parseFields, structListAt, textAt } from "./message-field-codec.ts";

/** A request to a member, and the function that parses its response. */
export type Message<T> = RequestMessage & (ReadsFields<T> | ReadsFrames<T>);

interface RequestMessage {
  /** The service and method, such as `0xFE0300`. The response type is this number plus one. */
  readonly type: number;
  /**
   * The partition whose owner must handle the request. Any member forwards it there. If absent, the queried member
   * handles it.
   */
  readonly partition?: number;
  /** The fixed-size parameters, in order. */
  readonly fixed?: readonly Buffer[];
  /** The variable-size parameters. A nested array is encoded as a list. */
  readonly fields?: readonly Field[];
  /** Pre-encoded frames that follow the fields. The last one must be marked as the message's final frame. */
  readonly encoded?: Buffer;
}

interface ReadsFields<T> {
  /**
   * Parses the response from its fixed-size results and its other fields.
   * @throws MalformedError
   */
  read(fixed: Buffer, fields: readonly Field[]): T;
}

/** For responses with thousands of fields, which are not parsed until they are needed. */
interface ReadsFrames<T> {
  /**
   * Parses the response from its encoded frames, excluding the first.
   * @throws MalformedError
   */
  readFrames(frames: Buffer): T;
}

/** Encodes a message as buffers that must be written in order. */
export function encodeMessage(message: Message<unknown>, correlation: bigint): Buffer[] {
  const bytes = encodeMessages([message], correlation);
  return message.encoded ? [bytes, message.encoded] : [bytes];
}

/**
 * Encodes messages into one buffer, with correlation IDs that start at `first`. Their `encoded` frames are not
 * included. No intermediate buffers are allocated, because there may be thousands of messages.
 */
export function encodeMessages(messages: readonly Message<unknown>[], first: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(messages.reduce((sum, message) => sum + encodedSize(message), 0));
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  let last = 0;
  let correlation = first;
  const begin = (flags: number, contentBytes: number) => {
    last = at;
    view.setInt32(at, headerBytes + contentBytes, true);
    view.setUint16(at + 4, flags, true);
    at += headerBytes;
  };
  const put = (content: Buffer) => {
    bytes.set(content, at);
    at += content.length;
  };
  const write = (field: Field): void => {
    if (field === null) begin(flag.null, 0);
    else if (Buffer.isBuffer(field)) {
      begin(0, field.length);
      put(field);
    } else {
      begin(flag.structBegin, 0);
      field.forEach(write);
      begin(flag.structEnd, 0);
    }
  };
  for (const { type, partition = -1, fixed = [], fields = [], encoded } of messages) {
    begin(flag.unfragmented, fixedBytes(fixed));
    view.setInt32(at + offset.type, type, true);
    view.setBigInt64(at + offset.correlation, correlation++, true);
    view.setInt32(at + offset.partition, partition, true);
    at += offset.requestFixed;
    fixed.forEach(put);
    fields.forEach(write);
    if (!encoded) view.setUint16(last + 4, view.getUint16(last + 4, true) | flag.final, true);
  }
  return bytes;
}

function encodedSize({ fixed = [], fields = [] }: RequestMessage): number {
  return fields.reduce(addFieldSize, headerBytes + fixedBytes(fixed));
}

function fixedBytes(fixed: readonly Buffer[]): number {
  return fixed.reduce<number>((sum, { length }) => sum + length, offset.requestFixed);
}

function addFieldSize(bytes: number, field: Field): number {
  if (field === null) return bytes + headerBytes;
  return Buffer.isBuffer(field)
    ? bytes + headerBytes + field.length
    : field.reduce(addFieldSize, bytes + 2 * headerBytes);
}

export interface Incoming {
  readonly type: number;
  readonly correlation: bigint;
  /** True for an event that is sent to a listener, rather than a response to a request. */
  readonly event: boolean;
  readonly fixed: Buffer;
  /** The encoded frames, excluding the first. */
  readonly frames: Buffer;
  /**
   * The fields in `frames`, parsed again on each access.
   * @throws MalformedError
   */
  readonly fields: readonly Field[];
}

/**
 * @param message a message from `MessageReader`
 * @throws MalformedError
 */
export function readIncoming(message: Buffer): Incoming {
  return new ReceivedMessage(message);
}

/** A received message that slices out its fixed-size part, frames and fields only when they are accessed. */
class ReceivedMessage implements Incoming {
  readonly type: number;
  readonly correlation: bigint;
  readonly event: boolean;
  readonly #message: Buffer;
  readonly #firstEnd: number;

  constructor(message: Buffer) {
    this.#message = message;
    this.#firstEnd = message.readInt32LE(0);
    const length = Math.min(this.#firstEnd, message.length) - headerBytes;
    if (length < offset.responseFixed) throw new MalformedError(`the first frame has only ${length} bytes`);
    this.type = message.readInt32LE(headerBytes + offset.type);
    this.correlation = message.readBigInt64LE(headerBytes + offset.correlation);
    this.event = (message.readUInt16LE(4) & flag.event) !== 0;
  }

  get fixed(): Buffer {
    return this.#message.subarray(headerBytes, this.#firstEnd);
  }

  get frames(): Buffer {
    return this.#message.subarray(this.#firstEnd);
  }

  get fields(): readonly Field[] {
    return parseFields(splitFrames(this.frames));
  }
}

/**
 * Parses the response to a message.
 * @throws EngineError if the engine responded with an exception
 * @throws MalformedError
 */
export function readResponse<T>(message: Message<T>, incoming: Incoming): T {
  if (incoming.type === 0) throw parseEngineError(incoming.fields);
  if (incoming.type !== message.type + 1) throw new MalformedError(`unexpected response type ${incoming.type}`);
  return "read" in message ? message.read(incoming.fixed, incoming.fields) : message.readFrames(incoming.frames);
}

/** An error response lists the exception and its causes. The last cause has the most specific message. */
function parseEngineError(fields: readonly Field[]): EngineError {
  const causes = structListAt(fields, 0).map((holder) => ({
    kind: simpleClassName(textAt(holder, 1)),
    message: optionalTextAt(holder, 2) ?? "",
  }));
  const [outer] = causes;
  if (!outer) throw new MalformedError("an error without a cause");
  const rootMessage = causes.map((cause) => cause.message).findLast((message) => message !== "");
  return new EngineError(outer.kind, rootMessage ?? "");
}

/** Returns the simple class name, such as `IllegalStateException` for `java.lang.IllegalStateException`. */
function simpleClassName(className: string): string {
  const simple = className.split(/[.$]/).at(-1) ?? "";
  return /^\w{1,100}$/.test(simple) ? simple : "Exception";
}
