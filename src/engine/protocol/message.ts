import { EngineError, MalformedError } from "./errors.ts";
import { type Field, fieldsOf, optionalTextAt, structListAt, textAt } from "./fields.ts";
import { flag, framesIn, headerBytes, offset } from "./frames.ts";

/** A question to a member, and how its answer is read. */
export type Message<T> = Question & (ReadsFields<T> | ReadsFrames<T>);

interface Question {
  /** Service and method, as `0xFE0300`. The answer's type is one more. */
  readonly type: number;
  /** The partition whose owner must answer; any member passes it on. Absent: the member asked answers. */
  readonly partition?: number;
  /** Fixed-size parameters, one after the other. */
  readonly fixed?: readonly Buffer[];
  /** The other parameters. A nested array is a list. */
  readonly fields?: readonly Field[];
  /** Whole frames that follow the fields, encoded already; the last of them is marked as the message's last. */
  readonly encoded?: Buffer;
}

interface ReadsFields<T> {
  /** Reads the answer: its fixed results and its other fields. @throws MalformedError */
  read(fixed: Buffer, fields: readonly Field[]): T;
}

/** For answers of thousands of fields, which are not taken apart before they are needed. */
interface ReadsFrames<T> {
  /** Reads the answer: all its frames but the first, encoded. @throws MalformedError */
  readFrames(frames: Buffer): T;
}

/** The parts of a message, to be written one after the other. */
export function encodeMessage(message: Message<unknown>, correlation: bigint): Buffer[] {
  const bytes = encodeMessages([message], correlation);
  return message.encoded ? [bytes, message.encoded] : [bytes];
}

/** In one piece, numbered from `first` on, and without what they have `encoded`. No buffer is made for any part: there may be thousands. */
export function encodeMessages(messages: readonly Message<unknown>[], first: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(messages.reduce((sum, message) => sum + sizeOf(message), 0));
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let [at, last, correlation] = [0, 0, first];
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

function sizeOf({ fixed = [], fields = [] }: Question): number {
  return fields.reduce(withField, headerBytes + fixedBytes(fixed));
}

function fixedBytes(fixed: readonly Buffer[]): number {
  return fixed.reduce<number>((sum, { length }) => sum + length, offset.requestFixed);
}

function withField(bytes: number, field: Field): number {
  if (field === null) return bytes + headerBytes;
  return Buffer.isBuffer(field) ? bytes + headerBytes + field.length : field.reduce(withField, bytes + 2 * headerBytes);
}

export interface Incoming {
  readonly type: number;
  readonly correlation: bigint;
  /** True for what a listener is told, which answers no question. */
  readonly event: boolean;
  readonly fixed: Buffer;
  /** All frames but the first, encoded. */
  readonly frames: Buffer;
  /** What these hold, taken apart each time it is asked for. @throws MalformedError */
  readonly fields: readonly Field[];
}

/** @param message as `MessageReader` gives it. @throws MalformedError */
export function readIncoming(message: Buffer): Incoming {
  return new Received(message);
}

/** Makes a view of a part only when that is asked for. */
class Received implements Incoming {
  readonly type: number;
  readonly correlation: bigint;
  readonly event: boolean;
  readonly #message: Buffer;
  readonly #firstEnd: number;

  constructor(message: Buffer) {
    this.#message = message;
    this.#firstEnd = message.readInt32LE(0);
    const length = Math.min(this.#firstEnd, message.length) - headerBytes;
    if (length < offset.responseFixed) throw new MalformedError(`a first frame of ${length} bytes`);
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
    return fieldsOf(framesIn(this.frames));
  }
}

/** @throws EngineError when the engine answered with an exception. @throws MalformedError */
export function readAnswer<T>(message: Message<T>, incoming: Incoming): T {
  if (incoming.type === 0) throw errorOf(incoming.fields);
  if (incoming.type !== message.type + 1) throw new MalformedError(`an answer of type ${incoming.type}`);
  return "read" in message ? message.read(incoming.fixed, incoming.fields) : message.readFrames(incoming.frames);
}

/** Errors come as the exception and its causes; the last one says most. */
function errorOf(fields: readonly Field[]): EngineError {
  const causes = structListAt(fields, 0).map((holder) => ({
    kind: kindOf(textAt(holder, 1)),
    message: optionalTextAt(holder, 2) ?? "",
  }));
  const [outer] = causes;
  if (!outer) throw new MalformedError("an error without a cause");
  const told = causes.map((cause) => cause.message).findLast((message) => message !== "");
  return new EngineError(outer.kind, told ?? "");
}

/** `java.lang.IllegalStateException` → `IllegalStateException`. */
function kindOf(className: string): string {
  const simple = className.split(/[.$]/).at(-1) ?? "";
  return /^\w{1,100}$/.test(simple) ? simple : "Exception";
}
